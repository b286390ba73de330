package trade

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	friendsPerPage    = 500
	friendsPerEdition = 10
)

// ListEditions implements TradingService.
func (h *Handler) ListEditions(ctx context.Context, _ *gatewayv1.ListEditionsRequest) (*gatewayv1.Editions, error) {
	c, err := h.Editions.Read(ctx, fact.Seq(h.Editions.Seen()))
	if err != nil {
		return nil, err
	}
	return c.Describe(true), nil
}

// GetHoldings implements TradingService.
func (h *Handler) GetHoldings(ctx context.Context, req *gatewayv1.GetHoldingsRequest) (*rewardsv1.Holdings, error) {
	if err := h.Services.Settle(ctx, req); err != nil {
		return nil, err
	}
	minSeq := max(req.GetMinSeq(), h.Editions.Seen())
	c, err := h.Editions.Current(ctx)
	if err == nil && c.Adopted == 0 { // the hub may not have read a first adoption yet
		_, err = h.Editions.Read(ctx, fact.Seq(minSeq))
	}
	if err != nil {
		return nil, err
	}
	return h.HoldingsAt(ctx, minSeq)
}

// HoldingsAt returns the caller's holdings at minSeq or later. Unlike GetHoldings, it does not wait for derived facts.
func (h *Handler) HoldingsAt(ctx context.Context, minSeq uint64) (*rewardsv1.Holdings, error) {
	c, err := h.Editions.Current(ctx)
	if err != nil || c.Adopted == 0 {
		return rewardsv1.Holdings_builder{Seq: minSeq}.Build(), err
	}
	day, err := h.Today()
	if err != nil {
		return nil, err
	}
	holdings, err := h.Choices.GetHoldings(ctx, rewardsv1.GetHoldingsRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), Day: int32(day), MinSeq: max(minSeq, uint64(c.Adopted)),
	}.Build())
	if err != nil {
		return nil, err
	}
	holdings.SetOffers(slices.DeleteFunc(holdings.GetOffers(), func(o *rewardsv1.TradeOffer) bool {
		sender, _ := fact.ParseWearerID(o.GetSender())
		return restrictionstore.IsSuspended(h.Vault, sender)
	}))
	for _, o := range slices.Concat(holdings.GetOffers(), holdings.GetTrades()) {
		h.withEpoch(o)
	}
	return holdings, nil
}

// ListSpares implements TradingService.
func (h *Handler) ListSpares(ctx context.Context, req *gatewayv1.ListSparesRequest) (*gatewayv1.ListSparesResponse, error) {
	if err := h.checkOpen(h.Now()); err != nil { // the finish deletes the cards that say who is in ghost mode
		return nil, err
	}
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	wearer := gate.CallerOf(ctx).Token.Wearer
	friends, err := h.friends(ctx, wearer, req)
	if err != nil {
		return nil, err
	}
	day, err := h.Today()
	if err != nil {
		return nil, err
	}
	early, err := h.early(ctx, h.Now())
	if err != nil {
		return nil, err
	}
	var all []*rewardsv1.Spares
	var b gatewayv1.ListSparesResponse_builder
	for at := 0; at == 0 || at < len(friends); at += friendsPerPage { // without friends, the call still returns the counts
		compared, err := h.Choices.CompareHoldings(ctx, rewardsv1.CompareHoldingsRequest_builder{
			Wearer: wearer.String(), Others: friends[at:min(at+friendsPerPage, len(friends))], MinSeq: max(req.GetMinSeq(), h.Editions.Seen()),
			Day: int32(day),
		}.Build())
		if err != nil {
			return nil, err
		}
		if all = append(all, compared.GetSpares()...); req.GetFriend() == "" {
			b.Issued = compared.GetIssued()
			if !early {
				b.Pool = compared.GetPool()
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *rewardsv1.Spares) int {
		return cmp.Compare(min(len(b.GetLacks()), 1), min(len(a.GetLacks()), 1))
	})
	listed := map[uint32]int{}
	for _, spares := range all {
		if req.GetFriend() == "" && !slices.ContainsFunc(spares.GetHas(), func(id uint32) bool { return listed[id] < friendsPerEdition }) {
			continue
		}
		friend, _ := fact.ParseWearerID(spares.GetWearer())
		card, err := profile.Stored(h.Vault, friend)
		if errors.Is(err, vault.ErrRetry) {
			return nil, rpcerr.FromVault(err)
		}
		if err != nil || profile.MayBeGhost(h.Vault, card) {
			continue
		}
		b.Friends = append(b.Friends, spares)
		for _, id := range spares.GetHas() {
			listed[id]++
		}
	}
	return b.Build(), nil
}

// friends returns the friend that the request names, or all of the wearer's friends.
func (h *Handler) friends(ctx context.Context, wearer fact.WearerID, req *gatewayv1.ListSparesRequest) (ids []string, err error) {
	if req.GetFriend() != "" {
		friend, err := serve.Wearer("friend", req.GetFriend())
		if err != nil {
			return nil, err
		}
		return []string{friend.String()}, h.checkFriend(ctx, wearer, friend)
	}
	page := tapv1.ListFriendsRequest_builder{Wearer: wearer.String(), MinSeq: max(req.GetMinSeq(), uint64(h.Vault.Answered())), PageSize: friendsPerPage}
	for more := true; more; more = page.PageToken != "" {
		list, err := h.Services.Tap.ListFriends(ctx, page.Build())
		if err != nil {
			return nil, err
		}
		for _, f := range list.GetFriends() {
			ids = append(ids, f.GetWearer())
		}
		page.MinSeq, page.PageToken = max(page.MinSeq, list.GetSeq()), list.GetNextPageToken()
	}
	return ids, nil
}
