package attendees

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"pinfold/internal/input/table"
)

// surveyRows is how many rows are examined to decide what the columns hold.
const surveyRows = 200

// A survey has the header and the first values of each column.
type survey []*profile

// profile describes one column.
type profile struct {
	reading
	header string
	number int
	known  bool     // the header is among the knownHeaders
	values []string // by row
	// byHeader makes advice name the column by its header, because its number would change the identities.
	byHeader bool

	// The numbers of values that are not empty, that have an address, that are other text, and that could be a person's name.
	filled, addresses, texts, names int
}

// firstRows returns the rows for a survey, without placeholders and overlong values. Errors are left to the full reading.
func firstRows(t *table.Table) (rows [][]string) {
	for r, err := range listRows(t) {
		if err != nil || len(rows) == surveyRows || r.place == otherTable {
			break
		}
		if r.place == title || r.place == subheader {
			continue
		}
		values := make([]string, len(r.Cells))
		for i, cell := range r.Cells {
			if len(cell) <= 2*MaxDetail {
				values[i] = cellValue(cell)
			}
		}
		rows = append(rows, values)
	}
	return rows
}

func newSurvey(header []string, rows [][]string) survey {
	width := len(header)
	for _, r := range rows {
		width = max(width, len(r))
	}
	s := make(survey, width)
	for i := range s {
		p := &profile{header: clean(table.Row{Cells: header}.Cell(i)), number: i + 1, values: make([]string, len(rows))}
		s[i] = p
		if isSecret(p.header) || isBarcode(p.header) {
			p.topics = aboutThing
			continue
		}
		p.reading = interpret(p.header)
		if m, ok := lookUpHeader(p.header); ok {
			p.meaning, p.sure, p.known = m, true, true
		}
		for j, r := range rows {
			if i < len(r) && r[i] != "" {
				p.values[j] = r[i]
				p.count(r[i])
			}
		}
	}
	return s
}

var personName = regexp.MustCompile(`^([\pL\pM.,'’-]+ ){0,4}[\pL\pM.'’-]+$`)

func (p *profile) count(value string) {
	p.filled++
	if isEmail(value) {
		p.addresses++
		return
	}
	if key := headerKey(value); !strings.ContainsFunc(value, unicode.IsLetter) || affirmative.MatchString(key) || negative.MatchString(key) {
		return
	}
	p.texts++
	if personName.MatchString(value) && strings.ContainsFunc(value, func(r rune) bool { return unicode.In(r, unicode.Lu, unicode.Lo) }) {
		p.names++
	}
}

// mostly reports whether n is most of the column's values.
func (p *profile) mostly(n int) bool { return 2*n > p.filled }

// mostValues reports whether most of the column's values pass a test.
func (p *profile) mostValues(test func(string) bool) bool {
	n := 0
	for _, value := range p.values {
		if value != "" && test(value) {
			n++
		}
	}
	return p.mostly(n)
}

// distinct returns the number of different values, not counting the empty one.
func (p *profile) distinct() int {
	seen := map[string]bool{"": true}
	for _, value := range p.values {
		seen[value] = true
	}
	return len(seen) - 1
}

func (p *profile) hasAddresses() bool {
	return p.addresses > 0 && (p.field == Email || 2*p.addresses >= p.filled)
}

// isOneWord reports whether a value could be half of a name. A Chinese, Japanese or Korean name needs no space.
func isOneWord(value string) bool {
	return !strings.Contains(value, " ") && !strings.ContainsFunc(value, isEastAsian)
}

func (p *profile) column(field Field, o owner) Column {
	return Column{Field: field, Header: p.header, Number: p.number, owner: o, isStatus: p.topics.any(aboutStatus), affirms: p.affirms()}
}

func (p *profile) affirms() bool {
	return p.topics.any(aboutValidity) && p.topics.only(aboutValidity|aboutOwner) || comingStatus.MatchString(strings.TrimPrefix(headerKey(p.header), "is"))
}

// as returns the choice that reads a field from the column.
func (p *profile) as(field Field) string {
	if p.byHeader && isHeaderName(p.header) && len(p.header) <= MaxDetail {
		return string(field) + "=" + p.header
	}
	return fmt.Sprintf("%s=%d", field, p.number)
}

// preferred returns the column that supplies a field of the layout. It passes over columns without usable values, such as the "Name" and
// "Email" of an anonymous form, but not in favour of the buyer's.
func (s survey) preferred(l layout, field Field) Column {
	for _, c := range l[field] {
		if c.owner < buyer && c.Number <= len(s) {
			if p := s[c.Number-1]; field == Email && p.addresses > 0 || field != Email && p.texts > 0 {
				return c
			}
		}
	}
	return l[field][0]
}

// confirm returns the choices of the columns that are already preferred for some fields.
func (s survey) confirm(l layout, fields ...Field) (choices []string) {
	for _, field := range fields {
		if l.has(field) && l[field][0].Number <= len(s) && (l[field][0].owner < buyer || len(choices) == 0) {
			choices = append(choices, s[s.preferred(l, field).Number-1].as(field))
		}
	}
	if len(choices) == 0 {
		return []string{string(fields[0]) + "="}
	}
	return choices
}

// confirmNames is confirm for the name, whether it is in one column or in two.
func (s survey) confirmNames(l layout) []string {
	if l.has(FirstName, LastName) && (!l.has(Name) || l[Name][0].owner == buyer) {
		return s.confirm(l, FirstName, LastName)
	}
	return s.confirm(l, nameFields...)
}

// String names the column in a message.
func (p *profile) String() string { return p.column("", 0).label() }

func (c Column) label() string {
	if c.Header == "" {
		return fmt.Sprint("column ", c.Number)
	}
	return fmt.Sprintf("column %d (%.60q)", c.Number, c.Header)
}

// where returns the columns that pass a test.
func (s survey) where(test func(*profile) bool) survey {
	return slices.DeleteFunc(slices.Clone(s), func(p *profile) bool { return !test(p) })
}

// first returns the leftmost column of a field, or nil.
func (s survey) first(field Field) *profile {
	if i := slices.IndexFunc(s, func(p *profile) bool { return p.field == field }); i >= 0 {
		return s[i]
	}
	return nil
}

// spells reports whether most addresses in the column are made from the name in the same row.
func (p *profile) spells(names *profile) bool {
	pairs, alike := 0, 0
	for i, value := range p.values {
		if address := emailIn(value); address != "" && names.values[i] != "" {
			if pairs++; placeIn(address, names.values[i]) >= 0 {
				alike++
			}
		}
	}
	return alike > 0 && 2*alike >= pairs
}

// placeIn returns where a word of a name appears before the @ of an address, or -1. A word of two letters must stand alone there.
func placeIn(address, name string) int {
	local, _, _ := strings.Cut(address, "@")
	parts := " " + strings.Join(words(local), " ") + " "
	for _, word := range words(name) {
		if len(word) < 3 {
			word = " " + word + " "
		}
		if i := strings.Index(parts, word); i >= 0 && len(word) > 2 {
			return i
		}
	}
	return -1
}

// sharesWord reports whether two names have a part in common.
func sharesWord(a, b string) bool {
	if strings.ContainsFunc(a+b, isEastAsian) {
		a, b = Fold(a), Fold(b)
		return strings.Contains(a, b) || strings.Contains(b, a)
	}
	inA := words(a)
	return slices.ContainsFunc(words(b), func(word string) bool { return slices.Contains(inA, word) })
}
