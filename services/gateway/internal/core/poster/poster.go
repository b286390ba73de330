// Package poster implements open joining. It admits those who redeem the poster's code, up to its cap.
package poster

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Options holds the dependencies of an Admission.
type Options struct {
	GuestPins int // maximum number of software pins
	Now       func() fact.UnixMilli
	Barrier   *commit.Barrier
	Roster    *commit.FencedWriter
	Vault     *vault.Vault
}

// Admission is one gateway's view of the poster and its places.
type Admission struct {
	Options

	places *places
	turn   chan struct{} // holds a token while a join takes a place, so that only joins at different gateways can conflict
}

// New returns an Admission.
func New(o Options) *Admission {
	return &Admission{Options: o, places: newPlaces(), turn: make(chan struct{}, 1)}
}

// Status is the state of open joining.
type Status struct {
	On       bool // the poster is neither revoked nor paused. It may be full
	Restored bool // a restore has paused the poster
	Closed   bool // the Games have closed
	Joined   int
	Cap      int
	Room     int // how many more people --guest-pins allows
}

// Status returns the state of open joining from this gateway's memory.
func (a *Admission) Status(ctx context.Context) (Status, error) {
	_, s, err := a.Read(ctx)
	return s, err
}

// Read returns the poster and its status, and brings a.places up to date.
func (a *Admission) Read(ctx context.Context) (codestore.Poster, Status, error) {
	if err := a.Vault.Ready(); err != nil {
		return codestore.Poster{}, Status{}, rpcerr.FromVault(err)
	}
	p, err := codestore.GetPoster(a.Vault)
	if err != nil {
		return p, Status{}, err
	}
	open := p.Code != "" && !p.Paused
	s := Status{On: open && p.Epoch == a.Vault.Epoch, Restored: open && p.Epoch != a.Vault.Epoch, Cap: p.Cap}
	a.places.follow(a.Vault)
	err = a.Barrier.Check(ctx, func(r kv.Reader) error {
		s.Joined, s.Room = a.places.settle(r), invitation.GuestPinsLeft(r, a.Vault, a.GuestPins)
		s.Closed = invitation.CheckOpen(r, a.Now()) != nil
		return nil
	})
	return p, s, err
}
