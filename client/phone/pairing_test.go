package phone

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/client/link/linktest"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// waiting waits until the pin shows a prompt for the n-th time, and returns its challenge.
func waiting(t *testing.T, pin *linktest.Pin, n int) (c client.Challenge) {
	t.Helper()
	pin.Await(t, "the pin waits for its button", func() bool {
		c = pin.Waits
		return pin.Asked == n && c != client.Challenge{}
	})
	return c
}

// TestDigits: a pin that shows other digits than the phone is given up, with a word to the person, and nobody is paired, though the
// button is pressed. Once it shows the right ones it is paired.
func TestDigits(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		if m.HasProve() {
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), PressButton: pinv1.PressButton_builder{Digits: "12345"}.Build()})
			proof := p.Key.Prove(client.Challenge(m.GetProve().GetChallenge()), client.Now())
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Proof: pinv1.Proof_builder{
				Statement: proof.Statement, Signature: proof.Signature[:],
			}.Build()})
		}
		return m.HasProve()
	}))
	g := newGateway(t)
	c := configure(t, pin, g)
	var pressed linktest.Seen
	asked := 0
	c.Press = func(client.PinID, string) { pressed.Change(func() { asked++ }) }
	r := start(t, c)
	r.said.Await(t, 2, "do not press its button")
	if text := r.said.Text(); !strings.Contains(text, `the pin shows \"12345\"`) || !strings.Contains(text, "is another phone connected to it?") {
		t.Errorf("it says %q, want which digits the pin shows", text)
	}
	g.Look(func() {
		if len(g.Wearers) != 0 {
			t.Errorf("paired %v, want none", g.Wearers)
		}
	})
	pressed.Look(func() {
		if asked != 0 {
			t.Errorf("a press was asked for %d times, want none yet", asked)
		}
	})
	pin.Change(func() { pin.Bend = nil })
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	pressed.Look(func() {
		if asked != 1 {
			t.Errorf("a press was asked for %d times, want once", asked)
		}
	})
}

// TestOldFirmware: a pin that names no digits is paired, and delivered from.
func TestOldFirmware(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	pin := linktest.NewPin(t, newKey(1), linktest.Holding(half))
	pin.Change(func() { pin.Old = true })
	g := newGateway(t)
	start(t, configure(t, pin, g))
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
	pin.Check(t, 1, 1)
}

// TestChallengeKept: a phone asks with the challenge that it asked with before, as long as a press would not be in vain: also when
// nobody pressed, the link was lost, or it was started again. After that it asks for another, and so does another phone.
func TestChallengeKept(t *testing.T) {
	t.Parallel()
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.NeverPressed)
	g, c := timed(t, pin, clock)
	r := start(t, c)
	first := waiting(t, pin, 1)
	pin.Change(pin.NotPressed)
	if again := waiting(t, pin, 2); again != first {
		t.Error("another challenge, since nobody pressed")
	}
	pin.HangUp()
	pin.Await(t, "the phone is there again", func() bool { return pin.Hellos == 2 })
	r.stop(t)
	r = start(t, c)
	pin.Await(t, "the phone is there again", func() bool { return pin.Hellos == 3 })
	pin.Change(pin.Restart) // which forgets the prompt
	if again := waiting(t, pin, 3); again != first {
		t.Error("another challenge, since the phone and the pin were started again")
	}
	r.stop(t)
	clock.pass(access.TicketLife - worthAsking + time.Millisecond)
	r = start(t, c)
	second := waiting(t, pin, 4)
	if second == first {
		t.Error("the challenge is the same, though it is nearly over")
	}
	r.stop(t)
	c.Memory = privateFolder(t)
	r = start(t, c)
	if third := waiting(t, pin, 5); third == second {
		t.Error("the challenge is the same, though it is another phone")
	}
	pin.Change(pin.Press)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	r.stop(t)
	g.checkPaired(t, c, pin.Key.ID())
}

