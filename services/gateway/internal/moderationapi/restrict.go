// Package moderationapi lets the help desk find, hide and suspend accounts, and stores attendees' complaints.
//
// This package records which accounts are hidden or suspended, but does not enforce those restrictions. The function cardapi.Stored
// enforces them when a card is read, and gateway.Admission enforces suspensions when a half is delivered.
package moderationapi

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/cardapi"
	"pinfold/services/gateway/internal/commit"
	"pinfold/services/gateway/internal/rpcerr"
)

// maxListed limits the accounts or complaints in one response.
const maxListed = 50

// Options holds the dependencies of a Handler.
type Options struct {
	Now      func() fact.UnixMilli
	Logger   *slog.Logger
	Log      eventlog.Log
	Barrier  *commit.Barrier
	Requests tapv1.RequestServiceClient
	Vault    *vault.Vault
}

// Handler implements ModerationService.
type Handler struct {
	gatewayv1.UnsafeModerationServiceServer
	Options
}

// New returns a Handler.
func New(o Options) *Handler { return &Handler{Options: o} }

var restrictions = map[gatewayv1.Restriction]vault.Restriction{
	gatewayv1.Restriction_RESTRICTION_NONE:      vault.Unrestricted,
	gatewayv1.Restriction_RESTRICTION_HIDDEN:    vault.Hidden,
	gatewayv1.Restriction_RESTRICTION_SUSPENDED: vault.Suspended,
}

// RestrictionOf converts a stored restriction to the API's value.
func RestrictionOf(r vault.Restriction) gatewayv1.Restriction {
	for value, stored := range restrictions {
		if stored == r {
			return value
		}
	}
	return gatewayv1.Restriction_RESTRICTION_UNSPECIFIED
}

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

// RestrictAccount implements ModerationService.
func (h *Handler) RestrictAccount(ctx context.Context, req *gatewayv1.RestrictAccountRequest) (*gatewayv1.Moderation, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	restriction, known := restrictions[req.GetRestriction()]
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
		return nil, fromVault(err)
	}
	h.Logger.Info("set an account's restriction", "restriction", restriction, "operator", operator)
	return h.account(w)
}

// account describes a wearer to the help desk. A corrupt card counts as empty, so that the account can still be restricted.
func (h *Handler) account(w fact.WearerID) (*gatewayv1.Moderation, error) {
	own, err := cardapi.Unmoderated(h.Vault, w)
	if errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	public, m := card.InPublic(own), h.OwnRestriction(w)
	m.SetName(public.GetName())
	m.SetOrganisation(public.GetOrganisation())
	m.SetErased(h.Vault.Roster.Erased(w))
	return m, nil
}

// OwnRestriction returns a wearer's restriction and its history, for their export.
func (h *Handler) OwnRestriction(w fact.WearerID) *gatewayv1.Moderation {
	b := gatewayv1.Moderation_builder{Wearer: w.String(), Restriction: RestrictionOf(restrictionstore.Get(h.Vault, w))}
	for _, c := range restrictionstore.History(h.Vault, w) {
		change := gatewayv1.RestrictionChange_builder{Restriction: RestrictionOf(c.Restriction), Operator: c.Operator, TimeMs: int64(c.At)}
		b.History = append(b.History, change.Build())
	}
	return b.Build()
}

// fromVault converts the error of a write that concerns another wearer than the caller.
func fromVault(err error) error {
	if errors.Is(err, vault.ErrEnded) {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_RETIRED_PIN, "wearer: erased, or the event's personal data was destroyed")
	}
	return rpcerr.FromVault(err)
}
