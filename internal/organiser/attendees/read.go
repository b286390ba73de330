package attendees

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"pinfold/internal/input/table"
	"pinfold/internal/input/text"
	"pinfold/internal/organiser/notice"
)

// Options replace what the reader would detect.
type Options struct {
	Columns Overrides
	Sheet   string // the sheet of a workbook
	MaxRows int    // if above 0, reading stops with ErrTooManyRows after this many rows
	// MaxBytes and Stop are those of table.Options.
	MaxBytes int
	Stop     func() error
	// Statuses decide about the status values that they name.
	Statuses Statuses
	// Skip has values of the form HEADER=VALUE. Rows with such a value count as cancelled tickets.
	Skip []string
	// Answers are those of Choices.
	Answers []string
	// Remembered are the choices of the list's previous import. Those that fit the file apply, unless another option replaces them.
	Remembered Choices
}

// ErrTooManyRows reports a list that exceeds Options.MaxRows or table.MaxRows. Test for it with errors.Is.
var ErrTooManyRows = table.ErrTooManyRows

// Read reads the list in a CSV, TSV or xlsx file.
func Read(path string, opts Options) (*List, error) {
	t, err := table.Open(path, opts.table())
	if err != nil {
		return nil, err
	}
	list, err := read(t, opts)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return list, nil
}

// Parse is like Read, for the content of a file.
func Parse(data []byte, opts Options) (*List, error) {
	t, err := table.Parse(data, opts.table())
	if err != nil {
		return nil, err
	}
	return read(t, opts)
}

func (o Options) stopped() error {
	if o.Stop == nil {
		return nil
	}
	return o.Stop()
}

func (o Options) table() table.Options {
	columns := o.rememberedColumns()
	maps.Copy(columns, o.Columns)
	opts := table.Options{Header: columns.rateHeader, Sheet: o.Sheet, PreferredSheet: o.Remembered.Sheet, RateSheet: rateSheet}
	opts.MaxBytes, opts.Stop = o.MaxBytes, o.Stop
	if o.MaxRows > 0 {
		const titles = 100 // the table's quick count includes the rows above the header
		opts.MaxRows = min(o.MaxRows+titles, table.MaxRows)
	}
	return opts
}

// rateHeader prefers the row, and so the sheet, that says most about attendees. In a pretix workbook that is "Order positions".
func (o Overrides) rateHeader(r table.Row) int {
	if slices.ContainsFunc(r.Cells, func(cell string) bool { return emailIn(cell) == clean(cell) && isEmail(cell) }) {
		return 0
	}
	rating, found := 0, detect(r.Cells)
	for _, wanted := range o {
		if isHeaderName(wanted) && findColumn(r.Cells, wanted) >= 0 {
			rating += 100
		}
	}
	people, known := rating > 0 || found.namesPeople(), found.columns()
	for _, column := range known {
		rating += int(buyer-column.owner) + 1
	}
	if people && len(known) > 1 { // known headers count far more than interpreted ones
		rating *= 16
	}
	for _, cell := range r.Cells {
		if _, ok := lookUpHeader(cell); ok {
			continue
		}
		switch guess := interpret(cell); {
		case guess.field != Email && !slices.Contains(nameFields, guess.field):
		case guess.sure:
			people, rating = true, rating+2
		case len(r.Cells) > 1: // a title has one cell
			people, rating = true, rating+1
		}
	}
	if !people {
		return 0
	}
	return rating
}

// isHeaderName reports whether an override names its column by header.
func isHeaderName(wanted string) bool {
	_, err := strconv.Atoi(wanted)
	return err != nil && wanted != ""
}

var errEmpty = text.Because("empty", errors.New("the list has no attendees"))

func read(t *table.Table, opts Options) (*List, error) {
	if err := checkHeaderCharacters(t); err != nil {
		return nil, err
	}
	rows, exported := firstRows(t), isGuestExport(t.Header.Cells)
	if exported { // the list's choices are about another kind of file
		opts.Remembered = Choices{}
	}
	d := decide(t, paddedHeader(t, rows), opts)
	p, err := newPlan(t, rows, d.columns)
	if err == nil && len(p.labels) > 0 {
		err = d.fitValues(p, t.Header.Line)
	}
	if err != nil {
		return nil, d.explain(err)
	}
	d.answers = newAnswers(opts, p.labels)
	list, err := readRows(t, p, d)
	const mostDropped = 4 // each costs another reading of the whole file
	for n := 0; n < mostDropped && err != nil && notice.Of(err, "").Code == sharedTicket && !d.columns.choose(ID) && p.dropTypeIDs(); n++ {
		list, err = readRows(t, p, d)
	}
	for err == nil && d.answers.startSkipping(list.Notices) { // only a reading without an answer shows which rows it is about
		list, err = readRows(t, p, d)
	}
	if err != nil {
		return nil, d.explain(err)
	}
	list.Sheet, list.Exported = t.Sheet, exported
	list.Ignored = slices.DeleteFunc(Fields(), func(f Field) bool { return !d.columns.choose(f) || d.columns[f] != "" })
	if exported {
		list.Notices = editingNotices(list.Notices)
	}
	open := d.answers.settle(list.Notices)
	list.Choices = d.remember(t, p) // after settle, which forgets answers; it may add to d.notices
	list.Notices = append(d.answers.settle(slices.Concat(d.notices, d.skips.notices())), open...)
	list.Sample.fill(t, rows, p.layout, list)
	if err := opts.stopped(); err != nil { // the notices and the choices may be incomplete
		return nil, err
	}
	return list, nil
}

