package trading

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/codes"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/profile"
)

const (
	maxName = 60 // characters
	// maxSeries keeps the ids of default editions below those that the gateway assigns.
	maxSeries = enamel.FirstCustomEdition/100 - 1
	// maxID leaves room for assigned ids above any that a caller chooses.
	maxID = 1 << 31
)

// A draft splits an organiser's editions into rules for the log and labels for the vault. It keeps the first error.
type draft struct {
	rules  fact.Editions
	labels vaultv1.TradingLabels_builder
	err    error

	inForce    *editions.Catalogue
	draw       gatewayv1.Draw
	shownLimit uint32                 // the default limit that the form showed
	fixed      bool                   // a limited copy exists
	hashed     bool                   // the log will record the editions' appearance
	designs    map[enamel.Design]bool // in use
}

func newDraft(c *editions.Catalogue, ev editions.Event, req *gatewayv1.SaveTradingRequest, shownLimit uint32) (*draft, error) {
	form, paced := req.GetEditions(), isPaced(c, req)
	d := &draft{
		rules: fact.Editions{Off: !form.GetOn(), Packs: fact.Packs{Size: form.GetPackSize(), Waiting: form.GetWaitingPacks(), PerDay: form.GetPacksPerDay()}},
		labels: vaultv1.TradingLabels_builder{
			Series: map[uint32]string{}, Editions: map[uint32]*vaultv1.EditionLabel{},
			LastSeries: c.Labels.GetLastSeries(), LastEdition: max(c.Labels.GetLastEdition(), enamel.FirstCustomEdition-1),
			Attendees: ev.Expected,
		},
		inForce: c, draw: req.GetDraw(), shownLimit: shownLimit, fixed: c.LimitsFixed(), hashed: paced || c.Hashed(),
		designs: map[enamel.Design]bool{},
	}
	count := len(form.GetPlaces())
	for _, s := range form.GetSeries() {
		count += max(len(s.GetEditions()), 1) // an empty series gets default editions
	}
	if count > rules.MaxEditions {
		d.fail("editions", 0, "%d editions: want at most %d", count, rules.MaxEditions)
		return nil, d.err
	}
	// The editions in force keep their labels for now, because the fold may still refuse their removal. So do those of the last save,
	// whose rules may still be in flight.
	for _, e := range slices.Concat(c.List, c.LastSave().Editions.List) {
		d.designs[c.Design(e.ID)] = true
		d.reserve(e.Series, uint32(e.ID))
		if label := c.Label(e.ID); label != nil {
			d.labels.Editions[uint32(e.ID)] = label
		}
	}
	maps.Copy(d.labels.Series, c.Labels.GetSeries())
	for _, s := range append(form.GetSeries(), gatewayv1.Series_builder{Editions: form.GetPlaces()}.Build()) {
		d.reserve(s.GetNumber(), 0)
		for _, e := range s.GetEditions() {
			if id := e.GetId(); id > maxID && !c.Has(fact.EditionID(id)) {
				d.fail("editions", 0, "edition %d: want an id of at most %d", id, uint32(maxID))
			}
			d.reserve(0, e.GetId())
		}
	}
	if paced {
		d.pace(ev, req)
	}
	attendees := req.GetAttendees()
	if d.draw == gatewayv1.Draw_DRAW_PACED {
		attendees = d.rules.Pacing.Attendees
	}
	for _, s := range form.GetSeries() {
		d.addSeries(s, attendees)
	}
	if d.draw != gatewayv1.Draw_DRAW_UNSPECIFIED {
		d.withdrawOmitted()
	}
	for _, place := range form.GetPlaces() {
		first, last := d.days(place.GetId(), place)
		label := d.add(place, fact.Edition{First: first, Last: last})
		if label.GetName() == "" {
			d.fail("name", place.GetId(), "a place needs a name")
		}
		label.SetCode(c.Label(fact.EditionID(place.GetId())).GetCode())
		if label.GetCode() == "" || slices.Contains(req.GetReplaceCodes(), place.GetId()) {
			label.SetCode(codestore.NewText())
		}
	}
	if err := rules.CheckEditions(d.rules); err != nil {
		d.fail("editions", 0, "%v", err)
	}
	if d.err != nil {
		return nil, d.err
	}
	return d, d.finish(ev)
}

// finish adds the automatic values to the rules, and checks for twins.
func (d *draft) finish(ev editions.Event) error {
	next := editions.Catalogue{Editions: d.rules, Labels: d.labels.Build(), Issued: d.inForce.Issued}
	if d.hashed {
		next.List, ev.Expected = next.WithAppearance(ev.Pictures), d.labels.Attendees
		d.rules = next.Wanted(ev)
	}
	switch d.draw {
	case gatewayv1.Draw_DRAW_UNSPECIFIED:
		return nil
	case gatewayv1.Draw_DRAW_WEIGHTED, gatewayv1.Draw_DRAW_PACED:
		return editions.CheckTwins(d.inForce.Looks(ev.Pictures), next.Looks(ev.Pictures))
	}
	return serve.Malformed("draw", fmt.Errorf("%d: want DRAW_WEIGHTED or DRAW_PACED", d.draw))
}

