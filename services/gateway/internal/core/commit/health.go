package commit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

const (
	// staleAfter is for how long a write may wait before writes have stopped (docs/architecture.md#reads).
	staleAfter = 5 * time.Second
	// StalledAfter is how long writes may stop before the gateway is not ready. A NATS failover takes less than half as long.
	StalledAfter = 30 * time.Second
	// maxToCome bounds the stored writes that are remembered until they come by.
	maxToCome = 1024
)

// MonitoredLog is a log that detects stalled writes. A batch counts as complete only when this gateway has read it back. Nothing
// else proves that the log accepts writes and that reads are current, because a partitioned server keeps answering status requests
// and sending heartbeats.
type MonitoredLog struct {
	eventlog.Log
	folded func() fact.Seq // how far the gateway reads
	expiry time.Duration

	mu       sync.Mutex
	inFlight map[*write]struct{} // not answered yet
	unread   []*write            // stored, and not come by yet, in the order of the answers
	failed   failure             // of those that were not stored since the last one that came by
}

// write is a batch that this gateway appends.
type write struct {
	began time.Time
	seq   fact.Seq // where it ends; 0 = not known yet
}

// failure is why writes fail, and when the first of them began and the last one ended.
type failure struct {
	err         error // nil = none does
	first, last time.Time
}

// NewMonitoredLog wraps log. folded returns how far the gateway has read. A failed write counts as stalled for expiry, unless a
// later write succeeds. Set expiry to the longest time that a healthy gateway goes without writing.
func NewMonitoredLog(log eventlog.Log, folded func() fact.Seq, expiry time.Duration) *MonitoredLog {
	return &MonitoredLog{Log: log, folded: folded, expiry: expiry, inFlight: map[*write]struct{}{}}
}

// Append implements eventlog.Log.
func (w *MonitoredLog) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	one := &write{began: time.Now()}
	w.mu.Lock()
	w.inFlight[one] = struct{}{}
	w.mu.Unlock()
	seq, err := w.Log.Append(ctx, b)
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.inFlight, one)
	w.comeBy()
	switch {
	case err == nil:
		if one.seq = seq; len(w.unread) < maxToCome {
			w.unread = append(w.unread, one)
		}
	case isOutage(err), errors.Is(err, eventlog.ErrRefused) && len(b.Records) == 1: // it was not their number
		if w.failed.err == nil {
			w.failed.first = one.began
		}
		w.failed.err, w.failed.last = err, time.Now()
	}
	return seq, err
}

// isOutage reports whether a batch was not stored, as far as is known, because the log takes none: not because another
// was first, or because its writer has gone.
func isOutage(err error) bool {
	for _, outage := range []error{
		eventlog.ErrFull, eventlog.ErrNotStored, eventlog.ErrUnanswered, eventlog.ErrUnreachable, context.DeadlineExceeded,
	} {
		if errors.Is(err, outage) {
			return true
		}
	}
	return false
}

// comeBy forgets the writes that have come by, the failures that began before them, and those that are given up. The
// caller holds w.mu.
func (w *MonitoredLog) comeBy() {
	at, kept := w.folded(), w.unread[:0]
	for _, one := range w.unread {
		if one.seq > at {
			kept = append(kept, one)
		} else if one.began.After(w.failed.first) {
			w.failed = failure{}
		}
	}
	clear(w.unread[len(kept):])
	w.unread = kept
	if time.Since(w.failed.last) > w.expiry {
		w.failed = failure{}
	}
}

// stopped returns for how long the write that waits longest has waited, if that is too long, else 0, and the error of
// the last one if it failed.
func (w *MonitoredLog) stopped() (time.Duration, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.comeBy()
	oldest := time.Now()
	note := func(t time.Time) {
		if t.Before(oldest) {
			oldest = t
		}
	}
	if w.failed.err != nil {
		note(w.failed.first)
	}
	for one := range w.inFlight {
		note(one.began)
	}
	for _, one := range w.unread {
		note(one.began)
	}
	if d := time.Since(oldest); d > staleAfter {
		return d, w.failed.err
	}
	return 0, nil
}

// Stalled reports whether writes have failed for longer than a failover explains, and still do. Old failures alone do not count: a
// gateway that is not ready gets no requests whose writes could show that the log is back.
func (w *MonitoredLog) Stalled() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.comeBy()
	if f := w.failed; f.err != nil && f.last.Sub(f.first) > StalledAfter && time.Since(f.last) < StalledAfter/2 {
		return true
	}
	return len(w.unread) > 0 && time.Since(w.unread[0].began) > StalledAfter // the log stores writes, but this gateway cannot read them
}

// Reasons reports stalled writes, for /readyz.
func (w *MonitoredLog) Reasons() []string {
	d, err := w.stopped()
	switch {
	case d == 0:
		return nil
	case err != nil:
		return []string{fmt.Sprintf("writes stopped %v ago: %v", d.Round(time.Second), err)}
	}
	return []string{fmt.Sprintf("writes stopped %v ago", d.Round(time.Second))}
}
