package gueststore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A Lease lets one holder work at a time. It expires by the wall clock, so the gateways' clocks must agree to within a few seconds. Its
// record has no kind: it is not encrypted, backed up or cleared.
type Lease string

// The leases.
const (
	MailLease   Lease = "mail-lease"
	ImportLease Lease = "import-lease"
)

// The reasons why a lease was not acquired.
var (
	ErrBusy     = errors.New("another holder has the lease")
	ErrOutdated = errors.New("the lease has changed")
)

// Acquire acquires or renews the lease. It fails with ErrBusy, and may fail with [vault.ErrRetry].
func (l Lease) Acquire(ctx context.Context, v *vault.Vault, holder string, lasts time.Duration) error {
	return l.change(ctx, v, func(r *vaultv1.Lease, _ uint64) (bool, error) { return true, acquire(r, holder, lasts) })
}

// AcquireAt is like Acquire, but a new holder also fails with ErrOutdated unless the lease still has the given revision.
func (l Lease) AcquireAt(ctx context.Context, v *vault.Vault, holder string, lasts time.Duration, revision uint64) error {
	return l.change(ctx, v, func(r *vaultv1.Lease, current uint64) (bool, error) {
		if r.GetHolder() != holder && current != revision {
			return false, ErrOutdated
		}
		return true, acquire(r, holder, lasts)
	})
}

func acquire(r *vaultv1.Lease, holder string, lasts time.Duration) error {
	if r.GetHolder() != holder && isHeld(r) {
		return ErrBusy
	}
	r.SetHolder(holder)
	r.SetUntil(time.Now().Add(lasts).UnixMilli())
	return nil
}

func isHeld(r *vaultv1.Lease) bool { return r.GetUntil() > time.Now().UnixMilli() }

// Release releases the lease, if the holder has it. The holder can still renew it until someone else acquires or outdates it.
func (l Lease) Release(ctx context.Context, v *vault.Vault, holder string) error {
	return l.change(ctx, v, func(r *vaultv1.Lease, _ uint64) (bool, error) {
		r.SetUntil(0)
		return r.GetHolder() == holder, nil
	})
}

// Outdate changes the lease's revision, and forgets a holder whose lease has ended.
func (l Lease) Outdate(ctx context.Context, v *vault.Vault) error {
	return l.change(ctx, v, func(r *vaultv1.Lease, _ uint64) (bool, error) {
		if !isHeld(r) {
			r.Reset()
		}
		return true, nil
	})
}

// IsHeld reports whether anyone has the lease, according to this gateway's copy of the vault.
func (l Lease) IsHeld(v *vault.Vault) bool {
	r := &vaultv1.Lease{}
	return proto.Unmarshal(v.Get(string(l)).Value, r) == nil && isHeld(r)
}

// Revision returns a number that changes with every write of the lease.
func (l Lease) Revision(v *vault.Vault) uint64 { return v.Get(string(l)).Revision }

// change writes the record if f returns true.
func (l Lease) change(ctx context.Context, v *vault.Vault, f func(r *vaultv1.Lease, revision uint64) (bool, error)) error {
	for try := range vault.Tries {
		e, err := v.Fetch(ctx, string(l))
		if err != nil {
			return err
		}
		r := &vaultv1.Lease{}
		if err := proto.Unmarshal(e.Value, r); err != nil {
			r.Reset() // a corrupt lease is free
		}
		if write, err := f(r, e.Revision); err != nil || !write {
			return err
		}
		value, err := proto.Marshal(r)
		if err != nil {
			return err
		}
		if _, err := v.Put(ctx, string(l), value, e.Revision); !errors.Is(err, vault.ErrConflict) {
			return err
		}
		vault.ConflictBackoff.Wait(ctx, try)
	}
	return fmt.Errorf("%w: %s: too many write conflicts", vault.ErrRetry, l)
}
