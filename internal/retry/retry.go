// Package retry computes the delays between retries.
package retry

import (
	"context"
	"time"

	"github.com/cenkalti/backoff/v5"

	"pinfold/internal/sleep"
)

// Backoff is exponential backoff with jitter. The upper bound of the delay starts at First and doubles with each failure, up to Max.
// The delay is a random value between half of the bound and the bound, so clients that failed together do not retry together.
type Backoff struct {
	First, Max time.Duration
}

// maxDoublings is enough to reach any Max from any First.
const maxDoublings = 63

// Delay returns the delay before the next attempt. failures counts the consecutive failures before the latest one.
func (b Backoff) Delay(failures int) time.Duration {
	// The library adds jitter on both sides of its interval: 3/4 of the bound, plus or minus a third of that.
	intervals := backoff.ExponentialBackOff{
		InitialInterval: min(b.First, b.Max) / 4 * 3, MaxInterval: b.Max / 4 * 3, Multiplier: 2, RandomizationFactor: 1.0 / 3,
	}
	for range min(failures, maxDoublings) {
		intervals.NextBackOff()
	}
	return intervals.NextBackOff()
}

// Wait sleeps for Delay(failures). It returns false if the context has ended.
func (b Backoff) Wait(ctx context.Context, failures int) bool {
	return sleep.For(ctx, b.Delay(failures))
}
