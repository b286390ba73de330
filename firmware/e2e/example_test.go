//go:build firmware

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/firmware/host"
)

// buildExample builds examples/bridge and returns the program's path.
func buildExample(t *testing.T) string {
	t.Helper()
	bridge := filepath.Join(t.TempDir(), "bridge")
	if out, err := exec.Command("go", "build", "-o", bridge, "../../examples/bridge").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return bridge
}

// TestExampleBridge: the bridge that was written from docs/reference/phone-link.md alone serves a real pin. It is killed while the pin waits for
// the button; one press pairs all the same, and it delivers both halves of a tap.
func TestExampleBridge(t *testing.T) {
	bridge := buildExample(t)
	eachBoard(t, func(t *testing.T, board host.Board) {
		g := startGames(t)
		a, b := newPerson(t, board), newPerson(t, board)
		b.bridge(t, g)() // paired, and away from then on
		phone := a.phone(t)
		g.register(t, keyOf(t, phone))
		_ = phone.Close()
		if err := os.Mkdir(a.memory, 0o700); err != nil {
			t.Fatal(err)
		}
		said := &output{}
		run := func() *exec.Cmd {
			cmd := exec.Command(bridge, "--pin", a.PhoneSocket(), "--gateway", g.address, "--memory", a.memory)
			cmd.Stderr = said
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			return cmd
		}
		kill := func(cmd *exec.Cmd) {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		}
		prompts := func() []string { // the digits of each
			var digits []string
			for line := range strings.Lines(said.String()) {
				if _, shown, ok := strings.Cut(line, "button if it shows "); ok {
					digits = append(digits, strings.TrimSpace(shown))
				}
			}
			return digits
		}
		first := run()
		eventually(t, "the pin waits for its button", func() (bool, string) { return len(prompts()) == 1, said.String() })
		kill(first)
		second := run()
		defer kill(second)
		eventually(t, "the next one waits too", func() (bool, string) { return len(prompts()) == 2, said.String() })
		if p := prompts(); p[0] != p[1] {
			t.Fatalf("the digits were %q, want the same twice", p)
		}
		a.do(t, host.Press())
		tap(t, newAir(t, host.AirConfig{}, a, b), a, b)
		g.awaitFriendship(t)
		if p := prompts(); len(p) != 2 {
			t.Errorf("it asked for a press %d times, want twice for one", len(p))
		}
		kill(second)
		phone = a.phone(t)
		info, err := phone.Hello(t.Context())
		if err != nil || !info.GetClockSet() {
			t.Errorf("got %v, %v, want a pin whose clock is set", info, err)
		}
	})
}
