package desk

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/badges"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// FindBadges implements BadgeService.
func (h *Handler) FindBadges(ctx context.Context, req *gatewayv1.FindBadgesRequest) (*gatewayv1.FindBadgesResponse, error) {
	if (req.GetId() == "") == (req.GetInvitation() == "" && req.GetWearer() == "") {
		return nil, serve.Malformed("id", errors.New("want exactly one of invitation, wearer and id"))
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	found, err := h.findBadges(ctx, req)
	if err != nil {
		return nil, err
	}
	var r gatewayv1.FindBadgesResponse_builder
	for _, b := range found {
		one, err := h.describeBadge(ctx, b)
		if err != nil {
			return nil, err
		}
		r.Badges = append(r.Badges, one)
	}
	return r.Build(), nil
}

func (h *Handler) findBadges(ctx context.Context, req *gatewayv1.FindBadgesRequest) ([]badgestore.Badge, error) {
	if req.GetId() == "" {
		invitation, wearer, err := parseOwner(req.GetInvitation(), req.GetWearer())
		if err != nil {
			return nil, err
		}
		if req.GetWearer() != "" {
			return badgestore.Of(h.Vault, wearer), nil
		}
		enabled, _ := badgestore.OfInvitation(h.Vault, invitation)
		return enabled, nil
	}
	id, err := badges.ParseID("id", req.GetId())
	if err != nil {
		return nil, err
	}
	b, err := badgestore.Find(ctx, h.Vault, id)
	if errors.Is(err, vault.ErrNone) || errors.Is(err, vault.ErrEnded) {
		return nil, nil
	}
	return []badgestore.Badge{b}, rpcerr.FromVault(err)
}

// describeBadge omits an owner whose join has not reached the log.
func (h *Handler) describeBadge(ctx context.Context, b badgestore.Badge) (*gatewayv1.Badge, error) {
	joined, err := badges.HasJoined(ctx, h.Barrier, b.Wearer)
	if !joined && b.Invitation != (vault.InvitationID{}) {
		b.Wearer = fact.WearerID{}
	}
	return badges.Proto(b), err
}

// IssueBadge implements BadgeService.
func (h *Handler) IssueBadge(ctx context.Context, req *gatewayv1.IssueBadgeRequest) (*gatewayv1.Badge, error) {
	invitation, wearer, err := parseOwner(req.GetInvitation(), req.GetWearer())
	if err != nil {
		return nil, err
	}
	if err := badges.CheckOpen(ctx, h.Barrier, h.Now()); err != nil {
		return nil, err
	}
	if req.GetWearer() != "" {
		if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, wearer) }); err != nil {
			return nil, rpcerr.FromRefusal(err)
		}
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	issued, err := badgestore.Issue(ctx, h.Vault, invitation, wearer, h.Now())
	switch {
	case errors.Is(err, vault.ErrNone):
		return nil, serve.Malformed("invitation", errors.New("no such invitation: search for the attendee again"))
	case errors.Is(err, codestore.ErrCancelled):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_INVITATION_CANCELLED,
			"badge: the invitation is cancelled: if the ticket is valid, reissue the invitation first")
	case errors.Is(err, vault.ErrEnded):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT,
			"badge: its owner was erased or the invitation was revoked: create a walk-in invitation, or issue a blank badge")
	case err != nil:
		return nil, badges.Error(err)
	}
	h.Logger.Info("an operator issued a badge", "operator", gate.CallerOf(ctx).Operator.Name, "blank", issued.Blank())
	return h.describeBadge(ctx, issued)
}

// DisableBadge implements BadgeService.
func (h *Handler) DisableBadge(ctx context.Context, req *gatewayv1.DisableBadgeRequest) (*gatewayv1.DisableBadgeResponse, error) {
	id, err := badges.ParseID("id", req.GetId())
	if err != nil {
		return nil, err
	}
	if err := badgestore.Disable(ctx, h.Vault, id, fact.WearerID{}, h.Now()); err != nil {
		return nil, badges.Error(err)
	}
	h.Logger.Info("an operator disabled a badge", "operator", gate.CallerOf(ctx).Operator.Name)
	return &gatewayv1.DisableBadgeResponse{}, nil
}

// parseOwner accepts an invitation, a wearer or neither.
func parseOwner(invitationText, wearerText string) (invitation vault.InvitationID, wearer fact.WearerID, err error) {
	switch {
	case wearerText == "":
		invitation, err = badges.ParseInvitation("invitation", invitationText)
	case invitationText == "":
		wearer, err = serve.Wearer("wearer", wearerText)
	default:
		err = serve.Malformed("wearer", errors.New("want an invitation or a wearer, but not both"))
	}
	return invitation, wearer, err
}
