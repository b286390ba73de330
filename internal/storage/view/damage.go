package view

import (
	"fmt"
	"os"
)

// DamagedError reports that a store's file is corrupt.
type DamagedError struct {
	// Path is the path at which the file was opened.
	Path string
	// Reason describes the corruption. It never includes a key, because keys contain wearer and pin ids.
	Reason string
	// Aside is the path to which the corrupt file was moved. It is empty if the file is still at Path.
	Aside string
	// Cache is true if the file holds only data that can be rebuilt from the log, so that it is safe to replace the file. Only files opened
	// with [OpenBolt] count as caches.
	Cache bool
}

// Error returns a message that names the file and describes the corruption.
func (e *DamagedError) Error() string {
	if e.Aside != "" {
		return fmt.Sprintf("%s was corrupt and was moved to %s: %s", e.Path, e.Aside, e.Reason)
	}
	return fmt.Sprintf("%s is corrupt: %s", e.Path, e.Reason)
}

// FormatError reports that a file's format version is not [Format], because another release of Pinfold wrote the file.
type FormatError struct {
	Path   string // the path of the file
	Format uint32 // the format version of the file
}

// Error returns a message with the file's path, its format version and the expected version.
func (e *FormatError) Error() string {
	return fmt.Sprintf("%s has format %d: this version writes format %d", e.Path, e.Format, Format)
}

// SetAside renames the corrupt file at path to path + ".damaged", so that it can be inspected later, and returns the new path. It
// overwrites any file that was set aside earlier under that name.
func SetAside(path string) (as string, err error) {
	as = path + ".damaged"
	return as, os.Rename(path, as)
}

// damage is what a read panics with that meets some: cores take no errors. Bolt's transactions recover it.
type damage struct{ reason string }

// guard turns a panic of bbolt into damage. bbolt trusts the pages that it reads: where one is not what it should be, it
// panics, or reads beyond the file, which faults. It is to be deferred around calls of bbolt only.
func guard() {
	switch p := recover().(type) {
	case nil:
	case damage:
		panic(p)
	default:
		panic(damage{fmt.Sprint(p)})
	}
}

// caught recovers damage that a transaction met, and makes it err. Whatever reads the mapped file may fault: the disk
// failed, or somebody cut the file. Other panics are the caller's own and go on.
func (b *Bolt) caught(err *error) {
	switch p := recover().(type) {
	case nil:
	case damage:
		*err = b.condemn(p.reason)
	default:
		if fault, ok := p.(interface {
			error
			Addr() uintptr
		}); ok {
			*err = b.condemn("read failed: " + fault.Error())
			return
		}
		panic(p)
	}
}

// condemn notes that the file is damaged; the first reason stays.
func (b *Bolt) condemn(reason string) error {
	b.condemning.Do(func() {
		b.damaged = &DamagedError{Path: b.path, Reason: reason, Cache: b.cache}
		close(b.condemned)
	})
	return b.damaged
}

// sound returns the damage that was met before.
func (b *Bolt) sound() error {
	select {
	case <-b.condemned:
		return b.damaged
	default:
		return nil
	}
}