// readRows reads all rows by a plan.
func readRows(t *table.Table, p *plan, d *decisions) (*List, error) {
	b := &builder{
		plan: p, answers: d.answers, items: orderRows{column: p.order}, holders: map[int]string{},
		statuses: statusReader{d.statuses, d.answers, map[int]*unknownStatuses{}}, skips: d.skips, census: newCensus(p),
		doubts: newDoubts(p.survey, p.layout, d.columns), product: p.product(), extras: map[int]bool{}, givenUp: map[purchase]bool{},
	}
	if len(t.Others) > 0 {
		b.orders = map[string]bool{}
	}
	for _, r := range t.Above {
		if slices.ContainsFunc(r.Cells, isEmail) {
			b.skip(r.Line, "above_header", "above the header")
		}
	}
	var lost lostCharacters
	var titles, otherRows tally
	for r, err := range listRows(t) {
		if err != nil {
			return nil, err
		}
		if d.opts.MaxRows > 0 && len(b.coming)+len(b.skipped) >= d.opts.MaxRows {
			return nil, ErrTooManyRows
		}
		switch n := len(t.Header.Cells); {
		case r.place == title:
			titles.add(r.Line)
			b.skip(r.Line, "heading", "a title above a repeated header")
		case r.place == otherTable:
			otherRows.add(r.Line)
			b.skip(r.Line, "other_table", "part of another table")
		case t.Sheet == "" && n > 0 && len(r.Cells) > n: // its values may have moved into the wrong columns
			return nil, tooManyValues(t, r.Row)
		case r.place == subheader:
			b.skip(r.Line, "heading", "a further header")
		case len(b.coming) == 0 && len(b.skipped) < p.headings:
			b.skip(r.Line, "heading", "taken for the header, because it has no email address")
		default:
			lost.check(r.Line, row{p.layout, r.Cells})
			if err := b.add(r.Row); err != nil {
				return nil, err
			}
		}
		if n := len(b.coming); r.Hidden && n > 0 && b.coming[n-1].Line == r.Line {
			b.doubts.hidden.addPerson(b.coming[n-1], "")
		}
	}
	if len(b.coming)+len(b.skipped) == 0 {
		return nil, errEmpty
	}
	if err := lost.err(); err != nil {
		return nil, err
	}
	list, err := b.finish()
	if err != nil {
		return nil, err
	}
	list.Unused, list.Sample.Statuses = b.census.unused(), b.census.statuses()
	if len(list.Attendees) == 0 {
		list.Notices = []notice.Notice{nobodyInvited(list.Skipped, len(list.Cancelled))}
	}
	list.Notices = slices.Concat(list.Notices, lost.notices(), b.doubts.addressNotices(b.layout, list.Attendees, p.lists != nil), p.notices,
		otherSheets(t, list, b.orders), tableNotices(t, titles, otherRows), b.statuses.notices(b.layout, b.census.rows),
		b.doubts.statusNotices(b.layout, b.census, b.skips), b.doubts.otherNotices())
	return list, nil
}

// tooManyValues explains a row that is longer than the header. Survey tools write the questions in one row and their parts in the next,
// which is empty below the first columns.
func tooManyValues(t *table.Table, r table.Row) error {
	cause, advice := "long_row", "put quotes around a value that contains the separator, or give every column a header"
	upper, lower := t.Header, r
	if n := len(t.Above); n > 0 && t.Header.Cell(0) == "" {
		upper, lower = t.Above[n-1], t.Header
	}
	if lower.Line == upper.Line+1 && len(upper.Cells) > 1 && upper.Cell(0) != "" && lower.Cell(0) == "" && !slices.ContainsFunc(lower.Cells, isEmail) {
		cause = "two_headers"
		advice = fmt.Sprintf("the header seems to take two rows, lines %d and %d: combine them into one row with a header for every column", upper.Line, lower.Line)
	}
	return text.AtLine(r.Line, text.Because(cause, fmt.Errorf("%d values, but the header has %d: %s", len(r.Cells), len(t.Header.Cells), advice)))
}
