package fault

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestRepeatedRestores restores five times with the same keys, while an auditor saves checkpoints. The restores lose signed facts,
// and the log later grows past them.
func TestRepeatedRestores(t *testing.T) {
	t.Parallel()
	data, backups, saved := t.TempDir(), filepath.Join(t.TempDir(), "backups"), filepath.Join(t.TempDir(), "checkpoints")
	e := &harness.CodeEvent{T: t}
	e.Start(data)
	key, _ := harness.PublicKey(t, data)
	join := func(people int) {
		for range people {
			e.RedeemOnNewPhone(e.JoinCode())
		}
	}
	// A withdrawals list would repeat the lost joins and make the restored log longer.
	restore := func(from string) (r backup.Result) {
		e.Stop()
		data, r = e.Restore(filepath.Join(backups, from), data, "--without-withdrawals")
		e.Start(data)
		return r
	}
	saveCheckpoint := func(want string) {
		t.Helper()
		code, _, stderr := harness.Run(t, "audit", "checkpoint", "--gateway", e.At.Gateway, "--checkpoint-key", key, "--keep", saved)
		if code != cmdutil.ExitOK || !strings.Contains(stderr, want) {
			t.Fatalf("audit checkpoint: exit code %d, %q; want success and %q", code, stderr, want)
		}
	}

	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	for range 2 {
		join(2)
		saveCheckpoint("")
	}
	restore("epoch-1")
	saveCheckpoint("epoch 2. Of the saved checkpoints, 0 still match")
	join(8)
	harness.MustRun(t, "backup", "--data", data, "--out", backups)

	t.Log("Epoch 3 is longer than the lost checkpoints of epoch 1")
	restore("epoch-2")
	join(3)
	saveCheckpoint("epoch 3. Of the saved checkpoints, 1 still match")

	t.Log("Epoch 4 uses the wrong backup, and epoch 5 corrects that")
	restore("epoch-1")
	join(1)
	saveCheckpoint("epoch 4. Of the saved checkpoints, 0 still match")
	restore("epoch-2")
	saveCheckpoint("epoch 5. Of the saved checkpoints, 1 still match")

	t.Log("Epoch 6 loses nothing, and matches a checkpoint that is larger than several lost ones")
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	if r := restore("epoch-5"); r.Lost != 0 {
		t.Errorf("a restore from a current backup reports %d lost facts", r.Lost)
	}
	saveCheckpoint("epoch 6. Of the saved checkpoints, 2 still match")
	e.Stop()

	report := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data, "--checkpoint", saved, "--checkpoint-key", key)
	if report.Verdict != audit.Suspect {
		t.Errorf("got verdict %s, want %s", report.Verdict, audit.Suspect)
	}
	for _, f := range report.Findings {
		t.Log(f)
		if f.Kind != audit.LostByRestore {
			t.Errorf("unexpected finding: %v", f)
		}
	}
}
