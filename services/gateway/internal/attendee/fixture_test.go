package attendee_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// startTwo starts an event with two gateways.
func startTwo(t *testing.T, options ...apitest.Option) []*apitest.Gateway {
	t.Helper()
	first := apitest.Start(t, options...)
	return []*apitest.Gateway{first, first.Another()}
}

// wantCleanAudit verifies the log of a running event.
func wantCleanAudit(g *apitest.Gateway) {
	g.T.Helper()
	head, messages, err := audit.FromLog(g.T.Context(), g.Log())
	g.Must(err)
	options := audit.Options{Unfinished: true, Scratch: g.T.TempDir(), Epoch: head.Epoch}
	if report, err := audit.Verify(g.T.Context(), eventtest.Games, messages, options); err != nil || report.Verdict != audit.Clean {
		g.T.Errorf("got the audit %+v, %v, want it clean", report, err)
	}
}

// methods returns all RPCs of the gateway.
func methods() (all []protoreflect.MethodDescriptor) {
	protoregistry.GlobalFiles.RangeFilesByPackage("pinfold.gateway.v1", func(f protoreflect.FileDescriptor) bool {
		for i := range f.Services().Len() {
			methods := f.Services().Get(i).Methods()
			for j := range methods.Len() {
				all = append(all, methods.Get(j))
			}
		}
		return true
	})
	return all
}

// pinEvent is an event with two gateways, at which invited attendees join with phones. One friend earns a bronze medal.
type pinEvent struct {
	t              *testing.T
	branding       string
	at             []*apitest.Gateway
	desk, director *client.Operator // the desk has the roles of a desk link
	redeemed       int
}

func startPinEvent(t *testing.T) *pinEvent {
	t.Helper()
	e := &pinEvent{t: t, branding: t.TempDir()}
	e.at = startTwo(t, func(c *server.Config) { c.Sessions.GuestPins, c.Branding, c.DefaultQRTaps = 2000, e.branding, false })
	e.desk, e.director = e.at[0].OperatorWith(t, "register", "support"), e.at[0].OperatorWith(t, "direct")
	e.setQRTaps(true, 0)
	return e
}

// setQRTaps returns once both gateways apply the new rules.
func (e *pinEvent) setQRTaps(on bool, closes client.UnixMilli) {
	e.t.Helper()
	eventtest.SetQRTaps(e.t, e.director, on, closes)
	for _, g := range e.at {
		eventtest.Await(e.t, "the rules", func() bool {
			games, err := g.Games(e.t.Context())
			return err == nil && games.GetQrTaps() == on && games.GetClosesMs() == int64(closes)
		})
	}
}

// redeem spends a code on a new phone. Successive phones use different gateways.
func (e *pinEvent) redeem(code string) eventtest.App {
	e.t.Helper()
	g := e.at[e.redeemed%len(e.at)]
	e.redeemed++
	return g.RedeemInApp(code)
}

func (e *pinEvent) join(name, organisation string) eventtest.App {
	e.t.Helper()
	_, code := e.at[0].Invite(name, organisation)
	return e.redeem(code)
}

// lives are people with cards, before two gateways of one log.
type lives struct {
	t                 *testing.T
	at                []*apitest.Gateway
	alice, bob, carol *eventtest.Person
	sessions          map[*eventtest.Person][]*client.Session // over each gateway
}

func startLives(t *testing.T) *lives {
	t.Helper()
	l := &lives{t: t, at: startTwo(t, func(c *server.Config) { c.DefaultQRTaps = false }), alice: eventtest.NewPerson(1), bob: eventtest.NewPerson(2), carol: eventtest.NewPerson(3), sessions: map[*eventtest.Person][]*client.Session{}}
	l.at[0].Enrol(t, l.alice, l.bob, l.carol)
	for _, p := range []*eventtest.Person{l.alice, l.bob, l.carol} {
		l.sessions[p] = []*client.Session{p.Session, p.Session.Over(l.at[1].Gateway)}
	}
	return l
}

// app returns Alice's app, at the first gateway.
func (l *lives) app() eventtest.App { return eventtest.AppOf(l.t, l.alice) }

// settled waits until all services have come so far.
func (l *lives) settled(seq uint64) {
	l.t.Helper()
	if _, err := l.carol.Session.Face(l.t.Context(), seq); err != nil {
		l.t.Fatal(err)
	}
}

// everywhere waits until it holds at the second gateway what held at the first as soon as that had answered.
func (l *lives) everywhere(what string, holds func(gateway int) bool) {
	l.t.Helper()
	began := time.Now()
	if !holds(0) {
		l.t.Errorf("%s: not at the gateway that answered", what)
	}
	for !holds(1) {
		if time.Since(began) > eventtest.Timeout {
			l.t.Fatalf("%s: not at the other gateway", what)
		}
		<-time.After(10 * time.Millisecond)
	}
	l.t.Logf("%s: at the other gateway %v later", what, time.Since(began).Round(time.Millisecond))
}

// mailEvent is an event that sends notices and contacts almost at once.
type mailEvent struct {
	eventtest.MailEvent
	at *apitest.Gateway
}

func startMail(t *testing.T, o smtptest.Options, options ...apitest.Option) mailEvent {
	t.Helper()
	smtp, sending := apitest.SMTP(t, o)
	g := apitest.Start(t, append([]apitest.Option{sending}, options...)...)
	return mailEvent{g.Mail(smtp), g}
}

// saveServer chooses an SMTP server as an organiser does on the board.
func (e mailEvent) saveServer(smtp *smtptest.Server) error {
	e.T.Helper()
	token := e.SignOperator(e.T, access.Operator{Name: "organiser", Organiser: true}, "register", "support")
	desk := gatewayv1.NewMailServiceClient(e.Operator(func() (string, error) { return token, nil }))
	setup, err := desk.GetMailSetup(e.T.Context(), &gatewayv1.GetMailSetupRequest{})
	e.Must(err)
	chosen := gatewayv1.MailServer_builder{Address: smtp.Address, Sender: "Board <board@example.org>", Rate: 1_000_000}.Build()
	_, err = desk.SaveMailServer(e.T.Context(), gatewayv1.SaveMailServerRequest_builder{Server: chosen, Version: setup.GetServerVersion()}.Build())
	return err
}
