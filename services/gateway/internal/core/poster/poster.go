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

// Options holds the dependencies of a Door.
type Options struct {
	GuestPins int // maximum number of software pins
	Now       func() fact.UnixMilli
	Barrier   *commit.Barrier
	Roster    *commit.FencedWriter
	Vault     *vault.Vault
}

// Door is one gateway's admission by poster.
type Door struct {
	Options

	places *places
	turn   chan struct{} // holds a token while a join takes a place, so that only joins at different gateways can conflict
}

// New returns a Door.
func New(o Options) *Door {
	return &Door{Options: o, places: newPlaces(), turn: make(chan struct{}, 1)}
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
func (d *Door) Status(ctx context.Context) (Status, error) {
	_, s, err := d.Read(ctx)
	return s, err
}

// Read returns the poster and its status, and brings d.places up to date.
func (d *Door) Read(ctx context.Context) (codestore.Poster, Status, error) {
	if err := d.Vault.Ready(); err != nil {
		return codestore.Poster{}, Status{}, rpcerr.FromVault(err)
	}
	p, err := codestore.GetPoster(d.Vault)
	if err != nil {
		return p, Status{}, err
	}
	open := p.Code != "" && !p.Paused
	s := Status{On: open && p.Epoch == d.Vault.Epoch, Restored: open && p.Epoch != d.Vault.Epoch, Cap: p.Cap}
	d.places.follow(d.Vault)
	err = d.Barrier.Check(ctx, func(r kv.Reader) error {
		s.Joined, s.Room = d.places.settle(r), invitation.GuestPinsLeft(r, d.Vault, d.GuestPins)
		s.Closed = invitation.CheckOpen(r, d.Now()) != nil
		return nil
	})
	return p, s, err
}
