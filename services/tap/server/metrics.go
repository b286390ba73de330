package server

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/tap"
)

// outcomes collects what became of all halves.
type outcomes struct{ runner *fold.Runner }

var (
	descHalves = prometheus.NewDesc("pinfold_halves",
		"Halves in the log by outcome: matched, already_friends, duplicate, expired, pending, or the refusal reason.", []string{"outcome"}, nil)
	descFriendships = prometheus.NewDesc("pinfold_friendships", "Number of current friendships.", nil, nil)
)

// Describe implements prometheus.Collector.
func (o outcomes) Describe(to chan<- *prometheus.Desc) { to <- descHalves; to <- descFriendships }

// Collect implements prometheus.Collector.
func (o outcomes) Collect(to chan<- prometheus.Metric) {
	t, err := totals(o.runner)
	if err != nil {
		return // the view is damaged, which is said elsewhere
	}
	show := func(d *prometheus.Desc, n uint64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(n), labels...)
	}
	show(descFriendships, t.Friendships)
	show(descHalves, t.Matched, "matched")
	show(descHalves, t.AlreadyFriends, "already_friends")
	show(descHalves, t.Duplicate, "duplicate")
	show(descHalves, t.Expired, "expired")
	show(descHalves, t.Pending, "pending")
	for refusal, n := range t.Refused {
		if refusal > 0 {
			show(descHalves, n, fact.Refusal(refusal).String())
		}
	}
}

func totals(r *fold.Runner) (t tap.Tally, err error) {
	err = r.Query(func(_ fact.Seq, r view.Reader) error {
		t = tap.Totals(r)
		return nil
	})
	return t, err
}

const (
	// lookEvery is how often the oldest pending half is looked for.
	lookEvery = 15 * time.Second
	// lookAt is at how many records one state of the view is looked: a few milliseconds.
	lookAt = 1000
)

// oldest knows for how long the oldest pending half has waited.
type oldest struct {
	runner *fold.Runner
	waited atomic.Int64 // milliseconds by the folds' time; 0 = none waits, or it is not known yet
}

func (o *oldest) metric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "pinfold_pending_oldest_seconds", Help: "How long the oldest pending half has waited for its mate. 0 if no half is pending.",
	}, func() float64 { return float64(o.waited.Load()) / 1000 })
}

// keepLooking goes on from the last half that it found, since most records behind it are of halves that met their mate; once an hour it
// begins anew, in case the rules changed their order.
func (o *oldest) keepLooking(ctx context.Context) error {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	var at tap.Waiting
	for n := 0; ; n++ {
		if n%int(time.Hour/lookEvery) == 0 {
			at = tap.Waiting{}
		}
		at = o.look(ctx, at)
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
	}
}

func (o *oldest) look(ctx context.Context, at tap.Waiting) tap.Waiting {
	for more := true; more && ctx.Err() == nil; {
		var now fact.UnixMilli
		if err := o.runner.Query(func(_ fact.Seq, r view.Reader) error {
			at, more = tap.NextPending(r, at, lookAt)
			now = roster.Now(r)
			return nil
		}); err != nil {
			return at // the view is damaged, which is said elsewhere
		}
		if !more && at.Since == 0 {
			o.waited.Store(0)
		} else if !more {
			o.waited.Store(int64(max(0, now-at.Since)))
		}
	}
	return at
}
