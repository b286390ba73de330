package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/platform/destination"
	"pinfold/internal/testkit/eventtest"
)

// hangDisk replaces a destination's id with a pipe, which blocks its readers as a hanging mount does.
func hangDisk(t *testing.T, dir string) (resume func()) {
	t.Helper()
	path := filepath.Join(dir, "pinfold.id")
	eventtest.NoError(t, errors.Join(os.Rename(path, path+".saved"), syscall.Mkfifo(path, 0o600)))
	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	eventtest.NoError(t, err)
	return func() { eventtest.NoError(t, errors.Join(os.Rename(path+".saved", path), pipe.Close())) }
}

// TestHangingDisks is not parallel, because it shortens a global timeout.
func TestHangingDisks(t *testing.T) {
	data, backups, keyCopy := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "copy")
	harness.StartUp(t, data).Stop()
	harness.MustRun(t, "backup", "--data", data, "--out", backups, "--key-copy", keyCopy)
	usual := destination.Timeout
	t.Cleanup(func() { destination.Timeout = usual })
	destination.Timeout = time.Second
	resumeBackups, resumeKeyCopy := hangDisk(t, backups), hangDisk(t, keyCopy)
	flags := func(up *servecmd.UpCommand) { up.Backup, up.BackupEvery = backups, servecmd.BackupInterval(time.Hour) }

	const figures = " invited=0 mailed=0 joined=0 met=0:"
	w := harness.StartUp(t, data, flags)
	wantOverview(t, w, "OPEN"+figures+" local_links backup_failed key_copy_failed")
	w.Stop()

	w = harness.StartUp(t, data, flags)
	closeDaysAgo(t, w, 31)
	token := harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), w.OperatorToken(t, "direct"))
	harness.MustRun(t, "admin", "wind-down", "--finish", "--yes", "--gateway", w.At.Gateway, "--token", token)
	wantOverview(t, w, "FINISHED"+figures+" key_copy_survives backup_failed")

	resumeBackups()
	resumeKeyCopy()
	wantOverview(t, w, "FINISHED"+figures)
}
