package attendees

import (
	"regexp"
	"slices"
	"strings"

	"pinfold/internal/input/table"
)

// answerLabel matches the key of what survey tools write below a question.
var answerLabel = regexp.MustCompile(`^(openended)?response$`)

// isSubheader reports whether a row directly below the header is a further header. Survey tools add the questions' texts and their ids,
// and some lists repeat the header in a second language.
func isSubheader(header, r table.Row) bool {
	if len(r.Cells) < 2 || slices.ContainsFunc(r.Cells, isEmail) {
		return false
	}
	ids, labels, values := 0, 0, 0
	for i := range r.Cells {
		if cell := r.Cell(i); strings.HasPrefix(cell, `{"`) && strings.HasSuffix(cell, "}") {
			ids++
		}
	}
	if 2*ids > len(r.Cells) {
		return true
	}
	for i := range header.Cells {
		cell := r.Cell(i)
		if above, _ := personHeader(header.Cell(i)); !above || cell == "" {
			continue
		}
		if _, sure := personHeader(cell); sure || headerKey(cell) == headerKey(header.Cell(i)) || answerLabel.MatchString(headerKey(cell)) {
			labels++
		} else {
			values++
		}
	}
	return labels > values
}

// personHeader reports whether a text may be the header of names or addresses, and whether it surely is. "Guest" may stand for a name.
func personHeader(text string) (maybe, sure bool) {
	r := interpret(text)
	if m, known := lookUpHeader(text); known {
		r.meaning, r.sure = m, m.owner != doubtful
	}
	maybe = r.field == Email || slices.Contains(nameFields, r.field)
	return maybe, maybe && r.sure
}

// useSubheaders reads a column such as "Q1" as a status if a further header asks whether the person is coming.
func (p *plan) useSubheaders(t *table.Table) {
	for r, err := range listRows(t) {
		if err != nil || r.place != subheader {
			return
		}
		for _, c := range p.survey {
			about := interpret(r.Cell(c.number - 1))
			if c.field == "" && about.field == Status && about.sure && about.topics.any(aboutAttending) {
				column := c.column(validity, unspecified)
				if c.mostValues(func(value string) bool { return judge(c.column(Status, unspecified), value) != unclear }) {
					column.Field = Status
				}
				p.layout[column.Field] = append(p.layout[column.Field], column)
			}
		}
	}
}
