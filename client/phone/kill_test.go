package phone

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// trouble is what happens at one step of a phone's work.
type trouble int

const (
	noTrouble   trouble = iota
	cut                 // the message does not arrive, and the link ends; the next is there at once
	killed              // so does the phone, and one is started again with the same memory; a call is not done
	killedAfter         // the phone ends when the call was done, before it hears of it
	callFailed          // the call is not done, and fails
	answerLost          // the call is done, and fails
)

func (k trouble) String() string {
	return [...]string{"none", "the link is cut", "killed", "killed after the call", "the call fails", "the answer is lost"}[k]
}

// ordeal is a pin's way from its pairing until all that it holds is delivered, with troubles. A step is a message on the link, in
// either direction, or a call of the gateway.
type ordeal struct {
	messages, calls map[int]trouble // by their number, from 1
	atPhone         bool            // who presses the button waits until the phone asks, and not only the pin
	worn            bool            // the pin is paired already, by another phone

	mu      sync.Mutex
	message int
	call    int
	met     []string
	kill    context.CancelFunc // of the phone that runs
}

// meet takes a step, and returns the trouble of it.
func (o *ordeal) meet(what string, step *int, troubles map[int]trouble) trouble {
	o.mu.Lock()
	defer o.mu.Unlock()
	*step++
	k := troubles[*step]
	if k != noTrouble {
		o.met = append(o.met, fmt.Sprintf("%s %d: %v", what, *step, k))
	}
	if k == killed || k == killedAfter {
		o.kill()
	}
	return k
}

// troubles returns what was met.
func (o *ordeal) troubles() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.met)
}

// run goes the way, and returns what troubles it met.
func (o *ordeal) run(t *testing.T) (met []string) {
	t.Helper()
	alice, bob := newKey(1), newKey(2)
	good, bad := taps(t, 3, alice, bob), client.Signed{Statement: []byte("nonsense")}
	pin := linktest.NewPin(t, alice, linktest.Holding(good[0], bad), linktest.Holding(good[1:]...))
	g, c := timed(t, pin, newTestClock())
	if o.worn {
		g.Wearers[alice.ID()] = client.WearerID{1, 2, 3}
	}
	o.obstruct(t, pin, g, good, bad)
	if o.atPhone {
		pin.Change(func() { pin.Presses = 0 })
		var once sync.Once
		c.Press = func(client.PinID, string) { once.Do(func() { pin.Change(pin.Press) }) }
	}
	said := &linktest.Said{}
	c.Logger = slog.New(slog.NewTextHandler(said, nil))
	stop := o.runPhones(t, c)
	defer func() {
		if t.Failed() {
			t.Logf("met %q; the phones said: %s", o.troubles(), said.Text())
		}
	}()
	defer stop()
	pin.AwaitEmpty(t)
	stop()

	pin.Look(func() {
		if pin.Asked != 1 {
			t.Errorf("%d prompts, want one", pin.Asked)
		}
	})
	g.checkStored(t, good...)
	g.checkPaired(t, c, alice.ID())
	m, err := openMemory(c.Memory, alice.ID(), nil)
	do(t, err)
	defer m.close()
	if _, err := m.inEpoch(2, c.Now()); err != nil {
		t.Error(err)
	}
	if kept := owes(t, m, 10); !sameStatements(kept, good) {
		t.Errorf("%d statements are kept for a log that is restored, want the %d that were stored", len(kept), len(good))
	}
	return o.troubles()
}

