package e2e

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// TestNoteBackup restores a backup that is older than the erasure of one author.
func TestNoteBackup(t *testing.T) {
	t.Parallel()
	data, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	w := harness.StartUp(t, data)
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	w.Befriend(t, alice, bob)
	const note = "builds wooden boats"
	eventtest.WriteNote(t, alice.Session, bob, note)
	eventtest.WriteNote(t, bob.Session, alice, note)
	met := eventtest.FriendDetails(t, alice.Session, 0)[bob.Wearer.String()].GetMetMs()
	w.Stop()
	var saved struct{ Cards, Notes, Sessions int }
	harness.RunJSON(t, &saved, "backup", "--data", data, "--out", backups)
	if saved.Cards != 0 || saved.Notes != 2 || saved.Sessions != 2 {
		t.Errorf("the backup has %+v, want 2 notes and 2 sessions", saved)
	}

	w = harness.StartUp(t, data)
	eventtest.Retried(t, func(ctx context.Context) error {
		_, err := w.OperatorWith(t, "direct").Erase(ctx, bob.Wearer)
		return err
	})
	w.Stop()
	wantNoText(t, note, data, backups)
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	var r harness.RestoreResult
	harness.RunJSON(t, &r, "restore", backups, "--data", data)
	if r.Vault.Notes != 1 || r.Vault.NotesLost != 0 || r.Vault.Cards != 0 {
		t.Errorf("restored %+v, want only the note of the remaining author", r.Vault)
	}
	w = harness.StartUp(t, data)
	f := eventtest.FriendDetails(t, alice.Session.Over(w.Gateway), 0)[bob.Wearer.String()]
	if f.GetPrivateNote() != note || f.GetMetMs() != met || met == 0 {
		t.Errorf("after the restore: got %v, want the note and the time %d", f, met)
	}
}

// wantNoText checks that no file in the directories contains the text.
func wantNoText(t *testing.T, text string, dirs ...string) {
	t.Helper()
	for _, dir := range dirs {
		if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() && strings.Contains(harness.ReadText(t, path), text) {
				t.Errorf("%s contains %q", path, text)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
}
