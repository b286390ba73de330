package eventlog

import (
	"math"
	"time"
)

const (
	// loadWindow is the time constant with which a Pacer forgets earlier appends.
	loadWindow = 100 * time.Millisecond
	// loadPerAppend caps what one append adds to the load, so that a single large upload does not start the pacing.
	loadPerAppend = 16
	// busyLoad is the load at which pacing starts: about 400 facts per second that share their append with another.
	busyLoad = 40
)

// Pacer spaces out a writer's appends under load, so that each carries more facts. An append costs an fsync and a turn of every fold,
// whatever its size.
//
// Only facts that share an append count as load. A writer that keeps up one fact at a time therefore never waits, nor does an idle one.
// A Pacer is not safe for concurrent use.
type Pacer struct {
	// Interval is the minimum time between the starts of two appends under load. 0 disables pacing.
	Interval time.Duration

	load float64
	last time.Time
}

// Record notes an append of that many facts.
func (p *Pacer) Record(began time.Time, facts int) {
	p.load *= math.Exp(-float64(began.Sub(p.last)) / float64(loadWindow))
	p.load += float64(min(facts-1, loadPerAppend))
	p.last = began
}

// Due returns the earliest time for the next append.
func (p *Pacer) Due() time.Time {
	if p.load < busyLoad {
		return time.Time{}
	}
	return p.last.Add(p.Interval)
}
