package destination

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	check(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// saveFile returns a function that puts the file's present content back.
func saveFile(t *testing.T, path string) (rollBack func()) {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	return func() { check(t, os.WriteFile(path, text, 0o600)) }
}

func wantNotOwner(t *testing.T, err error, newer bool) {
	t.Helper()
	if e, ok := errors.AsType[*NotOwnerError](err); !ok || e.Newer.IsZero() == newer || !strings.Contains(err.Error(), "pinfold moved") {
		t.Fatalf("got %v, want a refusal with its remedy; newer data: %t", err, newer)
	}
}

func TestOwner(t *testing.T) {
	for name, test := range map[string]func(t *testing.T, keys string, d Dir){
		"a copy at the original's path": func(t *testing.T, keys string, d Dir) {
			check(t, os.Rename(keys, keys+".original"), os.Rename(copyOf(t, keys+".original"), keys))
			wantNotOwner(t, d.BeginWrite(t.Context(), keys), false)
			check(t, d.TakeOver(t.Context(), keys), d.BeginWrite(t.Context(), keys))
			wantNotOwner(t, d.BeginWrite(t.Context(), keys+".original"), true)
		},
		"a rollback": func(t *testing.T, keys string, d Dir) {
			rollBack := saveFile(t, filepath.Join(keys, stampsFile))
			check(t, d.BeginWrite(t.Context(), keys))
			rollBack()
			check(t, use(t, keys, t.TempDir(), false)) // writes elsewhere do not let it catch up
			wantNotOwner(t, use(t, keys, d.Path, true), true)
		},
		"a crash between the two stamps": func(t *testing.T, keys string, d Dir) {
			rollBack := saveFile(t, filepath.Join(d.Path, stampFile))
			check(t, d.BeginWrite(t.Context(), keys))
			rollBack()
			check(t, d.BeginWrite(t.Context(), keys))
		},
		"an earlier release": func(t *testing.T, keys string, d Dir) {
			check(t, os.Remove(filepath.Join(keys, stampsFile)), d.Release())
			older := copyOf(t, keys)
			check(t, d.Own(t.Context(), keys))
			wantNotOwner(t, d.Own(t.Context(), older), true)
		},
		"concurrent writers with different paths": func(t *testing.T, keys string, d Dir) {
			link := filepath.Join(t.TempDir(), "secrets")
			check(t, os.Symlink(keys, link))
			var writers sync.WaitGroup
			for _, path := range []string{keys, link, keys, link} {
				writers.Go(func() {
					if err := errors.Join(d.BeginWrite(t.Context(), path), d.BeginWrite(t.Context(), path)); err != nil {
						t.Error(err)
					}
				})
			}
			writers.Wait()
		},
		"a restore": func(t *testing.T, keys string, d Dir) {
			restored, copied := t.TempDir(), copyOf(t, keys)
			check(t, d.BeginWrite(t.Context(), keys), Inherit(t.Context(), restored, d.Path, true), Inherit(t.Context(), copied, d.Path, true))
			wantNotOwner(t, d.CheckOwner(copied), false)
			check(t, d.CheckOwner(keys), d.BeginWrite(t.Context(), restored))
			wantNotOwner(t, d.CheckOwner(keys), true)
		},
	} {
		t.Run(name, func(t *testing.T) {
			keys := t.TempDir()
			d, err := Claim(t.TempDir())
			check(t, err, use(t, keys, d.Path, false))
			test(t, keys, d)
		})
	}
}

// TestClonedFileSystem gives another directory the original's inode number.
func TestClonedFileSystem(t *testing.T) {
	original, err := homeOf(t.TempDir())
	check(t, err)
	clone := home{Inode: original.Inode, Path: t.TempDir()}
	if original.is(clone) {
		t.Error("a clone next to the original counts as the original")
	}
	check(t, os.Remove(original.Path))
	if !original.is(clone) {
		t.Error("a file system that is mounted elsewhere counts as a copy")
	}
}

func TestLinksOfACopy(t *testing.T) {
	data, list := t.TempDir(), filepath.Join(t.TempDir(), "list")
	check(t, os.WriteFile(list, nil, 0o600), os.Symlink(list, filepath.Join(data, "withdrawals")), CheckLinks(data))
	copied := copyOf(t, data)
	if err := CheckLinks(copied); err == nil || !strings.Contains(err.Error(), "is a link to "+list) {
		t.Errorf("got %v, want a refusal that names the link", err)
	}
	check(t, CheckLinks(data), TakeOverLinks(copied), CheckLinks(copied))
}

func TestRemountedShare(t *testing.T) {
	const share = "fuse.sshfs nas:/events"
	dir, other := t.TempDir(), t.TempDir()
	for name, test := range map[string]struct {
		recorded home
		same     bool
	}{
		"remounted":                     {home{7, dir, share}, true},
		"recorded by an older release":  {home{7, dir, ""}, true},
		"renamed":                       {home{3, dir + ".old", share}, true},
		"copied, with the same number":  {home{3, other, share}, false},
		"copied from an absent path":    {home{7, dir + ".old", share}, false},
		"copied from another share":     {home{3, dir, "fuse.sshfs old:/events"}, false},
		"copied from the server's disk": {home{7, dir, stableVolume}, false},
	} {
		if got := test.recorded.is(home{3, dir, share}); got != test.same {
			t.Errorf("%s: got %t, want %t", name, got, test.same)
		}
	}
}
