// Package trading serves the board's page for trading pins.
package trading

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Handler implements the trading calls of OrganiserService.
type Handler struct{ *core.App }

// GetTrading implements OrganiserService.
func (h *Handler) GetTrading(ctx context.Context, req *gatewayv1.GetTradingRequest) (*gatewayv1.TradingSetup, error) {
	latest, ev, err := h.Schedule.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	poster, err := h.Poster.Status(ctx)
	if err != nil {
		return nil, err
	}
	c := preview(*latest, ev, req)
	b := gatewayv1.TradingSetup_builder{
		Version: versionOf(latest).String(), Adopted: c.Adopted != 0, Attendees: ev.Expected, Guests: ev.Guests,
		LimitsFixed: latest.LimitsFixed(), OpenJoining: poster.On && !poster.Closed, Finished: ev.Finished, Saved: latest.Labels.HasRules(),
		PacedAttendees: latest.Pacing.Attendees,
	}
	for _, e := range latest.List {
		if e.Series != 0 {
			if latest.Pacing.On() && e.Limit != 0 && !latest.Label(e.ID).GetTypedLimit() {
				b.DefaultLimits = append(b.DefaultLimits, uint32(e.ID))
			}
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

// preview returns the catalogue with the default series that a request asks for, if any.
func preview(c editions.Catalogue, ev editions.Event, req *gatewayv1.GetTradingRequest) *editions.Catalogue {
	saved := c.Editions
	switch attendees, draw := req.GetAttendees(), req.GetDraw(); {
	case attendees == 0:
	case draw == gatewayv1.Draw_DRAW_PACED && !c.LimitsFixed():
		c.Editions = editions.ForNewEvent(ev.Rules, max(attendees, ev.Guests))
	case len(c.Issued) > 0:
	case draw == gatewayv1.Draw_DRAW_UNSPECIFIED && c.Pacing.On():
		c.Editions = editions.ForNewEvent(ev.Rules, attendees)
	default:
		c.Editions = rules.DefaultEditions(ev.Rules, attendees)
	}
	if c.Adopted != 0 {
		c.Off, c.Packs = saved.Off, saved.Packs
	}
	return &c
}

// SaveTrading implements OrganiserService. It stores the labels before the rules, so that no app sees an edition without its name. The
// labels also record the request and its rules. That orders concurrent saves, and lets a retry finish an interrupted one.
func (h *Handler) SaveTrading(ctx context.Context, req *gatewayv1.SaveTradingRequest) (*gatewayv1.TradingSetup, error) {
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(req)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256(encoded)
	if err := editions.RetryStale(func() error { return h.save(ctx, req, hash[:]) }); err != nil {
		return nil, err
	}
	return h.GetTrading(ctx, nil)
}

// save makes one attempt to start or finish a save.
func (h *Handler) save(ctx context.Context, req *gatewayv1.SaveTradingRequest, hash []byte) error {
	c, ev, err := h.Schedule.Snapshot(ctx)
	if err != nil {
		return err
	}
	if ev.Finished {
		return editions.ErrFinished
	}
	labels := c.Labels
	if !bytes.Equal(labels.GetRequest(), hash) {
		if labels, err = h.saveLabels(ctx, c, ev, req, hash); err != nil {
			return err
		}
	}
	adoption := adoptionOf(ctx, labels)
	if c.Hashed() && adoption.After != c.Adopted {
		switch shown, _ := parseVersion(req.GetVersion()); fingerprint(c.Editions) {
		case fingerprint(adoption.Editions): // at most automatic values are missing
			return h.Editions.Replace(ctx, c, c.Wanted(ev), adoption.Operator)
		case shown.rules: // only an automatic change has overtaken the save
			saved := editions.Catalogue{Editions: adoption.Editions, Labels: labels, Issued: c.Issued}
			return h.Editions.Replace(ctx, c, saved.Wanted(ev), adoption.Operator)
		}
	}
	_, _, err = h.Editions.Submit(ctx, adoption)
	return err
}

func adoptionOf(ctx context.Context, labels *vaultv1.TradingLabels) fact.EditionsAdopted {
	saved := labels.GetRules()
	return fact.EditionsAdopted{Editions: eventlog.EditionsFromProto(saved), After: fact.Seq(saved.GetAfter()), Order: core.OrderOf(ctx)}
}

// saveLabels stores the labels of a request, unless the fold would refuse its rules.
func (h *Handler) saveLabels(
	ctx context.Context, c *editions.Catalogue, ev editions.Event, req *gatewayv1.SaveTradingRequest, hash []byte,
) (*vaultv1.TradingLabels, error) {
	shown, ok := parseVersion(req.GetVersion())
	if current := versionOf(c); !ok || shown.rules != current.rules || shown.labels != current.labels {
		return nil, editions.Refused(fact.TradeStale, 0)
	}
	d, err := newDraft(c, ev, req, shown.limit)
	if err != nil {
		return nil, err
	}
	d.labels.Request, d.labels.Rules = hash, eventlog.EditionsToProto(d.rules, c.Adopted)
	labels := d.labels.Build()
	if _, err := h.Editions.Check(ctx, adoptionOf(ctx, labels)); err != nil {
		return nil, err
	}
	if err := settingstore.RevokeSigns(ctx, h.Vault, c.Labels, labels, h.Now()); err != nil {
		return nil, rpcerr.FromVault(err)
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
