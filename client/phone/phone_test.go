package phone

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// TestCarries: the pin is paired by a press, what it holds is delivered, and a phone that is started again asks for no press.
func TestCarries(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	g, pin := newGateway(t), linktest.NewPin(t, alice, linktest.NeverPressed)
	c := configure(t, pin, g)
	shown := make(chan string, 10)
	c.Press = func(_ client.PinID, digits string) { shown <- digits }
	r := start(t, c)
	pin.Await(t, "the pin waits for its button", func() bool { return pin.Waits != client.Challenge{} })
	if digits := <-shown; digits != client.Digits(pin.Waits) {
		t.Errorf("the phone shows %s, want %s", digits, client.Digits(pin.Waits))
	}
	pin.Change(pin.Press)
	half, _ := tap(t, alice, bob)
	pin.Take(half)
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
	r.stop(t)
	g.checkPaired(t, c, alice.ID())

	r = start(t, c)
	more := taps(t, 80, alice, bob) // more than one Fetch gives
	pin.Take(more...)
	pin.AwaitEmpty(t)
	g.checkStored(t, more...)
	pin.Check(t, 1, 2)
	r.stop(t)
	g.checkPaired(t, c, alice.ID())
	g.Look(func() {
		if opened := g.Calls["PairPin"] + g.Calls["OpenSession"]; opened != 1 {
			t.Errorf("%d sessions were opened, want one", opened)
		}
	})
}

// TestLooks: what the pin has not announced, or what was lost of that, is found all the same, and it is told the time now and then.
func TestLooks(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	g, pin := newGateway(t), linktest.NewPin(t, alice)
	c := configure(t, pin, g)
	c.Poll, c.TimeEvery = 10*time.Millisecond, 10*time.Millisecond
	start(t, c)
	pin.Await(t, "the pin was looked into, and there was nothing", func() bool { return len(pin.Fetches) > 1 })
	half, _ := tap(t, alice, bob)
	pin.Change(func() { pin.Hold(half) })
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
	pin.Await(t, "the pin is told the time now and then", func() bool { return len(pin.Times) > 3 && pin.Links == 1 })
}

// TestGatewayLookedFor: a gateway that is away is looked for with pauses that grow slowly, so that it is found soon.
func TestGatewayLookedFor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var tries []time.Time
		var tried linktest.Seen
		gateway, err := client.Dial("127.0.0.1:1", grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) {
			tried.Change(func() { tries = append(tries, time.Now()) })
			return nil, errors.New("connection refused")
		}))
		do(t, err)
		defer gateway.Close()
		r := start(t, Config{Gateway: gateway, Memory: privateFolder(t), Connect: linktest.NewPin(t, newKey(1), linktest.InMemory).Dial})
		tried.Await(t, "the gateway was looked for four times", func() bool { return len(tries) >= 4 })
		tried.Look(func() {
			if took := tries[3].Sub(tries[0]); took > time.Second {
				t.Errorf("four attempts took %v of virtual time, want at most 1s", took)
			}
		})
		r.stop(t)
	})
}

// TestNotPressed: a pin that says at once, without end, that nobody pressed is not asked without pause.
func TestNotPressed(t *testing.T) {
	t.Parallel()
	var asked []time.Time
	pin := linktest.NewPin(t, newKey(1), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		if m.HasProve() {
			asked = append(asked, time.Now())
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), PressButton: &pinv1.PressButton{}})
			p.Fault(m.GetRequest(), pinv1.Fault_FAULT_NOT_PRESSED)
		}
		return m.HasProve()
	}))
	start(t, configure(t, pin, newGateway(t)))
	pin.Await(t, "it is asked three times", func() bool { return len(asked) >= 3 })
	pin.Look(func() {
		if d := asked[2].Sub(asked[0]); d < 3*FirstPause/2 { // jitter may halve each delay
			t.Errorf("it was asked three times in %v, want growing pauses from %v", d, FirstPause/2)
		}
	})
}

// TestUnpaired: a gateway that does not know the pairing, though the phone does, asks for a press once. A peer that nobody has
// paired is no reason to.
func TestUnpaired(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	g, pin := newGateway(t), linktest.NewPin(t, alice)
	g.judge = func(s client.Signed) *gatewayv1.Answer {
		author, err := s.Author()
		if _, paired := g.Wearers[author]; err == nil && !paired {
			return refusedFor(gatewayv1.Reason_REASON_UNPAIRED_PIN, 24*time.Hour)
		}
		return nil
	}
	c := configure(t, pin, g)
	r := start(t, c)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	r.stop(t)
	own, peers := tap(t, alice, bob)
	g.Change(func() { delete(g.Wearers, alice.ID()) })
	pin.Take(own, peers)
	start(t, c)
	pin.Await(t, "the own half is acknowledged, and the peer's may be dropped", func() bool {
		return slices.Equal(pin.Acked, []uint32{1}) && slices.Equal(pin.MayDrop, []uint32{2})
	})
	g.checkStored(t, own)
	pin.Check(t, 2, 3)
	g.Change(func() { g.Wearers[bob.ID()] = client.WearerID{9} })
	pin.AwaitEmpty(t)
	g.checkStored(t, peers)
	pin.Check(t, 2, 3)
}

