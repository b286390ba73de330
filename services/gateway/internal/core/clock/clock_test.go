package clock

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/gatewaytest"
)

// These tests run in bubbles, in which minutes go by at once.

// node is one gateway's Keeper, with the log that it writes through.
type node struct {
	*Keeper
	log *commit.MonitoredLog
}

// startNode folds the log and returns a Keeper that is not running yet.
func startNode(t testing.TB, log eventlog.Log, change ...func(*Options)) *node {
	t.Helper()
	head, err := log.Head(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	runner := gatewaytest.StartFold(t, log, gateway.Core{})
	monitored := commit.NewMonitoredLog(log, func() fact.Seq { return runner.Progress().Seq }, Interval)
	o := Options{
		Now: gatewaytest.Now, Logger: gatewaytest.Logger, Runner: runner, Start: head.Last,
		Writer: commit.NewFencedWriter(monitored, runner, fact.Clock, gatewaytest.Logger),
	}
	for _, f := range change {
		f(&o)
	}
	return &node{New(o), monitored}
}

// reasons returns what /readyz reports about writes and the clock.
func (n *node) reasons() []string { return slices.Concat(n.log.Reasons(), n.Reasons()) }

// off is a clock that differs from the log's.
func off(by time.Duration) func(*Options) {
	return func(o *Options) { o.Now = func() fact.UnixMilli { return gatewaytest.Now().Add(by) } }
}

// times returns the facts that time has passed, without the one that the log began with.
func times(t testing.TB, log eventlog.Log) (claimed, stored []fact.UnixMilli) {
	t.Helper()
	for _, e := range gatewaytest.Entries(t, log)[2:] {
		f, ok := e.Fact.(fact.TimePassed)
		if !ok {
			t.Fatalf("sequence %d holds %+v, want that time has passed", e.Seq, e.Fact)
		}
		claimed, stored = append(claimed, f.Time), append(stored, e.Stored)
	}
	return claimed, stored
}

// TestKeepTime: about once a minute, however many gateways there are.
func TestKeepTime(t *testing.T) {
	for name, offsets := range map[string][]time.Duration{
		"one gateway":                   {0},
		"two gateways":                  {0, 0},
		"five gateways":                 {0, 0, 0, 0, 0},
		"two that differ by a second":   {0, -time.Second},
		"two that differ by 20 seconds": {-20 * time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, eventlog.Faults{})
				var a *node
				for _, by := range offsets {
					a = startNode(t, log, off(by))
					gatewaytest.Go(t, a.Run)
				}
				gatewaytest.Advance(0)
				if claimed, _ := times(t, log); len(claimed) > 0 {
					t.Errorf("the log has just begun, and holds that %v has passed", claimed)
				}
				const minutes = 60
				last := gatewaytest.FoldTime(t, a.Runner)
				for range 4 * minutes {
					gatewaytest.Advance(Interval / 4)
					now := gatewaytest.FoldTime(t, a.Runner)
					if late := time.Duration(gatewaytest.Now()-now) * time.Millisecond; late < 0 || late > Interval+Interval/4 {
						t.Fatalf("the folds are %v late", late)
					}
					if now < last {
						t.Fatalf("the folds went from %v back to %v", last, now)
					}
					last = now
				}
				if claimed, _ := times(t, log); len(claimed) < minutes*4/5 || len(claimed) > minutes {
					t.Errorf("got %d facts in %d minutes, want about one a minute", len(claimed), minutes)
				}
			})
		})
	}
}

// TestKeepTimeExactly: not before a minute has passed since what the folds know, then at once.
func TestKeepTimeExactly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := gatewaytest.NewLog(t, eventlog.Faults{})
		gatewaytest.Go(t, startNode(t, log).Run)
		gatewaytest.Advance(Interval - 1)
		if claimed, _ := times(t, log); len(claimed) != 0 {
			t.Errorf("got %v within the first minute, want nothing", claimed)
		}
		gatewaytest.Advance(1)
		if claimed, stored := times(t, log); len(claimed) != 1 || claimed[0] != gatewaytest.Now() || stored[0] != gatewaytest.Now() {
			t.Errorf("got %v, stored at %v, after a minute, want one, now: %v", claimed, stored, gatewaytest.Now())
		}
	})
}

// TestKeepTimeAtOnce: a gateway that starts after a pause does not wait for its first tick.
func TestKeepTimeAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := gatewaytest.NewLog(t, eventlog.Faults{})
		gatewaytest.Advance(time.Hour)
		a := startNode(t, log)
		gatewaytest.Go(t, a.Run)
		gatewaytest.Advance(retry.Default.First) // its first write may come before it has folded what is there, and is refused then
		if late := gatewaytest.Now() - gatewaytest.FoldTime(t, a.Runner); late > fact.UnixMilli(retry.Default.First.Milliseconds()) {
			t.Errorf("the folds are %d ms late", late)
		}
	})
}

