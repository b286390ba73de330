// Package transcript runs golden tests written as commands and their expected output:
//
//	# A comment.
//	friends Ann Ben
//	    5/0 Ann background archery at 1
//
// Lines that start with a space are the output of the command above them. Empty lines and comments are ignored. Any other line is a
// command. Each test defines its own commands.
//
// With -rewrite, go test replaces the output in the files with the actual output. Review the diff before you commit it.
package transcript

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "replace the expected output in the transcripts with the actual output")

// Interpreter runs one command and returns its output, which may be empty. It must fail the test if the command is unknown.
type Interpreter func(command string) string

// Run checks each file that matches the glob pattern in its own subtest, with a new interpreter from start. It fails if no file matches.
func Run(t *testing.T, pattern string, start func(t *testing.T) Interpreter) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatalf("find transcripts %s: %v", pattern, err)
	}
	if len(paths) == 0 {
		t.Fatalf("no transcripts match %s", pattern)
	}
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), func(t *testing.T) {
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			got := replay(string(want), start(t))
			if *rewrite {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			} else if got != string(want) {
				t.Errorf("%s:%s\nrun go test -rewrite and git diff to see all differences", path, firstDifference(got, string(want)))
			}
		})
	}
}

// replay runs the commands in text, and returns text with the actual output in place of the expected output.
func replay(text string, run Interpreter) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if line[0] == ' ' {
			continue
		}
		line = strings.TrimSuffix(line, "\n")
		out.WriteString(line + "\n")
		command := strings.TrimSpace(line)
		if command == "" || command[0] == '#' {
			continue
		}
		for output := range strings.Lines(run(command)) {
			out.WriteString("    " + strings.TrimSuffix(output, "\n") + "\n")
		}
	}
	return out.String()
}

// firstDifference returns the number and both versions of the first line that differs. The texts must not be equal.
func firstDifference(got, want string) string {
	g, w := strings.SplitAfter(got, "\n"), strings.SplitAfter(want, "\n")
	i := 0
	for g[i] == w[i] { // only the last element lacks a newline, so the loop stops there at the latest
		i++
	}
	return fmt.Sprintf("%d:\ngot  %q\nwant %q", i+1, g[i], w[i])
}
