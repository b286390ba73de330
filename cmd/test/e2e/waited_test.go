package e2e

import (
	"context"
	"encoding/hex"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// another pairs another pin with the wearer of a session, and returns it with its session.
func (l *lives) another(by *client.Session, n int) *harness.Person {
	l.t.Helper()
	p := harness.NewPerson(n)
	l.at[0].Register(l.t, p)
	begun, err := by.BeginAnother(l.t.Context(), p.Pin.ID())
	if err == nil {
		p.Session, err = by.Open(l.t.Context(), begun, p.Pin.Prove(begun.Challenge, client.Now()))
	}
	if err != nil {
		l.t.Fatal(err)
	}
	return p
}

// TestWaitedActs: what a young session asked for a day ago is done by itself, and no more than that. The records are written here: the day
// is over in them.
func TestWaitedActs(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	nc, err := nats.Connect(l.nats)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	ask := func(kind vaultv1.ActKind, by *client.Session, target ...byte) {
		w, id := by.Wearer(), by.Kept().Session
		record, err := proto.Marshal(vaultv1.Act_builder{
			Wearer: w[:], Session: id[:], Kind: kind, Target: target, Due: time.Now().Add(-time.Minute).UnixMilli(),
			State: vaultv1.ActState_ACT_STATE_WAITING,
		}.Build())
		if err == nil {
			_, err = js.Publish(t.Context(), "$KV.PINFOLD_VAULT_tokyo2020_1.act."+hex.EncodeToString(id[:]), record)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	lost := func(p *harness.Person, keep ...byte) []byte { id := p.Pin.ID(); return append(id[:], keep...) }
	speaks := func(p *harness.Person) bool {
		err := client.Persist(t.Context(), func(ctx context.Context) error { _, err := p.Session.Face(ctx, 0); return err }, nil)
		if err != nil && client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
			t.Fatal(err)
		}
		return err == nil
	}

	// Of alice and bob, the first pin had two others paired; the second one reports it lost. Bob keeps the third.
	aliceTwo, aliceThree := l.another(l.alice.Session, 11), l.another(l.alice.Session, 12)
	bobTwo, bobThree := l.another(l.bob.Session, 21), l.another(l.bob.Session, 22)
	ask(vaultv1.ActKind_ACT_KIND_REPORT_LOST, aliceTwo.Session, lost(l.alice)...)
	ask(vaultv1.ActKind_ACT_KIND_REPORT_LOST, bobTwo.Session, lost(l.bob, 1)...)
	ask(vaultv1.ActKind_ACT_KIND_ERASE, l.carol.Session)
	harness.Await(t, "all that was asked for", func() bool {
		return !speaks(l.alice) && !speaks(aliceThree) && !speaks(l.bob) && !speaks(l.carol)
	})
	for name, p := range map[string]*harness.Person{"alice's second": aliceTwo, "bob's second": bobTwo, "bob's third": bobThree} {
		if !speaks(p) {
			t.Errorf("the session of %s pin has ended", name)
		}
	}
}
