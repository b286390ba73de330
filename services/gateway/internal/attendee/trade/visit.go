package trade

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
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
	switch early, err := h.early(ctx, now); {
	case err != nil:
		return nil, err
	case early:
		metadata := map[string]string{"refusal": fact.TradeWrongDay.String(), "early": "true", "edition": fmt.Sprint(place)}
		return nil, serve.ErrorTelling(metadata, codes.FailedPrecondition,
			gatewayv1.Reason_REASON_TRADE_REFUSED, "trading: the event has not opened: scan the sign again after the opening")
	}
	visit := fact.PlaceVisited{Wearer: t.wearer, Edition: fact.EditionID(place), Order: t.order}
	if visit.Day, err = h.dayOfVisit(ctx, visit.Edition, scanned, t.day); err != nil {
		return nil, err
	}
	outcome, again, err := h.Editions.Submit(ctx, visit)
	b := gatewayv1.VisitPlaceResponse_builder{Edition: place, Again: again}
	for _, c := range outcome.GetCopies() {
		b.Number = c.GetNumber()
	}
	return b.Build(), err
}

// dayOfVisit returns the day of the scan. If the place gave no pin then, it returns today while the event is open, because the phone's
// clock may be wrong.
func (h *Handler) dayOfVisit(ctx context.Context, place fact.EditionID, scanned fact.UnixMilli, today fact.Day) (fact.Day, error) {
	names, err := h.Names()
	if err != nil {
		return 0, err
	}
	day := rules.DayAt(names.Zone, scanned)
	if day == today {
		return today, nil
	}
	c, err := h.Editions.Current(ctx)
	if err != nil {
		return 0, err
	}
	// The scan is after today if the clock has jumped, or the server was off for days. Its finder has still seen the sign.
	if slices.ContainsFunc(c.List, func(e fact.Edition) bool { return e.ID == place && e.IssuedOn(day) }) {
		return day, nil
	}
	return today, h.checkOpen(h.Now())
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
