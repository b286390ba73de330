// Package retry computes the delays between retries.
package retry

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/cenkalti/backoff/v5"

	"pinfold/internal/platform/sleep"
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
	bounds := backoff.ExponentialBackOff{InitialInterval: min(b.First, b.Max), MaxInterval: b.Max, Multiplier: 2}
	for range min(failures, maxDoublings) {
		bounds.NextBackOff()
	}
	bound := bounds.NextBackOff()
	return bound - time.Duration(jitter()*float64(bound/2))
}

// jitter returns a number in [0, 1) that is seeded by the clock's nanoseconds. A simulation in virtual time therefore repeats exactly,
// which it would not with the library's jitter.
func jitter() float64 {
	return rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0)).Float64()
}

// Wait sleeps for Delay(failures). It returns false if the context has ended.
func (b Backoff) Wait(ctx context.Context, failures int) bool {
	return sleep.For(ctx, b.Delay(failures))
}
