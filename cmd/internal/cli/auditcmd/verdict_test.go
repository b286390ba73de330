package auditcmd_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestSuspect: the owner of a pin whose key was copied leaves the log suspect, and not broken: the audit ends with 0, and
// says so.
func TestSuspect(t *testing.T) {
	data := t.TempDir()
	w := harness.StartUp(t, data)
	alice, bob, carol := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob, carol)
	for _, peer := range []*harness.Person{bob, carol} {
		copied := harness.NewPerson(1) // it counts from the beginning again
		half, _, err := client.Tap(copied.Pin.Approach(), peer.Pin.Approach(), client.Now(), client.Now())
		if err != nil {
			t.Fatal(err)
		}
		answer, err := w.Deliver(t.Context(), alice.Pin, half)
		if err != nil || answer.GetAnswers()[0].GetStatus() != gatewayv1.Status_STATUS_ACCEPTED {
			t.Fatalf("got %v, %v", answer, err)
		}
	}
	w.Stop()
	code, stdout, stderr := harness.Run(t, "audit", "verify", "--data", data)
	if code != cmdutil.ExitOK || !strings.Contains(stdout, "verdict      suspect") || !strings.Contains(stdout, "CLONED_KEY") || !strings.Contains(stderr, "SUSPECT") {
		t.Errorf("exit code %d, %s%s", code, stdout, stderr)
	}
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); v.Verdict != audit.Suspect || len(v.Findings) != 1 || v.Findings[0].Verdict != audit.Suspect {
		t.Errorf("got %+v", v)
	}
}

// TestAuditUsage: what was mistyped is wrong usage, before anything is opened.
func TestAuditUsage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "no-archive")
	if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	const w = "ceirceirceirceirceirceirce"
	for _, args := range [][]string{
		{"explain", file, "--wearer", w, "--medal", "platinum"},
		{"explain", file, "--wearer", "bob", "--medal", "gold"},
		{"explain", file, "--wearer", w},
		{"explain", file, "--wearer", w, "--medal", "gold", "--background", "judo"},
		{"certificate", "--wearer", w, "--medal", "platinum", "--out", file + "1"},
		{"certificate", "--wearer", "bob", "--medal", "gold", "--out", file + "1"},
		{"certificate", "--wearer", w, "--medal", "gold", "--out", file + "1", "--gateway", "nowhere"},
		{"leaderboard", file, "--at", "yesterday"},
		{"leaderboard", file, "--at", "0"},
		{"leaderboard", file, "--limit", "-1"},
		{"wearer", w, file, "--at", "-5"},
		{"wearer", w + "1", file},
		{"whatif", file, "--set", "medals"},
		{"whatif", file, "--set", "medals.silver=many"},
		{"verify", file, "--workers", "-1"},
		{"verify", file, "--checkpoint-key", "x"},
		{"verify", "--admin", "nowhere"},
		{"checkpoint", "--gateway", "nowhere"},
		{"checkpoint", "--checkpoint-key", "x"},
		{"check", file, "--checkpoint-key", "x"},
	} {
		if code, stdout, stderr := harness.Run(t, append([]string{"audit"}, args...)...); code != cmdutil.ExitUsage || stdout != "" || strings.Contains(stderr, "no-archive: ") {
			t.Errorf("%q: exit code %d, %s%s", args, code, stdout, stderr)
		}
	}
}

// TestBrokenIsSaid: that a log, an archive or a certificate does not hold is told by the exit code also where it cannot be
// printed, and in JSON by one object.
func TestBrokenIsSaid(t *testing.T) {
	data, dir := t.TempDir(), t.TempDir()
	w := harness.StartUp(t, data)
	w.Play(t, crowd.Synthetic(20, 1, 1))
	w.Stop()
	key := filepath.Join(data, "keys", "checkpoint.pub")
	archive := filepath.Join(dir, "log.pinfold")
	harness.MustRun(t, "audit", "export", "--data", data, "--out", archive)
	whole, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	cut := filepath.Join(dir, "cut.pinfold")
	if err := os.WriteFile(cut, whole[:len(whole)-40], 0o600); err != nil {
		t.Fatal(err)
	}
	bad := filepath.Join(dir, "bad.json")
	if err := os.WriteFile(bad, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	for _, args := range [][]string{
		{"verify", cut},
		{"check", bad, "--checkpoint-key", key},
		{"leaderboard", cut},
		{"whatif", cut, "--set", "step_goal=1"},
		{"explain", cut, "--wearer", "ceirceirceirceirceirceirce", "--medal", "gold"},
		{"compare", cut, archive},
	} {
		args = append([]string{"audit"}, args...)
		var said bytes.Buffer
		if code := cli.Run(t.Context(), args, full, &said); code != cmdutil.ExitBroken {
			t.Errorf("%q into a full disk: exit code %d, %s", args, code, said.String())
		}
		code, stdout, stderr := harness.Run(t, append(args, "--output", "json")...)
		var object struct{ Verdict string }
		if err := json.Unmarshal([]byte(stdout), &object); err != nil || code != cmdutil.ExitBroken || object.Verdict != audit.Broken {
			t.Errorf("%q: exit code %d, %q, %s, %v: want one object", args, code, stdout, stderr, err)
		}
	}
}

// TestVerdictNotFromEnvironment: what a verdict rests on is said on the command line and nowhere else.
func TestVerdictNotFromEnvironment(t *testing.T) {
	t.Setenv("PINFOLD_ROSTER", "no-such-file")
	t.Setenv("PINFOLD_UNFINISHED", "true")
	t.Setenv("PINFOLD_RULES", "no-such-file")
	t.Setenv("PINFOLD_ADMIN", "no-such-host:1")
	code, out, stderr := harness.Run(t, "audit", "verify", "--print-config")
	if code != cmdutil.ExitOK {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	for _, line := range strings.Split(out, "\n") {
		if strings.Contains(line, "environment") {
			t.Errorf("from the environment: %q", line)
		}
	}
	if !strings.Contains(out, "--unfinished") {
		t.Errorf("no flag --unfinished in %s", out)
	}
}
