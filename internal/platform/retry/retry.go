// Package retry provides exponential backoff, and a sleep that a context can cancel.
package retry

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// Backoff is exponential backoff with jitter. The upper bound of the delay starts at First and doubles with each failure, up to Max.
// The delay is a random value between half of the bound and the bound, so clients that failed together do not retry together.
type Backoff struct {
	First, Max time.Duration
}

// Default is the backoff between the gateway's calls to the log and to the other services.
var Default = Backoff{First: 10 * time.Millisecond, Max: time.Second}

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
	return Sleep(ctx, b.Delay(failures))
}

// Sleep waits for d, or until the context ends. It returns false if the context has ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
