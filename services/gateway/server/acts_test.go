package server

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/gatewaytest"
)

// lobby is a gateway that lets people in, and whose clock can be set.
type lobby struct {
	*testGateway
	t     *testing.T
	clock atomic.Int64
}

// openLobby runs a gateway on the log, with a vault of its own.
func openLobby(t *testing.T, log eventlog.Log) *lobby {
	t.Helper()
	l := &lobby{t: t}
	l.clock.Store(int64(gatewaytest.Now()))
	l.testGateway = startGateway(t, log, withVault(t), func(c *Config) {
		c.Now = func() fact.UnixMilli { return fact.UnixMilli(l.clock.Load()) }
	})
	until(func() bool { return l.Vault.Ready() == nil })
	return l
}

// guest is who calls by a session.
type guest struct {
	lobby   *lobby
	session sessionstore.Session
	app     access.Signer
}

// enter opens a session of the person's pin that was made so long ago.
func (l *lobby) enter(p gatewaytest.Person, age time.Duration) guest {
	l.t.Helper()
	g := guest{lobby: l, app: access.NewSigner([32]byte(append(p.Wearer[:], p.Wearer[:]...)))}
	app, err := access.ParseAppKey([]byte(g.app.JWK()))
	if err != nil {
		l.t.Fatal(err)
	}
	made := l.config.Now().Add(-age)
	id := access.SessionOf(fact.Challenge(append(p.Wearer[:], made.String()[:16]...)))
	if g.session, err = sessionstore.Open(l.t.Context(), l.Vault, sessionstore.Session{
		ID: id, Wearer: p.Wearer, Pin: p.Pin.ID(), Thumbprint: app.Thumbprint(), Made: made,
	}); err != nil {
		l.t.Fatal(err)
	}
	until(func() bool { _, known := sessionstore.Get(l.Vault, id); return known })
	return g
}

// calls returns the context of a call of the guest.
func (g guest) calls() context.Context {
	return gate.WithCaller(g.lobby.t.Context(), gate.Caller{Token: &access.Token{Wearer: g.session.Wearer, Pin: g.session.Pin, Session: g.session.ID}})
}

// consents returns what the guest's app signs to have it done.
func (g guest) consents(act access.Act, target string) string {
	g.lobby.t.Helper()
	text, err := g.app.Consent(gatewaytest.Games, g.lobby.Epoch, access.Consent{Session: g.session.ID, Act: act, Target: target}, g.lobby.Auth.Time())
	if err != nil {
		g.lobby.t.Fatal(err)
	}
	return text
}

func (g guest) end(id fact.SessionID) error {
	_, err := g.lobby.EndSession(g.calls(), gatewayv1.EndSessionRequest_builder{
		Session: id.String(), Consent: g.consents(access.EndSession, id.String()),
	}.Build())
	return err
}

func (g guest) reportLost(pin fact.PinID) error {
	_, err := g.lobby.ReportLost(g.calls(), gatewayv1.ReportLostRequest_builder{
		Pin: pin.String(), Consent: g.consents(access.ReportLost, pin.String()),
	}.Build())
	return err
}

// TestActsOfOthers: what a young session asks of what is another's, or of nothing, is refused at once, and does not wait.
func TestActsOfOthers(t *testing.T) {
	l := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	alice, carol := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("carol")
	gatewaytest.Enrol(t, l.testGateway, alice, carol)
	victim, old, young := l.enter(alice, time.Hour), l.enter(carol, time.Hour), l.enter(carol, 0)
	gatewaytest.WantError(t, young.end(old.session.ID), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	for what, err := range map[string]error{
		"another's session": young.end(victim.session.ID), "no session": young.end(fact.SessionID{1}),
	} {
		t.Log(what)
		gatewaytest.WantError(t, err, codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED)
	}
	for what, err := range map[string]error{
		"another's pin": young.reportLost(alice.Pin.ID()), "no pin": young.reportLost(fact.PinID{1}),
	} {
		t.Log(what)
		gatewaytest.WantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_UNKNOWN_PIN)
	}
	until(func() bool { return len(actstore.Of(l.Vault, carol.Wearer)) > 0 })
	if acts := actstore.Of(l.Vault, carol.Wearer); len(acts) != 1 {
		t.Errorf("%d acts wait, want the one that is about carol's own", len(acts))
	}
}

