//go:build long

package invitecmd_test

import (
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
)

// TestKilledWhileWriting kills an import as soon as each kind of file appears, temporary ones included.
func TestKilledWhileWriting(t *testing.T) {
	e, program := start(t), harness.AsProgram(t, t.TempDir(), "pinfold")
	const step = 250
	e.invite(guests(step))
	known := e.links(e.out)
	for i, pattern := range []string{".codes.jsonl.*", "NEW", ".invitations.csv.*", ".slips-*", "NEW/.slips-*", "NEW/slips-letter.html"} {
		n, newcomers := step*(i+2), fmt.Sprint("import-", i+2)
		args := e.inviteArgs(guests(n))
		command := exec.CommandContext(t.Context(), program, args...)
		if err := command.Start(); err != nil {
			t.Fatal(err)
		}
		ended := make(chan error, 1)
		go func() { ended <- command.Wait() }()
		for len(ended) == 0 {
			if found, _ := filepath.Glob(filepath.Join(e.out, strings.Replace(pattern, "NEW", newcomers, 1))); len(found) > 0 {
				_ = command.Process.Kill() // it may just have exited
				break
			}
		}
		t.Logf("%s: %v", pattern, <-ended)
		maps.Copy(known, e.links(e.out)) // what the killed run wrote may have been mailed

		harness.MustRun(t, args...)
		links := e.links(e.out)
		for name, link := range known {
			if links[name] != link {
				t.Fatalf("%s: the link of %s changed", pattern, name)
			}
		}
		if got := len(e.links(filepath.Join(e.out, newcomers))); len(links) != n || got != step {
			t.Fatalf("%s: %d links and %d newcomers, want %d and %d", pattern, len(links), got, n, step)
		}
		if left, _ := filepath.Glob(filepath.Join(e.out, ".*.*")); len(left) > 0 {
			t.Errorf("%s: temporary files are left: %v", pattern, left)
		}
		known = links
	}
	e.wantWorking(len(known))
}
