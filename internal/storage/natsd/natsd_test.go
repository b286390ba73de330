package natsd

import (
	"errors"
	"log/slog"
	"testing"
)

// TestEmbeddedSyncs checks that an acknowledged batch is on the disk: docs/architecture.md#invariants.
func TestEmbeddedSyncs(t *testing.T) {
	e, err := StartEmbedded(t.TempDir(), 0, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer e.Stop()
	if !e.server.JetStreamConfig().SyncAlways {
		t.Error("got a server that answers before the disk has it")
	}
}

// TestEmbeddedLock starts a second server on a folder in use.
func TestEmbeddedLock(t *testing.T) {
	dir := t.TempDir()
	first, err := StartEmbedded(dir, 0, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := StartEmbedded(dir, 0, slog.New(slog.DiscardHandler)); !errors.Is(err, ErrInUse) ||
		err.Error() != dir+" is in use by another process, such as pinfold up: stop it first" {
		t.Errorf("a second server: got %v, want that the folder is in use", err)
	}
	first.Stop()
	again, err := StartEmbedded(dir, 0, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	again.Stop()
}
