package cli_test

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

func TestUsage(t *testing.T) {
	broken := filepath.Join(t.TempDir(), "broken.dat")
	if err := os.WriteFile(broken, []byte("20 1 2\n40 1 x\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		args []string
		code int
		want string // in what is printed
	}{
		"help":                  {[]string{"--help"}, cmdutil.ExitOK, "Exit codes"},
		"help of a command":     {[]string{"up", "--help"}, cmdutil.ExitOK, "$PINFOLD_DATA"},
		"no command":            {nil, cmdutil.ExitOK, "Exit codes"},
		"a group":               {[]string{"audit"}, cmdutil.ExitOK, "audit export"},
		"a group, bad flag":     {[]string{"audit", "--speed"}, cmdutil.ExitUsage, "--speed"},
		"no command, bad value": {[]string{"--output", "xml"}, cmdutil.ExitUsage, "table"},
		"no argument":           {[]string{"pin", "press"}, cmdutil.ExitUsage, "<folder>"},
		"the toy's old name":    {[]string{"tap"}, cmdutil.ExitUsage, "--nats"},
		"no time":               {[]string{"status", "--timeout", "0s"}, cmdutil.ExitUsage, "--timeout=0s"},
		"unknown service":       {[]string{"status", "--ready", "taps"}, cmdutil.ExitUsage, "--ready"},
		"unknown flag":          {[]string{"up", "--speed"}, cmdutil.ExitUsage, "--speed"},
		"bad games":             {[]string{"up", "--games", "Tokyo 2020"}, cmdutil.ExitUsage, `games "Tokyo 2020"`},
		"not loopback":          {[]string{"up", "--data", t.TempDir(), "--listen", "0.0.0.0:7400"}, cmdutil.ExitFailed, "only a loopback address"},
		"not loopback, service": {[]string{"tap", "--nats", "nats://127.0.0.1:1", "--listen", "192.0.2.1:7401"}, cmdutil.ExitFailed, "only a loopback address"},
		"no contacts file":      {[]string{"demo", "--contacts", "nowhere.dat"}, cmdutil.ExitUsage, "nowhere.dat"},
		"broken contacts file":  {[]string{"demo", "--exit", "--contacts", broken}, cmdutil.ExitFailed, "broken.dat:2: j: \"x\""},
		"too few people":        {[]string{"demo", "--people", "1"}, cmdutil.ExitUsage, "--people=1"},
		"no bound":              {[]string{"gateway", "--nats", "nats://127.0.0.1:1", "--log-bytes=-1"}, cmdutil.ExitUsage, "--log-bytes: -1"},
		"unknown log format":    {[]string{"up", "--log-format", "json"}, cmdutil.ExitUsage, `--log-format: "json": want 2 or 3`},
		"restore to format 1":   {[]string{"restore", t.TempDir(), "--log-format", "1"}, cmdutil.ExitUsage, `--log-format: "1": want 2 or 3`},
		"no servers":            {[]string{"gateway", "--nats", "nats://127.0.0.1:1", "--replicas", "0"}, cmdutil.ExitUsage, "--replicas: 0"},
		"too many servers":      {[]string{"gateway", "--nats", "nats://127.0.0.1:1", "--replicas", "6"}, cmdutil.ExitUsage, "--replicas: 6"},
		"no checkpoints":        {[]string{"up", "--checkpoint-every", "0"}, cmdutil.ExitUsage, "--checkpoint-every: 0"},
		"unknown output":        {[]string{"demo", "--output", "xml"}, cmdutil.ExitUsage, "table"},
	} {
		t.Run(name, func(t *testing.T) {
			code, stdout, stderr := harness.Run(t, tt.args...)
			if code != tt.code || !strings.Contains(stdout+stderr, tt.want) {
				t.Errorf("exit code %d and %q, want code %d and %q", code, stdout+stderr, tt.code, tt.want)
			}
		})
	}
}

// TestEnvironment: what comes by a variable holds the same rules as a flag.
func TestEnvironment(t *testing.T) {
	for _, tt := range []struct{ command, name, value, want string }{
		{"demo", "PINFOLD_PEOPLE", "1", "--people=1"},
		{"up", "PINFOLD_TOLERANCE", "48h", "--tolerance"},
		{"up", "PINFOLD_PIN_RATE", "0", "--pin-rate"},
		{"demo", "PINFOLD_LOG_FORMAT", "4", "--log-format"},
		{"up", "PINFOLD_METRICS", "9090", "--metrics"},
		{"up", "PINFOLD_RULES", "no-such-file", "--rules"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv(tt.name, tt.value)
			code, _, stderr := harness.Run(t, tt.command, "--print-config")
			if code != cmdutil.ExitUsage || !strings.Contains(stderr, tt.want) {
				t.Errorf("exit code %d and %q, want %s refused", code, stderr, tt.value)
			}
		})
	}
}

// TestAuditEnvironment: what an audit finds is decided by what was typed. Only what decides none of it may come from the
// environment.
func TestAuditEnvironment(t *testing.T) {
	may := []string{"help", "output", "log-level", "print-config", "data", "games", "gateway", "scratch", "workers", "out", "ca", "nats-key", "nats-ca", "token"}
	var root cli.CLI
	parser, err := cli.NewParser(&root, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	index := slices.IndexFunc(parser.Model.Children, func(n *kong.Node) bool { return n.Name == "audit" })
	for _, command := range parser.Model.Children[index].Leaves(false) {
		for _, group := range command.AllFlags(false) {
			for _, f := range group {
				if named := len(f.Envs) > 0 && f.Envs[0] != "-"; named && !slices.Contains(may, f.Name) {
					t.Errorf("audit %s: --%s is read from %v", command.Name, f.Name, f.Envs)
				}
			}
		}
	}
}
