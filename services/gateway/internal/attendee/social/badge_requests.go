package social

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/badgestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// FromBadges returns the sequences of those of a wearer's requests that came from scanning one of their badges.
func (h *Handler) FromBadges(w fact.WearerID, requests []*gatewayv1.TapRequest) (seqs []uint64) {
	badges := badgestore.Of(h.Vault, w)
	for _, r := range requests {
		if author, err := fact.ParseWearerID(r.GetWearer()); err == nil && FromBadge(badges, author, r.GetPeerNonce()) {
			seqs = append(seqs, r.GetSeq())
		}
	}
	return seqs
}

// BadgeRequests returns the sequences of the badge requests that ListTapRequests would show to a wearer's pin, without calling OnShown.
// The vault must be ready.
func (h *Handler) BadgeRequests(ctx context.Context, w fact.WearerID, pin fact.PinID) (seqs []uint64, err error) {
	if len(badgestore.Of(h.Vault, w)) == 0 {
		return nil, nil
	}
	minSeq, _, err := h.catchUp(ctx, uint64(h.Hub.Position()))
	if err != nil {
		return nil, err
	}
	ctx = gate.WithCaller(ctx, gate.Caller{Token: &access.Token{Wearer: w, Pin: pin}})
	b := gatewayv1.ListTapRequestsRequest_builder{PageSize: 500}
	for {
		page, err := h.list(ctx, b.Build(), minSeq, false)
		if err != nil {
			return nil, err
		}
		seqs = append(seqs, h.FromBadges(w, page.GetRequests())...)
		if b.PageToken = page.GetNextPageToken(); b.PageToken == "" {
			return seqs, nil
		}
	}
}

// show lists requests for the caller's app.
func (h *Handler) show(ctx context.Context, req *gatewayv1.ListTapRequestsRequest, minSeq uint64, cards bool) (*gatewayv1.ListTapRequestsResponse, error) {
	page, err := h.list(ctx, req, minSeq, cards)
	if h.OnShown != nil && len(page.GetRequests()) > 0 {
		h.OnShown(gate.CallerOf(ctx).Token.Wearer, page.GetRequests())
	}
	return page, err
}
