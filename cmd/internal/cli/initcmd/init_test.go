package initcmd_test

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/creack/pty"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/cmd/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }

// onTerminal runs pinfold on a pseudo-terminal, types the input, and returns the screen and the exit code.
func onTerminal(t *testing.T, input string, args ...string) (screen string, code int) {
	t.Helper()
	command := exec.CommandContext(t.Context(), harness.AsProgram(t, t.TempDir(), "pinfold"), args...)
	terminal, err := pty.Start(command)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	if _, err := terminal.WriteString(input); err != nil {
		t.Fatal(err)
	}
	output, _ := io.ReadAll(terminal) // ends with an error when the process exits
	_ = command.Wait()                // the exit code is returned
	return string(output), command.ProcessState.ExitCode()
}

func TestQuestions(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my fair")
	screen, code := onTerminal(t, "Fête du Port\n01/06/2090\n1-3 June 2090\nparis\n\n192.168.1.20\nno\nhttps://pins.example.org/\nmaybe\ny\n", "init", dir)
	for _, want := range []string{"could be swapped", "phones need HTTPS", "want yes or no", "1 June 2090 to Sat 3 June 2090", "cd '" + dir + "'", "To rehearse"} {
		if code != cmdutil.ExitOK || !strings.Contains(screen, want) {
			t.Fatalf("exit code %d, want %q on the screen:\n%s", code, want, screen)
		}
	}
	event, err := eventdir.Open(dir)
	if err != nil || event.Settings["PINFOLD_GAMES"] != "fete-du-port" || event.Settings["PINFOLD_PUBLIC_URL"] != "https://pins.example.org" {
		t.Errorf("got %+v, %v", event, err)
	}
	rules := harness.MustRun(t, "rules", "show", "--data", dir)
	for _, want := range []string{"Fête du Port", "Europe/Paris", "2090-06-01 00:00 (UTC+02:00)", "2090-06-04 00:00 (UTC+02:00)"} {
		if !strings.Contains(rules, want) {
			t.Errorf("want %q in the rules:\n%s", want, rules)
		}
	}
}

func TestEndOfInputCreatesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fair")
	screen, code := onTerminal(t, "\n\x04", "init", dir, "--name", "Fair")
	if _, err := os.Stat(dir); err == nil || code != cmdutil.ExitFailed || strings.Contains(screen, "Name of") || !strings.Contains(screen, "nothing was created") {
		t.Errorf("exit code %d, directory %v:\n%s", code, err, screen)
	}
}

func TestNeverOverwrites(t *testing.T) {
	dir := t.TempDir()
	harness.MustRun(t, "init", dir, "--name", "First")
	before := harness.ReadText(t, filepath.Join(dir, "rules.json"))
	code, _, stderr := harness.Run(t, "init", dir, "--name", "Second")
	if code != cmdutil.ExitFailed || !strings.Contains(stderr, "already contains") || harness.ReadText(t, filepath.Join(dir, "rules.json")) != before {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}

func TestBadFlagCreatesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fair")
	for _, flag := range []string{"--size=lots", "--dates=2001-01-01", "--time-zone=Mars", "--address=10.0.0.1", "--games=A B", "--name=" + strings.Repeat("x", 65)} {
		code, _, stderr := harness.Run(t, "init", dir, flag)
		if _, err := os.Stat(dir); err == nil || code != cmdutil.ExitUsage {
			t.Errorf("%s: exit code %d, directory %v: %s", flag, code, err, stderr)
		}
	}
}

func TestDomain(t *testing.T) {
	dir := t.TempDir()
	harness.MustRun(t, "init", dir, "--address", "pins.example.org")
	config := strings.Join(strings.Fields(harness.MustRun(t, "up", "--data", dir, "--print-config")), " ")
	for _, want := range []string{"--domain pins.example.org file", "--http 0.0.0.0:443", "--public-url https://pins.example.org"} {
		if !strings.Contains(config, want) {
			t.Errorf("want %q in %s", want, config)
		}
	}
}

func TestTrading(t *testing.T) {
	for flag, want := range map[string]struct{ setting, summary string }{
		"--size=600": {"600", "limited to 60"}, "--no-input": {"200", "limited to 20"}, "--no-trading": {"", "off"},
	} {
		dir := t.TempDir()
		_, stdout, stderr := harness.Run(t, "init", dir, flag)
		event, err := eventdir.Open(dir)
		if err != nil || event.Settings["PINFOLD_TRADING"] != want.setting || !strings.Contains(stdout, want.summary+"\n") {
			t.Errorf("%s: got %+v, %v and %s, want %+v", flag, event, err, stdout, want)
		}
		if advised := strings.Contains(stderr, "raise PINFOLD_TRADING"); advised != (flag == "--no-input") {
			t.Errorf("%s: got %s, want advice only for the default size", flag, stderr)
		}
	}
}
