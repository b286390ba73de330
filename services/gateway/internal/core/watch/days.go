package watch

import (
	"context"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/services/gateway/internal/core/backend"
)

// A new day wakes dayBatch streams in each dayInterval, so it takes 40 seconds to reach 10,000.
const (
	dayBatch    = 10
	dayInterval = 40 * time.Millisecond
)

// tick lets RunDayChanges look.
func (h *Hub) tick() {
	select {
	case h.ticked <- struct{}{}:
	default:
	}
}

// RunDayChanges wakes every watcher when a clock fact changes the local date or time zone, until the context ends. It gets both
// from the steps service, which keeps the zone that applied when the first steps were counted.
//
// It skips clock facts while nobody watches, and catches up when the first watcher arrives. If it waited for the next clock fact,
// it would then wake every app that had connected in that minute.
func (h *Hub) RunDayChanges(ctx context.Context) error {
	var known backend.LocalTime // the first that it hears is another one
	for {
		select {
		case <-h.ticked:
		case <-ctx.Done():
			return nil
		}
		h.mu.Lock()
		seq, alone := h.timed, len(h.watchers) == 0 && h.Updates.Len() == 0
		h.mu.Unlock()
		if alone {
			job.Report(ctx, nil)
			continue
		}
		asking, cancel := context.WithTimeout(ctx, ReadTimeout)
		now, err := h.today(asking, seq)
		cancel()
		if ctx.Err() != nil {
			return nil //nolint:nilerr // it was asked to end, which is why no answer came
		}
		if job.Report(ctx, err); err != nil {
			h.logger.Warn("reading the current day from the steps service failed, retrying", "error", err)
			retry.Sleep(ctx, retry.Default.Max)
			h.tick()
			continue
		}
		if now != known {
			h.wakeGradually(ctx, seq)
		}
		known = now
	}
}

// wakeGradually tells the current watchers and update streams of a new day, a few at a time.
func (h *Hub) wakeGradually(ctx context.Context, seq fact.Seq) {
	var wakes []func()
	h.mu.Lock()
	for wearer := range h.watchers {
		wakes = append(wakes, func() {
			h.mu.Lock()
			defer h.mu.Unlock()
			wakeAll(h.watchers[wearer], seq)
		})
	}
	h.mu.Unlock()
	u := h.Updates
	u.mu.Lock()
	for s := range u.all {
		wakes = append(wakes, func() {
			u.mu.Lock()
			defer u.mu.Unlock()
			s.markLater(Face|Days|Games|Holdings, seq)
		})
	}
	u.mu.Unlock()
	for i, wake := range wakes {
		if i > 0 && i%dayBatch == 0 && !retry.Sleep(ctx, dayInterval) {
			return
		}
		wake()
	}
}
