package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"pinfold/internal/file"
)

// newFile is a file that a command makes.
type newFile struct {
	Out   string `help:"Output file. It is written atomically." required:"" type:"path" placeholder:"FILE"`
	Force bool   `help:"Overwrite the output file if it exists." env:"-"`
}

// checkFree tells early, before the work is done, what make would say.
func (f newFile) checkFree() error {
	if _, err := os.Lstat(f.Out); err == nil && !f.Force {
		return f.taken()
	}
	return nil
}

// take gives the file its name, once it is whole: temp is the one that it has until then, in the same folder.
func (f newFile) take(temp string) error {
	if f.Force {
		return file.Supplant(temp, f.Out)
	}
	err := file.Give(temp, f.Out)
	if errors.Is(err, fs.ErrExist) {
		return f.taken()
	}
	if err != nil {
		return err
	}
	if err := os.Remove(temp); !errors.Is(err, fs.ErrNotExist) { // as where there are no hard links
		return err
	}
	return nil
}

func (f newFile) taken() error {
	return fmt.Errorf("%s already exists: use --force to overwrite it", f.Out)
}

// make makes the file by write, whole or not at all. Only its owner can read it: the log is pseudonymous, not anonymous.
func (f newFile) make(write func(io.Writer) error) error {
	if f.Force {
		return file.Replace(f.Out, 0o600, write)
	}
	err := file.New(f.Out, 0o600, write)
	if errors.Is(err, fs.ErrExist) {
		return f.taken() // somebody else was faster
	}
	return err
}
