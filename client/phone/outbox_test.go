package phone

import (
	"log/slog"
	"math"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	unknownPeer = gatewayv1.Reason_REASON_UNKNOWN_PEER
	unpairedPin = gatewayv1.Reason_REASON_UNPAIRED_PIN
	day         = 24 * time.Hour
)

// timed returns a phone and a gateway that both go by the clock, and look at nothing by themselves.
func timed(t *testing.T, pin *linktest.Pin, clock *testClock) (*fakeGateway, Config) {
	t.Helper()
	g := newGateway(t)
	g.now = clock.now
	c := configure(t, pin, g)
	c.Now, c.Poll = clock.now, time.Hour
	return g, c
}

// passes returns how often the phone has begun to go through what the pin holds.
func passes(pin *linktest.Pin) (n int) {
	for _, f := range pin.Fetches {
		if f.GetAfter() == 0 {
			n++
		}
	}
	return n
}

// lookOver lets the phone go through all that the pin holds, once at least, from now on.
func lookOver(t *testing.T, pin *linktest.Pin) {
	t.Helper()
	for range 2 { // one that has begun before is ended when the next begins
		var had int
		pin.Change(func() {
			had = passes(pin)
			pin.Announce()
		})
		pin.Await(t, "the pin is looked over", func() bool { return passes(pin) > had })
	}
}

// checkRecords checks what was acknowledged, and what may be dropped.
func checkRecords(t *testing.T, pin *linktest.Pin, acked, mayDrop []uint32) {
	t.Helper()
	pin.Look(func() {
		if !slices.Equal(pin.Acked, acked) || !slices.Equal(pin.MayDrop, mayDrop) {
			t.Errorf("acknowledged are %d and may be dropped %d, want %d and %d", pin.Acked, pin.MayDrop, acked, mayDrop)
		}
	})
}

// TestRetryEnds: what is refused for now is told as what may be dropped, and acknowledged at the first refusal after the time
// for which the first said that it could be taken. A phone that is started again goes on counting.
func TestRetryEnds(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	g.judge = func(client.Signed) *gatewayv1.Answer { return refusedFor(unknownPeer, day) }
	r := start(t, c)
	lookOver(t, pin)
	checkRecords(t, pin, nil, []uint32{1})
	clock.pass(day - time.Millisecond)
	lookOver(t, pin)
	checkRecords(t, pin, nil, []uint32{1})
	r.stop(t)

	g.leave()
	var uploads int
	g.Look(func() { uploads = g.uploads })
	pin.Change(func() { pin.MayDrop = nil }) // it was started again
	r = start(t, c)
	pin.Await(t, "it is said again while the gateway is away", func() bool { return slices.Equal(pin.MayDrop, []uint32{1}) })
	g.Look(func() {
		if g.uploads != uploads {
			t.Error("the gateway was not away")
		}
	})
	g.come()
	lookOver(t, pin)
	checkRecords(t, pin, nil, []uint32{1})
	clock.pass(time.Millisecond)
	lookOver(t, pin)
	checkRecords(t, pin, []uint32{1}, nil)
	g.Look(func() {
		if len(g.stored) != 0 {
			t.Error("the gateway has stored it after all")
		}
	})
	r.stop(t)

	m, err := openMemory(c.Memory, pin.Key.ID(), nil)
	do(t, err)
	defer m.close()
	if any, err := m.anyRefusal(); any || err != nil {
		t.Errorf("a refusal is remembered, %v: want none", err)
	}
}

// TestRetryAnew: another reason begins the time anew.
func TestRetryAnew(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(2), newKey(3)) // of another pin
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	reason := unknownPeer
	g.judge = func(client.Signed) *gatewayv1.Answer { return refusedFor(reason, day) }
	start(t, c)
	lookOver(t, pin)
	clock.pass(day - time.Hour)
	g.Change(func() { reason = unpairedPin })
	lookOver(t, pin)
	clock.pass(day - time.Millisecond)
	lookOver(t, pin)
	checkRecords(t, pin, nil, []uint32{1})
	clock.pass(time.Millisecond)
	lookOver(t, pin)
	checkRecords(t, pin, []uint32{1}, nil)
	pin.Check(t, 1, 1)
}