// TestWipedUnsaid: a pin that was wiped and says nothing is found out by its next answer.
func TestWipedUnsaid(t *testing.T) {
	t.Parallel()
	alice, again, bob := newKey(1), newKey(2), newKey(3)
	own, _ := tap(t, alice, bob)
	for name, provoke := range map[string]func(*linktest.Pin, *fakeGateway){
		"acknowledge": func(p *linktest.Pin, _ *fakeGateway) { p.Take(own) },
		"face":        func(_ *linktest.Pin, g *fakeGateway) { g.show(gatewayv1.Face_builder{Friends: 1}.Build()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, pin := newGateway(t), linktest.NewPin(t, alice)
			start(t, configure(t, pin, g))
			pin.Await(t, "the phone is ready", func() bool { return len(pin.Faces) > 0 && len(pin.Fetches) > 0 })
			pin.Change(func() {
				pin.Bend = func(_ *linktest.Pin, m *pinv1.ToPin) bool {
					if m.HasAcknowledge() || m.HasSetFace() {
						pin.Exchange(again)
						pin.Presses, pin.Bend = 0, nil
					}
					return false
				}
			})
			provoke(pin, g)
			pin.Await(t, "the new pin is to be paired", func() bool { return pin.Links == 2 && pin.Asked == 2 })
		})
	}
}

// TestNonsense: a pin that speaks nonsense ends no phone and loses nothing. Once it has come to its senses all is delivered.
func TestNonsense(t *testing.T) {
	t.Parallel()
	bob := newKey(0)
	n := 0
	prove := func(signed func(*linktest.Pin, client.Challenge) client.Signed) func(*linktest.Pin, *pinv1.ToPin) {
		return func(p *linktest.Pin, m *pinv1.ToPin) {
			s := signed(p, client.Challenge(m.GetProve().GetChallenge()))
			p.Prove(m, s.Statement, s.Signature[:])
		}
	}
	hello := func(change func(*pinv1.Info)) func(*linktest.Pin, *pinv1.ToPin) {
		return func(p *linktest.Pin, m *pinv1.ToPin) {
			info := p.Info()
			change(info)
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Info: info})
		}
	}
	for name, tt := range map[string]struct {
		when func(*pinv1.ToPin) bool
		say  func(*linktest.Pin, *pinv1.ToPin)
	}{
		"records that do not go up": {(*pinv1.ToPin).HasFetch, func(p *linktest.Pin, m *pinv1.ToPin) {
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Statement: pinv1.Statement_builder{Record: 9}.Build()})
		}},
		"record 0": {(*pinv1.ToPin).HasFetch, func(p *linktest.Pin, m *pinv1.ToPin) {
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Statement: &pinv1.Statement{}})
		}},
		"another answer": {(*pinv1.ToPin).HasFetch, func(p *linktest.Pin, m *pinv1.ToPin) {
			p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Info: p.Info()})
		}},
		"a fault": {(*pinv1.ToPin).HasAcknowledge, func(p *linktest.Pin, m *pinv1.ToPin) {
			p.Fault(m.GetRequest(), pinv1.Fault_FAULT_FLASH)
		}},
		"no id":                        {(*pinv1.ToPin).HasHello, hello(func(i *pinv1.Info) { i.SetPin(nil) })},
		"a key that is too short":      {(*pinv1.ToPin).HasHello, hello(func(i *pinv1.Info) { i.SetPublicKey(i.GetPublicKey()[:31]) })},
		"an id that is not of its key": {(*pinv1.ToPin).HasHello, hello(func(i *pinv1.Info) { i.SetPin(make([]byte, 8)) })},
		"an id unasked": {(*pinv1.ToPin).HasFetch, func(p *linktest.Pin, _ *pinv1.ToPin) {
			p.Say(pinv1.FromPin_builder{Info: pinv1.Info_builder{Pin: []byte{1}, ClockSet: true}.Build()})
		}},
		"a proof of nothing": {(*pinv1.ToPin).HasProve, func(p *linktest.Pin, m *pinv1.ToPin) { p.Prove(m, nil, nil) }},
		"a proof for another challenge": {(*pinv1.ToPin).HasProve, prove(func(p *linktest.Pin, _ client.Challenge) client.Signed {
			return p.Key.Prove(client.Challenge{1}, client.Now())
		})},
		"a proof without a signature": {(*pinv1.ToPin).HasProve, func(p *linktest.Pin, m *pinv1.ToPin) {
			p.Prove(m, p.Key.Prove(client.Challenge(m.GetProve().GetChallenge()), client.Now()).Statement, nil)
		}},
		"a proof with a wrong signature": {(*pinv1.ToPin).HasProve, prove(func(p *linktest.Pin, c client.Challenge) client.Signed {
			proof := p.Key.Prove(c, client.Now())
			proof.Signature[0] ^= 1
			return proof
		})},
		"another pin's proof": {(*pinv1.ToPin).HasProve, prove(func(_ *linktest.Pin, c client.Challenge) client.Signed {
			return bob.Prove(c, client.Now())
		})},
		"a proof in another pin's name": {(*pinv1.ToPin).HasProve, prove(func(p *linktest.Pin, c client.Challenge) client.Signed {
			return p.Key.SignRaw(bob.Prove(c, client.Now()).Statement)
		})},
		"half a frame and the end": {(*pinv1.ToPin).HasFetch, func(p *linktest.Pin, _ *pinv1.ToPin) {
			p.SayBytes([]byte{0x7E, 0x08, 0x01})
			p.Cut()
		}},
	} {
		n++
		alice := newKey(n)
		own, peers := tap(t, alice, bob)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGateway(t)
			pin := linktest.NewPin(t, alice, linktest.Holding(own, peers), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
				if tt.when(m) {
					tt.say(p, m)
				}
				return tt.when(m)
			}))
			r := start(t, configure(t, pin, g))
			r.said.Await(t, 1, "not connected to the pin")
			pin.Change(func() {
				if len(pin.Held) != 2 {
					t.Errorf("%d records are left, want 2", len(pin.Held))
				}
				pin.Bend = nil
			})
			pin.AwaitEmpty(t)
			g.checkStored(t, own, peers)
		})
	}
}

