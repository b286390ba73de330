// Package posterapi implements open joining: PosterService, with which an organiser controls the poster, and the admission of those who
// redeem its code.
package posterapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/commit"
	"pinfold/services/gateway/internal/invitationapi"
	"pinfold/services/gateway/internal/rpcerr"
	"pinfold/services/gateway/internal/sessionapi"
)

const maxCap = 100_000

// Options holds the dependencies of a Handler.
type Options struct {
	PublicURL string
	GuestPins int // maximum number of software pins
	Now       func() fact.UnixMilli
	Logger    *slog.Logger
	Barrier   *commit.Barrier
	Roster    *commit.FencedWriter
	Vault     *vault.Vault
}

// Handler implements PosterService.
type Handler struct {
	gatewayv1.UnsafePosterServiceServer
	Options

	places *places
	turn   chan struct{} // holds a token while a join takes a place, so that only joins at different gateways can conflict
}

// New returns a Handler.
func New(o Options) *Handler {
	return &Handler{Options: o, places: newPlaces(), turn: make(chan struct{}, 1)}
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
func (h *Handler) Status(ctx context.Context) (Status, error) {
	_, s, err := h.read(ctx)
	return s, err
}

// read returns the poster and its status, and brings h.places up to date.
func (h *Handler) read(ctx context.Context) (codestore.Poster, Status, error) {
	if err := h.Vault.Ready(); err != nil {
		return codestore.Poster{}, Status{}, rpcerr.FromVault(err)
	}
	p, err := codestore.GetPoster(h.Vault)
	if err != nil {
		return p, Status{}, err
	}
	open := p.Code != "" && !p.Paused
	s := Status{On: open && p.Epoch == h.Vault.Epoch, Restored: open && p.Epoch != h.Vault.Epoch, Cap: p.Cap}
	h.places.follow(h.Vault)
	err = h.Barrier.Check(ctx, func(r kv.Reader) error {
		s.Joined, s.Room = h.places.settle(r), sessionapi.GuestPinsLeft(r, h.Vault, h.GuestPins)
		s.Closed = invitationapi.CheckOpen(r, h.Now()) != nil
		return nil
	})
	return p, s, err
}

// GetPoster implements PosterService.
func (h *Handler) GetPoster(ctx context.Context, _ *gatewayv1.GetPosterRequest) (*gatewayv1.Poster, error) {
	p, s, err := h.read(ctx)
	if err != nil {
		return nil, err
	}
	b := gatewayv1.Poster_builder{
		Version: p.Version, Code: p.Code, Cap: uint32(s.Cap), Joined: uint32(s.Joined), GuestPins: uint32(h.GuestPins), Room: uint32(s.Room),
		Closed: s.Closed,
	}
	switch {
	case p.Code == "":
		b.State = gatewayv1.PosterState_POSTER_STATE_OFF
	case s.On:
		b.State = gatewayv1.PosterState_POSTER_STATE_ON
	case s.Restored:
		b.State = gatewayv1.PosterState_POSTER_STATE_RESTORED
	default:
		b.State = gatewayv1.PosterState_POSTER_STATE_PAUSED
	}
	if p.Code != "" && h.PublicURL != "" {
		b.Link = h.PublicURL + "/#pin=" + p.Code
	}
	return b.Build(), nil
}

// SetPoster implements PosterService.
func (h *Handler) SetPoster(ctx context.Context, req *gatewayv1.SetPosterRequest) (*gatewayv1.Poster, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	p, s, err := h.read(ctx)
	if err != nil {
		return nil, err
	}
	if p.Version != req.GetVersion() {
		return nil, errStale()
	}
	if p.Cap = cmp.Or(int(req.GetCap()), p.Cap); p.Cap < 1 || p.Cap > maxCap {
		return nil, serve.ErrorTelling(map[string]string{"field": "cap"}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
			"cap: want a number from 1 to %d", maxCap)
	}
	p.By, p.At = gate.CallerOf(ctx).Operator.Name, h.Now()
	if err := h.apply(ctx, &p, s, req.GetAction()); err != nil {
		return nil, err
	}
	if err := codestore.PutPoster(ctx, h.Vault, p); errors.Is(err, settingstore.ErrStale) {
		return nil, errStale()
	} else if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	h.Logger.Info("an organiser changed open joining", "operator", p.By, "action", req.GetAction(), "cap", p.Cap)
	return h.GetPoster(ctx, nil)
}

// apply changes p as the action says. A revocation takes effect before p is stored.
func (h *Handler) apply(ctx context.Context, p *codestore.Poster, s Status, action gatewayv1.PosterAction) error {
	switch action {
	case gatewayv1.PosterAction_POSTER_ACTION_UNSPECIFIED:
	case gatewayv1.PosterAction_POSTER_ACTION_OPEN:
		if s.Closed {
			return errClosed()
		}
		p.Code, p.Paused, p.Epoch = cmp.Or(p.Code, codestore.NewText()), false, h.Vault.Epoch
	case gatewayv1.PosterAction_POSTER_ACTION_PAUSE:
		p.Paused = true
	case gatewayv1.PosterAction_POSTER_ACTION_REVOKE:
		if code := p.Code; code != "" {
			p.Code = ""
			return rpcerr.FromVault(codestore.RevokePoster(ctx, h.Vault, code, p.At))
		}
	default:
		return serve.Malformed("action", fmt.Errorf("%v: unknown action", action))
	}
	return nil
}

func errStale() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "version: someone else has changed the poster: review it and try again")
}
