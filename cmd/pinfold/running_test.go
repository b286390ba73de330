package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// TestCommandsBesideRunningServer backs up, exports and verifies the data directory of a running server. The directory's path is too
// long for a socket address.
func TestCommandsBesideRunningServer(t *testing.T) {
	t.Parallel()
	data, out := filepath.Join(t.TempDir(), strings.Repeat("long", 30)), t.TempDir()
	backups, archive := filepath.Join(out, "backups"), filepath.Join(out, "log.pinfold")
	w := startUp(t, data)
	wearers := people(1, 3)
	w.enrol(t, wearers...)
	w.befriend(t, wearers[0], wearers[1])
	card := cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Aiko", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()}
	w.setCard(t, wearers[0], card)
	seq, _ := w.logEnd(t)

	var backup struct {
		Last  uint64 `json:"last_seq"`
		Cards int
	}
	if answer(t, &backup, "backup", "--data", data, "--out", backups); backup.Last < seq || backup.Cards != 1 {
		t.Errorf("the backup has %+v, want %d facts and one card", backup, seq)
	}
	if e := exportLog(t, archive, "--data", data); e.Facts < seq {
		t.Errorf("the archive has %d facts, want %d", e.Facts, seq)
	}
	for _, source := range [][]string{{archive, "--unfinished"}, {"--data", data}, {"--data", data, "--admin", w.at.Admin}} {
		if v := verifyJSON(t, exitOK, source...); v.Verdict != audit.Clean || v.Facts < seq {
			t.Errorf("verify %v: %+v", source, v)
		}
	}
	if code, _, stderr := pinfold(t, "restore", backups, "--data", data); code != exitFailed || !strings.Contains(stderr, "stop it first") {
		t.Errorf("restore into a running server: exit code %d: %s", code, stderr)
	}

	// The server follows the key rotation of the backup.
	w.befriend(t, wearers[0], wearers[2])
	w.setCard(t, wearers[1], card)
	w.stop()
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	var r restored
	if answer(t, &r, "restore", backups, "--data", data); r.Kept != backup.Last || r.Vault.Cards != 1 {
		t.Errorf("restored %+v, want %d facts and one card", r, backup.Last)
	}
}

func TestCommandIsInterruptedWhenTheServerStops(t *testing.T) {
	t.Parallel()
	w := startUp(t, t.TempDir())
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	s := &session{ctx: context.Background(), stdout: io.Discard, stderr: stderr}
	_, closeLog, err := logFlags{Data: w.data}.connect(s)
	if err != nil {
		t.Fatal(err)
	}
	w.stop()
	await(t, "the interruption", func() bool { return s.ctx.Err() != nil })
	closeLog()
	if printed := readText(t, stderr.Name()); !strings.Contains(printed, "run the command again") {
		t.Errorf("printed %q, want the remedy", printed)
	}
}
