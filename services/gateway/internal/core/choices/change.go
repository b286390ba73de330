package choices

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/choicestore"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const pruneTimeout = 5 * time.Second

// Wear puts on one of the wearer's copies.
func (k *Keeper) Wear(ctx context.Context, w fact.WearerID, c fact.Copy, now fact.UnixMilli) error {
	return k.choose(ctx, w, c, func(chosen *vaultv1.CopyChoices) {
		if eventlog.CopyFromProto(chosen.GetWorn()) != c {
			chosen.SetWorn(eventlog.CopyToProto(c))
			chosen.SetWornMs(int64(now))
		}
	})
}

// TakeOff takes off the worn pin, if there is one. It needs only the vault.
func (k *Keeper) TakeOff(ctx context.Context, w fact.WearerID) error {
	return k.update(ctx, w, func(chosen *vaultv1.CopyChoices) error {
		takeOff(chosen)
		return nil
	})
}

// Mark marks one of the wearer's copies as for trade, instead of any other copy of its edition.
func (k *Keeper) Mark(ctx context.Context, w fact.WearerID, c fact.Copy) error {
	return k.choose(ctx, w, c, func(chosen *vaultv1.CopyChoices) {
		unmark(chosen, c.Edition)
		chosen.SetForTrade(append(chosen.GetForTrade(), eventlog.CopyToProto(c)))
	})
}

// Unmark undoes [Keeper.Mark].
func (k *Keeper) Unmark(ctx context.Context, w fact.WearerID, id fact.EditionID) error {
	return k.update(ctx, w, func(chosen *vaultv1.CopyChoices) error {
		unmark(chosen, id)
		return nil
	})
}

func unmark(chosen *vaultv1.CopyChoices, id fact.EditionID) {
	chosen.SetForTrade(slices.DeleteFunc(chosen.GetForTrade(), func(c *logv1.Copy) bool { return c.GetEdition() == uint32(id) }))
}

// choose applies a change that needs the wearer to own a copy.
func (k *Keeper) choose(ctx context.Context, w fact.WearerID, c fact.Copy, change func(*vaultv1.CopyChoices)) error {
	return k.update(ctx, w, func(chosen *vaultv1.CopyChoices) error {
		holdings, err := k.dropTraded(ctx, w, chosen)
		if err != nil {
			return err
		}
		if !owns(holdings, eventlog.CopyToProto(c)) {
			return editions.Refused(fact.TradeNotOwner, 0)
		}
		change(chosen)
		chosen.SetSeq(holdings.GetSeq())
		return nil
	})
}

// update stores the result of change, unless it fails or changes nothing.
func (k *Keeper) update(ctx context.Context, w fact.WearerID, change func(*vaultv1.CopyChoices) error) error {
	var refusal error
	err := choicestore.Update(ctx, k.vault, w, func(chosen *vaultv1.CopyChoices) (bool, error) {
		before := proto.Clone(chosen)
		refusal = change(chosen)
		return !proto.Equal(before, chosen), refusal
	})
	return cmp.Or(refusal, rpcerr.FromVault(err))
}

// dropTraded reads the wearer's holdings at the end of the log, and removes the choices of other copies.
func (k *Keeper) dropTraded(ctx context.Context, w fact.WearerID, chosen *vaultv1.CopyChoices) (*rewardsv1.Holdings, error) {
	head, err := k.editions.Head(ctx)
	if err != nil {
		return nil, err
	}
	req := rewardsv1.GetHoldingsRequest_builder{Wearer: w.String(), MinSeq: uint64(head)}
	holdings, err := k.editions.Services.Ownership.GetHoldings(ctx, req.Build())
	if err == nil {
		keepOwned(chosen, holdings)
	}
	return holdings, err
}

// Prune deletes the wearers' choices of copies that they have traded away. Call it before a trade, so that a returning copy cannot revive
// a choice that [Keeper.Run] has missed.
func (k *Keeper) Prune(ctx context.Context, wearers ...fact.WearerID) error {
	for _, w := range wearers {
		if chosen, err := choicestore.Get(k.vault, w); err == nil && !chosen.HasWorn() && len(chosen.GetForTrade()) == 0 {
			continue
		}
		if err := k.update(ctx, w, func(chosen *vaultv1.CopyChoices) error {
			_, err := k.dropTraded(ctx, w, chosen)
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// Traded tells the Keeper of a trade in the log. It does not block.
func (k *Keeper) Traded(trade fact.CopiesTraded, cause fact.Seq) {
	k.lastTrade.Store(max(k.lastTrade.Load(), uint64(cause))) // only the hub writes it
	k.check(trade.From)
	k.check(trade.To)
}

func (k *Keeper) check(w fact.WearerID) {
	k.traders.Store(w, nil)
	select {
	case k.traded <- struct{}{}:
	default:
	}
}

// Run prunes the choices of both parties after each trade, until the context ends. That write updates their friends' streams and the wall.
func (k *Keeper) Run(ctx context.Context) error {
	for failures := 0; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-k.traded:
		}
		var failed error
		for key := range k.traders.Range {
			w, _ := key.(fact.WearerID)
			k.traders.Delete(w)
			if err := k.pruneOnce(ctx, w); err != nil {
				failed = err
				k.check(w)
			}
		}
		if job.Report(ctx, failed); failed == nil {
			failures = 0
		} else {
			retry.Default.Wait(ctx, failures)
			failures++
		}
	}
}

func (k *Keeper) pruneOnce(ctx context.Context, w fact.WearerID) error {
	ctx, cancel := context.WithTimeout(ctx, pruneTimeout)
	defer cancel()
	return k.Prune(ctx, w)
}
