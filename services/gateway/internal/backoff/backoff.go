// Package backoff defines the retry delays that all gateway components share.
package backoff

import (
	"time"

	"pinfold/internal/platform/retry"
)

const (
	// First is the longest delay before the first retry.
	First = 10 * time.Millisecond
	// Max is the longest delay before any retry.
	Max = time.Second
)

// Delay returns the delay before the next attempt. failures counts the consecutive failures before the latest one.
func Delay(failures int) time.Duration {
	return retry.Backoff{First: First, Max: Max}.Delay(failures)
}
