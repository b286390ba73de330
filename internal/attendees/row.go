package attendees

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// row is a row of a list, with the meaning of its cells.
type row struct {
	layout layout
	cells  []string
}

// placeholder matches what stands for a missing value. Eventbrite writes "Info Requested" until the attendee has entered their details.
var placeholder = regexp.MustCompile(`(?i)^(-+|–|—|\?+|#?n/a|info requested)$`)

func (r row) cell(c Column) string {
	if c.Number > len(r.cells) {
		return ""
	}
	if value := clean(r.cells[c.Number-1]); !placeholder.MatchString(value) {
		return value
	}
	return ""
}

// value returns the first value of a field, from the columns of the given owners or, if none are given, of any.
func (r row) value(field Field, owners ...owner) string {
	for _, column := range r.layout[field] {
		if len(owners) > 0 && !slices.Contains(owners, column.owner) {
			continue
		}
		if value := r.cell(column); value != "" {
			return value
		}
	}
	return ""
}

// name returns the attendee's name if the row has it, and otherwise the buyer's.
func (r row) name() string {
	for _, o := range []owner{attendee, unspecified, doubtful, buyer} {
		full, first, last := r.value(Name, o), r.value(FirstName, o), r.value(LastName, o)
		// Next to "Vorname" or "Prénom" alone, "Name" or "Nom" is usually the family name.
		if !r.layout.has(LastName) && first != "" && !hasWords(full, first) {
			full, last = "", full
		}
		if name := cmp.Or(full, joinName(first, last)); name != "" {
			return name
		}
	}
	return ""
}

func hasWords(text, words string) bool {
	return strings.Contains(strings.ToLower(" "+text+" "), strings.ToLower(" "+words+" "))
}

// email returns the attendee's address if the row has it, and otherwise the buyer's.
func (r row) email() string {
	for _, column := range r.layout[Email] {
		if address := emailIn(r.cell(column)); address != "" && len(address) <= MaxDetail {
			return address
		}
	}
	return ""
}
