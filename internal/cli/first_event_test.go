package cli_test

import (
	"strings"
	"testing"

	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/harness"
)

func TestFailedFirstStartLeavesRulesEditable(t *testing.T) {
	t.Chdir(t.TempDir())
	expect(t, "init . --name Fair --size 600 --address localhost:0", ok)
	harness.WriteFile(t, "branding/accent.txt", "teal\n")
	expect(t, "up", failed, "accent.txt")

	harness.WriteFile(t, "branding/accent.txt", "#008080\n")
	edit(t, "rules.json", `"gold": 40`, `"gold": 41`)
	startServer(t)
	expect(t, "admin rules", ok, "gold from 41")
}

func TestCommandsOutsideTheEventNameTheRemedy(t *testing.T) {
	t.Chdir(t.TempDir())
	harness.WriteFile(t, "list.csv", "name\nAda\n")
	expect(t, "admin find ada", failed, "cd DIR, or pass --data DIR")
	expect(t, "init fair", ok)
	for _, line := range []string{"admin invite list.csv --out invites", "admin find ada", "admin desk-link", "backup --out backups"} {
		expect(t, line, failed, "cd fair, or pass --data fair")
	}
	expect(t, "backup", cmdutil.ExitUsage, "cd fair, or pass --data fair")
	expect(t, "init gala", ok)
	expect(t, "audit verify", failed, "cd DIR, or pass --data DIR", "fair, gala")
	if _, _, stderr := harness.Run(t, "admin", "find", "ada", "--token", "missing.token"); strings.Contains(stderr, "--data") {
		t.Errorf("a hint for an unrelated error: %s", stderr)
	}
}
