// Package trading serves the board's page for trading pins.
package trading

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Handler implements the trading calls of OrganiserService.
type Handler struct{ *core.App }

func versionOf(c *editions.Catalogue) string { return fmt.Sprintf("%d.%d", c.Adopted, c.LabelsVersion) }

// GetTrading implements OrganiserService.
func (h *Handler) GetTrading(ctx context.Context, req *gatewayv1.GetTradingRequest) (*gatewayv1.TradingSetup, error) {
	latest, err := h.Editions.Latest(ctx)
	if err != nil {
		return nil, err
	}
	c := *latest
	if req.GetAttendees() != 0 && len(c.Issued) == 0 {
		if err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
			inForce, _ := gateway.RulesInForce(r)
			c.Editions = rules.DefaultEditions(inForce, req.GetAttendees())
			if c.Adopted != 0 {
				c.Off, c.Packs = latest.Off, latest.Packs
			}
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

// SaveTrading implements OrganiserService. It stores the labels before the rules, so that no app sees an edition without its name. The
// labels also record the request and its rules. That orders concurrent saves, and lets a retry finish an interrupted one.
func (h *Handler) SaveTrading(ctx context.Context, req *gatewayv1.SaveTradingRequest) (*gatewayv1.TradingSetup, error) {
	c, err := h.Editions.Latest(ctx)
	if err != nil {
		return nil, err
	}
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(req)
	if err != nil {
		return nil, err
	}
	labels := c.Labels
	if request := sha256.Sum256(encoded); !bytes.Equal(labels.GetRequest(), request[:]) {
		if labels, err = h.saveLabels(ctx, c, req, request[:]); err != nil {
			return nil, err
		}
	}
	if _, _, err := h.Editions.Submit(ctx, adoptionOf(ctx, labels)); err != nil {
		return nil, err
	}
	return h.GetTrading(ctx, nil)
}

func adoptionOf(ctx context.Context, labels *vaultv1.TradingLabels) fact.EditionsAdopted {
	saved := labels.GetRules()
	return fact.EditionsAdopted{Editions: eventlog.EditionsFromProto(saved), After: fact.Seq(saved.GetAfter()), Order: core.OrderOf(ctx)}
}

// saveLabels stores the labels of a request, unless the fold would refuse its rules.
func (h *Handler) saveLabels(ctx context.Context, c *editions.Catalogue, req *gatewayv1.SaveTradingRequest, hash []byte) (*vaultv1.TradingLabels, error) {
	if req.GetVersion() != versionOf(c) {
		return nil, editions.Refused(fact.TradeStale, 0)
	}
	d, err := newDraft(c, req)
	if err != nil {
		return nil, err
	}
	d.labels.Request, d.labels.Rules = hash, eventlog.EditionsToProto(d.rules, c.Adopted)
	labels := d.labels.Build()
	if _, err := h.Editions.Check(ctx, adoptionOf(ctx, labels)); err != nil {
		return nil, err
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(labels)
	if err != nil {
		return nil, err
	}
	switch _, err := settingstore.Put(ctx, h.Vault, settingstore.Setting{
		Name: editions.Setting, Version: c.LabelsVersion, Saved: true, Value: value, By: core.OrderOf(ctx).Operator, At: h.Now(),
	}); {
	case errors.Is(err, settingstore.ErrStale):
		return nil, editions.Refused(fact.TradeStale, 0)
	case errors.Is(err, settingstore.ErrFull):
		return nil, serve.Malformed("editions", err)
	case err != nil:
		return nil, rpcerr.FromVault(err)
	}
	return labels, nil
}