// TestRetryForEver: where no end is told, or one that no clock reaches, nothing is ever acknowledged. Nor is it where a gateway
// tells times that are none.
func TestRetryForEver(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		retryFor int64
		mayDrop  []uint32
		now      func() int64 // what the gateway says; nil = the time
	}{
		"no end":              {0, nil, nil},
		"a negative one":      {-1, nil, nil},
		"the most negative":   {math.MinInt64, nil, nil},
		"the farthest":        {math.MaxInt64, []uint32{1}, nil},
		"just too far to add": {math.MaxInt64/1_000_000 + 1, []uint32{1}, nil},
		"wraps to a second":   {math.MaxInt64/500_000 + 1000, []uint32{1}, nil},
		"at the end of time":  {day.Milliseconds() * 365 * 100, []uint32{1}, func() int64 { return math.MaxInt64 }},
		"before all time":     {day.Milliseconds() * 365 * 100, []uint32{1}, func() int64 { return math.MinInt64 }},
		"past 2100":           {day.Milliseconds() * 365 * 100, []uint32{1}, func() int64 { return maxMillis + 1 }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			half, _ := tap(t, newKey(1), newKey(2))
			clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
			g, c := timed(t, pin, clock)
			if tt.now != nil {
				g.now = func() time.Time { return time.UnixMilli(tt.now()) }
			}
			g.judge = func(client.Signed) *gatewayv1.Answer {
				a := refusedFor(unknownPeer, 0)
				a.SetRetryForMs(tt.retryFor)
				return a
			}
			start(t, c)
			lookOver(t, pin)
			checkRecords(t, pin, nil, tt.mayDrop)
			clock.pass(50 * 365 * day)
			lookOver(t, pin)
			checkRecords(t, pin, nil, tt.mayDrop)
		})
	}
}

// TestMayDropAll: all that was refused is said at each contact, be it more than one Fetch gives, and while the gateway is away.
// A firmware that knows no MayDrop keeps it.
func TestMayDropAll(t *testing.T) {
	t.Parallel()
	halves := taps(t, 100, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(halves...))
	g, c := timed(t, pin, clock)
	refused := map[hash]bool{}
	for i, h := range halves {
		refused[hashOf(h)] = i%3 != 0
	}
	g.judge = func(s client.Signed) *gatewayv1.Answer {
		if refused[hashOf(s)] {
			return refusedFor(unknownPeer, day)
		}
		return refusedFor(gatewayv1.Reason_REASON_RATE_LIMITED, 0)
	}
	var want []uint32
	for i := range halves {
		if i%3 != 0 {
			want = append(want, uint32(i+1))
		}
	}
	r := start(t, c)
	pin.Await(t, "all is said that may be dropped", func() bool { return slices.Equal(pin.MayDrop, want) })
	g.leave()
	for range 2 {
		pin.Change(pin.Restart)
		pin.Await(t, "it is said again", func() bool { return slices.Equal(pin.MayDrop, want) })
	}
	pin.Look(func() {
		if pin.Links != 3 {
			t.Errorf("over %d links, want 3", pin.Links)
		}
	})
	r.stop(t)
	pin.Change(func() { pin.Old, pin.MayDrop = true, nil })
	g.Change(func() { g.away, g.judge = false, nil })
	start(t, c)
	pin.AwaitEmpty(t)
	g.checkStored(t, halves...)
	pin.Look(func() {
		if len(pin.MayDrop) != 0 {
			t.Errorf("an old firmware took %d", pin.MayDrop)
		}
	})
}

// TestOwnUnpaired: what the pin signed while the gateway does not know it as paired is never given up, and not told as what may
// be dropped: the phone asks for a press, which makes it good.
func TestOwnUnpaired(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1))
	g, c := timed(t, pin, clock)
	r := start(t, c)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	g.Change(func() {
		clear(g.Wearers)
		g.judge = func(client.Signed) *gatewayv1.Answer {
			if len(g.Wearers) == 0 {
				return refusedFor(unpairedPin, day)
			}
			return nil
		}
	})
	pin.Change(func() { pin.Presses = 0 })
	pin.Take(half)
	pin.Await(t, "a press is asked for", func() bool { return pin.Asked == 2 })
	r.stop(t)
	clock.pass(2 * day)
	pin.Change(func() { pin.Waits = client.Challenge{} }) // nobody pressed
	start(t, c)
	pin.Await(t, "it is asked for again", func() bool { return pin.Asked == 3 })
	checkRecords(t, pin, nil, nil)
	pin.Change(pin.Press)
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
}

// restore lets the gateway come back with a log of that epoch that has lost all that it held, but knows its sessions; 0 = it
// does not say the epoch.
func (g *fakeGateway) restore(epoch uint32) {
	g.leave()
	g.Change(func() {
		if g.epoch = epoch; epoch != 0 {
			g.Epoch = epoch
		}
		clear(g.stored)
		g.away = false
	})
}

