package attendees

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/input/table"
)

// A plan says how to read a table. It is made from the header, the first rows and the overrides.
type plan struct {
	inference
	headings int // in a table without a recognised header, the number of rows before the first attendee
	warnings []string
}

func newPlan(t *table.Table, overrides Overrides) (*plan, error) {
	p, rows := &plan{inference: inference{doubts: map[Field]string{}}}, firstRows(t)
	if t.Header.Line != 0 {
		if err := p.withHeader(t.Header, rows, overrides); err != nil {
			return nil, err
		}
	} else {
		for first, err := range t.Rows() {
			if err == nil {
				err = p.withoutHeader(first, rows, overrides)
			}
			if err != nil {
				return nil, err
			}
			break
		}
	}
	if _, chosen := overrides[Email]; !chosen && p.doubts[Email] != "" {
		p.warnings = append(p.warnings, p.doubts[Email])
	}
	if !slices.ContainsFunc(nameFields, func(f Field) bool { _, chosen := overrides[f]; return chosen }) {
		if p.doubts[Name] != "" {
			p.warnings = append(p.warnings, p.doubts[Name])
		}
		p.warnings = slices.Concat(p.warnings, unusedNames(p.survey, p.layout, rows[p.headings:]), companions(p.survey, p.layout))
	}
	return p, nil
}

func (p *plan) withHeader(header table.Row, rows [][]string, overrides Overrides) error {
	if findColumn(header.Cells, "link") >= 0 && findColumn(header.Cells, idHeader) >= 0 {
		return errors.New("this file has invitations, not attendees: import the attendee list that it was made from")
	}
	p.survey, p.layout = newSurvey(header.Cells, rows), detect(header.Cells)
	if !p.layout.namesPeople() && p.layout.has(Ticket, ID, position) {
		for _, c := range p.survey {
			c.byHeader = true
		}
		// With columns chosen by number, release 5f59c00 found no header in such a list, so its identities have no order or id.
		if overrides.namePeople() && !slices.ContainsFunc(slices.Collect(maps.Values(overrides)), isHeaderName) {
			delete(p.layout, Ticket)
			delete(p.layout, ID)
			delete(p.layout, position)
		}
	}
	p.infer()
	// A workbook may have values in columns without a header.
	cells := append(slices.Clone(header.Cells), make([]string, len(p.survey)-len(header.Cells))...)
	err := p.layout.override(cells, overrides)
	if err == nil && !p.layout.namesPeople() && len(rows) > 0 {
		err = errors.New("no column clearly has the attendees' names or addresses: choose them with --column name=HEADER and --column email=HEADER")
	}
	if err != nil {
		return fmt.Errorf("line %d: %w; the columns are %.600q", header.Line, err, strings.Join(header.Cells, ", "))
	}
	return nil
}

// withoutHeader finds the columns from their values alone. Messages name the columns by number, because the first row may be a ticket
// with its secret.
func (p *plan) withoutHeader(first table.Row, rows [][]string, overrides Overrides) error {
	p.layout = layout{}
	address := slices.IndexFunc(first.Cells, isEmail)
	if address >= 0 && len(first.Cells) <= 2 {
		p.layout[Email] = []Column{{Field: Email, Number: address + 1, owner: unspecified}}
		if len(first.Cells) == 2 && !isEmail(first.Cells[1-address]) {
			p.layout[Name] = []Column{{Field: Name, Number: 2 - address, owner: unspecified}}
		} else if len(first.Cells) == 1 && strings.Index(first.Cell(0), "<") > 0 { // pasted from a mail program
			p.layout[Name] = []Column{{Field: Name, Number: 1, owner: unspecified}}
		}
	}
	if !p.layout.namesPeople() && !overrides.namePeople() {
		p.headings = max(0, slices.IndexFunc(rows, func(cells []string) bool { return slices.ContainsFunc(cells, isEmail) }))
		p.survey = newSurvey(nil, rows[p.headings:])
		p.infer()
	}
	if err := p.layout.override(make([]string, table.MaxColumns), overrides); err != nil {
		return fmt.Errorf("line %d: %w", first.Line, err)
	}
	if !p.layout.namesPeople() {
		return fmt.Errorf(`line %d: no header names a column "Name" or "Email": add a header row, `+
			`or choose the columns by number, as in --column name=1 --column email=2`, first.Line)
	}
	if p.survey == nil {
		if p.layout.has(Email) && address < 0 {
			p.headings = 1
		}
		p.survey = newSurvey(nil, rows[p.headings:])
	}
	return nil
}

// namePeople reports whether the overrides choose a column of names or addresses.
func (o Overrides) namePeople() bool { return o[Name]+o[FirstName]+o[LastName]+o[Email] != "" }

// product returns the column that says what was bought, or nil.
func (p *plan) product() *Column {
	for _, c := range p.survey {
		if interpret(c.header).field == product && c.texts > 0 {
			return &Column{Number: c.number}
		}
	}
	return nil
}