// obstruct puts the troubles in the way, and checks that nothing is acknowledged before the gateway has it, or refused it for good.
func (o *ordeal) obstruct(t *testing.T, pin *linktest.Pin, g *fakeGateway, good []client.Signed, bad client.Signed) {
	refused := false // the second, once
	g.judge = func(s client.Signed) *gatewayv1.Answer {
		switch {
		case hashOf(s) == hashOf(bad):
			return refusedForGood()
		case hashOf(s) == hashOf(good[1]) && !refused:
			refused = true
			return refusedFor(unknownPeer, day)
		}
		return nil
	}
	g.fault = func(call string) fault {
		switch o.meet(call, &o.call, o.calls) {
		case callFailed, killed:
			return faultFailed
		case answerLost, killedAfter:
			return faultLost
		}
		return faultNone
	}
	pin.Change(func() {
		pin.Presses = 1
		pin.Passes = func(m proto.Message) bool {
			what := "said"
			if asked, ok := m.(*pinv1.ToPin); ok {
				what = "asked"
				for _, s := range pin.Held {
					if slices.Contains(asked.GetAcknowledge().GetRecords(), s.GetRecord()) && hashOf(signedOf(s)) != hashOf(bad) {
						g.checkStored(t, signedOf(s))
					}
				}
			}
			return o.meet(what, &o.message, o.messages) == noTrouble
		}
	})
}

// runPhones runs a phone, and another each time that one is killed, until they are stopped.
func (o *ordeal) runPhones(t *testing.T, c Config) (stop func()) {
	t.Helper()
	all, end := context.WithCancel(context.Background())
	done := make(chan struct{})
	begin := func() context.Context {
		ctx, kill := context.WithCancel(all)
		o.mu.Lock()
		defer o.mu.Unlock()
		o.kill = kill
		return ctx
	}
	first := begin()
	go func() {
		defer close(done)
		for ctx := first; all.Err() == nil; ctx = begin() {
			if err := Run(ctx, c); err != nil {
				t.Errorf("the phone ended with the error %v", err)
				return
			}
		}
	}()
	return func() {
		end()
		<-done
	}
}

// TestTroubleAtEachStep: whatever happens at whichever step of pairing and delivering, one prompt and one press pair the pin, nothing
// is lost, and nothing is acknowledged before it was stored.
func TestTroubleAtEachStep(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		kind    trouble
		message bool
		least   int // so many steps there are, or the test has not met them
	}{
		{cut, true, 20}, {killed, true, 20}, {killed, false, 6}, {killedAfter, false, 6}, {callFailed, false, 6}, {answerLost, false, 6},
	} {
		for way, prepare := range map[string]func(*ordeal){
			"a new pin":                   func(*ordeal) {},
			"pressed at the phone's word": func(o *ordeal) { o.atPhone = true },
			"a pin that is paired":        func(o *ordeal) { o.worn = true },
		} {
			t.Run(fmt.Sprintf("%v, message %v, %s", tt.kind, tt.message, way), func(t *testing.T) {
				t.Parallel()
				for n := 1; ; n++ {
					o := &ordeal{}
					prepare(o)
					if one := map[int]trouble{n: tt.kind}; tt.message {
						o.messages = one
					} else {
						o.calls = one
					}
					met := o.run(t)
					if t.Failed() {
						t.Fatalf("at step %d", n)
					}
					if len(met) > 0 {
						continue
					}
					if n <= tt.least {
						t.Errorf("only %d steps, want %d at least", n-1, tt.least)
					}
					return
				}
			})
		}
	}
}

// TestTroubles: so it is with several troubles, one upon another.
func TestTroubles(t *testing.T) {
	t.Parallel()
	first := testseed.Default()
	for i := range uint64(40) {
		seed := first + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			o := &ordeal{atPhone: random.IntN(2) == 0, worn: random.IntN(2) == 0, messages: map[int]trouble{}, calls: map[int]trouble{}}
			for range 1 + random.IntN(4) {
				o.messages[1+random.IntN(40)] = []trouble{cut, killed}[random.IntN(2)]
			}
			for call := 1 + random.IntN(8); random.IntN(3) > 0; call += 1 + random.IntN(3) {
				o.calls[call] = []trouble{killed, killedAfter, callFailed, answerLost}[random.IntN(4)]
				o.calls[call+1] = []trouble{noTrouble, callFailed, answerLost}[random.IntN(3)] // in pairs, one upon the other
			}
			o.run(t)
			if t.Failed() {
				t.Logf("the troubles were at messages %v and at calls %v", o.messages, o.calls)
			}
		})
	}
}
