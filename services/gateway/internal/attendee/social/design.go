package social

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// GetDesign implements CollectionService.
func (h *Handler) GetDesign(ctx context.Context, _ *gatewayv1.GetDesignRequest) (*gatewayv1.MyDesign, error) {
	t := gate.CallerOf(ctx).Token
	// A move clears the design before it opens the session, so a gateway that knows the session cannot show the earlier design.
	if _, err := sessionstore.Find(ctx, h.Vault, t.Session); errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	return h.myDesign(t.Wearer)
}

func (h *Handler) myDesign(w fact.WearerID) (*gatewayv1.MyDesign, error) {
	stored, err := profile.StoredDesign(h.Vault, w)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	design := profile.DesignToProto(profile.DesignFromProto(stored).Complete(w.String()))
	return gatewayv1.MyDesign_builder{Design: design, Chosen: stored != nil, PrintOnBadge: designstore.PrintOnBadge(h.Vault, w)}.Build(), nil
}

// SetDesign implements CollectionService.
func (h *Handler) SetDesign(ctx context.Context, req *gatewayv1.SetDesignRequest) (*gatewayv1.MyDesign, error) {
	w := gate.CallerOf(ctx).Token.Wearer
	if req.HasDesign() || !req.HasPrintOnBadge() {
		if err := h.replace(ctx, w, profile.DesignFromProto(req.GetDesign())); err != nil {
			return nil, err
		}
	}
	if req.HasPrintOnBadge() {
		if err := designstore.SetPrintOnBadge(ctx, h.Vault, w, req.GetPrintOnBadge()); err != nil {
			return nil, rpcerr.FromVault(err)
		}
	} else if err := h.Choices.TakeOff(ctx, w); err != nil { // a worn pin would hide the new design
		return nil, err
	}
	return h.myDesign(w)
}

func (h *Handler) replace(ctx context.Context, w fact.WearerID, wanted enamel.Design) error {
	if err := wanted.Validate(); err != nil {
		return serve.Malformed("design", err)
	}
	if err := h.requireEarned(ctx, w, wanted); err != nil {
		return err
	}
	return profile.StoreDesign(ctx, h.Vault, w, profile.DesignToProto(wanted.Complete(w.String())))
}

// requireEarned reads the awards at the end of the log, because one may have been earned or revoked a moment ago.
func (h *Handler) requireEarned(ctx context.Context, w fact.WearerID, d enamel.Design) error {
	if d.Background == "" && d.Ribbon == "" {
		return nil
	}
	head, err := h.Log.Head(ctx)
	if err != nil {
		return rpcerr.Unavailable(err)
	}
	awards, err := h.Awards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: w.String(), MinSeq: uint64(head.Last)}.Build())
	if err != nil {
		return err
	}
	switch earned := profile.EarnedPart(d, awards); {
	case earned.Background != d.Background:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_EARNED,
			"design.background: %.80q: not unlocked: choose a background from GetAwards, or none", d.Background)
	case earned.Ribbon != d.Ribbon:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_EARNED,
			"design.ribbon: %.80q: the wearer does not have this medal: choose a medal from GetAwards, or none", d.Ribbon)
	}
	return nil
}
