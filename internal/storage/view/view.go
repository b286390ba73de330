// Package view stores the state of a fold, and implements the transactions of package [kv]. There are three kinds of [Store]:
//
//   - [Bolt] writes each transaction to a bbolt file. Open one with [OpenBolt].
//   - [Lazy] wraps a Bolt. It commits transactions in memory and writes them to the file in batches.
//   - [Memory] uses no file.
//
// A view is a cache of the log. It can be deleted at any time, and is then rebuilt by folding the log again. For data that cannot be
// rebuilt, use [OpenKept].
//
// A Bolt detects corruption of its file in three ways. Opening the store verifies the whole file. Every read verifies the value's checksum.
// [Bolt.Watch] slowly verifies the file while the store is in use.
package view

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/bbolt"

	"pinfold/internal/domain/kv"
)

// Store is a transactional key-value store that holds one view. Only one goroutine at a time may call Update. Any number of goroutines may
// call View, also concurrently with Update.
type Store interface {
	// Update calls f in a write transaction, and commits the transaction if f returns nil. The commit is durable, except in a [Lazy], a
	// [Memory] or a store from [OpenScratch]. If f returns an error, Update discards the transaction and returns that error. If the commit
	// fails, the transaction may still have been stored, but never in part.
	Update(f func(kv.Tx) error) error
	// View calls f with a read-only snapshot of the latest commit, and returns the error from f. The snapshot is valid only until f
	// returns.
	View(f func(Reader) error) error
	// Close releases the store's resources. No other call may be in progress.
	Close() error
}

// Reader reads one committed state of a [Store]. It extends [kv.Reader] with a method that lists the buckets.
type Reader interface {
	kv.Reader
	// Buckets returns the names of the non-empty buckets (key namespaces), in ascending order.
	Buckets() []string
}

// checkPut returns the error of a write that bbolt refuses, and of an empty value, which could not be told from none.
func checkPut(bucket string, key, value []byte) error {
	switch {
	case bucket == "":
		return errors.New("a bucket has no name")
	case reserved(bucket):
		return fmt.Errorf("bucket %s: names that start with a dot are reserved for package view", bucket)
	case len(key) == 0 || len(value) == 0:
		return fmt.Errorf("bucket %s: a key or a value is empty", bucket)
	case len(key) > bbolt.MaxKeySize:
		return fmt.Errorf("bucket %s: key has %d bytes: want at most %d", bucket, len(key), bbolt.MaxKeySize)
	}
	return nil
}

// Digest is a SHA-256 hash of the contents of a view. See [DigestOf].
type Digest [sha256.Size]byte

// String returns the digest as 64 lower-case hex digits.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// MarshalText implements [encoding.TextMarshaler]. It returns the digest as 64 lower-case hex digits.
func (d Digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. It returns an error unless text is exactly 64 hex digits.
func (d *Digest) UnmarshalText(text []byte) error {
	b, err := hex.DecodeString(string(text))
	if err != nil || len(b) != len(d) {
		return fmt.Errorf("digest %.80q: want %d hex digits", text, hex.EncodedLen(len(d)))
	}
	*d = Digest(b)
	return nil
}

// DigestOf hashes the contents of the view r. The "except" argument lists buckets (key namespaces) to leave out. Equal contents give equal
// digests on every machine.
//
// Entries are hashed in order of bucket and key. Each entry contributes its bucket name, key and value, and each of the three is prefixed
// with its length.
func DigestOf(r Reader, except ...string) Digest {
	h := sha256.New()
	var buf []byte
	add := func(b []byte) {
		buf = binary.BigEndian.AppendUint64(buf, uint64(len(b)))
		buf = append(buf, b...)
		if len(buf) > 1<<16 {
			h.Write(buf)
			buf = buf[:0]
		}
	}
	for _, bucket := range r.Buckets() {
		if slices.Contains(except, bucket) {
			continue
		}
		for k, v := range r.Scan(bucket, nil, nil) {
			add([]byte(bucket))
			add(k)
			add(v)
		}
	}
	h.Write(buf)
	return Digest(h.Sum(nil))
}
