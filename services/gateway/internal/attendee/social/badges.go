package social

import (
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/badges"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// These calls do not wait for a young session. A badge grants no access, and its owner must be able to stop a lost badge at once.

// ListMyBadges implements BadgeService.
func (h *Handler) ListMyBadges(ctx context.Context, _ *gatewayv1.ListMyBadgesRequest) (*gatewayv1.MyBadges, error) {
	w, err := h.liveWearer(ctx)
	if err != nil {
		return nil, err
	}
	return h.badgesOf(w), nil
}

// ClaimBadge implements BadgeService.
func (h *Handler) ClaimBadge(ctx context.Context, req *gatewayv1.ClaimBadgeRequest) (*gatewayv1.MyBadges, error) {
	id, err := badges.ParseID("id", req.GetId())
	if err != nil {
		return nil, err
	}
	if err := badges.CheckOpen(ctx, h.Barrier, h.Now()); err != nil {
		return nil, err
	}
	w, err := h.liveWearer(ctx)
	if err != nil {
		return nil, err
	}
	if err := badgestore.Claim(ctx, h.Vault, id, w, h.Now()); err != nil {
		return nil, badges.Error(err)
	}
	return h.badgesOf(w), nil
}

// CreateMyBadge implements BadgeService.
func (h *Handler) CreateMyBadge(ctx context.Context, _ *gatewayv1.CreateMyBadgeRequest) (*gatewayv1.MyBadges, error) {
	if err := badges.CheckOpen(ctx, h.Barrier, h.Now()); err != nil {
		return nil, err
	}
	w, err := h.liveWearer(ctx)
	if err != nil {
		return nil, err
	}
	created, err := badgestore.CreateOwn(ctx, h.Vault, w, h.Now())
	if errors.Is(err, vault.ErrEnded) {
		return nil, rpcerr.FromVault(err)
	} else if err != nil {
		return nil, badges.Error(err)
	}
	own := h.badgesOf(w)
	own.SetCreated(created.ID.String())
	return own, nil
}

// DisableMyBadge implements BadgeService.
func (h *Handler) DisableMyBadge(ctx context.Context, req *gatewayv1.DisableMyBadgeRequest) (*gatewayv1.MyBadges, error) {
	id, err := badges.ParseID("id", req.GetId())
	if err != nil {
		return nil, err
	}
	w, err := h.liveWearer(ctx)
	if err != nil {
		return nil, err
	}
	if err := badgestore.Disable(ctx, h.Vault, id, w, h.Now()); err != nil {
		return nil, badges.Error(err)
	}
	return h.badgesOf(w), nil
}

// liveWearer returns the caller, unless the session has ended. A gateway that knows the session also knows the wearer's
// invitation, and so its badges.
func (h *Handler) liveWearer(ctx context.Context) (fact.WearerID, error) {
	t := gate.CallerOf(ctx).Token
	_, err := sessionstore.Find(ctx, h.Vault, t.Session)
	return t.Wearer, rpcerr.FromVault(err)
}

func (h *Handler) badgesOf(w fact.WearerID) *gatewayv1.MyBadges {
	var own gatewayv1.MyBadges_builder
	for _, b := range badgestore.Of(h.Vault, w) {
		own.Badges = append(own.Badges, badges.Proto(b))
	}
	return own.Build()
}
