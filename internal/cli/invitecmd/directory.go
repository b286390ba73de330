package invitecmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/file"
)

// The names that an import writes. It leaves all other files alone.
var (
	outputName    = regexp.MustCompile(`^(invitations\.csv|slips-(a4|letter)(-\d+)?\.html)$`)
	importName    = regexp.MustCompile(`^import-\d+$`)
	temporaryName = regexp.MustCompile(`^\.(codes\.jsonl|invitations\.csv|slips-[a-z0-9-]+\.html)\.\d+$`)
)

// importDirectory returns the directory with the newcomers of one import. The first import needs none of its own, because everyone is new.
func importDirectory(dir string, number int) string {
	if number == 1 {
		return dir
	}
	return filepath.Join(dir, fmt.Sprint("import-", number))
}

// lockDirectory creates the directory if necessary, and waits until no other import uses it.
func lockDirectory(s *cmdutil.Env, dir string) (io.Closer, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	// A directory that has other uses keeps its mode. The files in it are private in any case.
	if names, err := os.ReadDir(dir); err == nil && len(names) == 0 {
		if err := os.Chmod(dir, 0o700); err != nil {
			return nil, fmt.Errorf("--out: %w", err)
		}
	}
	if err := file.CheckPrivateFolder(dir); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	return file.AwaitPart(s.Ctx, filepath.Join(dir, ".lock"), func() {
		fmt.Fprintf(s.Stderr, "Waiting for another import into %s to finish.\n", dir)
	})
}

// checkNoOutputs protects the files of a directory without a ledger. They may be the only copy of some links.
func checkNoOutputs(dir string) error {
	names, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, n := range names {
		if outputName.MatchString(n.Name()) || importName.MatchString(n.Name()) {
			return fmt.Errorf("%s would be overwritten, and its directory has no %s from an earlier import: use a new directory", filepath.Join(dir, n.Name()), ledgerName)
		}
	}
	return nil
}

// removeStale removes the outputs that are not current, and the temporary files of killed runs. Both can have dead links and erased details.
func removeStale(dir string, current map[string]bool) error {
	names, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		path := filepath.Join(dir, n.Name())
		switch {
		case n.IsDir() && importName.MatchString(n.Name()):
			err = removeStale(path, current)
			if !current[path] {
				_ = os.Remove(path) // it stays if the organiser has put files there
			}
		case outputName.MatchString(n.Name()) && !current[path], temporaryName.MatchString(n.Name()):
			err = os.Remove(path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
