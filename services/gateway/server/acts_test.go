package server

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/rules"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// lobby is a gateway that lets people in, and whose clock can be set.
type lobby struct {
	*api
	t     *testing.T
	clock atomic.Int64
}

// openLobby runs a gateway on the log, with a vault of its own.
func openLobby(t *testing.T, log eventlog.Log) *lobby {
	t.Helper()
	l := &lobby{t: t}
	l.clock.Store(int64(machineClock()))
	dir := t.TempDir()
	c := Config{Now: func() fact.UnixMilli { return fact.UnixMilli(l.clock.Load()) }, Replicas: 1}
	c.Games, c.Logger, c.NATS = games, quiet, withinNATS(t)
	c.Sessions = Sessions{Secrets: filepath.Join(dir, "secrets"), Withdrawals: filepath.Join(dir, "withdrawals")}
	if err := errors.Join(access.MakeFolder(c.Sessions.Secrets, time.Now()), vault.MakeKey(c.Sessions.Secrets)); err != nil {
		t.Fatal(err)
	}
	l.api = startGateway(t, log, func(own *Config) { own.Now, own.Sessions = c.Now, c.Sessions })
	s, err := openSessions(t.Context(), c, l.epoch)
	if err != nil {
		t.Fatal(err)
	}
	l.sessions, s.runner, s.bounds = s, l.runner, l.bounds
	goUntilEnd(t, s.vault.Run)
	until(func() bool { return s.vault.Ready() == nil })
	return l
}

// until waits for what comes by itself.
func until(there func() bool) {
	for !there() {
		<-time.After(time.Millisecond)
	}
}

// guest is who calls by a session.
type guest struct {
	lobby   *lobby
	session vault.Session
	app     access.Signer
}

// enter opens a session of the person's pin that was made so long ago.
func (l *lobby) enter(p person, age time.Duration) guest {
	l.t.Helper()
	g := guest{lobby: l, app: access.NewSigner([32]byte(append(p.wearer[:], p.wearer[:]...)))}
	app, err := access.ParseAppKey([]byte(g.app.JWK()))
	if err != nil {
		l.t.Fatal(err)
	}
	made := l.config.Now().Add(-age)
	id := access.SessionOf(fact.Challenge(append(p.wearer[:], made.String()[:16]...)))
	if g.session, err = l.sessions.vault.OpenSession(l.t.Context(), vault.Session{
		ID: id, Wearer: p.wearer, Pin: p.pin.ID(), Thumbprint: app.Thumbprint(), Made: made,
	}); err != nil {
		l.t.Fatal(err)
	}
	until(func() bool { _, known := l.sessions.vault.Session(id); return known })
	return g
}

// calls returns the context of a call of the guest.
func (g guest) calls() context.Context {
	return gate.WithCaller(g.lobby.t.Context(), gate.Caller{Token: &access.Token{Wearer: g.session.Wearer, Pin: g.session.Pin, Session: g.session.ID}})
}

// consents returns what the guest's app signs to have it done.
func (g guest) consents(act access.Act, target string) string {
	g.lobby.t.Helper()
	text, err := g.app.Consent(games, g.lobby.epoch, access.Consent{Session: g.session.ID, Act: act, Target: target}, g.lobby.sessions.time())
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
	l := openLobby(t, begun(t, eventlog.Faults{}))
	alice, carol := newPerson("alice"), newPerson("carol")
	enrol(t, l.api, alice, carol)
	victim, old, young := l.enter(alice, time.Hour), l.enter(carol, time.Hour), l.enter(carol, 0)
	wantError(t, young.end(old.session.ID), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	for what, err := range map[string]error{
		"another's session": young.end(victim.session.ID), "no session": young.end(fact.SessionID{1}),
	} {
		t.Log(what)
		wantError(t, err, codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED)
	}
	for what, err := range map[string]error{
		"another's pin": young.reportLost(alice.pin.ID()), "no pin": young.reportLost(fact.PinID{1}),
	} {
		t.Log(what)
		wantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_UNKNOWN_PIN)
	}
	until(func() bool { return len(l.sessions.vault.Acts(carol.wearer)) > 0 })
	if acts := l.sessions.vault.Acts(carol.wearer); len(acts) != 1 {
		t.Errorf("%d acts wait, want the one that is about carol's own", len(acts))
	}
}

