//go:build long

package fault

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/vault/keydir"
)

// ageKey backdates the only vault key.
func (s *backupSite) ageKey(age time.Duration) {
	s.t.Helper()
	made := time.Now().Add(-age)
	if err := os.Chtimes(filepath.Join(s.keys, harness.VaultKeys(s.t, s.keys)), made, made); err != nil {
		s.t.Fatal(err)
	}
}

func TestBackupErasureDeadline(t *testing.T) {
	t.Parallel()
	s := newBackupSite(t)
	s.ageKey(2 * keydir.KeyLife)
	s.awaitBackup(func() { s.start(s.hourly()) })
	s.awaitBackup(func() { s.ageKey(keydir.KeyLife - 20*time.Minute) })
	const forced = "rotated the vault key without a backup"
	if got := harness.VaultKeys(t, s.keys); got != "vault-000003.key" || strings.Contains(s.log.String(), forced) {
		t.Fatalf("got %s, want one rotation by each of two backups: %s", got, s.log.String())
	}

	mount := s.unmount(s.backups)
	s.awaitAdmin("/metrics", "pinfold_backup_failed 1")
	s.ageKey(keydir.KeyLife)
	harness.Await(t, "the rotation at the deadline", func() bool { return strings.Contains(s.log.String(), forced) })
	if s.restorable(filepath.Join(filepath.Dir(s.backups)+".away", "backups"), s.keys) {
		t.Error("the key of the unmounted backup outlived the deadline")
	}
	s.awaitBackup(mount)
	if !s.restorable(s.backups, s.keys) {
		t.Error("the card is not restorable after the disk returned")
	}
}

func TestBackupWithoutKeyCopyDisk(t *testing.T) {
	t.Parallel()
	s := newBackupSite(t)
	backUp := []string{"backup", "--data", s.dir, "--out", s.backups}
	harness.MustRun(t, "vault", "key-copy", s.spare, "--data", s.dir)
	key, mount := harness.VaultKeys(t, s.keys), s.unmount(s.spare)
	wantFailure(t, cmdutil.ExitFailed, "the backup is complete, but", backUp...)
	s.awaitBackup(func() { s.start(s.hourly()) })
	s.awaitAdmin("/readyz", "the key copy is out of date")
	s.awaitAdmin("/metrics", "pinfold_key_copy_failed 1")
	if got := harness.VaultKeys(t, s.keys); got != key || !s.restorable(s.backups, filepath.Join(filepath.Dir(s.spare)+".away", "keys")) {
		t.Errorf("the key changed from %s to %s, or its unmounted copy does not decrypt the backup", key, got)
	}

	s.awaitBackup(func() { s.ageKey(keydir.KeyLife - 20*time.Minute) })
	if keydir.Has(s.keys, 1) {
		t.Error("the missing key copy delayed the daily rotation")
	}
	mount()
	s.awaitAdmin("/metrics", "pinfold_key_copy_failed 0")
	if own, copied := harness.VaultKeys(t, s.keys), harness.VaultKeys(t, s.spare); own != copied {
		t.Errorf("the copy holds %q, want %q", copied, own)
	}
}

// TestBackupBesideUp runs "pinfold backup" while "up --backup" runs.
func TestBackupBesideUp(t *testing.T) {
	t.Parallel()
	s := newBackupSite(t)
	s.awaitBackup(func() { s.start(s.hourly()) })
	other := t.TempDir()
	harness.MustRun(t, "backup", "--data", s.dir, "--out", other)
	harness.Await(t, "up to refresh its backup", func() bool { return s.restorable(s.backups, s.keys) })
	if !s.restorable(other, s.keys) {
		t.Error("the refresh destroyed the key of the other backup")
	}

	s.unmount(s.backups)
	s.awaitAdmin("/metrics", "pinfold_backup_failed 1")
	wantFailure(t, cmdutil.ExitFailed, "--adopt", "backup", "--data", s.dir, "--out", s.backups)
	const backedUp = "backed up"
	before := strings.Count(s.log.String(), backedUp)
	harness.MustRun(t, "backup", "--data", s.dir, "--out", s.backups, "--adopt")
	harness.Await(t, "up to use the adopted directory", func() bool { return strings.Count(s.log.String(), backedUp) > before })
	s.awaitAdmin("/metrics", "pinfold_backup_failed 0")
}
