//go:build long

package e2e

import (
	"slices"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
)

type gatewayStarter func(t *testing.T, nats, data string, flags ...string) *harness.LocalGateway

// startTwoMailGateways starts a cluster that sends through one SMTP server.
func startTwoMailGateways(t *testing.T, start gatewayStarter, smtp *smtptest.Server, flags ...string) (events [2]*guestEvent) {
	t.Helper()
	nats := harness.StartNATS(t, t.TempDir())
	t.Cleanup(nats.Stop)
	flags = slices.Concat(harness.StartServices(t, nats.URL()), []string{"--public-url", eventtest.PublicURL, "--smtp", smtp.Address, "--mail-from", "team@example.org"}, flags)
	for i, role := range []string{"--begin", "--join"} {
		g := start(t, nats.URL(), t.TempDir(), slices.Concat(flags, []string{role})...)
		g.At.Token = harness.TokenOf(t)
		events[i] = &guestEvent{CodeEvent: harness.CodeEvent{Fixture: g.Fixture, T: t}, GuestList: eventtest.NewGuestList(t, g.Apps, smtp)}
	}
	return events
}