// TestNoise: what is no frame of a message is passed over.
func TestNoise(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	half, _ := tap(t, alice, bob)
	g := newGateway(t)
	pin := linktest.NewPin(t, alice, linktest.Holding(half), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		p.SayBytes([]byte{0x7E, 0x7D, 0x7E, 0x01, 0x02, 0x03, 0x7D, 0x7E})
		p.SayBytes(link.AppendFrame(nil, make([]byte, link.MaxMessage+1)))
		p.SayBytes(link.AppendFrame(nil, []byte{0xFF}))
		p.Say(pinv1.FromPin_builder{Request: m.GetRequest() + 1000, Empty: &pinv1.Empty{}})
		p.Say(pinv1.FromPin_builder{Empty: &pinv1.Empty{}})
		return false
	}))
	start(t, configure(t, pin, g))
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
	pin.Check(t, 1, 1)
}

// TestOddGateway: whatever a gateway answers, only what it has clearly taken or refused is acknowledged.
func TestOddGateway(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	for name, tt := range map[string]struct {
		answers []*gatewayv1.Answer
		err     error
		acked   []uint32
	}{
		"none":           {nil, nil, nil},
		"one for two":    {[]*gatewayv1.Answer{accepted()}, nil, nil},
		"three":          {[]*gatewayv1.Answer{accepted(), accepted(), accepted()}, nil, nil},
		"empty ones":     {[]*gatewayv1.Answer{{}, {}}, nil, nil},
		"a new status":   {[]*gatewayv1.Answer{gatewayv1.Answer_builder{Status: 99}.Build(), accepted()}, nil, []uint32{2}},
		"to be retried":  {[]*gatewayv1.Answer{accepted(), refusedFor(99, 0)}, nil, []uint32{1}},
		"for good":       {[]*gatewayv1.Answer{refusedForGood(), refusedFor(99, 0)}, nil, []uint32{1}},
		"overloaded":     {nil, status.Error(codes.ResourceExhausted, "later"), nil},
		"an inner error": {nil, status.Error(codes.Internal, "a panic"), nil},
		"unknown pin":    {nil, status.Error(codes.FailedPrecondition, "not registered"), nil},
	} {
		own, peers := tap(t, alice, bob)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, pin := newGateway(t), linktest.NewPin(t, alice, linktest.Holding(own, peers))
			g.deliver = func(r *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
				switch len(r.GetStatements()) {
				case 0:
					return &gatewayv1.DeliverResponse{}, nil
				case 2:
					return gatewayv1.DeliverResponse_builder{Answers: tt.answers}.Build(), tt.err
				default:
					return nil, status.Error(codes.Unavailable, "of those that are left")
				}
			}
			start(t, configure(t, pin, g))
			g.Await(t, "it is delivered again", func() bool { return g.uploads >= 2 })
			pin.Look(func() {
				if !slices.Equal(pin.Acked, tt.acked) {
					t.Errorf("acknowledged %d, want %d", pin.Acked, tt.acked)
				}
			})
			g.Change(func() { g.deliver = nil })
			pin.AwaitEmpty(t)
		})
	}
}

