package retry

import (
	"context"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// sample returns the delays of 1,000 clients that fail one nanosecond apart.
func sample(t *testing.T, b Backoff, failures int) []time.Duration {
	delays := make([]time.Duration, 1000)
	synctest.Test(t, func(*testing.T) {
		for i := range delays {
			delays[i] = b.Delay(failures)
			<-time.After(time.Nanosecond)
		}
	})
	return delays
}

func TestDelayRepeatsInVirtualTime(t *testing.T) {
	b := Backoff{time.Millisecond, time.Second}
	if !slices.Equal(sample(t, b, 3), sample(t, b, 3)) {
		t.Error("two runs at the same virtual times gave different delays")
	}
}

func TestDelay(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		backoff  Backoff
		failures int
		bound    time.Duration
	}{
		{Backoff{10 * ms, time.Second}, 0, 10 * ms},
		{Backoff{10 * ms, time.Second}, 1, 20 * ms},
		{Backoff{10 * ms, time.Second}, 6, 640 * ms},
		{Backoff{10 * ms, time.Second}, 7, time.Second},
		{Backoff{10 * ms, time.Second}, math.MaxInt, time.Second},
		{Backoff{time.Second, 10 * ms}, 0, 10 * ms},
	} {
		delays := sample(t, c.backoff, c.failures)
		lowest, highest := slices.Min(delays), slices.Max(delays)
		if lowest < c.bound/2 || lowest > c.bound*6/10 || highest < c.bound*9/10 || highest > c.bound {
			t.Errorf("%+v after %d failures: delays from %v to %v, want %v to %v", c.backoff, c.failures, lowest, highest, c.bound/2, c.bound)
		}
	}
}

func TestWaitEndsWithTheContext(t *testing.T) {
	if !(Backoff{time.Microsecond, time.Microsecond}).Wait(t.Context(), 0) {
		t.Error("Wait returned false although the context is live")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if (Backoff{time.Hour, time.Hour}).Wait(ctx, 0) {
		t.Error("Wait returned true after the context ended")
	}
}