// TestRestored: what a log accepted in the last 48 hours is delivered to the one that was restored in its place, also by a phone
// that was away meanwhile, and what is older is not. What is refused then is judged as what a pin holds.
func TestRestored(t *testing.T) {
	t.Parallel()
	all := taps(t, 200, newKey(1), newKey(2))
	old, good, bad, later := all[:100], all[100:198], all[198], all[199]
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(old...))
	g, c := timed(t, pin, clock)
	r := start(t, c)
	pin.AwaitEmpty(t)
	clock.pass(3 * time.Hour)
	pin.Take(all[100:]...)
	pin.AwaitEmpty(t)
	clock.pass(46 * time.Hour)
	g.Change(func() {
		g.judge = func(s client.Signed) *gatewayv1.Answer {
			switch hashOf(s) {
			case hashOf(bad):
				return refusedForGood()
			case hashOf(later):
				return refusedFor(unknownPeer, day)
			}
			return nil
		}
	})
	r.stop(t)
	g.restore(2)
	r = start(t, c)
	g.awaitStored(t, good...)
	r.said.Await(t, 1, "the log was restored")
	g.Await(t, "the others are tried too", func() bool { return r.said.Count("refused") > 0 && r.said.Count("statement deferred") > 0 })
	lookOver(t, pin)
	r.stop(t)
	clock.pass(day) // for the last of them, the time is over
	r = start(t, c)
	r.said.Await(t, 1, "its retry period has expired")
	lookOver(t, pin)
	uploads := 0
	g.Look(func() {
		uploads = g.uploads
		for i, s := range old {
			if g.stored[hashOf(s)] != 0 {
				t.Errorf("statement %d of 49 hours ago was delivered again", i)
			}
		}
		for i, s := range good {
			if n := g.stored[hashOf(s)]; n != 1 {
				t.Errorf("statement %d was delivered %d times, want once", i, n)
			}
		}
	})
	lookOver(t, pin)
	g.Look(func() {
		if g.uploads != uploads {
			t.Error("something is still tried again")
		}
	})
	r.stop(t)

	g.restore(3) // what was delivered again is young again
	start(t, c)
	g.awaitStored(t, good...)
}

// TestRestoredLive: a phone that stays connected finds out too, when the gateway comes back.
func TestRestoredLive(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	r := start(t, c)
	pin.AwaitEmpty(t)
	for _, same := range []uint32{1, 0, 1} { // 0 is of a gateway that does not say it
		g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
		lookOver(t, pin)
		var had int
		g.Look(func() { had = g.greeted })
		g.restore(same)
		g.Await(t, "the gateway is asked again", func() bool { return g.greeted > had })
		lookOver(t, pin)
		g.Look(func() {
			if len(g.stored) != 0 {
				t.Errorf("delivered again, though the epoch is still 1: now %d is said", same)
			}
		})
	}
	g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
	g.restore(2)
	g.awaitStored(t, half)
	r.said.Await(t, 1, "the log was restored")
	pin.Check(t, 1, 1)
}

// TestRestoredBehindGreeting: a gateway that is about to stop ends its watches first, and may still answer who asks whether
// the log is another one. That is not the answer of the gateway that comes back.
func TestRestoredBehindGreeting(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	start(t, c)
	pin.AwaitEmpty(t)
	g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
	lookOver(t, pin)
	had, watches, back := 0, 0, make(chan struct{})
	g.Change(func() {
		had, watches, g.shut = g.greeted, g.Calls["WatchFace"], back
		for changes := range g.faces {
			changes <- nil
		}
	})
	g.Await(t, "the gateway is asked before it stops", func() bool { return g.greeted > had && g.Calls["WatchFace"] > watches })
	lookOver(t, pin)
	g.restore(2)
	close(back)
	g.awaitStored(t, half)
}

// TestRestoredBehindToken: where the token of a watch has ended, the next one may be at a log that was restored, though the gateway was
// never seen to be away.
func TestRestoredBehindToken(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	start(t, c)
	pin.AwaitEmpty(t)
	g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
	lookOver(t, pin)
	g.Change(func() {
		g.ends = serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_TOKEN_EXPIRED, "it has ended")
		g.epoch, g.Epoch = 2, 2
		clear(g.stored)
		for changes := range g.faces {
			changes <- nil
		}
	})
	g.awaitStored(t, half)
}

// TestRestoredBeforeWatch: so it is with the first watch, if the log was restored between the phone's greeting and that.
func TestRestoredBeforeWatch(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	back := make(chan struct{})
	g.shut = back
	start(t, c)
	pin.AwaitEmpty(t)
	g.Await(t, "it is asked for its epoch, and for the face", func() bool { return g.greeted > 0 && g.Calls["WatchFace"] > 0 })
	lookOver(t, pin)
	g.restore(2)
	close(back)
	g.awaitStored(t, half)
}

