package attendees

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/table"
)

// Options replace what the reader would detect.
type Options struct {
	Columns Overrides
	Sheet   string // the sheet of a workbook
	MaxRows int    // if above 0, reading stops with ErrTooManyRows after this many rows
}

// ErrTooManyRows reports a list that exceeds Options.MaxRows.
var ErrTooManyRows = errors.New("the list has too many rows")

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

func (o Options) table() table.Options { return table.Options{Header: o.rateHeader, Sheet: o.Sheet} }

// rateHeader prefers the row, and so the sheet, that says most about attendees. In a pretix workbook that is "Order positions".
func (o Options) rateHeader(r table.Row) int {
	if slices.ContainsFunc(r.Cells, func(cell string) bool { return emailIn(cell) == clean(cell) && isEmail(cell) }) {
		return 0
	}
	rating, found := 0, detect(r.Cells)
	for _, wanted := range o.Columns {
		if _, err := strconv.Atoi(wanted); err != nil && wanted != "" && findColumn(r.Cells, wanted) >= 0 {
			rating += 100
		}
	}
	if rating == 0 && !found.namesPeople() {
		return 0
	}
	for _, column := range found.columns() {
		rating += int(buyer-column.owner) + 1
	}
	return rating
}

var errEmpty = errors.New("the list has no attendees")

func read(t *table.Table, opts Options) (*List, error) {
	b, overrides := &builder{}, opts.Columns
	if t.Header.Line != 0 {
		if err := b.useHeader(t, overrides); err != nil {
			return nil, err
		}
	}
	for r, err := range t.Rows() {
		if err != nil {
			return nil, err
		}
		if opts.MaxRows > 0 && len(b.coming)+len(b.skipped) >= opts.MaxRows {
			return nil, ErrTooManyRows
		}
		if n := len(t.Header.Cells); t.Sheet == "" && n > 0 && len(r.Cells) > n { // its values may have moved into the wrong columns
			return nil, fmt.Errorf("line %d: %d values, but the header has %d: put quotes around a value that contains the separator, "+
				"or give every column a header", r.Line, len(r.Cells), n)
		}
		if b.layout == nil {
			if b.layout, err = guessLayout(r, overrides); err != nil {
				return nil, err
			}
			if b.layout.has(Email) && !slices.ContainsFunc(r.Cells, isEmail) {
				b.skip(r.Line, "taken for the header, because it has no email address")
				continue
			}
		}
		if err := b.add(r.Line, r.Cells); err != nil {
			return nil, err
		}
	}
	if len(b.coming)+len(b.skipped) == 0 {
		return nil, errEmpty
	}
	list, err := b.finish()
	if err != nil {
		return nil, err
	}
	list.Sheet = t.Sheet
	return list, nil
}

// useHeader takes the layout from the header row.
func (b *builder) useHeader(t *table.Table, overrides Overrides) error {
	header := t.Header
	if findColumn(header.Cells, "link") >= 0 && findColumn(header.Cells, idHeader) >= 0 {
		return errors.New("this file has invitations, not attendees: import the attendee list that it was made from")
	}
	b.layout = detect(header.Cells)
	err := b.layout.override(header.Cells, overrides)
	if err == nil && !b.layout.namesPeople() {
		err = errors.New("no column has names or email addresses")
	}
	if err != nil {
		return fmt.Errorf("line %d: %w; the columns are %.600q", header.Line, err, strings.Join(header.Cells, ", "))
	}
	for _, r := range t.Above {
		if slices.ContainsFunc(r.Cells, isEmail) {
			b.skip(r.Line, "above the header")
		}
	}
	return nil
}

// guessLayout finds the columns of a list without a known header, from its first row. Only addresses, alone or with one other column
// for names, are unambiguous. The error does not quote the row, which may contain a ticket's secret.
func guessLayout(first table.Row, overrides Overrides) (layout, error) {
	found := layout{}
	if i := slices.IndexFunc(first.Cells, isEmail); i >= 0 && len(first.Cells) <= 2 {
		found[Email] = []Column{{Field: Email, Number: i + 1}}
		if len(first.Cells) == 2 && !isEmail(first.Cells[1-i]) {
			found[Name] = []Column{{Field: Name, Number: 2 - i}}
		}
	}
	if err := found.override(make([]string, table.MaxColumns), overrides); err != nil {
		return nil, fmt.Errorf("line %d: %w", first.Line, err)
	}
	if !found.namesPeople() {
		return nil, fmt.Errorf(`line %d: no header names a column "Name" or "Email": add a header row, or choose the columns with overrides such as name=1 and email=2`, first.Line)
	}
	return found, nil
}
