package phone

import (
	"testing"
	"time"

	"pinfold/client"
	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// TestFailures: what fails without end is said ever more seldom, and what fails for another reason, or again after it went well, at once.
func TestFailures(t *testing.T) {
	t.Parallel()
	f := newFailures()
	said := 0
	for range 1000 {
		if f.again("link", "it is away") {
			said++
		}
	}
	if said != 10 {
		t.Errorf("1000 failures are said %d times, want 10", said)
	}
	if !f.again("face", "it is away") || !f.again("link", "it is locked") || f.lasts("link") {
		t.Error("a failure of something else, or for another reason, is not new")
	}
	if !f.over("link") || f.over("link") || !f.again("link", "it is locked") {
		t.Error("a failure after it went well is not new")
	}
}

// TestRefusedOnce: that a statement is refused for now is said once, however often it is tried.
func TestRefusedOnce(t *testing.T) {
	t.Parallel()
	own, peers := tap(t, newKey(1), newKey(2))
	pin := linktest.NewPin(t, newKey(1), linktest.Holding(own, peers))
	g := newGateway(t)
	g.judge = func(client.Signed) *gatewayv1.Answer { return refusedFor(unknownPeer, day) }
	c := configure(t, pin, g)
	c.Poll = time.Millisecond
	r := start(t, c)
	g.Await(t, "they are tried often", func() bool { return g.uploads >= 20 })
	if n := r.said.Count("statement deferred"); n != 2 {
		t.Errorf("it is said %d times that 2 statements are refused, want 2", n)
	}
}

// TestSecondPhone: a phone that gets no answer, since the pin serves another, says what may be the reason.
func TestSecondPhone(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.Bent(func(*linktest.Pin, *pinv1.ToPin) bool { return true }))
	r := start(t, configure(t, pin, newGateway(t)))
	r.said.Await(t, 1, "is another phone connected to it?")
}

// TestPressedInVain: where the gateway does not take the challenge any more, the phone says why the button is to be pressed once
// more.
func TestPressedInVain(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.NeverPressed)
	g := newGateway(t)
	r := start(t, configure(t, pin, g))
	pin.Await(t, "the press is asked for", func() bool { return pin.Waits != (client.Challenge{}) })
	g.Change(func() { g.Epoch++ })
	pin.Change(pin.Press)
	pin.Await(t, "the press is asked for again", func() bool { return pin.Asked == 2 })
	r.said.Await(t, 1, "no longer valid: press the button again")
	pin.Change(pin.NotPressed)
	r.said.Await(t, 1, "the button was not pressed")
}

// TestClockSet: a clock that is set wrong while the gateway is away tells no pin the time that has one, and one that was started again
// only until the gateway is there.
func TestClockSet(t *testing.T) {
	t.Parallel()
	for name, off := range map[string]time.Duration{"ahead": 60 * day, "behind": -60 * day} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pin := linktest.NewPin(t, newKey(1))
			g, right, wrong, c := clocks(t, pin, 0)
			began := right.now()
			c.up = func() time.Duration { return right.now().Sub(began) }
			r := start(t, c)
			ready(t, r, 1)
			checkTime(t, pin, right.now(), 36, 1)
			g.leave()
			right.pass(time.Hour)
			wrong.pass(time.Hour)
			pin.HangUp()
			ready(t, r, 2)
			checkTime(t, pin, right.now(), 36, 2) // by the clock that was found right
			wrong.pass(off)
			pin.HangUp()
			ready(t, r, 3)
			checkTime(t, pin, right.now(), 36, 2)
			g.come()
			pin.HangUp()
			ready(t, r, 4)
			checkTime(t, pin, right.now(), 36, 3)
			r.said.Await(t, 1, "this phone's clock is wrong")
		})
	}
}

// TestPairingClockSet: a clock that is set while the button is waited for does not let the phone forget what it asked.
func TestPairingClockSet(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.NeverPressed)
	_, _, wrong, c := clocks(t, pin, 0)
	r := start(t, c)
	pin.Await(t, "the press is asked for", func() bool { return pin.Waits != (client.Challenge{}) })
	r.stop(t)
	wrong.pass(60 * day)
	r = start(t, c)
	r.said.Await(t, 1, "this phone's clock is wrong")
	pin.Await(t, "the phone is there again", func() bool { return pin.Links == 2 })
	pin.Change(pin.Press)
	ready(t, r, 1)
	pin.Check(t, 1, 2)
}
