package cmdutil

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestNewFileLate: a file that somebody makes while ours is written is theirs, and only --force takes it.
func TestNewFileLate(t *testing.T) {
	for _, force := range []bool{false, true} {
		out := filepath.Join(t.TempDir(), "out")
		f := NewFile{Out: out, Force: force}
		if err := f.CheckFree(); err != nil {
			t.Fatal(err)
		}
		err := f.Create(func(w io.Writer) error {
			_, err := io.WriteString(w, "ours")
			return errors.Join(err, os.WriteFile(out, []byte("theirs"), 0o600))
		})
		want := "theirs"
		if force {
			want = "ours"
		}
		if told := err != nil && strings.Contains(err.Error(), out+" already exists: use --force to overwrite it"); told == force {
			t.Errorf("force %t: %v", force, err)
		}
		if got, err := os.ReadFile(out); err != nil || string(got) != want {
			t.Errorf("force %t: the file holds %q, %v, want %q", force, got, err, want)
		}
	}
}
