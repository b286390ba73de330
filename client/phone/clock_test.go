package phone

import (
	"math"
	"testing"
	"time"

	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// clocks is a phone whose clock differs from the gateway's.
func clocks(t *testing.T, pin *linktest.Pin, off time.Duration) (g *fakeGateway, right, wrong *testClock, c Config) {
	t.Helper()
	right, wrong = newTestClock(), newTestClock()
	wrong.pass(off)
	g, c = timed(t, pin, right)
	c.Now = wrong.now
	g.face = gatewayv1.Face_builder{Zone: zoneOf(36)}.Build()
	return g, right, wrong, c
}

// lastTime returns what the pin was told last, and how often it was told.
func lastTime(pin *linktest.Pin) (last *pinv1.SetTime, times int) {
	pin.Look(func() {
		if times = len(pin.Times); times > 0 {
			last = pin.Times[times-1]
		}
	})
	return last, times
}

// checkTime checks what the pin was told last, and how often it was told.
func checkTime(t *testing.T, pin *linktest.Pin, at time.Time, quarters int32, times int) {
	t.Helper()
	last, n := lastTime(pin)
	if n != times || last.GetTimeMs() != at.UnixMilli() || last.GetOffsetQuarters() != quarters {
		t.Errorf("told %d times, last %v at offset %d, want %d times, last %v at %d",
			n, time.UnixMilli(last.GetTimeMs()).UTC(), last.GetOffsetQuarters(), times, at, quarters)
	}
}

// ready waits until the phone has begun to carry for the n-th time.
func ready(t *testing.T, r *running, n int) {
	t.Helper()
	r.said.Await(t, n, "msg=paired")
}

// TestClockWrong: a phone whose time is wrong says so once, and sets its pin by the gateway's, in the zone of the Games. While
// the gateway is away it tells the pin nothing, since its own may have been set right. Once it is right it says so.
func TestClockWrong(t *testing.T) {
	t.Parallel()
	for name, off := range map[string]time.Duration{
		"60 days ahead": 60 * day, "60 days behind": -60 * day, "six minutes ahead": 6 * time.Minute, "never set": -51 * 365 * day,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pin := linktest.NewPin(t, newKey(1))
			g, right, wrong, c := clocks(t, pin, off)
			r := start(t, c)
			ready(t, r, 1)
			checkTime(t, pin, right.now(), 36, 1)
			pin.HangUp()
			ready(t, r, 2)
			checkTime(t, pin, right.now(), 36, 2)
			if n := r.said.Count("this phone's clock is wrong"); n != 1 {
				t.Errorf("it is said %d times that the time is wrong, want once", n)
			}
			g.leave()
			pin.Change(pin.Restart)
			ready(t, r, 3)
			checkTime(t, pin, right.now(), 36, 2)

			wrong.pass(-off)
			right.pass(time.Hour)
			wrong.pass(time.Hour)
			g.come()
			pin.HangUp()
			ready(t, r, 4)
			checkTime(t, pin, right.now(), 36, 3)
			r.said.Await(t, 1, "correct again")
			r.stop(t)
		})
	}
}

// TestClockNear: a phone that is near enough goes by its own clock, whatever it is off by.
func TestClockNear(t *testing.T) {
	t.Parallel()
	for _, off := range []time.Duration{0, time.Minute, maxAhead, -maxAhead} {
		pin := linktest.NewPin(t, newKey(1))
		_, _, own, c := clocks(t, pin, off)
		r := start(t, c)
		ready(t, r, 1)
		checkTime(t, pin, own.now(), 36, 1)
		r.stop(t)
		if r.said.Count("wrong") != 0 {
			t.Errorf("a phone that is off by %v says that it is wrong", off)
		}
	}
}

// TestClockLater: a clock that goes wrong, or is set right, while the phone is connected is found out by the next delivery, and
// the pin is told at once.
func TestClockLater(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	pin := linktest.NewPin(t, alice)
	_, right, wrong, c := clocks(t, pin, 0)
	r := start(t, c)
	ready(t, r, 1)
	for i, off := range []time.Duration{-90 * day, 90 * day} {
		wrong.pass(off)
		half, _ := tap(t, alice, bob)
		pin.Take(half)
		pin.Await(t, "the time is told again", func() bool { return len(pin.Times) == 2+i })
		checkTime(t, pin, right.now(), 36, 2+i)
	}
	r.said.Await(t, 1, "this phone's clock is wrong")
	r.said.Await(t, 1, "correct again")
	pin.Check(t, 1, 1)
}

// TestClockAlone: while the gateway is away, a pin without a clock is told the phone's own time, and one with a clock nothing: its
// may be the better one. The zone is that of the Games as it was last heard.
func TestClockAlone(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1))
	g, _, _, c := clocks(t, pin, 0)
	r := start(t, c)
	ready(t, r, 1)
	r.stop(t)
	g.leave()
	r = start(t, c)
	ready(t, r, 1)
	_, times := lastTime(pin)
	if times != 1 {
		t.Errorf("a pin with a clock was told the time %d times, want once, by the gateway's", times)
	}
	r.stop(t)
	pin.Change(func() { pin.Clock = false })
	r = start(t, c)
	ready(t, r, 1)
	checkTime(t, pin, c.Now(), 36, 2)
	r.stop(t)

	c.Memory = privateFolder(t) // of a phone that never heard of a zone
	pin.Change(func() { pin.Clock = false })
	_, seconds := c.Now().Zone()
	start(t, c)
	pin.Await(t, "the time is told", func() bool { return len(pin.Times) == 3 })
	checkTime(t, pin, c.Now(), int32(seconds/900), 3)
}

