// Package sleep lets time pass that a context can cut short.
package sleep

import (
	"context"
	"time"
)

// For waits for d, and reports whether there is anything to go on for: the context has not ended.
func For(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
