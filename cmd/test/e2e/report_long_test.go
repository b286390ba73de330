//go:build long

package e2e

import (
	"bytes"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestReportInCluster writes through one gateway and builds the report at another, with the services running separately.
func TestReportInCluster(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	first, second := l.at[0], l.at[1]
	l.app().CarryTap(l.alice, l.bob)
	l.app().CarryTap(l.alice, l.carol)
	seq := l.app().Carry(l.alice.Pin.Count(client.SlotAt(client.Now()), []uint16{321}))
	if _, err := l.alice.Session.Awards(t.Context(), seq); err != nil {
		t.Fatal(err)
	}
	first.SetCard(t, l.alice, wallCard("Alice"))
	second.At.Token = harness.TokenOf(t) // OperatorWith finds the signing key next to it
	operator := second.OperatorWith(t, "audit")

	var totals *gatewayv1.ReportTotals
	harness.Await(t, "the second gateway names Alice", func() (named bool) {
		for m, err := range operator.Report(t.Context(), &gatewayv1.BuildReportRequest{}) {
			if err != nil {
				t.Fatal(err)
			}
			named, totals = named || bytes.Contains(m.GetChunk().GetContent(), []byte("Alice")), m.GetTotals()
		}
		return named
	})
	audited := harness.VerifyJSON(t, cmdutil.ExitOK, "--nats", l.nats)
	if totals.GetFriendshipsFormed() != audited.Friendships || totals.GetMadeFirstFriend() != 3 || totals.GetSteps() != 321 {
		t.Errorf("got %v, want the audit's %d friendships among 3 people, and 321 steps", totals, audited.Friendships)
	}
}
