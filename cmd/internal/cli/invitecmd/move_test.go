package invitecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
)

func TestSlipsAgreeWithGatewayOnMoving(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite(guests(1))
	// An earlier release writes the same file without the field.
	ledger := filepath.Join(e.out, "codes.jsonl")
	harness.WriteFile(t, ledger, strings.ReplaceAll(harness.ReadText(t, ledger), `"movable":true,`, ""))
	e.invite(guests(3))
	e.invite(strings.Replace(guests(3), "Guest 2,guest0@", "Guest 2,corrected@", 1))
	slips, links := strings.Split(harness.ReadText(t, filepath.Join(e.out, "slips-a4.html")), "<article>")[1:], e.wantWorking(3)
	for i, name := range []string{"Guest 0", "Guest 1", "Guest 2"} {
		e.join(links[name])
		_, err := e.InspectCode(t.Context(), links[name])
		movable, warns := client.SpentCodeOf(err).Movable, strings.Contains(slips[i], "an hour after you join")
		if want := i == 1; movable != want || warns != want {
			t.Errorf("%s: movable=%v, slip warns=%v, want both %v", name, movable, warns, want)
		}
	}
}
