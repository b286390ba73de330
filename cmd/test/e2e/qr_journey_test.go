package e2e

import (
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// TestQRJourney follows two attendees from their invitations to a friendship, a medal and its audit.
func TestQRJourney(t *testing.T) {
	t.Parallel()
	e := startPinEvent(t)
	ana, ben := e.join("Ana"), e.join("Ben")
	ben.Rename("Ben")
	page := ana.Follow()
	ana.Meet(ben)
	page.Await("Ben's card and a medal", func() bool {
		return page.Friends[ben.ID()].GetCard().GetName() == "Ben" && len(page.Awards.GetMedals()) == 1
	})
	e.wantCleanAudit()
	code, stdout, stderr := harness.Run(t, "audit", "explain", "--nats", e.nats, "--wearer", ana.Wearer().String(), "--medal", "bronze")
	if code != cmdutil.ExitOK || !strings.Contains(stdout, "proves consent, not proximity") {
		t.Errorf("audit explain exits with code %d:\n%s%s", code, stdout, stderr)
	}
}

// TestUpEnablesQRTapsOnce checks that up turns QR taps on for a new log only.
func TestUpEnablesQRTapsOnce(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	for _, want := range []bool{true, false} {
		w := harness.StartUp(t, data)
		if games, err := w.Games(t.Context()); err != nil || games.GetQrTaps() != want {
			t.Errorf("got %v, %v, want qr_taps %t", games, err, want)
		}
		eventtest.SetQRTaps(t, w.OperatorWith(t, "direct"), false, 0)
		w.Stop()
	}
}
