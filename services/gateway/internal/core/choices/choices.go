// Package choices decides which trading pin a wearer wears, and which of their copies are for trade. The vault has the choices and the
// rewards service knows the owners. A choice counts only while its wearer owns the copy.
package choices

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/choicestore"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// verifyTimeout limits how long a list of friends waits for the rewards service.
const verifyTimeout = 500 * time.Millisecond

// Keeper is one gateway's access to the choices.
type Keeper struct {
	editions *editions.Source
	vault    *vault.Vault

	lastTrade atomic.Uint64 // the sequence of the last trade that the hub has read, or where the hub started
	traders   sync.Map      // the set of wearers whom Run has yet to check
	traded    chan struct{} // wakes Run
}

// New returns a Keeper. Pass it every trade with [Keeper.Traded].
func New(source *editions.Source) *Keeper {
	k := &Keeper{editions: source, vault: source.Vault, traded: make(chan struct{}, 1)}
	k.lastTrade.Store(source.Seen())
	return k
}

// Worn is a trading pin that someone wears.
type Worn struct {
	fact.Copy
	Since fact.UnixMilli
}

// Worn returns what the wearers wear now, regardless of who may see it. It calls the rewards service once, and only if one of them has put
// on a pin. The vault must be ready.
func (k *Keeper) Worn(ctx context.Context, wearers iter.Seq[fact.WearerID]) (map[fact.WearerID]Worn, error) {
	if choicestore.Revision(k.vault) == 0 {
		return nil, nil
	}
	worn := map[fact.WearerID]Worn{}
	var claimants []fact.WearerID
	req := rewardsv1.CompareHoldingsRequest_builder{MinSeq: k.lastTrade.Load()}
	for w := range wearers {
		chosen, err := choicestore.Get(k.vault, w)
		if err != nil {
			return nil, rpcerr.FromVault(err)
		}
		if chosen.HasWorn() {
			worn[w] = Worn{eventlog.CopyFromProto(chosen.GetWorn()), fact.UnixMilli(chosen.GetWornMs())}
			claimants = append(claimants, w)
			req.Verify = append(req.Verify, claim(w, chosen.GetWorn()))
			req.MinSeq = max(req.MinSeq, chosen.GetSeq())
		}
	}
	if len(claimants) == 0 {
		return nil, nil
	}
	req.Wearer = claimants[0].String() // an older rewards service requires one, and then confirms nothing
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	verified, err := k.editions.Services.Ownership.CompareHoldings(ctx, req.Build())
	if err != nil {
		return nil, err
	}
	for i, w := range claimants {
		if owned := verified.GetOwned(); i >= len(owned) || !owned[i] {
			delete(worn, w)
		}
	}
	return worn, nil
}

// ShownToFriends is like [Keeper.Worn], without the wearers whose design is hidden from their friends.
func (k *Keeper) ShownToFriends(ctx context.Context, wearers iter.Seq[fact.WearerID]) (map[fact.WearerID]Worn, error) {
	worn, err := k.Worn(ctx, wearers)
	for w := range worn {
		card, err := profile.Stored(k.vault, w)
		if errors.Is(err, vault.ErrRetry) {
			return nil, rpcerr.FromVault(err)
		}
		if err != nil || profile.MayBeGhost(k.vault, card) {
			delete(worn, w)
		}
	}
	return worn, err
}

// GetHoldings calls the rewards service, and adds the wearer's choices to the response.
func (k *Keeper) GetHoldings(ctx context.Context, req *rewardsv1.GetHoldingsRequest) (*rewardsv1.Holdings, error) {
	w, _ := fact.ParseWearerID(req.GetWearer()) // the rewards service reports a malformed id
	chosen, err := choicestore.Get(k.vault, w)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	req.SetMinSeq(max(req.GetMinSeq(), chosen.GetSeq()))
	holdings, err := k.editions.Services.Ownership.GetHoldings(ctx, req)
	if err == nil && chosen != nil {
		keepOwned(chosen, holdings)
		holdings.SetWorn(chosen.GetWorn())
		holdings.SetForTrade(chosen.GetForTrade())
	}
	return holdings, err
}

// CompareHoldings calls the rewards service with the copies that the request's wearers have marked as for trade.
func (k *Keeper) CompareHoldings(ctx context.Context, req *rewardsv1.CompareHoldingsRequest) (*rewardsv1.CompareHoldingsResponse, error) {
	for _, id := range append([]string{req.GetWearer()}, req.GetOthers()...) {
		w, _ := fact.ParseWearerID(id) // the rewards service reports a malformed id
		chosen, err := choicestore.Get(k.vault, w)
		if err != nil {
			return nil, rpcerr.FromVault(err)
		}
		if marked := chosen.GetForTrade(); len(marked) > 0 {
			req.SetForTrade(append(req.GetForTrade(), claim(w, marked...)))
			req.SetMinSeq(max(req.GetMinSeq(), chosen.GetSeq()))
		}
	}
	return k.editions.Services.Ownership.CompareHoldings(ctx, req)
}

func claim(w fact.WearerID, copies ...*logv1.Copy) *rewardsv1.ClaimedCopies {
	return rewardsv1.ClaimedCopies_builder{Wearer: w.String(), Copies: copies}.Build()
}

func owns(holdings *rewardsv1.Holdings, c *logv1.Copy) bool {
	return slices.ContainsFunc(holdings.GetCopies(), func(own *logv1.Copy) bool {
		return eventlog.CopyFromProto(own) == eventlog.CopyFromProto(c)
	})
}

// keepOwned removes the choices whose copies are not in the holdings.
func keepOwned(chosen *vaultv1.CopyChoices, holdings *rewardsv1.Holdings) {
	if !owns(holdings, chosen.GetWorn()) {
		takeOff(chosen)
	}
	chosen.SetForTrade(slices.DeleteFunc(chosen.GetForTrade(), func(c *logv1.Copy) bool { return !owns(holdings, c) }))
}

func takeOff(chosen *vaultv1.CopyChoices) {
	chosen.ClearWorn()
	chosen.SetWornMs(0)
}
