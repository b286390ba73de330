package retry

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleep(t *testing.T) {
	for name, tt := range map[string]struct {
		d, limit, took time.Duration
		want           bool
	}{
		"in time":       {time.Second, time.Minute, time.Second, true},
		"cut short":     {time.Minute, time.Second, time.Second, false},
		"not at all":    {0, time.Second, 0, true},
		"it was before": {-time.Hour, time.Second, 0, true},
		"ended before":  {0, 0, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), tt.limit)
				defer cancel()
				began := time.Now()
				if got := Sleep(ctx, tt.d); got != tt.want || time.Since(began) != tt.took {
					t.Errorf("got %t after %v, want %t after %v", got, time.Since(began), tt.want, tt.took)
				}
			})
		})
	}
}
