package file

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// OpenPart opens a file that is written over more than one run of a program, at its beginning, and makes it where there is none.
// Only its owner can read it, and only who has opened it so can write it until it is closed.
func OpenPart(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|noFollow|syscall.O_NONBLOCK, 0o600)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		err = fmt.Errorf("%s is %s: want a regular file", path, kindOf(info.Mode()))
	default:
		if err = Lock(f, false); err != nil {
			err = fmt.Errorf("%s: locked by another process: %w", path, err)
		}
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