// TestKeepTimeWrongClock: no single wrong clock runs the folds ahead or back, keeps them from going on beside a right
// one, or fills the log.
func TestKeepTimeWrongClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, wrong := range map[string]time.Duration{
		"a year ahead": year, "an hour ahead": time.Hour, "a minute ahead": time.Minute,
		"a minute behind": -time.Minute, "a year behind": -year, "before the epoch": -100 * year,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, eventlog.Faults{})
				right, other := startNode(t, log), startNode(t, log, off(wrong))
				gatewaytest.Go(t, other.Run)
				gatewaytest.Go(t, right.Run)
				const minutes = 60
				for range minutes {
					gatewaytest.Advance(Interval)
					for _, a := range []*node{right, other} {
						late := time.Duration(gatewaytest.Now()-gatewaytest.FoldTime(t, a.Runner)) * time.Millisecond
						if late < 0 || late > Interval+Interval/4 {
							t.Fatalf("the folds are %v late", late)
						}
					}
				}
				claimed, _ := times(t, log)
				if len(claimed) > 2*minutes+2 {
					t.Errorf("got %d facts in %d minutes, want at most one a minute of each gateway", len(claimed), minutes)
				}
			})
		})
	}
}

// TestKeepTimeSetBack: a clock that was ahead is set right, and the time goes on at once.
func TestKeepTimeSetBack(t *testing.T) {
	for name, by := range map[string]time.Duration{"a year": 365 * day, "an hour": time.Hour} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, eventlog.Faults{})
				clock := &wrongFor{}
				clock.set(by)
				a := startNode(t, log, func(o *Options) { o.Now = clock.now })
				gatewaytest.Go(t, a.Run)
				gatewaytest.Advance(3 * Interval)
				clock.set(0)
				for range 3 {
					gatewaytest.Advance(Interval + Interval/4)
					if late := late(t, a); late > Interval+Interval/4 {
						t.Errorf("the folds are %v late", late)
					}
				}
			})
		})
	}
}

// TestKeepTimeAloneBehind: a gateway that is alone with a clock that is behind says nothing until it has caught up with
// what the folds know: they wait, and do not go back.
func TestKeepTimeAloneBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := gatewaytest.NewLog(t, eventlog.Faults{})
		start := gatewaytest.Now()
		a := startNode(t, log, off(-time.Hour))
		gatewaytest.Go(t, a.Run)
		gatewaytest.Advance(time.Hour + Interval - 1)
		if claimed, _ := times(t, log); len(claimed) > 0 || gatewaytest.FoldTime(t, a.Runner) != start {
			t.Errorf("got %v, and the folds at %v, want nothing yet", claimed, gatewaytest.FoldTime(t, a.Runner))
		}
		gatewaytest.Advance(1)
		if claimed, _ := times(t, log); len(claimed) != 1 || gatewaytest.FoldTime(t, a.Runner) != start.Add(Interval) {
			t.Errorf("got %v, and the folds at %v, want one, and them a minute on", claimed, gatewaytest.FoldTime(t, a.Runner))
		}
	})
}

// wrongFor is a clock that the log shares, and that is ahead for a while.
type wrongFor struct{ ahead atomic.Int64 } // milliseconds

func (w *wrongFor) now() fact.UnixMilli { return gatewaytest.Now() + fact.UnixMilli(w.ahead.Load()) }

func (w *wrongFor) set(ahead time.Duration) { w.ahead.Store(ahead.Milliseconds()) }

// sharedClock runs a gateway on a log that stores at the times of the gateway's own clock, as on one machine.
func sharedClock(t *testing.T) (*wrongFor, *eventlog.Memory, *node) {
	t.Helper()
	clock := &wrongFor{}
	log := eventlog.NewMemory(clock.now, eventlog.Faults{})
	gatewaytest.Begin(t, log, rules.Tokyo2020(), clock.now())
	a := startNode(t, log, func(o *Options) { o.Now = clock.now })
	gatewaytest.Go(t, a.Run)
	return clock, log, a
}

func late(t testing.TB, a *node) time.Duration {
	t.Helper()
	return time.Duration(gatewaytest.Now()-gatewaytest.FoldTime(t, a.Runner)) * time.Millisecond
}

// TestKeepTimeGlitch: twenty seconds of a clock in 2036, the log's own with it, are not the end of the Games.
func TestKeepTimeGlitch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, _, a := sharedClock(t)
		gatewaytest.Advance(10*time.Minute + time.Second)
		clock.set(15 * 365 * day)
		gatewaytest.Advance(20 * time.Second)
		want := []string{"the system clock showed "}
		if got := a.reasons(); len(got) != 1 || !strings.HasPrefix(got[0], want[0]) || !strings.Contains(got[0], "correct-time") ||
			!strings.Contains(got[0], gatewaytest.Now().String()[:10]) || !strings.Contains(got[0], clock.now().String()[:10]) {
			t.Errorf("/readyz says %q, want both times and what helps", got)
		}
		clock.set(0)
		for range 60 {
			gatewaytest.Advance(Interval)
			if late := late(t, a); late < 0 || late > Interval+Interval/4 {
				t.Fatalf("the folds are %v late", late)
			}
		}
		if got := a.reasons(); len(got) > 0 {
			t.Errorf("/readyz says %q, want nothing any more", got)
		}
		counted := prometheus.NewRegistry()
		counted.MustRegister(a.jumps)
		families, err := counted.Gather()
		if err != nil || len(families) != 1 || families[0].GetMetric()[0].GetCounter().GetValue() != 1 {
			t.Errorf("got %v, %v, want one jump counted", families, err)
		}
	})
}

