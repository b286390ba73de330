package e2e

import (
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/natsd"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// lives are people with cards, before two gateways of one log.
type lives struct {
	t                 *testing.T
	server            *natsd.Embedded
	nats              string
	at                []*harness.LocalGateway
	alice, bob, carol *harness.Person
}

func startLives(t *testing.T) *lives {
	t.Helper()
	nats := harness.StartNATS(t, t.TempDir())
	behind := harness.StartServices(t, nats.URL())
	l := &lives{t: t, server: nats, nats: nats.URL(), alice: harness.NewPerson(1), bob: harness.NewPerson(2), carol: harness.NewPerson(3)}
	for _, first := range []string{"--begin", "--join"} {
		l.at = append(l.at, harness.StartGateway(t, nats.URL(), t.TempDir(), append(behind, first)...))
	}
	l.at[0].Enrol(t, l.alice, l.bob, l.carol)
	return l
}

// met has two people tap their pins, and returns where the log has it.
func (l *lives) met(a, b *harness.Person) (seq uint64) {
	l.t.Helper()
	one, other := harness.TapPins(l.t, a, b)
	return l.delivered(one, other)
}

func (l *lives) delivered(halves ...client.Signed) (seq uint64) {
	l.t.Helper()
	r, err := l.alice.Session.Deliver(l.t.Context(), halves...)
	if err != nil {
		l.t.Fatal(err)
	}
	for _, a := range r.GetAnswers() {
		if err := client.Refusal(a); err != nil {
			l.t.Fatal(err)
		}
	}
	return r.GetSeq()
}

// change changes alice's card at the first gateway.
func (l *lives) change(change func(*cardv1.Card)) {
	l.t.Helper()
	if _, err := l.alice.Session.ChangeCard(l.t.Context(), change); err != nil {
		l.t.Fatal(err)
	}
}
