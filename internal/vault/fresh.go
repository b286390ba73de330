package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
)

// rosterWait is how long Ready waits for the roster. With several gateways, another one's status report is often a few facts ahead.
const rosterWait = 500 * time.Millisecond

// Ready returns nil if this gateway is up to date enough to serve wearers' data. Otherwise it returns an error that wraps ErrRetry and
// gives the reason.
//
// Ready checks two conditions. First, [Vault.Fresh] must succeed. Second, the roster must have applied the log up to the sequence that
// [Vault.Need] returns at the start of the call. Ready waits up to 500 ms for the roster.
func (v *Vault) Ready() error { return v.ready(rosterWait) }

// ReadyNow is like [Vault.Ready], but does not wait for the roster to catch up. It is for status pages and metrics.
func (v *Vault) ReadyNow() error { return v.ready(0) }

func (v *Vault) ready(wait time.Duration) error {
	v.mu.RLock()
	need, err := v.need(), v.fresh(0)
	v.mu.RUnlock()
	if err != nil || v.Roster.Folded() >= need {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	_ = v.Roster.Wait(ctx, need) // the roster's position decides
	if folded := v.Roster.Folded(); folded < need {
		return fmt.Errorf("%w: the roster has applied the log up to %d, but %d is needed", ErrRetry, folded, need)
	}
	return v.Fresh(0)
}

// Fresh returns nil if this gateway is fresh, which means that it has seen every vault write that is older than 5 s. Otherwise it returns
// an error that wraps ErrRetry and gives the reason.
//
// The argument lasts is a safety margin. If it is positive, the gateway must also be certain to stay fresh for that much longer.
//
// Unlike [Vault.Ready], Fresh does not check that the roster has caught up with the log.
func (v *Vault) Fresh(lasts time.Duration) error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.fresh(lasts)
}

func (v *Vault) fresh(lasts time.Duration) error {
	switch age, proven := v.own.age(v.now()); {
	case len(v.mem.unread) > 0:
		return fmt.Errorf("%w: %w", ErrRetry, errors.Join(slices.Collect(maps.Values(v.mem.unread))...))
	case v.mem.exact > 0 && v.mem.keys.revision == 0:
		return fmt.Errorf("%w: the vault has no keys yet: a restore writes them last", ErrRetry)
	case !proven:
		return fmt.Errorf("%w: no status report from this gateway has been confirmed yet", ErrRetry)
	case age+lasts >= freshFor:
		return fmt.Errorf("%w: this gateway's last confirmed status report was sent %v ago", ErrRetry, age.Round(time.Millisecond))
	}
	return nil
}

// Need returns the highest log sequence that any gateway is known to have applied or to have returned to a client. This gateway must not
// serve data from a view until that view has reached this sequence.
func (v *Vault) Need() fact.Seq {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.need()
}

func (v *Vault) need() fact.Seq { return max(v.mem.need, v.own.answered) }

// Answered returns the highest log sequence of a command, such as an unfriending, that any gateway is known to have confirmed to a client.
// A view must reach that sequence before it is used to decide who may see a card. Otherwise a former friend could still see the card. The
// sequence is usually lower than [Vault.Need], so the view has usually reached it already.
func (v *Vault) Answered() fact.Seq {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return max(v.mem.answered, v.own.answered)
}

// Await waits until this gateway's in-memory copy of the bucket includes the write with the given revision. After 2 s it fails with
// ErrRetry.
func (v *Vault) Await(ctx context.Context, revision uint64) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return v.reached(ctx, revision)
}

// reached is Await without the timeout.
func (v *Vault) reached(ctx context.Context, revision uint64) error {
	if err := v.watched(ctx, func() bool { return v.mem.exact >= revision }); err != nil {
		return fmt.Errorf("%w: the watch has not reached revision %d: %w", ErrRetry, revision, err)
	}
	return nil
}

// watched waits until done returns true. It calls done with v.mu held, each time that the watch becomes exact.
func (v *Vault) watched(ctx context.Context, done func() bool) error {
	for {
		v.mu.RLock()
		there, moved := done(), v.moved
		v.mu.RUnlock()
		if there {
			return nil
		}
		select {
		case <-moved:
		case <-v.left:
			return errLeft
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Refresh waits until this gateway's in-memory copy of one record is up to date. It gets the record's latest revision from the leader of
// the NATS cluster. It may fail with ErrRetry.
func (v *Vault) Refresh(ctx context.Context, key string) error {
	e, err := v.Fetch(ctx, key)
	if err != nil {
		return err
	}
	return v.Await(ctx, e.Revision)
}

// Sync waits until this gateway has seen every vault write that was confirmed before the call. Unlike [Vault.Refresh], Sync is correct even
// if the NATS cluster has just changed its leader. It may fail with ErrRetry.
//
// Sync writes a status report and waits until that report appears in the in-memory copy of the bucket. Concurrent calls share one report.
// Any client can trigger a Sync, so the sharing keeps clients from flooding the bucket with reports.
func (v *Vault) Sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, freshFor) // after that, this gateway stops serving anyway
	defer cancel()
	asked := v.now()
	v.hurry()
	if err := v.watched(ctx, func() bool { return v.own.proven.monotonic > asked.monotonic }); err != nil {
		return fmt.Errorf("%w: no status report has been confirmed: %w", ErrRetry, err)
	}
	return nil
}

// CatchUp waits until this gateway has seen every vault write that was confirmed before the call. It then waits until the roster has
// applied the log up to the sequence that [Vault.Need] returns. Finally it returns the result of [Vault.Ready]. It may fail with ErrRetry.
func (v *Vault) CatchUp(ctx context.Context) error {
	if err := v.Sync(ctx); err != nil {
		return err
	}
	if err := v.Roster.Wait(ctx, v.Need()); err != nil {
		return fmt.Errorf("%w: wait for the roster: %w", ErrRetry, err)
	}
	return v.Ready()
}
