package desk

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// joinTime is longer than any call of Redeem. A claim that is older, and whose wearer is not in the log, was abandoned.
const joinTime = time.Minute

// ReissueInvitation implements InvitationService.
func (h *Handler) ReissueInvitation(ctx context.Context, req *gatewayv1.ReissueInvitationRequest) (*gatewayv1.ReissueInvitationResponse, error) {
	id, err := h.catchUpFor(ctx, req.GetId())
	if err != nil {
		return nil, err
	}
	i, err := invitationstore.Get(h.Vault, id)
	if err != nil {
		return nil, invitationError(err)
	}
	operator, token, now := gate.CallerOf(ctx).Operator.Name, codestore.TokenOf(gate.CallerOf(ctx).Operator), h.Now()
	var joined bool
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		if joined = hasJoined(r, i); joined {
			return nil
		}
		return invitation.CheckOpen(r, now)
	}); err != nil {
		return nil, err
	}
	b := gatewayv1.ReissueInvitationResponse_builder{Kind: gatewayv1.CodeKind_CODE_KIND_JOIN}
	switch {
	case joined:
		desk := codestore.Code{Kind: codestore.CodePair, Wearer: i.Wearer, Operator: operator, Token: token, Made: now, Ends: now.Add(auth.DeskCodeLife)}
		b.Kind, b.ExpiresMs = gatewayv1.CodeKind_CODE_KIND_DESK, int64(desk.Ends)
		b.Code, err = codestore.Create(ctx, h.Vault, desk)
	case now < i.Claimed.Add(joinTime):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"invitation: someone is joining with it right now: try again in a minute")
	default:
		b.Code, err = invitationstore.Reissue(ctx, h.Vault, i, operator, token, now)
	}
	if err != nil {
		return nil, invitationError(err)
	}
	h.Logger.Info("an operator reissued an invitation", "operator", operator, "recovery", joined)
	return b.Build(), nil
}

// RevokeInvitation implements InvitationService.
func (h *Handler) RevokeInvitation(ctx context.Context, req *gatewayv1.RevokeInvitationRequest) (*gatewayv1.RevokeInvitationResponse, error) {
	id, err := h.catchUpFor(ctx, req.GetId())
	if err != nil {
		return nil, err
	}
	if err := h.dropAbandonedClaim(ctx, id); err != nil {
		return nil, err
	}
	if i, _ := invitationstore.Get(h.Vault, id); i.Wearer != (fact.WearerID{}) { // the revocation reports any error
		if err := h.Disown(ctx, i.Wearer); err != nil {
			return nil, err
		}
	}
	already, err := invitationstore.Revoke(ctx, h.Vault, id, h.Now(), badgestore.HandOver)
	if err != nil {
		return nil, invitationError(err)
	}
	h.Logger.Info("an operator revoked an invitation", "operator", gate.CallerOf(ctx).Operator.Name)
	return gatewayv1.RevokeInvitationResponse_builder{Already: already}.Build(), nil
}

// dropAbandonedClaim keeps a revocation from handing the invitation's badges to a wearer who will never exist.
func (h *Handler) dropAbandonedClaim(ctx context.Context, id vault.InvitationID) error {
	i, _ := invitationstore.Get(h.Vault, id) // the revocation reports any error
	if i.Wearer == (fact.WearerID{}) || h.Now() < i.Claimed.Add(joinTime) {
		return nil
	}
	var joined bool
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { joined = hasJoined(r, i); return nil }); err != nil || joined {
		return err
	}
	if err := invitationstore.DropClaim(ctx, h.Vault, i); !errors.Is(err, vault.ErrEnded) {
		return rpcerr.FromVault(err)
	}
	return nil
}

// catchUpFor parses an invitation's id, and catches up with the other gateways.
func (h *Handler) catchUpFor(ctx context.Context, text string) (id vault.InvitationID, err error) {
	if err := id.UnmarshalText([]byte(text)); err != nil {
		return id, serve.Malformed("id", err)
	}
	return id, h.catchUp(ctx)
}

// catchUp waits until this gateway has seen every invitation and join that was confirmed before the call.
func (h *Handler) catchUp(ctx context.Context) error {
	if err := h.Barrier.CatchUp(ctx); err != nil {
		return rpcerr.Unavailable(err)
	}
	return rpcerr.FromVault(h.Vault.CatchUp(ctx))
}

func hasJoined(r kv.Reader, i invitationstore.Invitation) bool {
	return i.Wearer != fact.WearerID{} && gateway.Known(r, i.Wearer) == nil
}

// invitationError converts an error from an operation on one invitation.
func invitationError(err error) error {
	switch {
	case errors.Is(err, vault.ErrEnded):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT,
			"invitation: revoked or erased: to let this person join, create a walk-in invitation")
	case errors.Is(err, vault.ErrNone):
		return serve.Malformed("id", errors.New("no such invitation: search for the attendee again"))
	}
	return rpcerr.FromVault(err)
}
