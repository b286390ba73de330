package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

var damages = map[string]func(path string, text []byte) error{
	"missing":   func(path string, _ []byte) error { return os.Remove(path) },
	"truncated": func(path string, text []byte) error { return os.WriteFile(path, text[:len(text)/2], 0o600) },
	"flipped": func(path string, text []byte) error {
		text[len(text)/2] ^= 1
		return os.WriteFile(path, text, 0o600)
	},
}

// damagedCopy copies a backup, damages one file and returns the copy's top directory.
func damagedCopy(t *testing.T, made Taken, name, how string) string {
	t.Helper()
	root := t.TempDir()
	folder := filepath.Join(root, filepath.Base(made.Folder))
	if err := os.CopyFS(folder, os.DirFS(made.Folder)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(folder, name))
	if err == nil {
		err = damages[how](filepath.Join(folder, name), text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func wantFacts(t *testing.T, folder string, want fact.Seq) {
	t.Helper()
	b, err := Open(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	var last fact.Seq
	for m, err := range b.Messages() {
		if err != nil {
			t.Fatal(err)
		}
		last = m.Seq
	}
	if last != want {
		t.Errorf("the backup ends at %d, want %d", last, want)
	}
}

func TestRepair(t *testing.T) {
	t.Parallel()
	from, pass := newSource(t)
	from.KeepKey = true
	folder := t.TempDir()
	var made Taken
	for range 3 {
		pass(2)
		made = take(t, from, folder)
	}
	for _, name := range []string{"log-1-3.pinfold", "log-4-5.pinfold", "log-6-7.pinfold", "checkpoints-3.json", manifestFile} {
		for how := range damages {
			t.Run(name+" "+how, func(t *testing.T) {
				root := damagedCopy(t, made, name, how)
				if done := take(t, from, root); !slices.Equal(done.Repaired, []string{name}) || done.Manifest.Run != 4 {
					t.Errorf("run %d repaired %q", done.Manifest.Run, done.Repaired)
				}
				wantFacts(t, root, 7)
			})
		}
	}
}

// TestNoRepairFromAnotherLog checks that a reinstalled server does not overwrite what is left of a backup.
func TestNoRepairFromAnotherLog(t *testing.T) {
	t.Parallel()
	from, pass := newSource(t)
	pass(2)
	made := take(t, from, t.TempDir())
	other, pass := newSource(t)
	for _, more := range []int{0, 5} { // a shorter log, then a longer one
		pass(more)
		for _, name := range []string{"log-1-3.pinfold", manifestFile} {
			root := damagedCopy(t, made, name, "truncated")
			_, err := Take(t.Context(), other, root)
			if _, ok := errors.AsType[*eventlog.RewrittenError](err); !ok || !strings.Contains(err.Error(), name) {
				t.Errorf("got %v, want a refusal that names %s", err, name)
			}
			if files, err := os.ReadDir(filepath.Join(root, "epoch-1")); err != nil || len(files) != len(made.Manifest.Files)+2 {
				t.Errorf("the directory changed: %v, %v", files, err)
			}
		}
	}
}

func TestConcurrentBackups(t *testing.T) {
	t.Parallel()
	from, pass := newSource(t)
	pass(2)
	folder := t.TempDir()
	var backups sync.WaitGroup
	for range 2 {
		backups.Go(func() { take(t, from, folder) })
	}
	backups.Wait()
	wantFacts(t, folder, 3)
}
