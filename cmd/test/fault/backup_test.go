package fault

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/platform/destination"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// backupSite is a server with one card, a backup disk and a disk for the key copy.
type backupSite struct {
	*harness.Fixture
	t                         *testing.T
	dir, keys, backups, spare string
	alice                     *harness.Person
	log                       harness.Buffer
}

func newBackupSite(t *testing.T) *backupSite {
	t.Helper()
	root := t.TempDir()
	s := &backupSite{
		t: t, dir: filepath.Join(root, "data"), keys: filepath.Join(root, "data", "keys"), alice: harness.NewPerson(1),
		backups: filepath.Join(root, "mnt", "backups"), spare: filepath.Join(root, "spare", "keys"),
	}
	s.start(servecmd.BackupFlags{BackupEvery: servecmd.BackupInterval(time.Hour)})
	s.Enrol(t, s.alice)
	s.SetCard(t, s.alice, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Alice", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()})
	harness.Await(t, "the notice that there is no key copy", func() bool { return strings.Contains(s.log.String(), "has no second copy") })
	s.Stop()
	return s
}

func (s *backupSite) start(flags servecmd.BackupFlags) {
	s.t.Helper()
	s.Fixture = harness.StartUpLogging(s.t, s.dir, slog.New(slog.NewTextHandler(&s.log, nil)), func(c *servecmd.UpCommand) { c.BackupFlags = flags })
}

func (s *backupSite) hourly() servecmd.BackupFlags {
	return servecmd.BackupFlags{Backup: s.backups, BackupEvery: servecmd.BackupInterval(time.Hour)}
}

// unmount replaces the parent of dir with an empty mount point, and returns a function that mounts it again.
func (s *backupSite) unmount(dir string) (mount func()) {
	s.t.Helper()
	point := filepath.Dir(dir)
	if err := errors.Join(os.Rename(point, point+".away"), os.Mkdir(point, 0o700)); err != nil {
		s.t.Fatal(err)
	}
	return func() {
		s.t.Helper()
		if err := errors.Join(os.Remove(point), os.Rename(point+".away", point)); err != nil { // Remove fails if anything was created
			s.t.Fatal(err)
		}
	}
}

func (s *backupSite) awaitAdmin(path, text string) {
	s.t.Helper()
	harness.Await(s.t, text+" in "+path, func() bool { _, body := harness.AdminGet(s.t, s.At.Admin, path); return strings.Contains(body, text) })
}

// restorable reports whether the keys in dir decrypt the card in the backup.
func (s *backupSite) restorable(backup, dir string) bool {
	s.t.Helper()
	var v struct{ Keys []vault.KeyCheck }
	harness.RunJSON(s.t, &v, "backup", "--verify", "--out", backup, "--secrets", dir)
	return len(v.Keys) == 1 && v.Keys[0].Decryptable == 1
}

// awaitBackup runs cause, and waits for the next successful backup.
func (s *backupSite) awaitBackup(cause func()) {
	s.t.Helper()
	before := destination.BackupJob.Status(s.keys).Succeeded
	cause()
	harness.Await(s.t, "a backup", func() bool { return !destination.BackupJob.Status(s.keys).Succeeded.Equal(before) })
}

func wantFailure(t *testing.T, wantCode int, text string, args ...string) {
	t.Helper()
	if code, _, stderr := harness.Run(t, args...); code != wantCode || !strings.Contains(stderr, text) {
		t.Errorf("%q: exit code %d, %s; want %d and %q", args, code, stderr, wantCode, text)
	}
}

func TestScriptReusesBackupPath(t *testing.T) {
	t.Parallel()
	s := newBackupSite(t)
	backUp := []string{"backup", "--data", s.dir, "--out", s.backups}
	harness.MustRun(t, backUp...)
	if err := os.Rename(s.backups, s.backups+".1"); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, backUp...)
	if !s.restorable(s.backups, s.keys) || !s.restorable(s.backups+".1", s.keys) {
		t.Error("the new backup and the moved one must both restore the card")
	}
	s.unmount(s.backups)
	wantFailure(t, cmdutil.ExitFailed, "mount its disk", backUp...)
}

// TestServerLost follows a backup through an unmounted disk and a corrupt file to the loss of the whole data directory.
func TestServerLost(t *testing.T) {
	t.Parallel()
	s := newBackupSite(t)
	backUp := []string{"backup", "--data", s.dir, "--out", s.backups}
	wantFailure(t, cmdutil.ExitFailed, "inside the backup directory", append(backUp, "--key-copy", filepath.Join(s.backups, "keys"))...)
	wantFailure(t, cmdutil.ExitFailed, "would be lost with it", append(backUp, "--key-copy", filepath.Join(s.dir, "copy"))...)
	harness.MustRun(t, append(backUp, "--key-copy", s.spare)...)

	key, mount := harness.VaultKeys(t, s.keys), s.unmount(s.backups)
	s.start(s.hourly())
	s.awaitAdmin("/readyz", "the last backup failed: backup directory "+s.backups+" is missing")
	s.awaitAdmin("/metrics", "pinfold_backup_failed 1")
	if got := harness.VaultKeys(t, s.keys); got != key {
		t.Errorf("without the backup disk, the key changed from %s to %s", key, got)
	}
	s.awaitBackup(mount)
	s.awaitAdmin("/metrics", "pinfold_backup_failed 0")
	s.Stop()

	archives, err := filepath.Glob(filepath.Join(s.backups, "epoch-1", "log-1-*.pinfold"))
	if err != nil || len(archives) != 1 {
		t.Fatal(archives, err)
	}
	harness.WriteFile(t, archives[0], "truncated")
	wantFailure(t, cmdutil.ExitDiverged, filepath.Base(archives[0]), "backup", "--verify", "--out", s.backups)
	if out := harness.MustRun(t, backUp...); !strings.Contains(out, "repaired  "+filepath.Base(archives[0])) {
		t.Errorf("the repair printed %s", out)
	}
	if own, copied := harness.VaultKeys(t, s.keys), harness.VaultKeys(t, s.spare); own != copied || own == key {
		t.Errorf("the copy holds %q and the server %q, want one key after %s", copied, own, key)
	}

	if err := os.RemoveAll(s.dir); err != nil {
		t.Fatal(err)
	}
	if !s.restorable(s.backups, s.spare) || s.restorable(s.backups, t.TempDir()) {
		t.Error("--verify must report that the key copy, and only that, decrypts the card")
	}
	restore := []string{"restore", s.backups, "--data", s.dir, "--without-withdrawals", "--key-copy"}
	wantFailure(t, cmdutil.ExitFailed, "holds no vault-*.key", append(restore, t.TempDir())...)
	harness.MustRun(t, append(restore, s.spare)...)
	mount = s.unmount(s.backups)
	wantFailure(t, cmdutil.ExitFailed, "mount its disk", backUp...) // the new data directory knows the backup that it came from
	mount()
	s.awaitBackup(func() {
		s.Fixture = harness.StartUp(t, s.dir, func(c *servecmd.UpCommand) { c.BackupFlags, c.KeyCopy, c.Join = s.hourly(), s.spare, true })
	})
	own, err := gatewayv1.NewGatewayServiceClient(s.alice.Session.Over(s.Gateway)).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	if err != nil || own.GetCard().GetName().GetText() != "Alice" {
		t.Errorf("the restored card: got %v, %v", own, err)
	}
	if !s.restorable(s.backups, s.spare) {
		t.Error("the restored server does not maintain the key copy")
	}
}
