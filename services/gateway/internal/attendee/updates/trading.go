package updates

import "context"

func (r *reading) editions(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	catalogue, err := r.Editions.Current(ctx)
	if err != nil {
		return err
	}
	if editions := catalogue.Describe(false); r.differs("editions", messageDigest(editions)) {
		r.update.SetEditions(editions)
	}
	return nil
}

func (r *reading) holdings(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	holdings, err := r.Trade.HoldingsAt(ctx, r.seq)
	if err == nil && r.responseDiffers("holdings", holdings) {
		r.update.SetHoldings(holdings)
	}
	return err
}
