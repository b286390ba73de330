package core

import (
	"context"
	"errors"
	"time"

	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
)

// RetryVault repeats a step while the vault is unavailable, until the context ends. It returns the step's last error.
func RetryVault(ctx context.Context, step func() error) error {
	for failures := 0; ; failures++ {
		if err := step(); !errors.Is(err, vault.ErrRetry) || !retry.Default.Wait(ctx, failures) {
			return err
		}
	}
}

// RecordSent is [RetryVault] for a step that records a sent message. It gives up after a minute, and the message may then be sent again.
// The step's context never ends, so that a shutdown does not interrupt the write.
func RecordSent(ctx context.Context, step func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return RetryVault(limited, func() error { return step(context.WithoutCancel(ctx)) })
}
