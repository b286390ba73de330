package trade

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// A parting is a command by which a wearer would lose a copy.
type parting struct {
	wearer   fact.WearerID
	edition  fact.EditionID
	offered  uint32 // the copy's number, for an offer
	accepted uint64 // the offer's id, for an acceptance
}

// leavesOne reports whether the wearer keeps their lowest copy, even if their own offers and all earlier ones to them are accepted.
// Counting those makes concurrent calls safe without a lock.
func (p parting) leavesOne(holdings *rewardsv1.Holdings) bool {
	offered, asked := []uint32{p.offered}, 0
	for _, o := range holdings.GetOffers() {
		sent := o.GetSender() == p.wearer.String()
		switch {
		case sent && o.GetCopy().GetEdition() == uint32(p.edition):
			offered = append(offered, o.GetCopy().GetNumber())
		case !sent && o.GetWanted() == uint32(p.edition) && (p.accepted == 0 || o.GetId() <= p.accepted):
			asked++
		}
	}
	var own []uint32
	for _, c := range holdings.GetCopies() {
		if c := eventlog.CopyFromProto(c); c.Edition == p.edition {
			own = append(own, c.Number)
		}
	}
	isOffered := func(number uint32) bool { return slices.Contains(offered, number) }
	return len(own) > 0 && !isOffered(own[0]) && len(slices.DeleteFunc(own, isOffered)) > asked
}

// caller returns the calling session, and until when it can part only with common spares.
func (h *Handler) caller(ctx context.Context) (sessionstore.Session, fact.UnixMilli, error) {
	own, err := sessionstore.Find(ctx, h.Vault, gate.CallerOf(ctx).Token.Session)
	if err != nil {
		return own, 0, rpcerr.FromVault(err)
	}
	until, err := h.SparesOnlyUntil(ctx, own)
	return own, until, err
}

// checkParting protects an album from someone who has found its owner's hardware pin.
func (h *Handler) checkParting(ctx context.Context, p parting) error {
	if _, until, err := h.caller(ctx); err != nil || until == 0 || p.edition == 0 {
		return err
	}
	c, err := h.Editions.Latest(ctx) // this also brings a permission that another gateway has just stored
	if err != nil {
		return err
	}
	_, until, err := h.caller(ctx)
	if err != nil || until == 0 {
		return err
	}
	head, err := h.Editions.Head(ctx)
	if err != nil {
		return err
	}
	holdings, err := h.HoldingsAt(ctx, uint64(head))
	if err != nil {
		return err
	}
	common := slices.ContainsFunc(c.List, func(e fact.Edition) bool { return e.ID == p.edition && e.Limit == 0 })
	if common && p.leavesOne(holdings) {
		return nil
	}
	return h.refuseUntil("YOUNG_SESSION", until,
		"this new session can part only with common spares that no other offer needs, unless an older session or the help desk allows more")
}

// AllowTrading implements ParticipantService.
func (h *Handler) AllowTrading(ctx context.Context, req *gatewayv1.AllowTradingRequest) (*gatewayv1.AllowTradingResponse, error) {
	id, err := fact.ParseSessionID(req.GetSession())
	if err != nil {
		return nil, serve.Malformed("session", err)
	}
	token := gate.CallerOf(ctx).Token // nil for the desk
	young, err := sessionstore.Find(ctx, h.Vault, id)
	if err == nil && token != nil {
		own, until, err := h.caller(ctx)
		if err != nil {
			return nil, err
		}
		if own.Wearer != young.Wearer || own.Made >= young.Made || until != 0 {
			return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED,
				"session %v: only the help desk, or an older session of its wearer that can trade every pin, can allow this", id)
		}
	}
	if err == nil {
		err = sessionstore.AllowTrading(ctx, h.Vault, id)
	}
	switch {
	case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone): // SESSION_ENDED would sign the caller out
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "session %v: not open: list the sessions again", id)
	case err != nil:
		return nil, rpcerr.FromVault(err)
	case token == nil:
		h.Logger.Info("allowed a young session to trade every pin", "operator", gate.CallerOf(ctx).Operator.Name)
	}
	return &gatewayv1.AllowTradingResponse{}, nil
}
