package event

import (
	"context"

	"pinfold/internal/organiser/report"
)

// addTrading gives the report the event's places. It calls the rewards service only if the log has editions.
func (h *Handler) addTrading(ctx context.Context, fold *report.Fold) error {
	if fold.LastAdoption() == 0 {
		return nil
	}
	c, err := h.Editions.Read(ctx, fold.LastAdoption())
	if err != nil || c.Adopted == 0 {
		return err
	}
	var places []report.Place
	pictures := h.Brand.Event().EditionPictures
	for _, e := range c.List {
		if e.Series == 0 {
			places = append(places, report.Place{Edition: e.ID, Name: c.Label(e.ID).GetName(), SVG: c.Design(e.ID).SVG(pictures[uint32(e.ID)]), Limit: e.Limit})
		}
	}
	fold.AddTrading(places)
	return nil
}