// TestClockStarted: a pin that was started again behind a link that stayed is told the time, also while the gateway is away. What
// it said of its start before it was told the time is old.
func TestClockStarted(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		if len(p.Times) == 1 && m.HasSetTime() {
			p.Announce() // as it does when it has just started
		}
		return false
	}))
	g := newGateway(t)
	g.away = true
	r := start(t, configure(t, pin, g))
	r.said.Await(t, 2, "the gateway is unavailable")
	pin.Check(t, 0, 1)
	told, times := lastTime(pin)
	if ago := time.Since(time.UnixMilli(told.GetTimeMs())); ago.Abs() > linktest.Patience || times != 1 {
		t.Errorf("told %v, %d times, want now, once", told, times)
	}
	pin.Change(pin.Restart)
	pin.Await(t, "the time is told again", func() bool { return len(pin.Times) == 2 && pin.Clock })
	r.said.Await(t, 1, "the pin restarted")
}

// TestZone: the zone is that of the face, its next change is passed on, and one that is heard while the phone is connected is told
// at once. What is no zone is not: the pin would take no time with it.
func TestZone(t *testing.T) {
	t.Parallel()
	pin := linktest.NewPin(t, newKey(1))
	g, _, _, c := clocks(t, pin, 0)
	r := start(t, c)
	ready(t, r, 1)
	checkTime(t, pin, c.Now(), 36, 1)
	for i, zone := range []*stepsv1.Zone{
		zoneOf(-96), stepsv1.Zone_builder{OffsetQuarters: 22, NextSlot: 1_800_000, NextOffsetQuarters: 23}.Build(), zoneOf(96), zoneOf(0),
	} {
		g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
		g.show(gatewayv1.Face_builder{Zone: zone}.Build())
		pin.Await(t, "the zone is told", func() bool { return len(pin.Times) == 2+i })
		told, _ := lastTime(pin)
		if told.GetOffsetQuarters() != zone.GetOffsetQuarters() || told.GetNextSlot() != zone.GetNextSlot() ||
			told.GetNextOffsetQuarters() != zone.GetNextOffsetQuarters() {
			t.Errorf("told %v, want the zone %v", told, zone)
		}
	}
	bad := []*stepsv1.Zone{
		zoneOf(97), zoneOf(-97), zoneOf(math.MinInt32), zoneOf(math.MaxInt32),
		stepsv1.Zone_builder{NextSlot: 1, NextOffsetQuarters: 97}.Build(),
	}
	for i, zone := range bad {
		g.show(gatewayv1.Face_builder{Zone: zone}.Build())
		r.said.Await(t, i+1, "an invalid time zone")
	}
	g.show(gatewayv1.Face_builder{Friends: 5}.Build()) // does not tell the zone
	pin.Await(t, "the face is shown", func() bool { return pin.Faces[len(pin.Faces)-1].GetFriends() == 5 })
	checkTime(t, pin, c.Now(), 0, 5)
	r.stop(t)
	pin.Change(func() { pin.Clock = false })
	g.leave()
	r = start(t, c)
	ready(t, r, 1)
	checkTime(t, pin, c.Now(), 0, 6)
	pin.Check(t, 1, 2)
}

// TestTimeRefused: a pin that does not take the time is delivered from all the same.
func TestTimeRefused(t *testing.T) {
	t.Parallel()
	half, _ := tap(t, newKey(1), newKey(2))
	pin := linktest.NewPin(t, newKey(1), linktest.Holding(half), linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		if m.HasSetTime() {
			p.Fault(m.GetRequest(), pinv1.Fault_FAULT_MALFORMED)
		}
		return m.HasSetTime()
	}))
	g := newGateway(t)
	r := start(t, configure(t, pin, g))
	pin.AwaitEmpty(t)
	g.checkStored(t, half)
	r.said.Await(t, 1, "the pin rejected the time")
	pin.Check(t, 1, 1)
}

// TestTimesOfNoClock: what no clock can show is not taken for a gateway's time.
func TestTimesOfNoClock(t *testing.T) {
	t.Parallel()
	for _, millis := range []int64{0, -1, math.MinInt64, math.MaxInt64, maxMillis + 1} {
		pin := linktest.NewPin(t, newKey(1))
		g, _, own, c := clocks(t, pin, 0)
		g.now = func() time.Time { return time.UnixMilli(millis) }
		r := start(t, c)
		ready(t, r, 1)
		checkTime(t, pin, own.now(), 36, 1)
		r.stop(t)
		if r.said.Count("wrong") != 0 {
			t.Errorf("the time %d of a gateway is believed", millis)
		}
	}
}
