package trade

import (
	"context"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// VisitPlace implements TradingService.
func (h *Handler) VisitPlace(ctx context.Context, req *gatewayv1.VisitPlaceRequest) (*gatewayv1.VisitPlaceResponse, error) {
	now, scanned := h.Now(), fact.UnixMilli(req.GetScannedMs())
	if scanned > now || scanned < now.Add(-fact.MaxScanAge) {
		scanned = now
	}
	t, err := h.admit(ctx, scanned)
	if err != nil {
		return nil, err
	}
	place, err := h.findPlace(ctx, strings.ToLower(strings.ReplaceAll(strings.Join(strings.Fields(req.GetCode()), ""), "-", "")))
	if err != nil {
		return nil, err
	}
	visit := fact.PlaceVisited{Wearer: t.wearer, Edition: fact.EditionID(place), Day: t.day, Order: t.order}
	if scanned < now {
		if visit, err = h.backdate(ctx, visit, scanned); err != nil {
			return nil, err
		}
	}
	outcome, again, err := h.Editions.Submit(ctx, visit)
	b := gatewayv1.VisitPlaceResponse_builder{Edition: place, Again: again}
	for _, c := range outcome.GetCopies() {
		b.Number = c.GetNumber()
	}
	return b.Build(), err
}

// backdate moves today's visit to the day of its scan. If the place gave no pin then, the visit stays on today while the event is open,
// because the phone's clock may be wrong.
func (h *Handler) backdate(ctx context.Context, visit fact.PlaceVisited, scanned fact.UnixMilli) (fact.PlaceVisited, error) {
	names, err := h.Names()
	if err != nil {
		return visit, err
	}
	day := rules.DayAt(names.Zone, scanned)
	if day >= visit.Day {
		return visit, nil
	}
	c, err := h.Editions.Current(ctx)
	if err != nil {
		return visit, err
	}
	for _, e := range c.List {
		if e.ID == visit.Edition && e.IssuedOn(day) {
			visit.Day, visit.Scanned = day, scanned
			return visit, nil
		}
	}
	return visit, h.checkOpen(h.Now())
}

func (h *Handler) findPlace(ctx context.Context, code string) (uint32, error) {
	for caughtUp := false; code != ""; caughtUp = true {
		c, err := h.Editions.Current(ctx)
		if err != nil {
			return 0, err
		}
		for id, label := range c.Labels.GetEditions() {
			if label.GetCode() == code {
				return id, nil
			}
		}
		if caughtUp {
			break
		}
		if err := h.Vault.CatchUp(ctx); err != nil { // another gateway may have just stored the code
			return 0, rpcerr.FromVault(err)
		}
	}
	return 0, editions.Refused(fact.TradeUnknownEdition, 0)
}
