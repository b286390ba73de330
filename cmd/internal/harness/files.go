package harness

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/security/access"
)

// WriteFile writes the text to a file and returns its path.
func WriteFile(t testing.TB, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ReplaceDir replaces a directory with a copy of another.
func ReplaceDir(t *testing.T, folder, with string) {
	t.Helper()
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(folder, os.DirFS(with)); err != nil {
		t.Fatal(err)
	}
	secrets := []string{access.OperatorKeyFile, access.OperatorTokenFile, "ticket.key", "token.key", "operator.pub", "operator.denied", "services.secret"}
	for _, name := range append(secrets, strings.Fields(VaultKeys(t, folder))...) {
		if err := os.Chmod(filepath.Join(folder, name), 0o600); err != nil && !errors.Is(err, os.ErrNotExist) { // a copy is everybody's to read
			t.Fatal(err)
		}
	}
}

// VaultKeys returns the names of the vault keys in dir.
func VaultKeys(t *testing.T, dir string) string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "vault-*.key"))
	if err != nil {
		t.Fatal(err)
	}
	for i, path := range paths {
		paths[i] = filepath.Base(path)
	}
	return strings.Join(paths, " ")
}

// PrivateDir creates a directory that others cannot write, whatever the umask.
func PrivateDir(t testing.TB) string {
	t.Helper()
	folder := filepath.Join(t.TempDir(), "phone")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	return folder
}

// ReadText returns the content of a file.
func ReadText(t testing.TB, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// CopyAll copies a file or a directory tree.
func CopyAll(t *testing.T, from, to string) {
	t.Helper()
	info, err := os.Stat(from)
	if err == nil && info.IsDir() {
		err = os.CopyFS(to, os.DirFS(from))
	} else if err == nil {
		WriteFile(t, to, ReadText(t, from))
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := filepath.WalkDir(to, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			err = os.Chmod(path, 0o600)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// Tail returns the last n bytes.
func Tail(b []byte, n int) []byte { return b[max(0, len(b)-n):] }
