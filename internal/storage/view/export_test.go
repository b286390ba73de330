package view

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"time"

	"go.etcd.io/bbolt"

	"pinfold/internal/domain/kv"
)

// WithoutSync leaves the writing of b's file to the operating system, for tests of what it holds, not how safely.
func WithoutSync(b *Bolt) *Bolt {
	b.db.NoSync = true
	return b
}

// NewLazyBy returns a Lazy whose file lags behind by that much.
func NewLazyBy(file *Bolt, lag time.Duration) *Lazy {
	return newLazy(file, func(time.Duration) time.Duration { return lag })
}

// SetBulkLimits makes bulk mode journal every batch, and write a batch when it has that many bytes.
func SetBulkLimits(l *Lazy, bytes int64) {
	l.most, l.bulkBytes = 1, func() int64 { return bytes }
}

// MemoryLimit is memoryLimit.
var MemoryLimit = memoryLimit

// WriteJournaled writes the changes of f as one journaled batch, and calls committed after each part.
func WriteJournaled(b *Bolt, f func(kv.Tx), committed func() error) error {
	batch := newChanges()
	f(&lazyTx{lazyReader: lazyReader{unwritten: batch, tx: 1}})
	return b.writeJournaled(batch.parts, committed)
}

// StoredFormat returns the format number as a version without journals reads it.
func StoredFormat(b *Bolt) (format uint32, err error) {
	err = b.View(func(r Reader) error { format = binary.BigEndian.Uint32(r.Get(sumBucket, sumKey)); return nil })
	return format, err
}

// Write brings l's file up to date.
func Write(l *Lazy) error { return l.write() }

// Check returns all inconsistencies of b's file, by bbolt's look at it and by this package's.
func Check(b *Bolt) error {
	var all []error
	err := b.db.View(func(tx *bbolt.Tx) error {
		for err := range tx.Check() {
			all = append(all, err)
		}
		return nil
	})
	all = append(all, err)
	if b.file != nil {
		all = append(all, check(b.path, b.file), Pass(b))
	}
	return errors.Join(all...)
}

// CheckFile returns what is wrong in the bytes of a file, and its format.
func CheckFile(content []byte) (format uint32, err error) {
	return checkFile(bytes.NewReader(content), int64(len(content)))
}

// Pass looks at the whole file of a view in use once, as Watch does.
func Pass(b *Bolt) error {
	return b.pass(func(d time.Duration) bool { return b.rest(context.Background(), d) })
}

// PassBeside is Pass, which calls f instead of resting.
func PassBeside(b *Bolt, f func()) error {
	return b.pass(func(time.Duration) bool { f(); return true })
}

// WithoutSum commits changes that the summary does not know of.
func WithoutSum(b *Bolt, f func(kv.Tx)) error {
	return b.transact(true, func(r *boltReader) error {
		f(&boltTx{boltReader: r})
		return r.tx.Commit()
	})
}

// WithoutChecks makes b hand out what is stored, checksum and all, until the returned function is called.
func WithoutChecks(b *Bolt) (again func()) {
	b.sums = false
	return func() { b.sums = true }
}

// Used returns how many bytes the pages of b take, free ones too.
func Used(b *Bolt) (size int64) {
	_ = b.db.View(func(tx *bbolt.Tx) error { size = tx.Size(); return nil })
	return size
}

// SetFormat makes the file at path one of another format that has checksums.
func SetFormat(path string, format uint32) error {
	db, err := bbolt.Open(path, 0o600, nil)
	if err != nil {
		return err
	}
	defer db.Close()
	return db.Update(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(sumBucket))
		plain, _, _ := split(bytes.Clone(b.Get(sumKey)))
		binary.BigEndian.PutUint32(plain, format)
		stored, _ := new(checksummer).seal(seedOf(sumBucket), sumKey, plain)
		return b.Put(sumKey, stored)
	})
}
