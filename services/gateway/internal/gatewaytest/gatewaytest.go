// Package gatewaytest provides shared test fixtures for the gateway's internal packages. It imports none of those packages, so all of their
// tests can use it without an import cycle.
package gatewaytest

import (
	"context"
	"errors"
	"flag"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Games is the name of the Games in tests.
const Games = "tokyo2020"

// Logger discards everything.
var Logger = slog.New(slog.DiscardHandler)

// Now returns the machine's time, or the virtual time inside synctest.
func Now() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }

// Advance lets virtual time pass and waits until all goroutines are blocked. It needs synctest.
func Advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// Go runs run in the background until the test ends. The test fails if run returns an error that is not allowed.
func Go(t testing.TB, run func(context.Context) error, allowed ...error) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil && !slices.ContainsFunc(allowed, func(one error) bool { return errors.Is(err, one) }) {
			t.Error(err)
		}
	})
}

// WantError checks a gRPC error's code and reason. REASON_UNSPECIFIED means no reason.
func WantError(t testing.TB, err error, code codes.Code, reason gatewayv1.Reason) {
	t.Helper()
	want := ""
	if reason != gatewayv1.Reason_REASON_UNSPECIFIED {
		want = serve.ReasonName(reason)
	}
	if status.Code(err) != code || serve.Reason(err) != want {
		t.Errorf("got %v with reason %q, want %v with %q", err, serve.Reason(err), code, want)
	}
}

var seedFlag = flag.Uint64("seed", testseed.Default(), "seed of the random faults")

// NewRand returns a seeded random source and logs how to repeat the run.
func NewRand(t testing.TB) *rand.Rand {
	t.Helper()
	seed := *seedFlag
	t.Logf("seed %d; again: go test -run %s -seed %d, in this package", seed, t.Name(), seed)
	return rand.New(rand.NewPCG(seed, 0))
}

// LockedRand is a random source that is safe for concurrent use.
type LockedRand struct {
	mu  sync.Mutex
	rng *rand.Rand
}

// NewLockedRand is like NewRand, for several goroutines.
func NewLockedRand(t testing.TB) *LockedRand {
	t.Helper()
	return &LockedRand{rng: NewRand(t)}
}

// Chance returns true with probability p.
func (r *LockedRand) Chance(p float64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rng.Float64() < p
}

// IntN returns a number from 0 to n-1.
func (r *LockedRand) IntN(n int) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rng.IntN(n)
}