// TestRestoredUnpaired: a restore that lost the pairing too asks for a press, though the pin holds nothing.
func TestRestoredUnpaired(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(half))
	g, c := timed(t, pin, clock)
	start(t, c)
	pin.AwaitEmpty(t)
	g.Change(func() {
		clear(g.Wearers)
		g.judge = func(client.Signed) *gatewayv1.Answer {
			if len(g.Wearers) == 0 {
				return refusedFor(unpairedPin, day)
			}
			return nil
		}
	})
	g.restore(2)
	g.awaitStored(t, half)
	pin.Check(t, 2, 2)
}

// TestEpochsFlap: two gateways with logs of different epochs, or one that makes epochs up, do not make a phone deliver without
// end: each log is given each statement once, or where they take turns too fast for that, no statement more than eight times.
func TestEpochsFlap(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		epoch func(call, met int) uint32
		most  int
	}{
		"two in turn":   {func(call, _ int) uint32 { return uint32(1 + call%2) }, maxEpochs},
		"two in shifts": {func(_, met int) uint32 { return uint32(1 + met/20%2) }, 2}, // each has all of the one before by then
		"one":           {func(int, int) uint32 { return 5 }, 1},
		"made up":       {func(call, _ int) uint32 { return uint32(100 + call) }, maxEpochs},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			alice, bob := newKey(1), newKey(2)
			halves, more := taps(t, 3, alice, bob), taps(t, 60, alice, bob)
			clock, pin := newTestClock(), linktest.NewPin(t, newKey(1), linktest.Holding(halves...))
			g, c := timed(t, pin, clock)
			calls, met := 0, 0
			g.fault = func(call string) fault {
				if call == "Deliver" {
					calls++
					g.epoch = tt.epoch(calls, met)
				}
				return faultNone
			}
			start(t, c)
			pin.AwaitEmpty(t)
			for _, s := range more {
				g.Change(func() { met++ })
				pin.Take(s)
				pin.AwaitEmpty(t)
			}
			lookOver(t, pin)
			g.Look(func() {
				for i, s := range slices.Concat(halves, more) {
					if n := g.stored[hashOf(s)]; n < 1 || n > tt.most {
						t.Errorf("statement %d was delivered %d times, want at most %d", i, n, tt.most)
					}
				}
			})
		})
	}
}

// TestHurry: what a gateway refuses for so long is tried again as seldom as the pin is looked into, and what it refuses without an
// end within seconds.
func TestHurry(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	own, peers := tap(t, alice, bob)
	p := &contact{Config: Config{Logger: slog.New(slog.DiscardHandler)}, failures: newFailures(), pin: alice.ID(), memory: remember(t, privateFolder(t))}
	defer p.memory.close()
	for name, tt := range map[string]struct {
		answers []*gatewayv1.Answer
		want    again
		longest time.Duration
	}{
		"all stored":            {[]*gatewayv1.Answer{accepted(), accepted()}, never, time.Minute},
		"all refused for good":  {[]*gatewayv1.Answer{refusedForGood(), refusedForGood()}, never, time.Minute},
		"a stranger":            {[]*gatewayv1.Answer{accepted(), refusedFor(unknownPeer, day)}, late, time.Minute},
		"a peer that is none's": {[]*gatewayv1.Answer{accepted(), refusedFor(unpairedPin, day)}, late, time.Minute},
		"a log that is away":    {[]*gatewayv1.Answer{refusedFor(gatewayv1.Reason_REASON_LOG_UNAVAILABLE, 0), accepted()}, soon, lastPause},
		"both":                  {[]*gatewayv1.Answer{refusedFor(99, 0), refusedFor(unknownPeer, day)}, soon, lastPause},
		"the own is unpaired":   {[]*gatewayv1.Answer{refusedFor(unpairedPin, day), refusedFor(unknownPeer, day)}, soon, lastPause},
		"a status of tomorrow":  {[]*gatewayv1.Answer{accepted(), {}}, soon, lastPause},
	} {
		v, err := p.judge([]record{{1, own}, {2, peers}}, answers{each: tt.answers, now: someDay})
		if err != nil || v.left != tt.want || v.left.longest(time.Minute) != tt.longest {
			t.Errorf("%s: %d are left, %v, for at most %v: want %d, for %v", name, v.left, err, v.left.longest(time.Minute), tt.want, tt.longest)
		}
	}
	if got := soon.longest(time.Millisecond); got != time.Millisecond {
		t.Errorf("a pin that is looked into each millisecond waits %v", got)
	}
}
