package e2e

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// TestCommandsBesideRunningServer backs up, exports and verifies the data directory of a running server. The directory's path is too
// long for a socket address.
func TestCommandsBesideRunningServer(t *testing.T) {
	t.Parallel()
	data, out := filepath.Join(t.TempDir(), strings.Repeat("long", 30)), t.TempDir()
	backups, archive := filepath.Join(out, "backups"), filepath.Join(out, "log.pinfold")
	w := harness.StartUp(t, data)
	wearers := harness.People(1, 3)
	w.Enrol(t, wearers...)
	w.Befriend(t, wearers[0], wearers[1])
	card := cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Aiko", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()}
	w.SetCard(t, wearers[0], card)
	seq, _ := w.LogEnd(t)

	var backup struct {
		Last  uint64 `json:"last_seq"`
		Cards int
	}
	if harness.RunJSON(t, &backup, "backup", "--data", data, "--out", backups); backup.Last < seq || backup.Cards != 1 {
		t.Errorf("the backup has %+v, want %d facts and one card", backup, seq)
	}
	if e := harness.ExportLog(t, archive, "--data", data); e.Facts < seq {
		t.Errorf("the archive has %d facts, want %d", e.Facts, seq)
	}
	for _, source := range [][]string{{archive, "--unfinished"}, {"--data", data}, {"--data", data, "--admin", w.At.Admin}} {
		if v := harness.VerifyJSON(t, cmdutil.ExitOK, source...); v.Verdict != audit.Clean || v.Facts < seq {
			t.Errorf("verify %v: %+v", source, v)
		}
	}
	if code, _, stderr := harness.Run(t, "restore", backups, "--data", data); code != cmdutil.ExitFailed || !strings.Contains(stderr, "stop it first") {
		t.Errorf("restore into a running server: exit code %d: %s", code, stderr)
	}

	// The server follows the key rotation of the backup.
	w.Befriend(t, wearers[0], wearers[2])
	w.SetCard(t, wearers[1], card)
	w.Stop()
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	var r harness.RestoreResult
	if harness.RunJSON(t, &r, "restore", backups, "--data", data); r.Kept != backup.Last || r.Vault.Cards != 1 {
		t.Errorf("restored %+v, want %d facts and one card", r, backup.Last)
	}
}

func TestCommandIsInterruptedWhenTheServerStops(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	s := &cmdutil.Env{Ctx: context.Background(), Stdout: io.Discard, Stderr: stderr}
	_, closeLog, err := cmdutil.LogFlags{Data: w.Data}.Connect(s)
	if err != nil {
		t.Fatal(err)
	}
	w.Stop()
	harness.Await(t, "the interruption", func() bool { return s.Ctx.Err() != nil })
	closeLog()
	if printed := harness.ReadText(t, stderr.Name()); !strings.Contains(printed, "run the command again") {
		t.Errorf("printed %q, want the remedy", printed)
	}
}
