package watch

import (
	"context"
	"maps"
	"slices"
	"time"

	"pinfold/internal/platform/retry"
)

// Spread wakes the streams in at most spreadBatches batches, so it takes 1.5 seconds however many there are.
const (
	spreadBatches  = 30
	spreadInterval = 50 * time.Millisecond
	minSpreadBatch = 100
)

// Spread marks topics as changed for every stream, a batch at a time, and returns after the last batch or when the context ends.
// Unlike with MarkAll, the reads do not wait for spare CPU time, so they must be cheap. The pauses let taps go between the batches.
func (u *Subscriptions) Spread(ctx context.Context, topics Topics) {
	u.mu.Lock()
	streams := slices.Collect(maps.Keys(u.all))
	u.mu.Unlock()
	size := max(len(streams)/spreadBatches+1, minSpreadBatch)
	for first := 0; first < len(streams); first += size {
		if first > 0 && !retry.Sleep(ctx, spreadInterval) {
			return
		}
		u.mu.Lock()
		for _, s := range streams[first:min(first+size, len(streams))] {
			s.mark(topics, 0)
		}
		u.mu.Unlock()
	}
}
