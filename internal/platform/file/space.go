package file

import (
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// IsNoSpace reports whether an error was caused by a full disk or quota. It compares texts, because bbolt and NATS do not wrap causes.
func IsNoSpace(err error) bool {
	return err != nil && slices.ContainsFunc(noSpace, func(cause error) bool { return strings.Contains(err.Error(), cause.Error()) })
}

// Probe checks that so many bytes can be stored in the directory, by writing and removing a file. Unlike Space, it notices quotas and
// a failed disk. Only one process may probe a directory at a time.
func Probe(dir string, size int64) error {
	path := filepath.Join(dir, ".space-probe")
	_ = os.Remove(path) // a crash may have left it
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if _, err = io.CopyN(f, rand.Reader, size); err == nil { // random, so that compression cannot shrink it
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		_ = os.Remove(path)
		return err
	}
	return os.Remove(path)
}
