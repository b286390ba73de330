package attendees

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/input/text"
	"pinfold/internal/organiser/notice"
)

// A plan says how to read a table. It is made from the header, the first rows and the overrides.
type plan struct {
	inference
	headings int // in a table without a recognised header, the number of rows before the first attendee
	// labels has an entry for each surveyed column: its header, or else its cell in a heading that seems to be a header.
	labels []string
	// byNumber is true if the identities would change if the overrides named their columns by header.
	byNumber bool
	notices  []notice.Notice
	// identityLayout, if set, has the columns that earlier releases read. Identities still come from them, so that nobody is invited twice.
	identityLayout layout
	// order is set for a shop's export: see dropOrderNames. lists is set for guests.csv.
	order, lists *Column
}

// newPlan makes the plan for a table, given its firstRows.
func newPlan(t *table.Table, rows [][]string, overrides Overrides) (*plan, error) {
	p := &plan{inference: inference{doubts: map[Field]notice.Notice{}}, labels: paddedHeader(t, rows)}
	if t.Header.Line != 0 {
		if err := p.withHeader(t, rows, overrides); err != nil {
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
	if doubt, ok := p.doubts[Email]; ok && !overrides.choose(Email) {
		p.notices = append(p.notices, doubt)
	}
	if !overrides.choose(nameFields...) {
		if doubt, ok := p.doubts[Name]; ok {
			p.notices = append(p.notices, doubt)
		}
		p.notices = slices.Concat(p.notices, unusedNames(p.survey, p.layout, rows[p.headings:]), companions(p.survey, p.layout))
	}
	if !overrides.choose(Organisation) {
		p.notices = append(p.notices, unusedOrganisation(p.survey, p.layout)...)
	}
	return p, nil
}

// paddedHeader returns a header for every column of the rows. A workbook may have values in columns without a header.
func paddedHeader(t *table.Table, rows [][]string) []string {
	width := len(t.Header.Cells)
	for _, r := range rows {
		width = max(width, len(r))
	}
	header := make([]string, width)
	for i, cell := range t.Header.Cells {
		header[i] = clean(cell)
	}
	return header
}

// columnError is the error for a column that cannot be chosen. It lists the labels.
func columnError(code string, line int, problem error, labels []string, fixes ...notice.Fix) error {
	columns := fmt.Sprintf("the columns are %.600q", strings.Join(labels, ", "))
	if strings.Join(labels, "") == "" {
		columns = fmt.Sprintf("the list has no header, and its columns have the numbers 1 to %d", len(labels))
	}
	text := fmt.Sprintf("%v; %s", problem, columns)
	if line > 0 {
		text = fmt.Sprintf("line %d: %s", line, text)
	}
	return notice.Notice{Code: code, Text: text, Line: line, Fixes: fixes}
}

func (p *plan) withHeader(t *table.Table, rows [][]string, overrides Overrides) error {
	header := t.Header
	if findColumn(header.Cells, "link") >= 0 && findColumn(header.Cells, idHeader) >= 0 {
		return text.Because("invitations", errors.New("this file has invitations, not attendees: import the attendee list that it was made from"))
	}
	p.survey, p.layout = newSurvey(header.Cells, rows), detect(header.Cells)
	if !p.layout.namesPeople() && p.layout.has(Ticket, ID, position) {
		// With columns chosen by number, release 5f59c00 found no header in such a list, so its identities have no order or id.
		p.byNumber = overrides.namePeople() && !slices.ContainsFunc(slices.Collect(maps.Values(overrides)), isHeaderName)
		for _, c := range p.survey {
			c.byHeader = !p.byNumber
		}
		if p.byNumber {
			delete(p.layout, Ticket)
			delete(p.layout, ID)
			delete(p.layout, position)
		}
	}
	if isGuestExport(header.Cells) {
		p.readAsExport()
	} else {
		p.infer()
		p.useSubheaders(t)
	}
	if err := p.layout.override(p.labels, overrides); err != nil {
		return columnError("bad_column", header.Line, err, p.labels)
	}
	p.dropOrderNames(overrides)
	if !p.layout.namesPeople() && len(rows) > 0 {
		return columnError("no_people", header.Line, errors.New("no column clearly has the attendees' names or addresses"), p.labels,
			columnFix("To choose them", "name=HEADER", "email=HEADER"))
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
		return columnError("bad_column", first.Line, err, labelsIn(first.Cells, len(p.labels)))
	}
	if !p.layout.namesPeople() {
		return notice.Notice{
			Code: "no_header", Line: first.Line, Text: fmt.Sprintf(`line %d: no header names a column "Name" or "Email": add a header row`, first.Line),
			Fixes: []notice.Fix{columnFix("To choose the columns by number instead", "name=NUMBER", "email=NUMBER")},
		}
	}
	if p.survey == nil {
		if p.layout.has(Email) && address < 0 {
			p.headings = 1
		}
		p.survey = newSurvey(nil, rows[p.headings:])
	}
	// A header has a label above the addresses. A person without an address has nothing there.
	if p.headings > 0 && p.layout.has(Email) && (row{p.layout, rows[p.headings-1]}).value(Email) != "" {
		p.labels = labelsIn(rows[p.headings-1], len(p.labels))
	}
	// Chosen by header, the columns would make that row the header, and other columns could then be detected.
	p.byNumber = p.headings != 1 || detect(p.labels).has(Ticket, ID, position) || overrides[Email] == "" ||
		overrides[Name] == "" && (overrides[FirstName] == "" || overrides[LastName] == "")
	return nil
}

// labelsIn returns the cells of a row that may be a header. They are all empty if the row may be a ticket instead.
func labelsIn(cells []string, width int) []string {
	labels := make([]string, width)
	if !slices.ContainsFunc(cells, func(cell string) bool { return isEmail(cell) || looksSecret(cell) }) {
		for i, cell := range cells[:min(len(cells), width)] {
			labels[i] = clean(cell)
		}
	}
	return labels
}

// choose reports whether the overrides choose or ignore one of the fields.
func (o Overrides) choose(fields ...Field) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { _, chosen := o[f]; return chosen })
}

// dropTypeIDs stops reading the first column of ids if its values repeat so often that they are ticket types or groups, and reports whether
// it did. A few repetitions are mistakes in the list. It is only for lists in which people share an id, so no stored identity changes.
func (p *plan) dropTypeIDs() bool {
	i := slices.IndexFunc(p.layout[ID], func(c Column) bool { return p.survey[c.Number-1].filled > 0 })
	if i < 0 || p.layout.has(position) {
		return false
	}
	ids := p.survey[p.layout[ID][i].Number-1]
	others := p.survey.where(func(c *profile) bool {
		return (c.field == ID || c.topics == aboutNumber) && c.filled >= ids.filled && c.distinct() == c.filled
	})
	often := ids.filled > 2 && 3*ids.distinct() <= 2*ids.filled
	if !often && (len(others) == 0 || 10*ids.distinct() > 9*ids.filled) {
		return false
	}
	p.layout[ID] = slices.Delete(p.layout[ID], i, i+1)
	fixes := []notice.Fix{columnFix("To confirm", p.survey.confirm(p.layout, ID)...)}
	if len(others) > 0 && !p.layout.has(ID) {
		fixes = append(fixes, columnFix(fmt.Sprintf("If %v identifies each ticket in every export", others[0]), others[0].as(ID)))
	}
	p.notices = append(p.notices, columnNotice("shared_ids", ids.number,
		fmt.Sprintf("Different people have the same value in %v, so it is not used to tell tickets apart.", ids), fixes...))
	return true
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
