package admincmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
)

// TestRulesCommands: what rules show prints is a file that rules check takes; all that is wrong with a file is told.
func TestRulesCommands(t *testing.T) {
	code, shown, _ := harness.Run(t, "rules", "show", "--output", "json")
	if code != cmdutil.ExitOK {
		t.Fatalf("exit code %d", code)
	}
	good := filepath.Join(t.TempDir(), "rules.json")
	if err := os.WriteFile(good, []byte(shown), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out, _ := harness.Run(t, "rules", "check", good); code != cmdutil.ExitOK || out != "good\n" {
		t.Errorf("exit code %d, %s", code, out)
	}
	if code, out, _ := harness.Run(t, "rules", "show", good); code != cmdutil.ExitOK || !strings.Contains(out, "silver from 100") || !strings.Contains(out, "Asia/Tokyo") || !strings.Contains(out, "wrestling") {
		t.Errorf("exit code %d, %s", code, out)
	}

	bad := filepath.Join(t.TempDir(), "bad.json")
	text := strings.NewReplacer(`"silver": 100`, `"silver": 5`, `"step_goal": 10000`, `"step_goal": 0`).Replace(string(rules.Default()))
	if err := os.WriteFile(bad, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, errs := harness.Run(t, "rules", "check", bad)
	if code != cmdutil.ExitFailed || !strings.Contains(out, "medals.silver 5: ") || !strings.Contains(out, "step_goal 0: ") || !strings.Contains(errs, "2 problems") {
		t.Errorf("exit code %d, %s%s", code, out, errs)
	}
	code, out, _ = harness.Run(t, "rules", "check", bad, "--output", "json")
	var report admincmd.RulesReport
	if err := json.Unmarshal([]byte(out), &report); err != nil || code != cmdutil.ExitFailed || report.Good || len(report.Problems) != 2 {
		t.Errorf("exit code %d, %s, %v", code, out, err)
	}

	// Services and demo read rules before they make anything.
	for _, args := range [][]string{{"up"}, {"gateway", "--nats", "nats://127.0.0.1:1"}, {"demo"}} {
		data := filepath.Join(t.TempDir(), "games")
		code, _, errs := harness.Run(t, append(args, "--data", data, "--rules", bad)...)
		if _, err := os.Stat(data); code != cmdutil.ExitUsage || !strings.Contains(errs, "1 more problems: run pinfold rules check") || err == nil {
			t.Errorf("%v: exit code %d, %s, %v: want nothing made", args, code, errs, err)
		}
	}
}

// TestOtherGamesInFolder: a folder of one Games is not begun a second time for another, whose id may be mistyped.
func TestOtherGamesInFolder(t *testing.T) {
	data := t.TempDir()
	harness.StartUp(t, data).Stop()
	code, _, errs := harness.Run(t, "up", "--data", data, "--games", "tokio2020", "--listen", "127.0.0.1:0", "--http", "", "--tap-listen", "127.0.0.1:0",
		"--rewards-listen", "127.0.0.1:0", "--steps-listen", "127.0.0.1:0", "--admin", "")
	if code == cmdutil.ExitOK || !strings.Contains(errs, "--games tokio2020") || !strings.Contains(errs, "the log of tokyo2020") {
		t.Errorf("exit code %d, %s", code, errs)
	}
	if code, _, errs := harness.Run(t, "audit", "verify", "--data", data, "--games", "tokio2020"); code == cmdutil.ExitOK || !strings.Contains(errs, "available Games: tokyo2020") {
		t.Errorf("exit code %d, %s", code, errs)
	}
}
