package file

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
)

// Measured counts and hashes what is written through it.
type Measured struct {
	to   io.Writer
	size int64
	sum  hash.Hash
}

// Measure returns what writes to that writer.
func Measure(to io.Writer) *Measured { return &Measured{to: to, sum: sha256.New()} }

// Write implements io.Writer.
func (m *Measured) Write(p []byte) (int, error) {
	n, err := m.to.Write(p)
	m.size += int64(n)
	m.sum.Write(p[:n])
	return n, err
}

// Size returns how many bytes were written.
func (m *Measured) Size() int64 { return m.size }

// SHA256 returns that of what was written, as hex.
func (m *Measured) SHA256() string { return hex.EncodeToString(m.sum.Sum(nil)) }
