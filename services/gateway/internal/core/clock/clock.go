// Package clock periodically appends the current time to the log, as TimePassed facts. Folds never read a clock, so they learn the time
// from these facts. The package also decides whether scheduled work may trust the clock.
package clock

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/job"
	"pinfold/internal/storage/fold"
	"pinfold/internal/vault"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
)

// Interval is how often a gateway writes that time has passed (docs/reference/formats/log.md).
const Interval = time.Minute

// Options holds the dependencies of a Keeper.
type Options struct {
	Now    func() fact.UnixMilli
	Logger *slog.Logger
	Runner *fold.Runner
	Writer *commit.FencedWriter // for the clock family
	Start  fact.Seq             // the log's last sequence when the gateway started
	Vault  *vault.Vault         // nil in a simulation
}

// Keeper writes TimePassed facts from this machine's clock, and guards the log against a clock that jumps ahead.
type Keeper struct {
	Options
	began time.Time // by the monotonic clock
	jumps prometheus.Counter

	mu     sync.Mutex
	claims claims
}

// New returns a Keeper. It writes nothing until Run is called.
func New(o Options) *Keeper {
	return &Keeper{Options: o, began: time.Now(), jumps: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "pinfold_clock_jumps_total",
		Help: "Number of times this machine's clock jumped forward by more than a minute, or was a day ahead at startup.",
	})}
}

// Run writes a TimePassed fact about once per Interval, unless another gateway just has, until the context ends. It first waits
// for the fold to reach Start, because until then the folded time is stale.
func (k *Keeper) Run(ctx context.Context) error {
	if err := k.Runner.Wait(ctx, k.Start); err != nil {
		return nil // the context has ended
	}
	ticker := time.NewTicker(Interval / 4)
	defer ticker.Stop()
	for {
		err := k.claimTime(ctx)
		if job.Report(ctx, err); err != nil && ctx.Err() == nil {
			k.Logger.Warn("writing the time to the log failed, retrying", "error", err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
	}
}

func (k *Keeper) claimTime(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, Interval/4)
	defer cancel()
	log, err := k.readLog()
	if err != nil {
		return err
	}
	claim, last := k.next(log.time, log.corrected)
	// The log must not jump without the mark. Any other failure is left to the next tick.
	if err := k.updateMark(ctx, max(claim, k.Now()), log); err != nil && farAhead(claim, log.time) {
		return fmt.Errorf("record the clock's jump: %w", err)
	}
	_, written, err := k.Writer.Write(ctx, func(r kv.Reader) ([]fact.Fact, error) {
		if claim < max(roster.Now(r), last).Add(Interval) || gateway.LastCorrection(r) != log.corrected {
			return nil, nil
		}
		return []fact.Fact{fact.TimePassed{Time: claim}}, nil
	})
	if written > 0 {
		k.claimed(claim)
	}
	return err
}

// next returns the time that may be claimed now, and the last one that was claimed; see claims.
func (k *Keeper) next(folds fact.UnixMilli, corrected fact.Seq) (claim, last fact.UnixMilli) {
	k.mu.Lock()
	defer k.mu.Unlock()
	r := reading{wall: k.Now(), mono: time.Since(k.began), folds: folds, corrected: corrected}
	claim, due, v := k.claims.next(r)
	switch v {
	case jumped:
		k.jumps.Inc()
		k.Logger.Warn("the system clock jumped forward and the new time was accepted: if it is wrong, fix the clock, then run "+correctTime,
			"clock", r.wall.String(), "expected", due.String())
	case doubted:
		k.jumps.Inc()
		k.Logger.Warn("the system clock is too far ahead to be trusted yet", "why", k.claims.doubt.String())
	case believed:
		k.Logger.Warn("the system clock has stayed ahead for an hour and the log now follows it: if it is wrong, fix the clock, then run "+correctTime,
			"clock", r.wall.String(), "expected", due.String())
	}
	return claim, k.claims.last
}

// claimed takes note of a claim that is in the log.
func (k *Keeper) claimed(t fact.UnixMilli) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.claims.last = t
}

func (d doubt) String() string {
	return fmt.Sprintf("the system clock showed %v instead of the expected %v: the log continues from the expected time until the clock "+
		"has stayed ahead for an hour; if the clock is wrong, fix it; if it is right, run "+correctTime, d.wall, d.due)
}

// correctTime is how an operator sets the log's time.
const correctTime = "pinfold admin correct-time now"

// Metrics returns the collector for clock jumps.
func (k *Keeper) Metrics() []prometheus.Collector { return []prometheus.Collector{k.jumps} }
