package eventlog

import (
	"context"
	"time"

	"pinfold/internal/platform/retry"
)

// A cluster places each consumer on any server of the stream. If that is a follower with a slow disk, the two other servers keep
// acknowledging writes while the consumer falls behind. Its heartbeats continue, and it reports that nothing is pending.
const (
	lagInterval = 500 * time.Millisecond
	// maxLag is how long a consumer's server may lack a message that the stream's leader has.
	maxLag = 900 * time.Millisecond
)

// watchLag polls the stream's leader whenever the consumer's server lags behind it. It leaves alone a reader that has a backlog of its
// own, and returns once the reader has ended.
func (r *jetstreamReader) watchLag(ctx context.Context) {
	var target uint64 // the leader's last message
	var since time.Time
	for retry.Sleep(ctx, lagInterval) {
		r.mu.Lock()
		ended, reached, starved := r.err != nil, r.wantMsg > target, r.asked > 0 && r.pending == 0
		r.mu.Unlock()
		switch {
		case ended:
			return
		case reached:
			if info, err := r.log.info(ctx); err == nil {
				target, since = info.State.LastSeq, time.Now()
			}
		case starved && time.Since(since) > maxLag:
			r.overtake(ctx, target)
		}
	}
}

// overtake polls until the consumer has delivered the target message and every polled one.
func (r *jetstreamReader) overtake(ctx context.Context, target uint64) {
	for {
		r.mu.Lock()
		next, full, done := r.wantMsg, r.isFull(), r.err != nil || r.consumed >= max(target, r.wantMsg-1)
		r.mu.Unlock()
		if done {
			return
		}
		found := false
		if !full {
			found, _ = r.pollOnce(ctx, next) // the consumer's heartbeats decide whether the reader is lost
		}
		if !found && !retry.Sleep(ctx, pollInterval) {
			return
		}
	}
}
