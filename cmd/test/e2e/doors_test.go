//go:build long

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// gatewayProcesses runs each gateway as a process of the real program.
func gatewayProcesses(binary string) gatewayStarter {
	return func(t *testing.T, nats, data string, flags ...string) *harness.LocalGateway {
		t.Helper()
		f := &harness.Fixture{At: servecmd.Addresses{Gateway: harness.FreeAddress(t)}, Data: data}
		process := harness.NewProcess(t, binary, harness.GatewayArgs(t, nats, data, f.At.Gateway, flags...)...)
		process.Start(t)
		t.Cleanup(func() { process.Stop(t) })
		eventtest.NoError(t, cmdutil.AwaitServing(t.Context(), f.At.Gateway))
		var err error
		f.GRPC, err = cmdutil.DialLocal(f.At.Gateway)
		eventtest.NoError(t, err)
		t.Cleanup(func() { _ = f.GRPC.Close() })
		f.Apps = harness.NewApps(f.GRPC, harness.TokenOf(t))
		f.API = gatewayv1.NewGatewayServiceClient(f.Apps)
		return &harness.LocalGateway{Fixture: f}
	}
}

// TestDoors runs in real time, for about eight minutes. 200 people confirm an address in two bursts at two gateways, while a mailing
// runs. The SMTP server allows three connections and 30 messages a minute, and the gateways have the default rate of 60.
func TestDoors(t *testing.T) {
	const n = 200
	smtp := smtptest.Start(t, smtptest.Options{Connections: 3, Latency: func(string) time.Duration { return 300 * time.Millisecond }})
	gateways := startTwoMailGateways(t, gatewayProcesses(harness.BuildBinary(t)), smtp)
	people := harness.People(1, n+1)
	gateways[0].Enrol(t, people...)
	gateways[0].mailbox().SetEmail(&harness.CodeHolder{Person: *people[n]}, "returning@example.org", eventtest.EveryUse)
	gateways[0].ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(500), eventtest.Into("Attendees", false))
	smtp.Follow(smtptest.PerMinute(30, smtptest.Mail, smtptest.Reply(421, "4.4.2 Message submission rate for this client has exceeded the configured limit")))
	_, err := gateways[0].Host.StartMailing(t.Context(), nil)
	gateways[0].Must(err)

	var asked [n]time.Time
	var linkAsked time.Time
	burst := func(from, to int) {
		var group sync.WaitGroup
		for i := from; i < to; i++ {
			asked[i] = time.Now()
			group.Go(func() {
				if _, err := gateways[i%2].mailbox().OfferEmail(&harness.CodeHolder{Person: *people[i]}, fmt.Sprint(i, "@doors.example.org"), eventtest.EveryUse); err != nil {
					t.Errorf("person %d: %v", i, err)
				}
			})
		}
		group.Wait()
	}
	var waits []time.Duration
	invitations, signedIn := 0, false
	for poll, timeout := time.Tick(200*time.Millisecond), time.Now().Add(25*time.Minute); len(waits) < n; <-poll {
		if time.Now().After(timeout) {
			t.Fatalf("only %d people got their digits", len(waits))
		} else if asked[0].IsZero() && invitations >= 5 {
			burst(0, n/2)
		} else if linkAsked.IsZero() && len(waits) >= n/4 {
			burst(n/2, n)
			linkAsked = time.Now()
			gateways[1].Must(gateways[1].EmailLink(t.Context(), "returning@example.org"))
		}
		for _, m := range smtp.Take(t) {
			var i int
			if _, err := fmt.Sscanf(m.Recipient, "%d@doors", &i); err == nil {
				waits = append(waits, time.Since(asked[i]))
				if state, err := people[i].Session.ConfirmEmail(t.Context(), eventtest.MailedDigits.FindString(m.Text)); err != nil || state.GetAddress() != m.Recipient {
					t.Errorf("person %d: got %v, %v", i, state, err)
				}
			} else if strings.HasPrefix(m.Recipient, "guest") {
				invitations++
			} else {
				signedIn = true
				t.Logf("the sign-in link took %v, and passed %d waiting digits", time.Since(linkAsked).Round(time.Second), n-len(waits))
			}
		}
	}
	t.Logf("digits waited at most %v; %d invitations so far; %+v", slices.Max(waits).Round(time.Second), invitations, smtp.Connections())
	for _, p := range people {
		if state, err := p.Session.Email(t.Context()); err != nil || state.GetAddress() == "" {
			t.Errorf("got %v, %v, want a confirmed address", state, err)
		}
	}
	m, err := gateways[1].Host.Mailing(t.Context())
	if err != nil || m.GetState() != gatewayv1.MailingState_MAILING_STATE_RUNNING || !signedIn || invitations > n/4 {
		t.Errorf("got %v, %v, want a mailing that has yielded and still runs, and the sign-in link before the last digits", m, err)
	}
}
