package cli_test

import (
	"testing"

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
