package schedule

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Snapshot returns the latest editions and what they follow. It reads the editions first, and an adoption names the one that it replaces.
// So a gateway that lags cannot undo another's change.
func (m *Mover) Snapshot(ctx context.Context) (c *editions.Catalogue, ev editions.Event, err error) {
	if c, err = m.Editions.Latest(ctx); err != nil {
		return nil, ev, err
	}
	if ev.Rules, err = m.rulesInForce(ctx); err != nil {
		return nil, ev, err
	}
	if ev.Expected, err = m.Editions.Expected(ctx, c); err != nil {
		return nil, ev, err
	}
	ev.Now, ev.Guests = m.Now(), uint32(invitationstore.Invited(m.Vault))
	ev.Pictures, ev.Uploaders = m.Brand.Event().EditionPictures, map[uint32]string{}
	for _, item := range m.Brand.Describe().GetItems() {
		if id := brand.Item(item.GetName()).Edition(); id != 0 {
			ev.Uploaders[id] = item.GetOperator()
		}
	}
	ev.Finished, err = m.Vault.Finished()
	return c, ev, err
}

// Follow adopts the wanted rules of trading, unless they are in force.
func (m *Mover) Follow(ctx context.Context) error {
	return editions.RetryStale(func() error {
		c, ev, err := m.Snapshot(ctx)
		if err != nil || !c.Hashed() || ev.Finished {
			return err
		}
		// An unfinished save or move goes first, because another adoption would cancel it.
		if save := c.LastSave(); save.After == c.Adopted && !save.Editions.Equal(c.Editions) {
			if _, _, err := m.Editions.Submit(ctx, save); err == nil {
				return editions.Refused(fact.TradeStale, 0) // read again
			} else if serve.Reason(err) != serve.ReasonName(gatewayv1.Reason_REASON_TRADE_REFUSED) {
				return err
			}
		}
		if err := m.Vault.CatchUp(ctx); err != nil {
			return rpcerr.FromVault(err)
		}
		if err := m.resume(ctx); err != nil {
			return err
		}
		next := c.Wanted(ev)
		return m.Editions.Replace(ctx, c, next, author(c, next, ev))
	})
}

// author returns the operator who changed an edition's appearance, or "" if none changes.
func author(c *editions.Catalogue, next fact.Editions, ev editions.Event) string {
	for _, e := range next.List {
		was, existed := c.Find(e.ID)
		if !existed || was.Appearance == e.Appearance {
			continue
		}
		if operator, uploaded := ev.Uploaders[uint32(e.ID)]; uploaded && was.Appearance.Name == e.Appearance.Name {
			return operator
		}
		return c.LabelsBy
	}
	return ""
}
