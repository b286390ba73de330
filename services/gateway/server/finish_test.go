package server

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/keydir"
	"pinfold/internal/vault/kinds"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/gatewaytest"
)

// closedLobby returns a gateway whose event can be finished, and a person.
func closedLobby(t *testing.T) (*lobby, gatewaytest.Person) {
	t.Helper()
	r := rules.Tokyo2020()
	r.UploadGrace = time.Hour
	r.Closes = gatewaytest.Now().Add(-2 * r.UploadGrace)
	log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
	gatewaytest.Begin(t, log, r, gatewaytest.Now())
	l, alice := openLobby(t, log), gatewaytest.NewPerson("alice")
	gatewaytest.Enrol(t, l.testGateway, alice)
	return l, alice
}

func (l *lobby) finishGames() {
	l.t.Helper()
	if _, err := l.FinishGames(gatewaytest.AsOperator(l.t.Context()), &gatewayv1.FinishGamesRequest{}); err != nil {
		l.t.Fatal(err)
	}
}

// wantEnded checks how a program, a page of another origin and the gateway's own page learn that the session has ended.
func (g guest) wantEnded(byFinish bool) {
	l := g.lobby
	l.t.Helper()
	for _, site := range []string{"", "cross-site", "same-origin"} {
		want := "FailedPrecondition SESSION_ENDED"
		if byFinish && site == "same-origin" {
			want = "Unavailable FINISHED"
		} else if byFinish {
			want += " finished"
		}
		if got := g.renew(metadata.NewIncomingContext(l.t.Context(), metadata.Pairs("sec-fetch-site", site))); got != want {
			l.t.Errorf("from %q: got %s, want %s", site, got, want)
		}
	}
}

func (g guest) renew(ctx context.Context) string {
	l := g.lobby
	text, err := g.app.Renew(gatewaytest.Games, l.Epoch, g.session.ID, l.Auth.Time())
	if err == nil {
		_, err = l.RenewSession(ctx, gatewayv1.RenewSessionRequest_builder{Renewal: text}.Build())
	}
	outcome := status.Code(err).String() + " " + serve.Reason(err)
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.GetMetadata()["finished"] != "" {
			outcome += " finished"
		}
	}
	return outcome
}

func TestFinishExplainsEndedSessions(t *testing.T) {
	t.Parallel()
	l, alice := closedLobby(t)
	bob := gatewaytest.NewPerson("bob")
	gatewaytest.Enrol(t, l.testGateway, bob)
	kept, signedOut, finder, owner := l.enter(alice, time.Hour), l.enter(alice, 2*time.Hour), l.enter(bob, 30*time.Hour), l.enter(bob, 40*time.Hour)
	if err := errors.Join(signedOut.end(signedOut.session.ID), owner.reportLost(bob.Pin.ID())); err != nil {
		t.Fatal(err)
	}
	if finished, err := l.Finish.Finished(); finished || err != nil {
		t.Errorf("before the finish: got %v, %v", finished, err)
	}
	l.finishGames()
	if finished, err := l.Finish.Finished(); !finished || err != nil {
		t.Errorf("after the finish: got %v, %v", finished, err)
	}

	t.Log("A repeated finish, as after an interruption, remembers the sessions that the first one ended")
	later, signedOutLater := l.enter(alice, 3*time.Hour), l.enter(alice, 4*time.Hour)
	if err := signedOutLater.end(signedOutLater.session.ID); err != nil {
		t.Fatal(err)
	}
	l.finishGames()
	for _, g := range []guest{kept, later, owner} {
		g.wantEnded(true)
	}
	for _, g := range []guest{signedOut, finder, signedOutLater} {
		g.wantEnded(false)
	}
}

// TestFinishOfEarlierRelease clears the vault without recording it, as the releases did.
func TestFinishOfEarlierRelease(t *testing.T) {
	t.Parallel()
	l, alice := closedLobby(t)
	kept := l.enter(alice, time.Hour)
	_, err := invitationstore.IDs(t.Context(), l.Vault, []string{"ana"}) // creates the secret
	if err == nil {
		_, err = l.Vault.Clear(t.Context(), l.config.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	kept.wantEnded(true)
	l.enter(alice, 2*time.Hour)
	l.finishGames()
	kept.wantEnded(true)
}

func (g guest) setName(ctx context.Context) error {
	card := cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Alice"}.Build()}.Build()
	_, err := g.lobby.SetCard(g.calls(), gatewayv1.SetCardRequest_builder{Card: card}.Build())
	return g.lobby.Finish.Explain(ctx, g.session.ID, err)
}

func TestNoCardAfterTheFinish(t *testing.T) {
	t.Parallel()
	l, alice := closedLobby(t)
	ended := l.enter(alice, time.Hour)
	l.finishGames()
	opened := l.enter(alice, 2*time.Hour)
	ownPage := metadata.NewIncomingContext(t.Context(), metadata.Pairs("sec-fetch-site", "same-origin"))
	for want, err := range map[string]error{"FINISHED": ended.setName(ownPage), "SESSION_ENDED": ended.setName(t.Context()), "CLOSED": opened.setName(ownPage)} {
		if serve.Reason(err) != want || l.Vault.HoldsPersonalData() {
			t.Errorf("got %v, want %s and no card", err, want)
		}
	}

	t.Log("A later closing time reopens the event")
	r := rules.Tokyo2020()
	r.Closes = gatewaytest.Now().Add(time.Hour)
	if _, _, err := l.Roster.Write(t.Context(), func(kv.Reader) ([]fact.Fact, error) { return []fact.Fact{fact.RulesAdopted{Rules: r}}, nil }); err != nil {
		t.Fatal(err)
	}
	if err := opened.setName(t.Context()); err != nil {
		t.Error(err)
	}
}

// A write that passed the vault's check just before the finish arrives during the finish's rotation.
func TestFinishRemovesLateCard(t *testing.T) {
	t.Parallel()
	l, alice := closedLobby(t)
	config := l.Vault.Config
	roster := &lateWriter{Roster: config.Roster}
	config.Roster = roster
	v, err := vault.Open(t.Context(), config, kinds.All)
	if err != nil {
		t.Fatal(err)
	}
	roster.write = func() {
		if _, err := cardstore.Set(t.Context(), v, alice.Wearer, 0, []byte("late")); err != nil {
			t.Error(err)
		}
	}
	gatewaytest.Go(t, v.Run)
	until(func() bool { return v.Ready() == nil })
	removed, err := lifecycle.Finish(t.Context(), v, "desk", l.config.Now())
	if numbers, _ := keydir.Numbers(l.Vault.Keys); err != nil || removed[cardstore.Prefix] != 1 || v.HoldsPersonalData() || !slices.Equal(numbers, []uint32{3}) {
		t.Errorf("got %v, %v and the keys %v, want the card removed and a second rotation", removed, err, numbers)
	}
}

// lateWriter calls write during the first rotation, which is the only caller of AllErased.
type lateWriter struct {
	vault.Roster
	once  sync.Once
	write func()
}

func (w *lateWriter) AllErased() []fact.WearerID {
	w.once.Do(w.write)
	return w.Roster.AllErased()
}