// TestChallengeExpired: a gateway that does not take the challenge any more is asked for another.
func TestChallengeExpired(t *testing.T) {
	t.Parallel()
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1), linktest.NeverPressed)
	start(t, configure(t, pin, g))
	first := waiting(t, pin, 1)
	g.Change(func() { g.Epoch++ }) // tickets are of one log
	pin.Change(pin.Press)
	if second := waiting(t, pin, 2); second == first {
		t.Error("the same challenge again")
	}
	pin.Change(pin.Press)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	pin.Check(t, 2, 1)
}

// TestPairedElsewhere: a pin that is paired already asks for a press, and the session is its wearer's: with another phone, and
// where another phone has paired it while this one waited for the button.
func TestPairedElsewhere(t *testing.T) {
	t.Parallel()
	for name, paired := range map[string]int{"before": 0, "meanwhile": 1} { // after so many prompts
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, pin := newGateway(t), linktest.NewPin(t, newKey(1), linktest.NeverPressed)
			wearer := client.WearerID{1, 2, 3}
			pair := func() { g.Change(func() { g.Wearers[pin.Key.ID()] = wearer }) }
			if paired == 0 {
				pair()
			}
			c := configure(t, pin, g)
			entered := make(chan client.WearerID, 10)
			c.Entered = func(w client.WearerID) { entered <- w }
			start(t, c)
			if waiting(t, pin, 1); paired == 1 {
				pair()
				pin.Change(pin.Press)
				waiting(t, pin, 2)
			}
			pin.Change(pin.Press)
			if got := <-entered; got != wearer {
				t.Errorf("it is the pin of %v, want %v", got, wearer)
			}
			pin.Check(t, 1+paired, 1)
		})
	}
}

// TestSessionEnded: a session that has ended, also while the phone was away, or that is of other Games, leads to one prompt, and
// nothing that the pin holds is lost.
func TestSessionEnded(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		away  bool
		links int
		end   func(*fakeGateway)
	}{
		"while it is there": {false, 2, func(g *fakeGateway) { g.EndAll() }},
		"while it is away":  {true, 3, func(g *fakeGateway) { g.EndAll() }},
		"of other Games": {true, 3, func(g *fakeGateway) {
			fault := g.Fault
			g.Fault = func(call string, after bool) error {
				if call == "RenewSession" {
					return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "iss is another one")
				}
				return fault(call, after)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, pin := newGateway(t), linktest.NewPin(t, newKey(1))
			c := configure(t, pin, g)
			r := start(t, c)
			pin.Await(t, "the phone is ready", func() bool { return len(pin.Fetches) > 0 && len(pin.Faces) > 0 })
			if tt.away {
				r.stop(t)
			}
			g.Change(func() { tt.end(g) })
			half, _ := tap(t, newKey(1), newKey(2))
			pin.Take(half)
			if tt.away {
				r = start(t, c)
			}
			pin.AwaitEmpty(t)
			g.checkStored(t, half)
			pin.Check(t, 2, tt.links)
			r.said.Await(t, 1, "the session has ended: press the button")
			r.stop(t)
			g.checkPaired(t, c, pin.Key.ID())
		})
	}
}

// TestSessionEndedUnheard: a phone that has not heard of the session that it opened, and which has ended since, asks for another
// press.
func TestSessionEndedUnheard(t *testing.T) {
	t.Parallel()
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1))
	fault, lost := g.Fault, false
	g.Fault = func(call string, after bool) error {
		if call != "PairPin" || !after || lost {
			return fault(call, after)
		}
		lost = true
		g.EndAll()
		return errAway
	}
	c := configure(t, pin, g)
	r := start(t, c)
	pin.Await(t, "the phone is ready", func() bool { return len(pin.Fetches) > 0 })
	pin.Check(t, 2, 1)
	r.stop(t)
	g.checkPaired(t, c, pin.Key.ID())
}

