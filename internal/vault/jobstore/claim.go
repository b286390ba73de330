package jobstore

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	renewEvery = time.Second
	claimLife  = 15 * time.Second
)

// Claim holds a lease for one run of a job. It expires unless [Claim.Hold] renews it.
type Claim struct {
	lease       Lease
	vault       *vault.Vault
	id          string
	done, total atomic.Uint64
}

// Claim acquires the lease for a new holder, and waits until this gateway shows that. It fails like [Lease.Acquire].
func (l Lease) Claim(ctx context.Context, v *vault.Vault) (*Claim, error) {
	c := &Claim{lease: l, vault: v, id: rand.Text()}
	return c, c.change(ctx, func(r *vaultv1.Job, _ uint64) (*vaultv1.Job, error) { return acquire(r, c.id, claimLife) })
}

// Report sets the progress that the next renewal stores.
func (c *Claim) Report(done, total uint64) {
	c.total.Store(total)
	c.done.Store(done)
}

// Hold renews the claim while work runs, and then releases it. If the claim expires and another gateway takes over, work's context ends.
func (c *Claim) Hold(ctx context.Context, work func(context.Context) error) error {
	defer c.Release(ctx)
	ctx, cancel := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for retry.Sleep(ctx, renewEvery) {
			if errors.Is(c.write(ctx, time.Now().Add(claimLife).UnixMilli()), ErrBusy) {
				cancel()
			}
		}
	}()
	defer func() { cancel(); <-stopped }()
	return work(ctx)
}

// Release ends the claim, even if the context has ended. If that fails, the claim expires.
func (c *Claim) Release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*renewEvery)
	defer cancel()
	_ = c.write(ctx, 0)
}

// write stores the expiry and the progress. It fails with ErrBusy if anyone else has acquired the lease since, even if they released it.
func (c *Claim) write(ctx context.Context, until int64) error {
	return c.change(ctx, func(r *vaultv1.Job, _ uint64) (*vaultv1.Job, error) {
		if r.GetClaim() != c.id {
			return nil, ErrBusy
		}
		return vaultv1.Job_builder{Claim: c.id, Until: until, Done: c.done.Load(), Total: c.total.Load()}.Build(), nil
	})
}

func (c *Claim) change(ctx context.Context, f func(*vaultv1.Job, uint64) (*vaultv1.Job, error)) error {
	revision, err := c.lease.change(ctx, c.vault, f)
	if err != nil {
		return err
	}
	return c.vault.Await(ctx, revision)
}
