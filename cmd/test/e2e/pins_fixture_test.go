package e2e

import (
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// pinEvent is an event with two gateways, at which invited attendees join with phones. One friend earns a bronze medal.
type pinEvent struct {
	t              *testing.T
	nats, branding string
	at             []*harness.LocalGateway
	desk, director *client.Operator // the desk has the roles of a desk link
	redeemed       int
}

func startPinEvent(t *testing.T) *pinEvent {
	t.Helper()
	e := &pinEvent{t: t, nats: harness.StartNATS(t, t.TempDir()).URL(), branding: t.TempDir()}
	flags := append(harness.StartServices(t, e.nats), "--guest-pins", "2000", "--branding", e.branding)
	for _, first := range []string{"--begin", "--join"} {
		e.at = append(e.at, harness.StartGateway(t, e.nats, t.TempDir(), append(flags, first)...))
	}
	e.desk, e.director = e.at[0].OperatorWith(t, "register", "support"), e.at[0].OperatorWith(t, "direct")
	eventtest.SetQRTaps(t, e.director, true, 0)
	for _, g := range e.at {
		harness.Await(t, "the rules", func() bool { games, err := g.Games(t.Context()); return err == nil && games.GetQrTaps() })
	}
	return e
}

func (e *pinEvent) invite(name, organisation string) (id, code string) {
	e.t.Helper()
	return eventtest.Event{Apps: e.at[0].Apps, T: e.t}.Invite(name, organisation)
}

// redeem spends a code on a new phone. Successive phones use different gateways.
func (e *pinEvent) redeem(code string) eventtest.App {
	e.t.Helper()
	e.redeemed++
	return eventtest.Event{Apps: e.at[(e.redeemed-1)%len(e.at)].Apps, T: e.t}.RedeemInApp(code)
}

func (e *pinEvent) join(name string) eventtest.App {
	e.t.Helper()
	_, code := e.invite(name, "")
	return e.redeem(code)
}

func (e *pinEvent) wantCleanAudit() {
	e.t.Helper()
	if code, stdout, stderr := harness.Run(e.t, "audit", "verify", "--nats", e.nats); code != cmdutil.ExitOK || !strings.Contains(stdout, "clean") {
		e.t.Errorf("audit verify exits with code %d:\n%s%s", code, stdout, stderr)
	}
}