// retire ends all sessions, and lets the gateway begin none until the function that it returns is called.
func (g *fakeGateway) retire() (undo func()) {
	retired, fault := true, g.Fault
	g.Change(func() {
		g.EndAll()
		g.Fault = func(call string, after bool) error {
			if retired && call == "BeginPairing" {
				return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_RETIRED_PIN, "pin: retired")
			}
			return fault(call, after)
		}
	})
	return func() { g.Change(func() { retired = false }) }
}

// TestRetired: a pin hears that it was retired as soon as its phone does, also where the link ends before it has, and no press is
// asked for. If it was not true, the next face takes it back. What the pin holds stays in it.
func TestRetired(t *testing.T) {
	t.Parallel()
	cut := false
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1), func(p *linktest.Pin) {
		p.Passes = func(m proto.Message) bool {
			said, ok := m.(*pinv1.ToPin)
			if !ok || !said.HasRetire() || cut {
				return true
			}
			cut = true
			return false
		}
	})
	c := configure(t, pin, g)
	r := start(t, c)
	pin.Await(t, "the phone is ready", func() bool { return len(pin.Fetches) > 0 && len(pin.Faces) > 0 })
	undo := g.retire()
	half, _ := tap(t, newKey(1), newKey(2))
	pin.Take(half)
	if err := r.end(t); !errors.Is(err, ErrNoUse) || client.ReasonOf(err) != gatewayv1.Reason_REASON_RETIRED_PIN {
		t.Errorf("the phone ended with the error %v, want RETIRED_PIN", err)
	}
	r.said.Await(t, 1, "the pin was retired")
	pin.Look(func() {
		if !pin.Retired || len(pin.Held) != 1 {
			t.Errorf("the pin shows that it is retired: %v, and holds %d statements, want both", pin.Retired, len(pin.Held))
		}
	})
	pin.Check(t, 1, 3)

	undo()
	start(t, c)
	pin.AwaitEmpty(t)
	pin.Await(t, "the pin shows a face again", func() bool { return !pin.Retired })
}

// TestRetiredOld: a firmware that cannot show it is no reason to go on.
func TestRetiredOld(t *testing.T) {
	t.Parallel()
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1), func(p *linktest.Pin) { p.Old = true })
	g.retire()
	if err := start(t, configure(t, pin, g)).end(t); client.ReasonOf(err) != gatewayv1.Reason_REASON_RETIRED_PIN {
		t.Errorf("the phone ended with the error %v, want RETIRED_PIN", err)
	}
	pin.Check(t, 0, 1)
}

// TestReplaced: a phone whose prompt another took the place of does not take it back.
func TestReplaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g, pin := newGateway(t), linktest.NewPin(t, newKey(1), linktest.NeverPressed, linktest.InMemory)
		r := start(t, configure(t, pin, g))
		waiting(t, pin, 1)
		other := client.Challenge{7}
		pin.Change(func() { pin.Replace(other) })
		r.said.Await(t, 1, "another phone requested a button press")
		r.stopImmediately(t)
		pin.Look(func() {
			if pin.Waits != other || pin.Asked != 1 {
				t.Errorf("the pin waits with %x after %d prompts, want the other's", pin.Waits, pin.Asked)
			}
		})
	})
}

// TestEndlessPin: a pin that gives records without end is left.
func TestEndlessPin(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		if m.HasFetch() {
			for i := range uint32(link.MaxFetch) {
				p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Statement: pinv1.Statement_builder{
					Record: m.GetFetch().GetAfter() + 1 + i, Statement: []byte{1}, More: i < link.MaxFetch-1,
				}.Build()})
			}
		}
		return m.HasFetch()
	}))
	conn, err := configure(t, pin, newGateway(t)).Connect(t.Context())
	do(t, err)
	p := &contact{link: link.NewPhone(conn)}
	defer p.link.Close()
	count := 0
	err = p.eachHeld(t.Context(), func(records []record) error {
		count += len(records)
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "more than 65536 records") || count != maxHeld {
		t.Errorf("got %d records and the error %v, want %d and that it gives more", count, err, maxHeld)
	}
}
