package desk

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// maxListed limits the accounts or complaints in one response.
const maxListed = 50

// GetModeration implements ModerationService. An erased account has no name, restriction or history.
func (h *Handler) GetModeration(ctx context.Context, req *gatewayv1.GetModerationRequest) (*gatewayv1.Moderation, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { _, err := gateway.Find(r, w); return err }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return h.account(w)
}

// RestrictAccount implements ModerationService. It only records the restriction: [profile.Stored] enforces it when a card is read, and
// [gateway.Admission] enforces a suspension when a half is delivered.
func (h *Handler) RestrictAccount(ctx context.Context, req *gatewayv1.RestrictAccountRequest) (*gatewayv1.Moderation, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	restriction, known := profile.Restrictions[req.GetRestriction()]
	if !known {
		return nil, serve.Malformed("restriction",
			fmt.Errorf("%v: want RESTRICTION_NONE, RESTRICTION_HIDDEN or RESTRICTION_SUSPENDED", req.GetRestriction()))
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, w) }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	operator := gate.CallerOf(ctx).Operator.Name
	err = restrictionstore.Set(ctx, h.Vault, w, restrictionstore.Change{Restriction: restriction, Operator: operator, At: h.Now()})
	if err != nil {
		return nil, rpcerr.FromOtherWearer(err)
	}
	h.Logger.Info("set an account's restriction", "restriction", restriction, "operator", operator)
	return h.account(w)
}

// account describes a wearer to the help desk. A corrupt card counts as empty, so that the account can still be restricted.
func (h *Handler) account(w fact.WearerID) (*gatewayv1.Moderation, error) {
	own, err := profile.Unmoderated(h.Vault, w)
	if errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	public, m := card.InPublic(own), profile.Moderation(h.Vault, w)
	m.SetName(public.GetName())
	m.SetOrganisation(public.GetOrganisation())
	m.SetErased(h.Vault.Roster.Erased(w))
	return m, nil
}
