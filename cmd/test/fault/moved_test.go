package fault

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// newBackedUpSite returns a stopped server that has made one backup and one key copy.
func newBackedUpSite(t *testing.T) *backupSite {
	t.Helper()
	s := newBackupSite(t)
	harness.MustRun(t, "backup", "--data", s.dir, "--out", s.backups, "--key-copy", s.spare)
	return s
}

// copied returns the site of a copy of the data directory.
func (s *backupSite) copied() *backupSite {
	s.t.Helper()
	dir := filepath.Join(s.t.TempDir(), "copy")
	harness.CopyAll(s.t, s.dir, dir)
	return &backupSite{t: s.t, dir: dir, keys: filepath.Join(dir, "keys"), backups: s.backups, spare: s.spare, alice: s.alice}
}

func (s *backupSite) backUp() []string {
	return []string{"backup", "--data", s.dir, "--out", s.backups}
}

// leavesDestinations checks that f changes no file in the backup directory or the key copy.
func (s *backupSite) leavesDestinations(f func()) {
	s.t.Helper()
	read := func() map[string]string {
		files := map[string]string{}
		for _, dir := range []string{s.backups, s.spare} {
			if err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
				if err == nil && !e.IsDir() {
					files[path] = harness.ReadText(s.t, path)
				}
				return err
			}); err != nil {
				s.t.Fatal(err)
			}
		}
		return files
	}
	before := read()
	f()
	if !maps.Equal(before, read()) {
		s.t.Fatal("the backup directory or the key copy has changed")
	}
}

func TestCopiedDirectory(t *testing.T) {
	t.Parallel()
	original := newBackedUpSite(t)
	s := original.copied()
	s.leavesDestinations(func() {
		wantFailure(t, cmdutil.ExitFailed, "this directory is a copy", s.backUp()...)
		wantFailure(t, cmdutil.ExitFailed, "pinfold moved --data", append(s.backUp(), "--adopt")...)
		wantFailure(t, cmdutil.ExitFailed, "pinfold moved --data", "vault", "key-copy", s.spare, "--data", s.dir)
		s.start(s.hourly())
		s.awaitAdmin("/readyz", "the last backup failed: backup: "+s.backups+" belongs to "+original.keys)
		s.awaitAdmin("/readyz", "the key copy is out of date: copy the vault key: "+s.spare+" belongs to "+original.keys)

		rehearsal := original.copied()
		wantFailure(t, cmdutil.ExitFailed, "the new key has no copy", "vault", "turn", "--data", rehearsal.dir)
		harness.MustRun(t, "vault", "key-copy", t.TempDir(), "--data", rehearsal.dir)
		harness.MustRun(t, "vault", "key-copy", "--off", "--data", original.copied().dir)
	})

	s.awaitBackup(func() {
		if out := harness.MustRun(t, "moved", "--data", s.dir); strings.Contains(out, "superseded") {
			t.Errorf("nothing is newer than the copy, but got: %s", out)
		}
	})
	s.Stop()
	s.leavesDestinations(func() { wantFailure(t, cmdutil.ExitFailed, "has newer data", original.backUp()...) })

	renamed := s.dir + ".renamed"
	if err := os.Rename(s.dir, renamed); err != nil {
		t.Fatal(err)
	}
	s.dir = renamed
	harness.MustRun(t, s.backUp()...)
	if !s.restorable(s.backups, s.spare) {
		t.Error("the key copy does not decrypt the moved directory's backup")
	}
}

