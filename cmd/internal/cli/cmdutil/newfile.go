package cmdutil

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"pinfold/internal/platform/file"
)

// NewFile is the output file of a command, with its --out and --force flags.
type NewFile struct {
	Out   string `help:"Output file. It is written atomically." required:"" type:"path" placeholder:"FILE"`
	Force bool   `help:"Overwrite the output file if it exists." env:"-"`
}

// CheckFree fails early, before any work is done, if the file exists and may not be replaced.
func (f NewFile) CheckFree() error {
	if _, err := os.Lstat(f.Out); err == nil && !f.Force {
		return f.taken()
	}
	return nil
}

// Commit moves a complete temporary file into place. It must be in the same directory.
func (f NewFile) Commit(temp string) error {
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

func (f NewFile) taken() error {
	return fmt.Errorf("%s already exists: use --force to overwrite it", f.Out)
}

// Create writes the file atomically. Only its owner can read it, because the log is pseudonymous, not anonymous.
func (f NewFile) Create(write func(io.Writer) error) error {
	if f.Force {
		return file.Replace(f.Out, 0o600, write)
	}
	err := file.New(f.Out, 0o600, write)
	if errors.Is(err, fs.ErrExist) {
		return f.taken() // somebody else was faster
	}
	return err
}
