package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

const (
	witnessKeyOne = "one.example+881e1012+BFM/RZdNXGsKeSCNzLrkpVKhE7zmwU86mXq20U7oZ8FL"
	witnessKeyTwo = "two.example+379bd2b8+BDqvSlgDJUR+5Jqnde9eQF7rGAcwtGLY4WVa6j3P5lY6"
)

// TestWitnessSetting sets --witness in an event's settings, in the environment and as a flag. Each replaces the one before.
func TestWitnessSetting(t *testing.T) {
	t.Chdir(t.TempDir())
	one, two := "http://127.0.0.1:1="+witnessKeyOne, "http://127.0.0.1:2="+witnessKeyTwo
	expect(t, "init fair --name Harbour --size 600 --address localhost:0 --backup backups --key-copy key-copy", ok)
	settings := filepath.Join("fair", "pinfold-event.env")
	harness.WriteFile(t, settings, harness.ReadText(t, settings)+"PINFOLD_WITNESS="+one+","+two+"\n")
	expect(t, "up --data fair --print-config", ok, "--witness "+one+","+two+" file")
	t.Setenv("PINFOLD_WITNESS", two)
	expect(t, "up --data fair --print-config", ok, "--witness "+two+" environment")
	expect(t, "up --data fair --print-config --witness "+one, ok, "--witness "+one+" flag")
	expect(t, "up --data fair --print-config --witness "+one+" --witness "+two, ok, "--witness "+one+","+two+" flag")
}

func TestWitnessUsage(t *testing.T) {
	file := harness.WriteFile(t, filepath.Join(t.TempDir(), "file"), "text")
	check := "audit check " + file + " --checkpoint-key " + file
	for line, want := range map[string]string{
		"up --print-config --witness http://127.0.0.1:1":             "verifier key is missing",
		check + " --witness-quorum 1":                                "requires --witness-key",
		check + " --witness-quorum 0 --witness-key " + witnessKeyOne: "want 1 or more",
		check + " --witness-key missing.txt":                         "neither an existing file nor a witness key",
		"audit verify " + file + " --witness-key " + witnessKeyOne:   "requires --checkpoint",
	} {
		if code, _, stderr := harness.Run(t, strings.Fields(line)...); code != cmdutil.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %s: want %q", line, code, stderr, want)
		}
	}
}
