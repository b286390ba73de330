package report

import (
	"encoding/base64"
	"html/template"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
)

// Place is a booth or venue whose sign gives a pin.
type Place struct {
	Edition fact.EditionID
	Name    string
	SVG     []byte // its pin
	Limit   uint32 // 0 for an open edition

	// The Fold sets the rest.
	Visits, Copies uint64
	VisitsByDay    map[fact.Day]uint64
}

// trading counts what the rewards service derived from trading commands.
type trading struct {
	lastAdoption                fact.Seq
	adopted                     bool
	places                      []Place
	packs, copies, swaps, gifts uint64
	lastPack                    fact.Seq                 // a pack's copies are consecutive
	visitDays                   map[fact.Seq]fact.Day    // of the visits whose outcome is still to come
	visited                     map[fact.EditionID]Place // only the counts
}

func (t *trading) step(e fact.Entry) {
	switch x := e.Fact.(type) {
	case fact.EditionsAdopted:
		t.lastAdoption = e.Seq
	case fact.PlaceVisited:
		t.visitDays[e.Seq] = x.Day
	case fact.CopyIssued:
		t.copies++
		if x.Series == 0 {
			t.visit(e.Derivation.Cause, x.Copy.Edition, 1)
		} else if e.Derivation.Cause != t.lastPack {
			t.packs++
			t.lastPack = e.Derivation.Cause
		}
	case fact.TradeRefused:
		if x.Refusal == fact.TradeSoldOut {
			t.visit(e.Derivation.Cause, x.Edition, 0)
		}
		delete(t.visitDays, e.Derivation.Cause)
	case fact.CopiesTraded:
		if x.Returned == (fact.Copy{}) {
			t.gifts++
		} else {
			t.swaps++
		}
	}
}

func (t *trading) visit(cause fact.Seq, edition fact.EditionID, copies uint64) {
	p := t.visited[edition]
	if p.VisitsByDay == nil {
		p.VisitsByDay = map[fact.Day]uint64{}
	}
	p.Visits++
	p.Copies += copies
	p.VisitsByDay[t.visitDays[cause]]++
	t.visited[edition] = p
	delete(t.visitDays, cause)
}

// LastAdoption returns the sequence of the last command to adopt editions, or 0. The command may have been refused.
func (f *Fold) LastAdoption() fact.Seq { return f.trading.lastAdoption }

// AddTrading includes trading in the report, with the event's places. Without it, the report has no figure or file about trading.
func (f *Fold) AddTrading(places []Place) { f.trading.adopted, f.trading.places = true, places }

func (t *trading) addTo(r *Report) {
	if !t.adopted {
		return
	}
	var visits uint64
	for _, p := range t.places {
		counts := t.visited[p.Edition]
		p.Visits, p.Copies, p.VisitsByDay = counts.Visits, counts.Copies, counts.VisitsByDay
		r.Places = append(r.Places, p)
		visits += p.Visits
	}
	r.Totals.SetPacksOpened(t.packs)
	r.Totals.SetCopiesIssued(t.copies)
	r.Totals.SetSwaps(t.swaps)
	r.Totals.SetGifts(t.gifts)
	r.Totals.SetPlaceVisits(visits)
}

// placeTable has a row for each place, and a column for each day on which any place had a visit.
func (r *Report) placeTable() csvTable {
	var days []fact.Day
	for _, p := range r.Places {
		days = slices.AppendSeq(days, maps.Keys(p.VisitsByDay))
	}
	slices.Sort(days)
	days = slices.Compact(days)
	t := csvTable{name: "report-places.csv", header: []string{"place", "edition", "visits", "copies_given", "limit"}}
	for _, day := range days {
		t.header = append(t.header, "visits_"+day.String())
	}
	for _, p := range r.Places {
		row := []string{p.Name, digits(uint64(p.Edition)), digits(p.Visits), digits(p.Copies), ""}
		if p.Limit != 0 {
			row[4] = digits(uint64(p.Limit))
		}
		for _, day := range days {
			row = append(row, digits(p.VisitsByDay[day]))
		}
		t.rows = append(t.rows, row)
	}
	return t
}

// Picture returns the place's pin for page.html.
func (p Place) Picture() template.URL { return svgURL(p.SVG) }

func svgURL(svg []byte) template.URL {
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg))
}

// VisitBars has a scale for each place, so that a sponsor's part of the page reveals nothing about other places.
func (p page) VisitBars(place Place) (rows []barRow) {
	for _, day := range slices.Sorted(maps.Keys(place.VisitsByDay)) {
		rows = append(rows, newBarRow(p.words, p.day(midnight(day)), place.VisitsByDay[day], place.Visits, ""))
	}
	return rows
}
