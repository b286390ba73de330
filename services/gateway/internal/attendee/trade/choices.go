package trade

import (
	"context"

	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// WearCopy implements ParticipantService. Like the design, the worn pin can also change while trading is off or closed.
func (h *Handler) WearCopy(ctx context.Context, req *gatewayv1.WearCopyRequest) (*gatewayv1.WearCopyResponse, error) {
	w := gate.CallerOf(ctx).Token.Wearer
	if !req.HasCopy() {
		return &gatewayv1.WearCopyResponse{}, h.Choices.TakeOff(ctx, w)
	}
	return &gatewayv1.WearCopyResponse{}, h.Choices.Wear(ctx, w, eventlog.CopyFromProto(req.GetCopy()), h.Now())
}

// MarkForTrade implements ParticipantService.
func (h *Handler) MarkForTrade(ctx context.Context, req *gatewayv1.MarkForTradeRequest) (*gatewayv1.MarkForTradeResponse, error) {
	w, c := gate.CallerOf(ctx).Token.Wearer, eventlog.CopyFromProto(req.GetCopy())
	if !req.GetForTrade() {
		return &gatewayv1.MarkForTradeResponse{}, h.Choices.Unmark(ctx, w, c.Edition)
	}
	switch _, until, err := h.caller(ctx); {
	case err != nil:
		return nil, err
	case until != 0: // the mark would outlast the session, and the owner's app trusts it
		return nil, h.refuseUntil("YOUNG_SESSION", until, "this new session cannot mark pins, unless an older session or the help desk allows it")
	}
	return &gatewayv1.MarkForTradeResponse{}, h.Choices.Mark(ctx, w, c)
}