// TestDueActOfOthers: an act that ends another's session, or none, or retires another's pin, is not done when it is due, nor tried for ever.
func TestDueActOfOthers(t *testing.T) {
	l := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	alice, carol := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("carol")
	gatewaytest.Enrol(t, l.testGateway, alice, carol)
	victim, asks, own := l.enter(alice, time.Hour), l.enter(carol, 0), l.enter(carol, time.Hour)
	pin := alice.Pin.ID()
	acts := []actstore.Act{
		{Kind: actstore.ActEndSession, Target: victim.session.ID[:]},
		{Kind: actstore.ActEndSession, Target: bytes.Repeat([]byte{1}, 16)},
		{Kind: actstore.ActEndSession, Target: own.session.ID[:]},
		{Kind: actstore.ActReportLost, Target: pin[:]},
	}
	for i, a := range acts {
		a.ID, a.Wearer, a.Session, a.Due = actstore.ActID{byte(i + 1)}, carol.Wearer, asks.session.ID, l.config.Now()
		if _, err := actstore.Ask(t.Context(), l.Vault, a); err != nil {
			t.Fatal(err)
		}
	}
	until(func() bool { return len(actstore.Of(l.Vault, carol.Wearer)) == len(acts) })
	if err := l.PerformDue(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := sessionstore.Find(t.Context(), l.Vault, victim.session.ID); err != nil {
		t.Errorf("another's session: %v", err)
	}
	if _, err := sessionstore.Find(t.Context(), l.Vault, own.session.ID); !errors.Is(err, vault.ErrEnded) {
		t.Errorf("carol's own session: got %v, want that it has ended", err)
	}
	if n := gatewaytest.Count[fact.PinRetired](t, l.Log); n != 0 {
		t.Errorf("%d pins are retired, want none", n)
	}
	for i := range acts {
		if _, err := actstore.Start(t.Context(), l.Vault, actstore.ActID{byte(i + 1)}, l.config.Now()); !errors.Is(err, vault.ErrEnded) {
			t.Errorf("act %d: got %v, want that it is over", i+1, err)
		}
	}
}

// TestRefusedReport: whoever was refused to report a pin lost cannot report it in the other way, which keeps the pins that it had paired.
func TestRefusedReport(t *testing.T) {
	l := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	carol := gatewaytest.NewPerson("carol")
	gatewaytest.Enrol(t, l.testGateway, carol)
	old, young, v := l.enter(carol, time.Hour), l.enter(carol, 0), l.Vault
	gatewaytest.WantError(t, young.reportLost(carol.Pin.ID()), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	until(func() bool { return len(actstore.Of(v, carol.Wearer)) == 1 })
	if _, err := l.RefuseAct(old.calls(), gatewayv1.RefuseActRequest_builder{Id: actstore.Of(v, carol.Wearer)[0].ID.String()}.Build()); err != nil {
		t.Fatal(err)
	}
	until(func() bool { return actstore.Of(v, carol.Wearer)[0].State == actstore.ActRefused })
	_, err := l.ReportLost(young.calls(), gatewayv1.ReportLostRequest_builder{
		Pin: carol.Pin.ID().String(), KeepPaired: true, Consent: young.consents(access.ReportLost, carol.Pin.ID().String()),
	}.Build())
	gatewaytest.WantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_ACT_REFUSED)
}

// TestQuietSession: a session of which one act was refused, and which then keeps quiet until it is a day old, may do another one at once. So
// docs/guides/help-desk.md says to end it.
func TestQuietSession(t *testing.T) {
	l := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	carol := gatewaytest.NewPerson("carol")
	gatewaytest.Enrol(t, l.testGateway, carol)
	old, thief, v := l.enter(carol, time.Hour), l.enter(carol, 0), l.Vault
	gatewaytest.WantError(t, thief.reportLost(carol.Pin.ID()), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	until(func() bool { return len(actstore.Of(v, carol.Wearer)) == 1 })
	if _, err := l.RefuseAct(old.calls(), gatewayv1.RefuseActRequest_builder{Id: actstore.Of(v, carol.Wearer)[0].ID.String()}.Build()); err != nil {
		t.Fatal(err)
	}
	l.clock.Add(auth.GracePeriod.Milliseconds())
	if _, err := l.EraseMe(thief.calls(), gatewayv1.EraseMeRequest_builder{Consent: thief.consents(access.EraseMe, carol.Wearer.String())}.Build()); err != nil {
		t.Errorf("a day later: %v", err)
	}
}

// TestFinishTakesItsTime: the Games are finished however long that takes, also if the time of the call is over, or its caller has gone.
func TestFinishTakesItsTime(t *testing.T) {
	r := rules.Tokyo2020()
	r.UploadGrace = time.Hour
	r.Closes = gatewaytest.Now().Add(-2 * r.UploadGrace)
	log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
	gatewaytest.Begin(t, log, r, gatewaytest.Now())
	l := openLobby(t, log)
	alice := gatewaytest.NewPerson("alice")
	gatewaytest.Enrol(t, l.testGateway, alice)
	l.enter(alice, 0)
	late, end := context.WithDeadline(gatewaytest.AsOperator(t.Context()), time.Now())
	defer end()
	done, err := l.FinishGames(late, &gatewayv1.FinishGamesRequest{})
	if err != nil || done.GetSessions() != 1 {
		t.Errorf("got %v, %v, want one session ended", done, err)
	}
}

// TestTicketOfEndedSession: what a session began to pair stays unpaired once the session has ended, however it did.
func TestTicketOfEndedSession(t *testing.T) {
	l := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	for how, end := range map[string]func(finder guest, owner guest) error{
		"not at all":   func(guest, guest) error { return nil },
		"by itself":    func(finder, owner guest) error { return owner.end(finder.session.ID) },
		"with its pin": func(finder, owner guest) error { return owner.reportLost(finder.session.Pin) },
		"at a desk": func(finder, _ guest) error {
			_, _, err := l.Withdrawals.Retire(t.Context(), fact.PinRetired{Pin: finder.session.Pin, Reason: fact.RetiredLost})
			return err
		},
	} {
		t.Run(how, func(t *testing.T) {
			alice, next := gatewaytest.NewPerson("alice "+how), gatewaytest.NewPerson("next "+how)
			gatewaytest.Enrol(t, l.testGateway, alice)
			if _, err := gatewaytest.Register(t.Context(), l.testGateway, next); err != nil {
				t.Fatal(err)
			}
			finder, owner := l.enter(alice, 30*time.Hour), l.enter(alice, 40*time.Hour)
			pin := next.Pin.ID().String()
			begun, err := l.BeginPairing(finder.calls(), gatewayv1.BeginPairingRequest_builder{
				Pin: pin, AppKey: finder.app.JWK(), Consent: finder.consents(access.PairAnother, pin),
			}.Build())
			if err != nil {
				t.Fatal(err)
			}
			if err := end(finder, owner); err != nil {
				t.Fatal(err)
			}
			challenge := fact.Challenge(begun.GetChallenge())
			open, err := finder.app.Open(gatewaytest.Games, challenge)
			if err != nil {
				t.Fatal(err)
			}
			proof := next.Pin.Prove(challenge, l.config.Now())
			_, err = l.PairPin(t.Context(), gatewayv1.ProveRequest_builder{
				Statement: proof.Statement, Signature: proof.Signature[:], Ticket: begun.GetTicket(), Open: open,
			}.Build())
			if how == "not at all" {
				gatewaytest.WantError(t, err, codes.OK, gatewayv1.Reason_REASON_UNSPECIFIED)
				return
			}
			gatewaytest.WantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED)
		})
	}
}

// interrupted is a log to which something else may be written first.
type interrupted struct {
	*eventlog.Memory
	before atomic.Pointer[func(eventlog.Batch)]
}

// Append implements eventlog.Log.
func (i *interrupted) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	if before := i.before.Swap(nil); before != nil {
		(*before)(b)
	}
	return i.Memory.Append(ctx, b)
}

