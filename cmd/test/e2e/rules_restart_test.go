package e2e

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRestartAfterRulesChange: the start command keeps working after "admin rules" and "admin wind-down".
func TestRestartAfterRulesChange(t *testing.T) {
	t.Parallel()
	dir, data := t.TempDir(), t.TempDir()
	write := func(name, content string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	withGoal := func(goal string) string {
		return strings.Replace(string(rules.Default()), `"step_goal": 10000`, `"step_goal": `+goal, 1)
	}
	first, second, never := write("first.json", withGoal("1000")), write("second.json", withGoal("2000")), write("never.json", withGoal("3000"))

	w := harness.StartUp(t, data, func(up *servecmd.UpCommand) { up.Rules = cmdutil.RulesFile(first) })
	token := w.OperatorToken(t, "direct")
	operator := []string{"--yes", "--gateway", w.At.Gateway, "--token", write("token", token)}
	harness.MustRun(t, append([]string{"admin", "rules", second}, operator...)...)
	harness.MustRun(t, append([]string{"admin", "wind-down"}, operator...)...)
	inForce := func(w *harness.Fixture) *gatewayv1.GetRulesResponse {
		now, err := w.Operator(func() (string, error) { return token, nil }).Rules(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return now
	}
	closed := inForce(w)
	w.Stop()

	restart := func(file string) {
		t.Helper()
		var logged harness.Buffer
		w := harness.StartUpLogging(t, data, slog.New(slog.NewTextHandler(&logged, nil)), func(up *servecmd.UpCommand) { up.Rules = cmdutil.RulesFile(file) })
		defer w.Stop()
		if got := inForce(w); got.GetSeq() != closed.GetSeq() || !strings.Contains(logged.String(), "the log's current rules stay in force") {
			t.Errorf("%s: the rules of sequence %d are in force, want %d and a line about it in:\n%s", file, got.GetSeq(), closed.GetSeq(), &logged)
		}
	}
	restart(first)
	restart(second)

	ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
	defer cancel()
	var stderr harness.Buffer
	code := cli.Run(ctx, []string{"up", "--data", data, "--listen", "127.0.0.1:0", "--http", "", "--admin", "", "--rules", never}, io.Discard, &stderr)
	if code != cmdutil.ExitFailed || !strings.Contains(stderr.String(), "pinfold admin rules FILE") {
		t.Errorf("rules that were never adopted: exit code %d and %s, want %d and the remedy", code, &stderr, cmdutil.ExitFailed)
	}

	// An auditor must be given every set of rules, including the one that wind-down adopted.
	published := []string{"--data", data, "--rules", first, "--rules", second}
	closes := fmt.Sprintf("%q", fact.UnixMilli(closed.GetRules().GetClosesMs()))
	code, stdout, hint := harness.Run(t, append([]string{"audit", "verify"}, published...)...)
	if code != cmdutil.ExitBroken || !strings.Contains(stdout, "closes "+closes) || !strings.Contains(hint, "wind-down") {
		t.Errorf("audit verify: exit code %d, %s%s, want %d, the closing time and the remedy", code, stdout, hint, cmdutil.ExitBroken)
	}
	woundDown := write("closed.json", withGoal(`2000, "closes": `+closes))
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, append(published, "--rules", woundDown)...); v.Verdict != audit.Clean {
		t.Errorf("audit verify with all rules: got %+v", v)
	}

	// A restore keeps the earlier rules. The gateway's index of them is rebuilt.
	backups := filepath.Join(dir, "backups")
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", backups, "--data", data)
	restart(second)
}