// TestRolledBackDirectory keeps the directories' inodes, as a snapshot of the file system does.
func TestRolledBackDirectory(t *testing.T) {
	t.Parallel()
	s := newBackedUpSite(t)
	snapshot := s.copied()
	s.awaitBackup(func() { s.start(s.hourly()) })
	s.Enrol(t, harness.NewPerson(2))
	s.Stop()
	harness.MustRun(t, s.backUp()...)

	entries, err := os.ReadDir(s.keys)
	for _, e := range entries {
		err = errors.Join(err, os.Remove(filepath.Join(s.keys, e.Name())))
	}
	if err := errors.Join(err, os.RemoveAll(filepath.Join(s.dir, "log")), os.RemoveAll(filepath.Join(s.dir, "views"))); err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"keys", "log"} {
		harness.CopyAll(t, filepath.Join(snapshot.dir, part), filepath.Join(s.dir, part))
	}
	s.leavesDestinations(func() {
		wantFailure(t, cmdutil.ExitFailed, "was rolled back", s.backUp()...)
		wantFailure(t, cmdutil.ExitFailed, "was rolled back", "vault", "turn", "--data", s.dir)
	})

	mount := s.unmount(s.spare)
	wantFailure(t, cmdutil.ExitFailed, "mount its disk", "moved", "--data", s.dir)
	mount()
	var moved struct {
		Backups []string `json:"superseded_backups"`
		Keys    string   `json:"superseded_keys"`
	}
	if err := json.Unmarshal([]byte(harness.MustRun(t, "moved", "--data", s.dir, "--output", "json")), &moved); err != nil || len(moved.Backups) != 1 {
		t.Fatal(moved, err)
	}
	harness.MustRun(t, s.backUp()...)
	if !s.restorable(s.backups, s.spare) || !s.restorable(moved.Backups[0], moved.Keys) {
		t.Error("the new backup and the superseded one must both restore the card")
	}
}

// TestMovedAfterRotation moves a copy that has destroyed its own copy of the last backup's key.
func TestMovedAfterRotation(t *testing.T) {
	t.Parallel()
	s := newBackedUpSite(t).copied()
	wantFailure(t, cmdutil.ExitFailed, "the new key has no copy", "vault", "turn", "--data", s.dir)
	keys, _ := harness.OneObject(t, harness.MustRun(t, "moved", "--data", s.dir, "--output", "json"))["superseded_keys"].(string)
	if keys == "" || !s.restorable(s.backups, keys) {
		t.Errorf("the last backup's key is not in %q", keys)
	}
}

// TestRestoreRehearsal restores into a directory that has a copy of the keys, and rotates its key.
func TestRestoreRehearsal(t *testing.T) {
	t.Parallel()
	s, spare := newBackedUpSite(t), t.TempDir()
	harness.CopyAll(t, s.keys, filepath.Join(spare, "keys"))
	s.leavesDestinations(func() {
		harness.MustRun(t, "restore", s.backups, "--data", spare, "--key-copy", s.spare, "--without-withdrawals")
		harness.MustRun(t, "vault", "turn", "--data", spare)
	})
	harness.MustRun(t, s.backUp()...)
	s.leavesDestinations(func() {
		wantFailure(t, cmdutil.ExitFailed, "has newer data", "backup", "--data", spare, "--out", s.backups)
	})
}

// onOutput is a writer that passes each write to a function.
type onOutput func(text string)

func (f onOutput) Write(p []byte) (int, error) { f(string(p)); return len(p), nil }

func TestRehearsalDuringBackup(t *testing.T) {
	t.Parallel()
	s := newBackedUpSite(t)
	var backup *harness.Command
	var stdout harness.Buffer
	restore := []string{"restore", s.backups, "--data", t.TempDir(), "--key-copy", s.spare, "--without-withdrawals"}
	code := cli.Run(t.Context(), restore, &stdout, onOutput(func(text string) {
		if t.Log(text); strings.Contains(text, "reading the withdrawals lists") {
			backup = harness.StartCommand(t, s.backUp()...)
			harness.Await(t, "the backup to wait or end", func() bool {
				return len(backup.Ended) > 0 || strings.Contains(backup.Stderr.String(), "waiting for another process")
			})
		}
	}))
	if code != cmdutil.ExitOK || !strings.Contains(stdout.String(), "1, hidden until") {
		t.Fatalf("got exit code %d, want the card restored: %s", code, stdout.String())
	}
	if code := <-backup.Ended; code != cmdutil.ExitOK || !s.restorable(s.backups, s.spare) {
		t.Errorf("the backup: exit code %d: %s", code, backup.Stderr.String())
	}
}