// TestKeepTimeBelieved: a clock that says so for an hour is believed, and meanwhile the time goes on.
func TestKeepTimeBelieved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, _, a := sharedClock(t)
		gatewaytest.Advance(10 * time.Minute)
		clock.set(3 * day)
		for range 4 * 59 {
			gatewaytest.Advance(Interval / 4)
			if late := late(t, a); late < 0 || late > Interval+Interval/4 {
				t.Fatalf("the folds are %v late", late)
			}
		}
		gatewaytest.Advance(2 * Interval)
		if late := late(t, a) + 3*day; late < 0 || late > Interval+Interval/4 {
			t.Errorf("after an hour the folds are %v late by the clock that has moved", late)
		}
		if got := a.reasons(); len(got) > 0 {
			t.Errorf("/readyz says %q, want nothing any more", got)
		}
	})
}

// TestKeepTimeStart: a gateway that starts after a long pause believes its clock after an hour only.
func TestKeepTimeStart(t *testing.T) {
	for name, tt := range map[string]struct {
		stopped time.Duration
		doubts  bool
	}{"a day less the time of a try": {day - time.Minute, false}, "three days": {3 * day, true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, eventlog.Faults{})
				gatewaytest.Advance(tt.stopped)
				a := startNode(t, log)
				gatewaytest.Go(t, a.Run)
				gatewaytest.Advance(Interval)
				if late := late(t, a); (late > time.Hour) != tt.doubts || (len(a.reasons()) > 0) != tt.doubts {
					t.Errorf("a minute later the folds are %v late, and /readyz says %q; in doubt: %t", late, a.reasons(), tt.doubts)
				}
				gatewaytest.Advance(time.Hour + Interval)
				if late := late(t, a); late > Interval+Interval/4 || len(a.reasons()) > 0 {
					t.Errorf("an hour later the folds are %v late, and /readyz says %q", late, a.reasons())
				}
			})
		})
	}
}

// TestKeepTimeCorrected: behind a correction the gateway goes on from the time that was set, though its clock is wrong still.
func TestKeepTimeCorrected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, log, a := sharedClock(t)
		clock.set(15 * 365 * day)
		gatewaytest.Advance(2 * time.Hour)
		if late := late(t, a); late > -365*day {
			t.Fatalf("the folds are %v late, want them to have followed the wrong clock", late)
		}
		if _, err := log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.TimeCorrected{Time: gatewaytest.Now()}}}}); err != nil {
			t.Fatal(err)
		}
		for range 30 {
			gatewaytest.Advance(Interval)
			if late := late(t, a); late < 0 || late > Interval+Interval/4 {
				t.Fatalf("the folds are %v late", late)
			}
		}
		clock.set(0)
		gatewaytest.Advance(2 * Interval)
		if late := late(t, a); late < 0 || late > Interval+Interval/4 || len(a.reasons()) > 0 {
			t.Errorf("with the clock set right the folds are %v late, and /readyz says %q", late, a.reasons())
		}
	})
}

// TestKeepTimeFaults: the log fails, in every way, and the time goes on when it is back.
func TestKeepTimeFaults(t *testing.T) {
	for name, faults := range map[string]eventlog.Faults{
		"lost":       {Append: gatewaytest.FaultSequence(eventlog.Lost, eventlog.Lost)},
		"unanswered": {Append: gatewaytest.FaultSequence(eventlog.Unanswered)},
		"late":       {Append: gatewaytest.FaultSequence(eventlog.Late)},
		"refused":    {Append: gatewaytest.FaultSequence(eventlog.NotStored)},
		"full":       {Enter: gatewaytest.FailFirst("Append", eventlog.ErrFull)},
		"stale":      {Stale: func(fact.Family) int { return 1 }, Append: gatewaytest.FaultSequence(eventlog.Unanswered)},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, faults)
				a := startNode(t, log)
				gatewaytest.Go(t, a.Run)
				gatewaytest.Advance(2*Interval - 1)
				gatewaytest.StoreLate(log)
				synctest.Wait()
				if claimed, _ := times(t, log); len(claimed) != 1 {
					t.Errorf("got %v, want one", claimed)
				}
				if late := time.Duration(gatewaytest.Now()-gatewaytest.FoldTime(t, a.Runner)) * time.Millisecond; late > Interval+Interval/4 {
					t.Errorf("the folds are %v late", late)
				}
			})
		})
	}
}
