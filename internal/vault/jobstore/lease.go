// Package jobstore lets one holder at a time do a piece of long work, and shows its progress to every gateway. A lease expires by the wall
// clock, so the gateways' clocks must agree to within a few seconds.
package jobstore

import (
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A Lease is the key of a record without a kind, which is not encrypted, backed up or cleared. Every record is a [vaultv1.Job]. Without
// progress, that has the same encoding as the [vaultv1.Lease] that earlier releases store for Mail and Import.
type Lease string

// The leases.
const (
	Audit        Lease = "audit-job"
	Finish       Lease = "finish-job"
	AttendeeMail Lease = "attendee-mail-job"
	Mail         Lease = "mail-lease"
	Import       Lease = "import-lease"
)

// The reasons why a lease was not acquired.
var (
	ErrBusy     = errors.New("another holder has the lease")
	ErrOutdated = errors.New("the lease has changed")
)

// Acquire acquires or renews the lease. It fails with ErrBusy, and may fail with [vault.ErrRetry].
func (l Lease) Acquire(ctx context.Context, v *vault.Vault, holder string, lasts time.Duration) error {
	_, err := l.change(ctx, v, func(r *vaultv1.Job, _ uint64) (*vaultv1.Job, error) { return acquire(r, holder, lasts) })
	return err
}

// AcquireAt is like Acquire, but a new holder also fails with ErrOutdated unless the lease still has the given revision.
func (l Lease) AcquireAt(ctx context.Context, v *vault.Vault, holder string, lasts time.Duration, revision uint64) error {
	_, err := l.change(ctx, v, func(r *vaultv1.Job, current uint64) (*vaultv1.Job, error) {
		if r.GetClaim() != holder && current != revision {
			return nil, ErrOutdated
		}
		return acquire(r, holder, lasts)
	})
	return err
}

func acquire(r *vaultv1.Job, holder string, lasts time.Duration) (*vaultv1.Job, error) {
	if r.GetClaim() != holder && isHeld(r) {
		return nil, ErrBusy
	}
	return vaultv1.Job_builder{Claim: holder, Until: time.Now().Add(lasts).UnixMilli()}.Build(), nil
}

// Release releases the lease, if the holder has it. The holder can still renew it until someone else acquires or outdates it.
func (l Lease) Release(ctx context.Context, v *vault.Vault, holder string) error {
	_, err := l.change(ctx, v, func(r *vaultv1.Job, _ uint64) (*vaultv1.Job, error) {
		if r.GetClaim() != holder {
			return nil, nil
		}
		r.SetUntil(0)
		return r, nil
	})
	return err
}

// Outdate changes the lease's revision, and forgets a holder whose lease has ended.
func (l Lease) Outdate(ctx context.Context, v *vault.Vault) error {
	_, err := l.change(ctx, v, func(r *vaultv1.Job, _ uint64) (*vaultv1.Job, error) {
		if !isHeld(r) {
			r.Reset()
		}
		return r, nil
	})
	return err
}

// IsHeld reports whether anyone has the lease, according to this gateway's copy of the vault.
func (l Lease) IsHeld(v *vault.Vault) bool { return isHeld(decode(v.Get(string(l)))) }

// Progress reads the holder's progress from this gateway's copy of the vault.
func (l Lease) Progress(v *vault.Vault) (done, total uint64, running bool) {
	r := decode(v.Get(string(l)))
	return r.GetDone(), r.GetTotal(), isHeld(r)
}

// Revision returns a number that changes with every write of the lease.
func (l Lease) Revision(v *vault.Vault) uint64 { return v.Get(string(l)).Revision }

func isHeld(r *vaultv1.Job) bool { return vault.Unexpired(r.GetUntil()) }

func decode(e vault.Entry) *vaultv1.Job {
	r := &vaultv1.Job{}
	if proto.Unmarshal(e.Value, r) != nil {
		r.Reset() // a corrupt lease is free
	}
	return r
}

// change writes the record that f returns, unless that is nil.
func (l Lease) change(ctx context.Context, v *vault.Vault, f func(r *vaultv1.Job, revision uint64) (*vaultv1.Job, error)) (uint64, error) {
	return v.Modify(ctx, vault.WithBackoff, string(l), func(e vault.Entry) ([]byte, error) {
		r, err := f(decode(e), e.Revision)
		if r == nil {
			return nil, err
		}
		return proto.Marshal(r)
	})
}