// TestDueActOfOthers: an act that ends another's session, or none, or retires another's pin, is not done when it is due, nor tried for ever.
func TestDueActOfOthers(t *testing.T) {
	l := openLobby(t, begun(t, eventlog.Faults{}))
	alice, carol := newPerson("alice"), newPerson("carol")
	enrol(t, l.api, alice, carol)
	victim, asks, own := l.enter(alice, time.Hour), l.enter(carol, 0), l.enter(carol, time.Hour)
	pin := alice.pin.ID()
	acts := []vault.Act{
		{Kind: vault.ActEndSession, Target: victim.session.ID[:]},
		{Kind: vault.ActEndSession, Target: bytes.Repeat([]byte{1}, 16)},
		{Kind: vault.ActEndSession, Target: own.session.ID[:]},
		{Kind: vault.ActReportLost, Target: pin[:]},
	}
	for i, a := range acts {
		a.ID, a.Wearer, a.Session, a.Due = vault.ActID{byte(i + 1)}, carol.wearer, asks.session.ID, l.config.Now()
		if _, err := l.sessions.vault.Ask(t.Context(), a); err != nil {
			t.Fatal(err)
		}
	}
	until(func() bool { return len(l.sessions.vault.Acts(carol.wearer)) == len(acts) })
	if err := l.doDue(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := l.sessions.vault.Find(t.Context(), victim.session.ID); err != nil {
		t.Errorf("another's session: %v", err)
	}
	if _, err := l.sessions.vault.Find(t.Context(), own.session.ID); !errors.Is(err, vault.ErrEnded) {
		t.Errorf("carol's own session: got %v, want that it has ended", err)
	}
	if n := countOf[fact.PinRetired](t, l.log); n != 0 {
		t.Errorf("%d pins are retired, want none", n)
	}
	for i := range acts {
		if _, err := l.sessions.vault.Start(t.Context(), vault.ActID{byte(i + 1)}, l.config.Now()); !errors.Is(err, vault.ErrEnded) {
			t.Errorf("act %d: got %v, want that it is over", i+1, err)
		}
	}
}

// TestRefusedReport: whoever was refused to report a pin lost cannot report it in the other way, which keeps the pins that it had paired.
func TestRefusedReport(t *testing.T) {
	l := openLobby(t, begun(t, eventlog.Faults{}))
	carol := newPerson("carol")
	enrol(t, l.api, carol)
	old, young, v := l.enter(carol, time.Hour), l.enter(carol, 0), l.sessions.vault
	wantError(t, young.reportLost(carol.pin.ID()), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	until(func() bool { return len(v.Acts(carol.wearer)) == 1 })
	if _, err := l.RefuseAct(old.calls(), gatewayv1.RefuseActRequest_builder{Id: v.Acts(carol.wearer)[0].ID.String()}.Build()); err != nil {
		t.Fatal(err)
	}
	until(func() bool { return v.Acts(carol.wearer)[0].State == vault.ActRefused })
	_, err := l.ReportLost(young.calls(), gatewayv1.ReportLostRequest_builder{
		Pin: carol.pin.ID().String(), KeepPaired: true, Consent: young.consents(access.ReportLost, carol.pin.ID().String()),
	}.Build())
	wantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_ACT_REFUSED)
}

// TestQuietSession: a session of which one act was refused, and which then keeps quiet until it is a day old, may do another one at once. So
// docs/help-desk.md says to end it.
func TestQuietSession(t *testing.T) {
	l := openLobby(t, begun(t, eventlog.Faults{}))
	carol := newPerson("carol")
	enrol(t, l.api, carol)
	old, thief, v := l.enter(carol, time.Hour), l.enter(carol, 0), l.sessions.vault
	wantError(t, thief.reportLost(carol.pin.ID()), codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION)
	until(func() bool { return len(v.Acts(carol.wearer)) == 1 })
	if _, err := l.RefuseAct(old.calls(), gatewayv1.RefuseActRequest_builder{Id: v.Acts(carol.wearer)[0].ID.String()}.Build()); err != nil {
		t.Fatal(err)
	}
	l.clock.Add(dayOfGrace.Milliseconds())
	if _, err := l.EraseMe(thief.calls(), gatewayv1.EraseMeRequest_builder{Consent: thief.consents(access.EraseMe, carol.wearer.String())}.Build()); err != nil {
		t.Errorf("a day later: %v", err)
	}
}

// TestFinishTakesItsTime: the Games are finished however long that takes, also if the time of the call is over, or its caller has gone.
func TestFinishTakesItsTime(t *testing.T) {
	r := rules.Tokyo2020()
	r.UploadGrace = time.Hour
	r.Closes = machineClock().Add(-2 * r.UploadGrace)
	log := eventlog.NewMemory(machineClock, eventlog.Faults{})
	if err := genesis(t.Context(), Config{Config: serve.Config{Logger: quiet}, Now: machineClock, Rules: &r}, log); err != nil {
		t.Fatal(err)
	}
	l := openLobby(t, log)
	alice := newPerson("alice")
	enrol(t, l.api, alice)
	l.enter(alice, 0)
	late, end := context.WithDeadline(asOperator(t.Context()), time.Now())
	defer end()
	done, err := (&operator{api: l.api}).FinishGames(late, &gatewayv1.FinishGamesRequest{})
	if err != nil || done.GetSessions() != 1 {
		t.Errorf("got %v, %v, want one session ended", done, err)
	}
}

// TestTicketOfEndedSession: what a session began to pair stays unpaired once the session has ended, however it did.
func TestTicketOfEndedSession(t *testing.T) {
	l := openLobby(t, begun(t, eventlog.Faults{}))
	for how, end := range map[string]func(finder guest, owner guest) error{
		"not at all":   func(guest, guest) error { return nil },
		"by itself":    func(finder, owner guest) error { return owner.end(finder.session.ID) },
		"with its pin": func(finder, owner guest) error { return owner.reportLost(finder.session.Pin) },
		"at a desk": func(finder, _ guest) error {
			_, _, err := l.retire(t.Context(), fact.PinRetired{Pin: finder.session.Pin, Reason: fact.RetiredLost})
			return err
		},
	} {
		t.Run(how, func(t *testing.T) {
			alice, next := newPerson("alice "+how), newPerson("next "+how)
			enrol(t, l.api, alice)
			if _, err := register(t.Context(), l.api, next); err != nil {
				t.Fatal(err)
			}
			finder, owner := l.enter(alice, 30*time.Hour), l.enter(alice, 40*time.Hour)
			pin := next.pin.ID().String()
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
			open, err := finder.app.Open(games, challenge)
			if err != nil {
				t.Fatal(err)
			}
			proof := next.pin.Prove(challenge, l.config.Now())
			_, err = l.PairPin(t.Context(), gatewayv1.ProveRequest_builder{
				Statement: proof.Statement, Signature: proof.Signature[:], Ticket: begun.GetTicket(), Open: open,
			}.Build())
			if how == "not at all" {
				wantError(t, err, codes.OK, noReason)
				return
			}
			wantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED)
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
	log := &interrupted{Memory: begun(t, eventlog.Faults{})}
	l := openLobby(t, log)
	alice, found := newPerson("alice"), newPerson("found")
	enrol(t, l.api, alice)
	if _, err := register(t.Context(), l.api, found); err != nil {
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
		p := pairing(alice.wearer, found.pin)
		if _, err := log.Memory.Append(t.Context(), batch([]fact.Fact{fact.PinPaired{
			Wearer: alice.wearer, Proof: p.Proof, Signature: p.Signature, Random: p.Random, AskedBy: alice.pin.ID(),
		}}, nil)); err != nil {
			t.Error(err)
		}
	}
	owner := l.enter(alice, time.Hour)
	log.before.Store(&first)
	seq, pins, err := l.reportLost(t.Context(), alice.wearer, owner.session.ID, fact.PinID{}, alice.pin.ID(), false)
	if want := []fact.PinID{alice.pin.ID(), found.pin.ID()}; err != nil || !slices.Equal(pins, want) || seq != fact.Seq(len(entries(t, log))) {
		t.Errorf("got sequence %d, pins %v, %v, want the last one, and %v", seq, pins, err, want)
	}
	if got := countOf[fact.PinRetired](t, log); got != 2 {
		t.Errorf("%d pins are retired, want both", got)
	}
}
