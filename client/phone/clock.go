package phone

import (
	"context"
	"errors"
	"sync"
	"time"

	"pinfold/client/link"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

const (
	// maxAhead is how far from the gateway's a phone's clock may be and still be believed: what phones sign for themselves has
	// to be as near (docs/reference/authentication.md).
	maxAhead = 5 * time.Minute
	// compareTimeout is how long a pin that has just come waits for the gateway's time.
	compareTimeout = 3 * time.Second
	// compareAgain is how soon a gateway that did not tell its time is asked again.
	compareAgain = 5 * time.Second
)

// maxMillis is the year 2100: no pin believes a phone that says more (firmware/core/clock.h).
const maxMillis = 4_102_444_800_000

// maxQuarters is how far a zone may be from UTC (proto/pinfold/pin/v1/pin.proto).
const maxQuarters = 96

// clock is what a phone knows of its own clock, whichever pin it is connected to.
type clock struct {
	mu       sync.Mutex
	compared bool          // with a gateway's
	ahead    time.Duration // of the gateway's, or behind where negative; 0 = near enough
	sure     bool          // that it is still as it was when it was compared
	at       time.Time     // when that was, by the phone's clock
	upAt     time.Duration // and by how long the machine ran
	up       func() time.Duration
	changed  chan struct{} // holds one token when the pin is to be told anew
}

func newClock(up func() time.Duration) *clock {
	return &clock{up: up, changed: make(chan struct{}, 1)}
}

// read notices, under the lock, whether the clock that says so was set since it was compared.
func (c *clock) read(now time.Time) {
	if (now.Round(0).Sub(c.at) - (c.up() - c.upAt)).Abs() > maxAhead {
		c.sure = false
	}
}

// now returns the gateways' time as well as it is known.
func (p *contact) now() time.Time {
	p.clock.mu.Lock()
	defer p.clock.mu.Unlock()
	now := p.Now()
	if p.clock.read(now); p.clock.sure {
		return now.Add(-p.clock.ahead)
	}
	return now
}

func (c *clock) change() {
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// doubtful reports whether the pin cannot be told the time by this clock alone.
func (c *clock) doubtful() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.sure || c.ahead != 0
}

// gatewayTime returns the time that a gateway told, or false if it told none, or one that no clock can show.
func gatewayTime(millis int64) (time.Time, bool) {
	return time.UnixMilli(millis), millis > 0 && millis <= maxMillis
}

// heard compares the phone's clock with what a gateway answered to a request that was sent then. It says if
// the clock is wrong: the pin is not set by it then, since the gateway would refuse what the pin counts.
func (p *contact) heard(sent time.Time, gatewayMillis int64) {
	told, ok := gatewayTime(gatewayMillis)
	if !ok {
		return
	}
	received := p.Now()
	var ahead time.Duration
	switch { // the answer was made at some moment between
	case sent.Round(0).Sub(told) > maxAhead:
		ahead = sent.Round(0).Sub(told)
	case told.Sub(received.Round(0)) > maxAhead:
		ahead = -told.Sub(received.Round(0))
	}
	p.clock.mu.Lock()
	defer p.clock.mu.Unlock()
	p.clock.sure, p.clock.at, p.clock.upAt = true, received.Round(0), p.clock.up()
	if p.clock.compared && (ahead-p.clock.ahead).Abs() <= maxAhead {
		p.clock.ahead = ahead
		return
	}
	if ahead != 0 {
		p.Logger.Warn("this phone's clock is wrong: setting the pin's clock from the gateway instead", "phone", received.UTC(), "gateway", told.UTC())
	} else if p.clock.compared {
		p.Logger.Info("this phone's clock is correct again", "phone", received.UTC())
	}
	p.clock.compared, p.clock.ahead = true, ahead
	p.clock.change()
}

// compare asks the gateway for its time and the zone of the Games, and reports whether it answered. It tries once: the pin
// does not wait for a gateway that is away.
func (p *contact) compare(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	sent := p.Now()
	games, err := p.Gateway.Games(ctx)
	if err != nil {
		return false
	}
	p.heard(sent, games.GetTimeMs())
	p.inZone(games.GetZone())
	return true
}

// inZone takes up the zone of the Games; nil = it was not told.
func (p *contact) inZone(z *stepsv1.Zone) {
	if z == nil {
		return
	}
	if max(abs(z.GetOffsetQuarters()), abs(z.GetNextOffsetQuarters())) > maxQuarters {
		p.Logger.Warn("the gateway sent an invalid time zone", "zone", z, "want", "quarter hours from -96 to 96")
		return
	}
	p.clock.mu.Lock()
	defer p.clock.mu.Unlock()
	if sameZone(p.zone, z) {
		return
	}
	p.zone = z
	p.clock.change()
	if err := p.memory.inZone(z); err != nil {
		p.Logger.Warn("cannot store the time zone of the Games", "error", err)
	}
}

func abs(n int32) int64 { return max(int64(n), -int64(n)) }

func sameZone(a, b *stepsv1.Zone) bool {
	return a != nil && a.GetOffsetQuarters() == b.GetOffsetQuarters() && a.GetNextSlot() == b.GetNextSlot() &&
		a.GetNextOffsetQuarters() == b.GetNextOffsetQuarters()
}

// time returns what the pin is to be told, or nil if nothing is better. Fresh says that the gateway was just asked.
func (p *contact) time(fresh bool) (*pinv1.SetTime, error) {
	p.clock.mu.Lock()
	defer p.clock.mu.Unlock()
	select {
	case <-p.clock.changed: // as is told now
	default:
	}
	now := p.Now()
	p.clock.read(now)
	switch {
	case fresh:
	case p.clock.ahead != 0: // it may have been set right since
		return nil, nil
	case !p.clock.sure && p.timed.Load(): // the pin's may be the better one
		return nil, nil
	}
	t := link.TimeOf(now) // of the place where the phone is, which is the best that is known
	if p.zone == nil {
		var err error
		if p.zone, err = p.memory.zone(); err != nil {
			return nil, err
		}
	}
	if z := p.zone; z != nil {
		t.SetOffsetQuarters(z.GetOffsetQuarters())
		t.SetNextSlot(z.GetNextSlot())
		t.SetNextOffsetQuarters(z.GetNextOffsetQuarters())
	}
	t.SetTimeMs(now.Add(-p.clock.ahead).UnixMilli())
	return t, nil
}

// tellTime tells the pin the time. What a pin holds that does not take it is delivered all the same.
func (p *contact) tellTime(ctx context.Context, fresh bool) error {
	t, err := p.time(fresh)
	if err != nil || t == nil {
		return err
	}
	err = p.same(p.link.SetTime(ctx, t))
	p.timeOwed.Store(needsBond(err))
	if needsBond(err) {
		return nil
	}
	if fault, ok := errors.AsType[*link.FaultError](err); ok {
		p.Logger.Warn("the pin rejected the time", "error", fault)
		return nil
	} else if err != nil {
		return err
	}
	p.timed.Store(true)
	return nil
}

// keepTime tells the pin the time now and then, and when something changes it. The gateway is asked again soon if what it
// knows is needed for that.
func (p *contact) keepTime(ctx context.Context) error {
	for heard := false; ; {
		again := p.TimeEvery
		if p.clock.doubtful() && !heard {
			again = min(compareAgain, again)
		}
		timer := time.NewTimer(again)
		select {
		case <-timer.C:
		case <-p.clock.changed:
		case <-ctx.Done():
		}
		timer.Stop()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		heard = p.compare(ctx)
		if err := p.tellTime(ctx, heard); err != nil {
			return err
		}
	}
}