func (d *draft) fail(field string, edition uint32, format string, args ...any) {
	metadata := map[string]string{"field": field}
	if edition != 0 {
		metadata["edition"] = strconv.FormatUint(uint64(edition), 10)
	}
	d.err = cmp.Or(d.err, serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%s: %s", field, fmt.Sprintf(format, args...)))
}

// reserve keeps a series' number and an edition's id from being assigned.
func (d *draft) reserve(series, edition uint32) {
	if series > maxSeries {
		d.fail("series", 0, "number %d: want at most %d", series, maxSeries)
	}
	d.labels.LastSeries, d.labels.LastEdition = max(d.labels.LastSeries, series), max(d.labels.LastEdition, edition)
}

func (d *draft) addSeries(s *gatewayv1.Series, attendees uint32) {
	number := cmp.Or(s.GetNumber(), d.labels.LastSeries+1)
	if slices.ContainsFunc(d.rules.List, func(e fact.Edition) bool { return e.Series == number }) {
		d.fail("series", 0, "number %d: want each once", number)
	}
	d.reserve(number, 0)
	d.labels.Series[number] = d.name(0, s.GetName())
	first, last := d.days(0, s)
	if len(s.GetEditions()) == 0 {
		if attendees == 0 {
			d.fail("attendees", 0, "missing: give the expected number, for the limits of a new series")
		}
		d.addDefaults(rules.DefaultSeries(number, attendees, first, last))
	}
	if d.err == nil && d.rules.Pacing.On() && lacksCommon(s) {
		metadata := map[string]string{"field": "common", "series": strconv.FormatUint(uint64(number), 10)}
		d.err = serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
			"series %d has only limited pins: add a pin without a limit, to fill its packs", number)
	}
	for _, e := range s.GetEditions() {
		d.add(e, fact.Edition{Series: number, Weight: e.GetWeight(), First: first, Last: last})
	}
}

// addDefaults adds editions that have no form. Each keeps any label that it has.
func (d *draft) addDefaults(list []fact.Edition) {
	if !d.hashed && d.draw == gatewayv1.Draw_DRAW_UNSPECIFIED {
		d.rules.List = append(d.rules.List, list...)
		return
	}
	for _, e := range list {
		d.reserve(e.Series, 0)
		d.add(gatewayv1.Edition_builder{Id: uint32(e.ID), Name: d.inForce.Label(e.ID).GetName(), Limit: e.Limit}.Build(), e)
	}
}

// withdrawOmitted keeps the omitted series pins that have copies, and takes them out of packs.
func (d *draft) withdrawOmitted() {
	var withdrawn []fact.Edition
	for _, e := range d.inForce.List {
		listed := slices.ContainsFunc(d.rules.List, func(other fact.Edition) bool { return other.ID == e.ID })
		if listed || e.Series == 0 || d.inForce.Issued[uint32(e.ID)] == 0 {
			continue
		}
		if i := slices.IndexFunc(d.rules.List, func(other fact.Edition) bool { return other.Series == e.Series }); i >= 0 {
			e.First, e.Last = d.rules.List[i].First, d.rules.List[i].Last
		}
		e.Weight = 0
		withdrawn = append(withdrawn, e)
	}
	d.addDefaults(withdrawn)
}

// add completes an edition from its form, and returns its label.
func (d *draft) add(form *gatewayv1.Edition, e fact.Edition) *vaultv1.EditionLabel {
	id := cmp.Or(form.GetId(), d.labels.LastEdition+1)
	d.reserve(0, id)
	e.ID, e.Limit = fact.EditionID(id), form.GetLimit()
	label := vaultv1.EditionLabel_builder{Design: profile.DesignToProto(d.design(form, e)), Name: d.name(form.GetId(), form.GetName())}
	e.Limit, label.TypedLimit = d.limit(form, e)
	d.rules.List = append(d.rules.List, e)
	d.labels.Editions[id] = label.Build()
	return d.labels.Editions[id]
}

func (d *draft) name(edition uint32, text string) string {
	if text = card.TidyName(text); utf8.RuneCountInString(text) > maxName {
		d.fail("name", edition, "%.80q: want at most %d characters", text, maxName)
	}
	return text
}

func (d *draft) days(edition uint32, form interface {
	GetFirstDay() string
	GetLastDay() string
},
) (first, last fact.Day) {
	parse := func(text string) fact.Day {
		t, err := time.Parse(time.DateOnly, cmp.Or(text, "1970-01-01"))
		if err != nil || t.Unix() < 0 {
			d.fail("days", edition, "%.40q: want a date such as 2021-07-23", text)
		}
		return fact.Day(t.Unix() / (24 * 60 * 60))
	}
	if first, last = parse(form.GetFirstDay()), parse(form.GetLastDay()); last != 0 && last < first {
		d.fail("days", edition, "%v to %v: want the earlier day first", first, last)
	}
	return first, last
}
