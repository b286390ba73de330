package file

import (
	"os"
	"path/filepath"
	"testing"
)

// TestOpenPart: one program at a time writes it, and nothing but a regular file is one.
func TestOpenPart(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "part")
	f, err := OpenPart(path)
	if err != nil {
		t.Fatal(err)
	}
	if info, err := f.Stat(); err != nil || info.Mode() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	if _, err := OpenPart(path); err == nil {
		t.Error("two have it open")
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if f, err = OpenPart(path); err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	link := filepath.Join(folder, "link")
	if err := os.Symlink(path, link); err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{link, folder, os.DevNull} {
		if _, err := OpenPart(other); err == nil {
			t.Errorf("%s was opened", other)
		}
	}
}