// TestPairError: an error of the gateway that may pass does not end the phone, and one that stays does.
func TestPairError(t *testing.T) {
	t.Parallel()
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1))
	times := 0
	g.fault = func(call string) fault {
		if call == "PairPin" {
			times++
		}
		if call == "PairPin" && times == 1 {
			return faultFailed
		}
		return faultNone
	}
	start(t, configure(t, pin, g))
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	g.Look(func() {
		if times != 2 {
			t.Errorf("it was tried %d times, want 2", times)
		}
	})
	pin.Check(t, 1, 1)
}

// TestNoUse: what no trying again helps ends the phone with a reason.
func TestNoUse(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	open := privateFolder(t)
	if err := os.Chmod(open, 0o777); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		memory string
		want   string
	}{
		"a file":                   {file, "not a directory"},
		"a folder open to others":  {open, "mode"},
		"one that cannot be made":  {"/proc/pinfold", "/proc/pinfold"},
		"one that cannot be wrote": {"/proc", "/proc"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pin := linktest.NewPin(t, newKey(1))
			c := configure(t, pin, g)
			c.Memory = tt.memory
			err := start(t, c).end(t)
			if !errors.Is(err, ErrNoUse) || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got the error %v, want one of no use with %q", err, tt.want)
			}
			pin.Check(t, 0, 1)
		})
	}
}

// TestEnds: the context ends the phone wherever it is, at once and without an error, and nothing is left running.
func TestEnds(t *testing.T) {
	had := goleak.IgnoreCurrent()
	t.Cleanup(func() { goleak.VerifyNone(t, had) }) // after the gateway was stopped
	alice, bob := newKey(1), newKey(2)
	half, _ := tap(t, alice, bob)
	silent := func(*linktest.Pin, *pinv1.ToPin) bool { return true }
	refusing := func(g *fakeGateway) {
		g.judge = func(client.Signed) *gatewayv1.Answer { return refusedFor(gatewayv1.Reason_REASON_LOG_UNAVAILABLE, 0) }
	}
	away := func(g *fakeGateway) { g.away = true }
	for name, tt := range map[string]struct {
		pin     func(*linktest.Pin)
		gateway func(*fakeGateway)
		connect func(context.Context) (net.Conn, error)
		ready   func(*linktest.Pin) bool // nil = once it tries again and again
	}{
		"no pin": {connect: func(context.Context) (net.Conn, error) { return nil, errors.New("no pin is near") }},
		"a pin that is waited for": {connect: func(ctx context.Context) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}, ready: func(*linktest.Pin) bool { return true }},
		"a silent pin":     {pin: linktest.Bent(silent), ready: func(p *linktest.Pin) bool { return p.Hellos > 0 }},
		"the button":       {pin: linktest.NeverPressed, ready: func(p *linktest.Pin) bool { return p.Asked == 1 }},
		"no gateway":       {gateway: away},
		"records to carry": {pin: linktest.Holding(half), gateway: refusing, ready: func(p *linktest.Pin) bool { return len(p.Fetches) > 2 }},
		"at rest":          {ready: func(p *linktest.Pin) bool { return len(p.Fetches) > 0 && len(p.Faces) > 0 }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGateway(t)
				if tt.gateway != nil {
					tt.gateway(g)
				}
				pin := linktest.NewPin(t, alice, linktest.NeverPressed, linktest.InMemory)
				pin.Change(func() {
					pin.Presses = -1
					if tt.pin != nil {
						tt.pin(pin)
					}
				})
				c := configure(t, pin, g)
				if tt.connect != nil {
					c.Connect = tt.connect
				}
				r := start(t, c)
				if tt.ready == nil {
					r.said.Await(t, 2, "retrying")
				} else {
					pin.Await(t, "the phone is there", func() bool { return tt.ready(pin) })
				}
				r.stopImmediately(t)
			})
		})
	}
}
