package account

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// ListActs implements GatewayService.
func (h *Handler) ListActs(ctx context.Context, _ *gatewayv1.ListActsRequest) (*gatewayv1.ListActsResponse, error) {
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	var b gatewayv1.ListActsResponse_builder
	for _, one := range actstore.Of(h.Vault, gate.CallerOf(ctx).Token.Wearer) {
		b.Acts = append(b.Acts, gatewayv1.Act_builder{
			Id: one.ID.String(), Kind: gatewayv1.ActKind(one.Kind), State: gatewayv1.ActState(one.State), Session: one.Session.String(),
			Target: auth.TargetText(one), DueMs: int64(one.Due),
		}.Build())
	}
	return b.Build(), nil
}

// RefuseAct implements GatewayService.
func (h *Handler) RefuseAct(ctx context.Context, req *gatewayv1.RefuseActRequest) (*gatewayv1.RefuseActResponse, error) {
	t, v := gate.CallerOf(ctx).Token, h.Vault
	own, err := sessionstore.Find(ctx, v, t.Session)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	for _, one := range actstore.Of(v, t.Wearer) {
		if one.ID.String() != req.GetId() {
			continue
		}
		if by, known := sessionstore.Get(v, one.Session); known && by.Made <= own.Made {
			return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED,
				"id: the session that requested this action was created at %v: only an older session can refuse it", by.Made)
		}
		if err := actstore.Refuse(ctx, v, one.ID); errors.Is(err, actstore.ErrTooLate) {
			return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "id: too late to refuse: the action is in progress or complete")
		} else if err != nil && !errors.Is(err, vault.ErrEnded) {
			return nil, rpcerr.FromVault(err)
		}
		return &gatewayv1.RefuseActResponse{}, nil
	}
	return nil, serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_ALLOWED, "id %.80q: the wearer has no action with this id", req.GetId())
}

// keepPaired stands behind the pin in a report that waits, where the pins are to be kept that its sessions had paired.
const keepPaired = 1

// ReportLost implements GatewayService.
func (h *Handler) ReportLost(ctx context.Context, req *gatewayv1.ReportLostRequest) (*gatewayv1.ReportLostResponse, error) {
	t := gate.CallerOf(ctx).Token
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { // before an act may wait for it
		_, err := gateway.ReportLost(r, []fact.PinID{pin}, t.Wearer, fact.Order{})
		return err
	}); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	about := pin[:]
	if req.GetKeepPaired() { // for when it is done after a wait
		about = append(about, keepPaired)
	}
	action := auth.Action{Act: access.ReportLost, Kind: actstore.ActReportLost, Text: pin.String(), Target: about}
	if err := h.Auth.Consent(ctx, action, req.GetConsent()); err != nil {
		return nil, err
	}
	seq, pins, err := h.RetireLost(ctx, t.Wearer, t.Session, t.Pin, pin, req.GetKeepPaired())
	b := gatewayv1.ReportLostResponse_builder{Seq: uint64(seq)}
	for _, id := range pins {
		b.Pins = append(b.Pins, id.String())
	}
	return b.Build(), err
}

// RetireLost retires the lost pin. Unless keepPaired is set, it also retires the pins that the lost pin's sessions paired, except
// the reporter's pin, own. Each pin goes into the withdrawals list before it is retired. A pin that is paired meanwhile is found
// in the next round.
func (h *Handler) RetireLost(
	ctx context.Context, w fact.WearerID, session fact.SessionID, own, lost fact.PinID, keepPaired bool,
) (seq fact.Seq, pins []fact.PinID, err error) {
	by := fact.Order{Session: session}
	// A phone that reports its own pin was not found by a stranger. Retiring the devices that it added would lock out a wearer who
	// has just moved to a new phone.
	if own == lost && !keepPaired {
		if keepPaired, err = h.Origins.HandedOver(ctx, w, lost); err != nil {
			return 0, nil, err
		}
	}
	for {
		more := []fact.PinID{lost}
		if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
			if !keepPaired {
				more = gateway.PairedBy(r, lost, own)
			}
			more = slices.DeleteFunc(more, func(id fact.PinID) bool { return slices.Contains(pins, id) })
			_, err := gateway.ReportLost(r, more, w, by)
			return err
		}); err != nil {
			return 0, nil, rpcerr.FromRefusal(err)
		}
		if len(more) == 0 {
			return seq, pins, nil
		}
		for _, id := range more {
			if err := h.Withdrawals.Record(ctx, vault.Withdrawal{Kind: vault.PinRetired, Pin: id, Reason: fact.RetiredLost, Session: session}); err != nil {
				return 0, nil, err
			}
		}
		if seq, err = h.Withdrawals.WriteRoster(ctx, w, func(r kv.Reader) ([]fact.Fact, error) { return gateway.ReportLost(r, more, w, by) }); err != nil {
			return 0, nil, err
		}
		pins = append(pins, more...)
	}
}

// EraseMe implements GatewayService.
func (h *Handler) EraseMe(ctx context.Context, req *gatewayv1.EraseMeRequest) (*gatewayv1.EraseMeResponse, error) {
	t := gate.CallerOf(ctx).Token
	action := auth.Action{Act: access.EraseMe, Kind: actstore.ActErase, Text: t.Wearer.String(), Target: t.Wearer[:]}
	if err := h.Auth.Consent(ctx, action, req.GetConsent()); err != nil {
		return nil, err
	}
	seq, err := h.Withdrawals.Erase(ctx, t.Wearer, fact.Order{Session: t.Session})
	return gatewayv1.EraseMeResponse_builder{Seq: uint64(seq)}.Build(), err
}