// TestLostIsListed: each pin that a report retires stands in the list of withdrawals first, also one that was paired while the
// report was on its way.
func TestLostIsListed(t *testing.T) {
	log := &interrupted{Memory: gatewaytest.NewLog(t, eventlog.Faults{})}
	l := openLobby(t, log)
	alice, found := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("found")
	gatewaytest.Enrol(t, l.testGateway, alice)
	if _, err := gatewaytest.Register(t.Context(), l.testGateway, found); err != nil {
		t.Fatal(err)
	}
	listed := func() (pins []fact.PinID) {
		list, err := vault.ReadWithdrawals(l.config.Sessions.Withdrawals)
		if err != nil {
			t.Error(err)
		}
		for _, one := range list {
			pins = append(pins, one.Pin)
		}
		return pins
	}
	var inTime func(eventlog.Batch)
	inTime = func(b eventlog.Batch) {
		log.before.Store(&inTime)
		for _, r := range b.Records {
			if f, ok := r.Fact.(fact.PinRetired); ok && !slices.Contains(listed(), f.Pin) {
				t.Errorf("pin %v is retired, and not in the list yet", f.Pin)
			}
		}
	}
	first := func(b eventlog.Batch) {
		inTime(b)
		p := gatewaytest.Pairing(alice.Wearer, found.Pin)
		if _, err := log.Memory.Append(t.Context(), gatewaytest.Batch([]fact.Fact{fact.PinPaired{
			Wearer: alice.Wearer, Proof: p.Proof, Signature: p.Signature, Random: p.Random, AskedBy: alice.Pin.ID(),
		}})); err != nil {
			t.Error(err)
		}
	}
	owner := l.enter(alice, time.Hour)
	log.before.Store(&first)
	seq, pins, err := l.RetireLost(t.Context(), alice.Wearer, owner.session.ID, fact.PinID{}, alice.Pin.ID(), false)
	if want := []fact.PinID{alice.Pin.ID(), found.Pin.ID()}; err != nil || !slices.Equal(pins, want) || seq != fact.Seq(len(gatewaytest.Entries(t, log))) {
		t.Errorf("got sequence %d, pins %v, %v, want the last one, and %v", seq, pins, err, want)
	}
	if got := gatewaytest.Count[fact.PinRetired](t, log); got != 2 {
		t.Errorf("%d pins are retired, want both", got)
	}
}
