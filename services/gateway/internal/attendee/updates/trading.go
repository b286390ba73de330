package updates

import (
	"context"

	"pinfold/services/gateway/internal/core/watch"
)

func (r *reading) editions(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	catalogue, err := r.Editions.Current(ctx)
	if err != nil {
		return err
	}
	r.seq = max(r.seq, uint64(catalogue.Adopted)) // the rewards service may be ahead of the hub
	if editions := catalogue.Describe(false); r.differs("editions", messageDigest(editions)) {
		r.update.SetEditions(editions)
	}
	return nil
}

func (r *reading) holdings(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	if r.due == watch.Packs {
		if catalogue, err := r.Editions.Current(ctx); err != nil || r.packs >= catalogue.Packs.Waiting {
			return err
		}
	}
	holdings, err := r.Trade.HoldingsAt(ctx, r.seq)
	if err != nil {
		return err
	}
	if r.packs = holdings.GetPacks(); r.responseDiffers("holdings", holdings) {
		r.update.SetHoldings(holdings)
	}
	return nil
}
