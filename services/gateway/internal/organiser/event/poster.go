package event

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/poster"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxCap = 100_000

// GetPoster implements PosterService.
func (h *Handler) GetPoster(ctx context.Context, _ *gatewayv1.GetPosterRequest) (*gatewayv1.Poster, error) {
	p, s, err := h.Poster.Read(ctx)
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
	p, s, err := h.Poster.Read(ctx)
	if err != nil {
		return nil, err
	}
	if p.Version != req.GetVersion() {
		return nil, errStalePoster()
	}
	if p.Cap = cmp.Or(int(req.GetCap()), p.Cap); p.Cap < 1 || p.Cap > maxCap {
		return nil, serve.ErrorTelling(map[string]string{"field": "cap"}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
			"cap: want a number from 1 to %d", maxCap)
	}
	p.By, p.At = gate.CallerOf(ctx).Operator.Name, h.Now()
	if err := h.changePoster(ctx, &p, s, req.GetAction()); err != nil {
		return nil, err
	}
	if err := codestore.PutPoster(ctx, h.Vault, p); errors.Is(err, settingstore.ErrStale) {
		return nil, errStalePoster()
	} else if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	h.Logger.Info("an organiser changed open joining", "operator", p.By, "action", req.GetAction(), "cap", p.Cap)
	return h.GetPoster(ctx, nil)
}

// changePoster changes p as the action says. A revocation takes effect before p is stored.
func (h *Handler) changePoster(ctx context.Context, p *codestore.Poster, s poster.Status, action gatewayv1.PosterAction) error {
	switch action {
	case gatewayv1.PosterAction_POSTER_ACTION_UNSPECIFIED:
	case gatewayv1.PosterAction_POSTER_ACTION_OPEN:
		if s.Closed {
			return poster.ErrClosed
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

func errStalePoster() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "version: someone else has changed the poster: review it and try again")
}
