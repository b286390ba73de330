package vault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pinfold/internal/platform/retry"
)

// Tries is the number of attempts that a vault operation makes after write conflicts or transient errors, before it returns ErrRetry.
const Tries = 5

var conflictBackoff = retry.Backoff{First: 10 * time.Millisecond, Max: 40 * time.Millisecond}

// Retry is a policy for repeating an operation after write conflicts. The first Immediate of its Attempts have no backoff.
type Retry struct{ Attempts, Immediate int }

var (
	// WithBackoff suits attempts that read from the leader. A NATS cluster rejects updates of a record until the competing write is stored.
	WithBackoff = Retry{Attempts: Tries, Immediate: 1}
	// AtOnce suits attempts that already wait for the competing write, as [Vault.Refresh] and [Vault.Await] do.
	AtOnce = Retry{Attempts: Tries, Immediate: Tries}
)

// Do repeats attempt while it returns ErrConflict, and fails with ErrRetry after the last attempt. It returns any other error at once,
// because the write may have been stored.
func (r Retry) Do(ctx context.Context, what string, attempt func() error) error {
	for try := range r.Attempts {
		if try >= r.Immediate && !conflictBackoff.Wait(ctx, try-r.Immediate) {
			return fmt.Errorf("%w: %s: %w", ErrRetry, what, ctx.Err())
		}
		if err := attempt(); !errors.Is(err, ErrConflict) {
			return err
		}
	}
	return fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, what)
}

// Again returns err, or ErrConflict if err is nil or a [*StaleError]. An attempt returns it to be repeated unless it has failed.
func Again(err error) error {
	if err == nil || errors.As(err, new(*StaleError)) {
		return ErrConflict
	}
	return err
}

// Modify is like [Vault.Update], but also calls f if the record was removed or never written.
func (v *Vault) Modify(ctx context.Context, r Retry, key string, f func(Entry) ([]byte, error)) (revision uint64, err error) {
	err = r.Do(ctx, key, func() error {
		e, err := v.Fetch(ctx, key)
		if err != nil {
			return err
		}
		value, err := f(e)
		if revision = e.Revision; err == nil && value != nil {
			revision, err = v.Put(ctx, key, value, e.Revision)
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	return revision, nil
}
