package destination

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

const keyCopyFile = "key-copy.json"

// KeyCopy returns the second location of the vault key that is recorded in the key directory. Its Path is "" if there is none.
func KeyCopy(keys string) (dir Dir, err error) {
	err = load(filepath.Join(keys, keyCopyFile), &dir)
	return dir, err
}

// SetKeyCopy records the second location of the vault key.
func SetKeyCopy(keys string, dir Dir) error { return store(filepath.Join(keys, keyCopyFile), dir) }

// ForgetKeyCopy removes the record of the second location, and its status.
func ForgetKeyCopy(keys string) error {
	for _, name := range []string{keyCopyFile, string(KeyCopyJob)} {
		if err := os.Remove(filepath.Join(keys, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
