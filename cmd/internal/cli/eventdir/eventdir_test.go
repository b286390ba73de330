package eventdir_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/eventdir"
)

func write(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := eventdir.CreateFile(filepath.Join(dir, name), []byte(content)); err != nil {
		t.Fatal(err)
	}
}

func TestSettingsAsPeopleSaveThem(t *testing.T) {
	want := eventdir.Settings{"PINFOLD_GAMES": "fair", "PINFOLD_RULES": "my rules.json"}
	for _, content := range []string{
		"PINFOLD_GAMES=fair\nPINFOLD_RULES=my rules.json",
		"\ufeff# comment\r\nPINFOLD_GAMES=fair \r\n\r\nPINFOLD_RULES=\"my rules.json\"\r\n",
		"  export PINFOLD_GAMES = fair # the id\rpinfold_rules='my rules.json'\r",
		"PINFOLD_GAMES=“fair”\nPINFOLD_RULES=my rules.json\nPINFOLD_GAMES=fair\n",
	} {
		dir := t.TempDir()
		write(t, dir, eventdir.SettingsFile, content)
		if d, err := eventdir.Open(dir); err != nil || !maps.Equal(d.Settings, want) {
			t.Errorf("%q: got %+v, %v", content, d, err)
		}
	}
	for _, content := range []string{"A=1\nPINFOLD_GAMES fair", "A=1\nB=\"open\nC=\"x\"", "A=1\nA=2", "\n--games=fair", "\n=x"} {
		if _, err := eventdir.ParseSettings(content); err == nil || !strings.HasPrefix(err.Error(), "line 2: ") {
			t.Errorf("%q: got %v, want an error for line 2", content, err)
		}
	}
}

func FuzzParseSettings(f *testing.F) {
	f.Add("# c\nexport A='b' # d\nE=\"$A\\n\"\nF: g")
	f.Fuzz(func(t *testing.T, content string) {
		settings, err := eventdir.ParseSettings(content)
		if _, nameless := settings[""]; nameless || err != nil && !strings.HasPrefix(err.Error(), "line ") {
			t.Errorf("got %q, %v", settings, err)
		}
	})
}

func TestFindIgnoresWhatOthersControl(t *testing.T) {
	for name, change := range map[string]func(dir, settings string) error{
		"writable directory": func(dir, _ string) error { return os.Chmod(dir, 0o777) },
		"writable file":      func(_, settings string) error { return os.Chmod(settings, 0o666) },
		"another's file":     func(_, settings string) error { return os.Chown(settings, os.Geteuid()+1, -1) },
		"another's dir":      func(dir, _ string) error { return os.Chown(dir, os.Geteuid()+1, -1) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, eventdir.SettingsFile, "PINFOLD_GAMES=fair")
			below := filepath.Join(dir, "a", "b")
			if d, err := eventdir.Find(below); err != nil || d.Path != dir {
				t.Fatalf("got %+v, %v", d, err)
			}
			if err := change(dir, filepath.Join(dir, eventdir.SettingsFile)); errors.Is(err, os.ErrPermission) {
				t.Skip("only root can give a file away")
			}
			_, err := eventdir.Find(below)
			if _, untrusted := errors.AsType[*eventdir.UntrustedError](err); !untrusted {
				t.Errorf("got %v, want the directory to be ignored", err)
			}
		})
	}
}

func TestRestoreSetupStaysInsideTheDirectory(t *testing.T) {
	backup, parent := t.TempDir(), t.TempDir()
	var content bytes.Buffer
	archive := zip.NewWriter(&content)
	if _, err := archive.Create("../outside"); err != nil || archive.Close() != nil {
		t.Fatal(err)
	}
	write(t, backup, eventdir.SetupArchive, content.String())
	_, err := eventdir.RestoreSetup(backup, filepath.Join(parent, "data"))
	if entries, _ := os.ReadDir(parent); err == nil || len(entries) > 0 {
		t.Errorf("got %v and the files %v", err, entries)
	}
}
