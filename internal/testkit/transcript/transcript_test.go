package transcript_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pinfold/internal/testkit/transcript"
)

const patternVariable = "PINFOLD_TRANSCRIPT_PATTERN"

// TestRun calls Run in a child process, so that it can observe failures. Each command prints its arguments, one per line.
func TestRun(t *testing.T) {
	if pattern := os.Getenv(patternVariable); pattern != "" {
		transcript.Run(t, pattern, func(*testing.T) transcript.Interpreter {
			return func(command string) string { return strings.Join(strings.Fields(command)[1:], "\n") }
		})
		return
	}
	const valid = "# A comment.\n\necho\necho a b\n    a\n    b\n"
	for _, tt := range []struct {
		name, text, pattern string
		failure             string // part of the expected failure message
		rewritten           string // if set, the test passes -rewrite and expects this file
	}{
		{name: "equal", text: valid},
		{name: "different output", text: "echo a\n    b\n", failure: "case.txt:2:"},
		{name: "missing output", text: "echo a\n    a\n    b\n", failure: "case.txt:3:"},
		{name: "unexpected output", text: "echo a\n", failure: "case.txt:2:"},
		{name: "capitalised command", text: "Echo a\n", failure: "case.txt:2:"},
		{name: "no files", text: valid, pattern: "*.none", failure: "no transcripts match"},
		{name: "rewrite", text: "# A comment.\n\necho\n    old\necho a b", rewritten: valid},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "case.txt")
			if err := os.WriteFile(path, []byte(tt.text), 0o600); err != nil {
				t.Fatal(err)
			}
			rewrite := strconv.FormatBool(tt.rewritten != "")
			child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestRun$", "-test.timeout=1m", "-rewrite="+rewrite)
			child.Env = append(os.Environ(), patternVariable+"="+filepath.Join(dir, cmp.Or(tt.pattern, "*.txt")))
			out, err := child.CombinedOutput()
			if (err != nil) != (tt.failure != "") || !strings.Contains(string(out), tt.failure) {
				t.Errorf("got error %v, want failure %q; output:\n%s", err, tt.failure, out)
			}
			want := cmp.Or(tt.rewritten, tt.text)
			if got, err := os.ReadFile(path); err != nil || string(got) != want {
				t.Errorf("file contains %q (error %v), want %q", got, err, want)
			}
		})
	}
}
