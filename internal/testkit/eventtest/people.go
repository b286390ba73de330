package eventtest

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// People returns the people numbered first to last.
func People(first, last int) (list []*Person) {
	for i := first; i <= last; i++ {
		list = append(list, NewPerson(i))
	}
	return list
}

// Befriend taps two people's pins, and returns the id of their friendship.
func (a *Apps) Befriend(t testing.TB, p, q *Person) uint64 {
	t.Helper()
	one, other := TapPins(t, p, q)
	r, err := a.Deliver(t.Context(), p.Pin, one, other)
	if err != nil {
		t.Fatal(err)
	}
	return r.GetSeq()
}

// SetCard sets a person's card.
func (a *Apps) SetCard(t testing.TB, p *Person, card cardv1.Card_builder) {
	t.Helper()
	own, err := gatewayv1.NewGatewayServiceClient(p.Session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	if err != nil {
		t.Fatal(err)
	}
	set := gatewayv1.SetCardRequest_builder{Card: card.Build(), Replaces: own.GetVersion()}.Build()
	if _, err := gatewayv1.NewGatewayServiceClient(p.Session).SetCard(t.Context(), set); err != nil {
		t.Fatal(err)
	}
}

// Person is a wearer with a pin. The gateway assigns the wearer id when the pin is paired.
type Person struct {
	Wearer  fact.WearerID
	Pin     *client.Pin
	Session *client.Session
}

// NewPerson returns a person whose pin key is derived from i.
func NewPerson(i int) *Person {
	return &Person{Pin: client.RestorePin(sha256.Sum256(fmt.Appendf(nil, "person %d", i)), 0)}
}

// SlotOfToday returns the current 15-minute slot. In the last minute of the day in Tokyo, it first waits for the next day.
func SlotOfToday() client.Slot {
	const day, offset = 24 * time.Hour, 9 * time.Hour
	if left := day - (time.Duration(client.Now())*time.Millisecond+offset)%day; left < time.Minute {
		<-time.After(left)
	}
	return client.SlotAt(client.Now())
}

// Registration returns the request entry that registers a pin.
func Registration(p *client.Pin) *gatewayv1.Registration {
	key := p.Key()
	return gatewayv1.Registration_builder{Pin: p.ID().String(), PublicKey: key[:]}.Build()
}

// tapTime is the start of 23 July 2021 in Tokyo. A fixed time makes the halves the same in every run.
const tapTime client.UnixMilli = 1_626_966_000_000

// TapPins taps two people's pins together and returns both halves.
func TapPins(t testing.TB, a, b *Person) (halfA, halfB client.Signed) {
	t.Helper()
	sideA, sideB := a.Pin.Approach(), b.Pin.Approach()
	var err error
	if halfA, err = sideA.Sign(sideB.Hello(), tapTime); err != nil {
		t.Fatal(err)
	}
	if halfB, err = sideB.Sign(sideA.Hello(), tapTime); err != nil {
		t.Fatal(err)
	}
	return halfA, halfB
}

// Enrol registers and pairs the people's pins.
func (a *Apps) Enrol(t testing.TB, people ...*Person) {
	t.Helper()
	a.Register(t, people...)
	for _, p := range people {
		if err := a.Pair(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		a.Seq = max(a.Seq, p.Session.Seq())
	}
}

// WithTime returns the bytes of a half with another time.
func WithTime(raw []byte, at fact.UnixMilli) []byte {
	h, err := statement.ParseHalf(raw)
	if err != nil {
		panic(err)
	}
	h.Time = at
	return statement.AppendHalf(nil, h)
}
