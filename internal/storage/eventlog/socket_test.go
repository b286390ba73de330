package eventlog_test

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// TestShare starts on the socket that a crashed server left.
func TestShare(t *testing.T) {
	dir, logger := t.TempDir(), slog.New(slog.DiscardHandler)
	socket := filepath.Join(dir, "nats.sock")
	stale, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		t.Fatal(err)
	}
	stale.SetUnlinkOnClose(false)
	if err := stale.Close(); err != nil || eventlog.Shared(dir) {
		t.Fatalf("a stale socket counts as a server (error %v)", err)
	}

	embedded, err := natsd.StartEmbedded(dir, 0, logger)
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()
	stop, err := embedded.Share()
	if err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(socket); err != nil || info.Mode().Perm() != 0o600 || !eventlog.Shared(dir) {
		t.Errorf("the socket is %v (error %v), want a live one with mode 0600", info, err)
	}
	nc, err := eventlog.ConnectShared(dir, logger)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if _, err := eventlog.Games(t.Context(), nc); err != nil {
		t.Error(err)
	}

	stop()
	if eventlog.UntilClosed(t.Context(), nc) == nil {
		t.Error("the client is still connected")
	}
	if _, err := os.Lstat(socket); !os.IsNotExist(err) {
		t.Errorf("the socket remains: %v", err)
	}
}
