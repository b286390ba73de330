// Package trading serves the board's page for trading pins.
package trading

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Handler implements the trading calls of OrganiserService.
type Handler struct{ *core.App }

// latest returns the catalogue with every change that any gateway has confirmed.
func (h *Handler) latest(ctx context.Context) (*editions.Catalogue, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	head, err := h.Editions.Head(ctx)
	if err != nil {
		return nil, err
	}
	return h.Editions.Read(ctx, head)
}

func versionOf(c *editions.Catalogue) string { return fmt.Sprintf("%d.%d", c.Adopted, c.LabelsVersion) }

// GetTrading implements OrganiserService.
func (h *Handler) GetTrading(ctx context.Context, req *gatewayv1.GetTradingRequest) (*gatewayv1.TradingSetup, error) {
	latest, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	c := *latest
	if req.GetAttendees() != 0 && len(c.Issued) == 0 {
		if err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
			inForce, _ := gateway.RulesInForce(r)
			c.Editions = rules.DefaultEditions(inForce, req.GetAttendees())
			return nil
		}); err != nil {
			return nil, err
		}
	}
	b := gatewayv1.TradingSetup_builder{Version: versionOf(&c), Adopted: c.Adopted != 0}
	for _, e := range latest.List {
		if e.Series != 0 {
			continue
		}
		sign := gatewayv1.Sign_builder{Edition: uint32(e.ID), Code: c.Label(e.ID).GetCode(), Visits: c.Visits[uint32(e.ID)]}
		if sign.Code != "" && h.PublicURL != "" {
			sign.Link = h.PublicURL + "/#place=" + sign.Code
		}
		b.Signs = append(b.Signs, sign.Build())
	}
	b.Editions = c.Describe(true)
	b.Editions.SetPlaces(latest.Describe(true).GetPlaces())
	return b.Build(), nil
}

// SaveTrading implements OrganiserService. It stores the labels before the rules, so that no app sees an edition without its name.
func (h *Handler) SaveTrading(ctx context.Context, req *gatewayv1.SaveTradingRequest) (*gatewayv1.TradingSetup, error) {
	c, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	if req.GetVersion() != versionOf(c) {
		return nil, editions.Refused(fact.TradeStale, 0)
	}
	d, err := newDraft(c, req)
	if err != nil {
		return nil, err
	}
	adoption := fact.EditionsAdopted{Editions: d.rules, After: c.Adopted, Order: core.OrderOf(ctx)}
	checked, err := h.Editions.Check(ctx, adoption)
	if err != nil {
		return nil, err
	}
	labels, err := proto.MarshalOptions{Deterministic: true}.Marshal(d.labels.Build())
	if err != nil {
		return nil, err
	}
	switch _, err := settingstore.Put(ctx, h.Vault, settingstore.Setting{
		Name: editions.Setting, Version: c.LabelsVersion, Saved: true, Value: labels, By: adoption.Operator, At: h.Now(),
	}); {
	case errors.Is(err, settingstore.ErrStale):
		return nil, editions.Refused(fact.TradeStale, 0)
	case errors.Is(err, settingstore.ErrFull):
		return nil, serve.Malformed("editions", err)
	case err != nil:
		return nil, rpcerr.FromVault(err)
	}
	if !checked.GetDone() {
		if _, err := h.Editions.Write(ctx, adoption); err != nil {
			return nil, err
		}
	}
	return h.GetTrading(ctx, nil)
}
