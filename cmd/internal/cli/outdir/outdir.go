// Package outdir maintains the output directory of a command that is run repeatedly, such as "pinfold admin invite".
//
// One file in the directory, the ledger, records the results of all runs. The other output files are generated from the ledger. From the
// second run on, each run also writes its new results to a separate subdirectory. The package leaves unrelated files unchanged.
package outdir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/file"
)

// Layout names what a command writes.
type Layout struct {
	// Ledger is the name of the ledger's file.
	Ledger string
	// Outputs matches the names of the derived files.
	Outputs *regexp.Regexp
	// Run is the command's word for one run, such as "import". Subdirectories are named after it.
	Run string
}

// RunDirectory returns the directory with the additions of one run. The first run needs none of its own, because everything is new.
func (l Layout) RunDirectory(dir string, number int) string {
	if number == 1 {
		return dir
	}
	return filepath.Join(dir, fmt.Sprint(l.Run, "-", number))
}

var (
	runName       = regexp.MustCompile(`^(.+)-\d+$`)
	temporaryName = regexp.MustCompile(`^\.(.+)\.\d+$`) // of file.Replace
)

func (l Layout) isRun(name string) bool {
	match := runName.FindStringSubmatch(name)
	return match != nil && match[1] == l.Run
}

func (l Layout) isTemporary(name string) bool {
	match := temporaryName.FindStringSubmatch(name)
	return match != nil && (match[1] == l.Ledger || l.Outputs.MatchString(match[1]))
}

// Lock creates the directory if necessary, and waits until no other run uses it.
func (l Layout) Lock(s *cmdutil.Env, dir string) (io.Closer, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, unwritable(err)
	}
	// A directory that has other uses keeps its mode. The files in it are private in any case.
	if names, err := os.ReadDir(dir); err == nil && len(names) == 0 {
		if err := os.Chmod(dir, 0o700); err != nil {
			return nil, unwritable(err)
		}
	}
	if err := file.CheckPrivateFolder(dir); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	lock, err := file.AwaitPart(s.Ctx, filepath.Join(dir, ".lock"), func() {
		fmt.Fprintf(s.Stderr, "Waiting for another %s into %s to finish.\n", l.Run, dir)
	})
	if errors.Is(err, fs.ErrPermission) {
		return nil, unwritable(err)
	}
	return lock, err
}

func unwritable(err error) error {
	return fmt.Errorf("--out: %w: choose a directory that you can write to", err)
}

// CheckNoOutputs protects the files of a directory without a ledger. They may be the only copy of some links.
func (l Layout) CheckNoOutputs(dir string) error {
	names, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, n := range names {
		if l.Outputs.MatchString(n.Name()) || l.isRun(n.Name()) {
			return fmt.Errorf("%s would be overwritten, and its directory has no %s from an earlier %s: use a new directory", filepath.Join(dir, n.Name()), l.Ledger, l.Run)
		}
	}
	return nil
}

// removeStale removes the outputs that are not current, and the temporary files of killed runs. Both can have dead links and erased details.
func (l Layout) removeStale(dir string, current map[string]bool) error {
	names, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		path := filepath.Join(dir, n.Name())
		switch {
		case n.IsDir() && l.isRun(n.Name()):
			err = l.removeStale(path, current)
			if !current[path] {
				_ = os.Remove(path) // it stays if the organiser has put files there
			}
		case l.Outputs.MatchString(n.Name()) && !current[path], l.isTemporary(n.Name()):
			err = os.Remove(path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
