package attendees

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Field is the meaning of a column.
type Field string

// The fields that Overrides can choose.
const (
	Name         Field = "name"
	FirstName    Field = "first-name"
	LastName     Field = "last-name"
	Email        Field = "email"
	Organisation Field = "organisation"
	Ticket       Field = "ticket" // an order or booking reference, which several rows may share
	ID           Field = "id"     // different for each ticket of an order
	Status       Field = "status"
)

// The fields that are only detected.
const (
	position  Field = "position" // pretix numbers the tickets of each order
	approval  Field = "approval" // Luma's status, which has a closed set of values
	cancelled Field = "cancelled"
	addOn     Field = "add-on"
	quantity  Field = "quantity"
	validity  Field = "validity"      // may be a status, so it warns, and skips a row only for a word such as "Cancelled"
	refund    Field = "refund"        // an amount, which may be a part of the price, so it skips no row either
	particle  Field = "name-particle" // goes between the first and the last name
	booking   Field = "booking"       // an order reference that is shown, but is no part of the identity
	product   Field = "product"
)

// Fields returns the fields that Overrides can choose.
func Fields() []Field {
	return []Field{Name, FirstName, LastName, Email, Organisation, Ticket, ID, Status}
}

// Overrides replace the detected columns of some fields. A value is a header or a column number, from 1. An empty value ignores the field.
type Overrides map[Field]string

// ParseOverrides parses values of the form FIELD=HEADER.
func ParseOverrides(values []string) (Overrides, error) {
	overrides := Overrides{}
	for _, value := range values {
		name, header, ok := strings.Cut(value, "=")
		name = strings.Replace(headerKey(name), "organization", "organisation", 1)
		i := slices.IndexFunc(Fields(), func(f Field) bool { return headerKey(string(f)) == name })
		if !ok || i < 0 {
			return nil, fmt.Errorf("column %.80q: want FIELD=HEADER, where FIELD is one of %v", value, Fields())
		}
		overrides[Fields()[i]] = strings.TrimSpace(header)
	}
	return overrides, nil
}

// Column is a column that was read.
type Column struct {
	Field  Field  `json:"field"`
	Header string `json:"header"` // empty if the list has no header row
	Number int    `json:"number"` // from 1

	owner    owner
	spare    bool // the buyer's detail, for a row that has nothing about the attendee
	isStatus bool // its header has the word "status"
	affirms  bool // its header is a status of people who are coming, such as "Valid" or "Paid"
	hidden   bool // its values are barcodes
	exported bool // it is a column of guests.csv
}

// layout has the columns of each field. A row's value comes from the first column that has one.
type layout map[Field][]Column

func (l layout) has(fields ...Field) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return len(l[f]) > 0 })
}

// hasOwn reports whether one of the fields has a column of this owner.
func (l layout) hasOwn(o owner, fields ...Field) bool {
	return l.hasColumn(fields, func(c Column) bool { return c.owner == o })
}

// uses reports whether one of the fields is read from the column with this number.
func (l layout) uses(number int, fields ...Field) bool {
	return l.hasColumn(fields, func(c Column) bool { return c.Number == number })
}

func (l layout) hasColumn(fields []Field, test func(Column) bool) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return slices.ContainsFunc(l[f], test) })
}

// sort puts the preferred columns of each field first.
func (l layout) sort() {
	for _, columns := range l {
		slices.SortStableFunc(columns, func(a, b Column) int { return int(a.owner - b.owner) })
	}
}

// namesPeople reports whether the layout is that of an attendee list.
func (l layout) namesPeople() bool { return l.has(Name, FirstName, LastName, Email) }

// columns returns all columns, from left to right.
func (l layout) columns() []Column {
	var all []Column
	for _, field := range slices.Sorted(maps.Keys(l)) {
		all = append(all, l[field]...)
	}
	slices.SortStableFunc(all, func(a, b Column) int { return a.Number - b.Number })
	return all
}

// detect returns the columns that have known headers.
func detect(header []string) layout {
	found := layout{}
	for i, text := range header {
		if known, ok := lookUpHeader(text); ok {
			found[known.field] = append(found[known.field], Column{Field: known.field, Header: clean(text), Number: i + 1, owner: known.owner})
		}
	}
	// Outside a pretix export, "Position" is a job title.
	if !slices.ContainsFunc(found[Ticket], func(c Column) bool { return isPretixOrder(c.Header) }) ||
		!slices.ContainsFunc(found[Name], func(c Column) bool { return c.owner == attendee }) {
		found[position] = slices.DeleteFunc(found[position], func(c Column) bool { return headerKey(c.Header) == "position" })
	}
	found.sort()
	return found
}

// replaces lists the detected fields that an override makes irrelevant, besides its own.
var replaces = map[Field][]Field{
	Name: {FirstName, LastName, particle}, Ticket: {booking}, ID: {position}, Status: {approval, cancelled, validity, refund},
}

// override applies the overrides to the layout of a header row.
func (l layout) override(header []string, overrides Overrides) error {
	for field, wanted := range overrides {
		delete(l, field)
		if wanted != "" || field != Name {
			for _, other := range replaces[field] {
				delete(l, other)
			}
		}
	}
	for _, field := range Fields() {
		wanted := overrides[field]
		if wanted == "" {
			continue
		}
		i, err := chosenColumn(header, field, wanted)
		if err != nil {
			return err
		}
		if field == Status && interpret(header[i]).field == cancelled { // "yes" means the opposite there
			field = cancelled
		}
		l[field] = []Column{{Field: field, Header: clean(header[i]), Number: i + 1, hidden: isBarcode(header[i])}}
	}
	l.pairHalf(overrides, FirstName, LastName)
	l.pairHalf(overrides, LastName, FirstName)
	return nil
}

// chosenColumn returns the index of the column that an override chooses.
func chosenColumn(header []string, field Field, wanted string) (int, error) {
	i := findColumn(header, wanted)
	switch {
	case i < 0:
		return 0, fmt.Errorf("no column %.80q for %s", wanted, field)
	case isSecret(header[i]) || isBarcode(header[i]) && field != ID && field != Ticket:
		return 0, fmt.Errorf("column %.80q admits its holder to the event, so it is never read: choose another column for %s", header[i], field)
	}
	return i, nil
}

// pairHalf joins an overridden half of the name with the best column for the other half, which may have the header "Name".
func (l layout) pairHalf(overrides Overrides, half, other Field) {
	if overrides[half] == "" {
		return
	}
	isChosen := func(c Column) bool { return c.Number == l[half][0].Number }
	l[other] = slices.DeleteFunc(l[other], isChosen)
	if _, overridden := overrides[other]; overrides[Name] == "" {
		if names := slices.DeleteFunc(l[Name], isChosen); len(l[other]) == 0 && !overridden {
			other, l[Name] = Name, names
		} else {
			delete(l, Name)
		}
	}
	if len(l[other]) > 0 && l[other][0].owner < buyer {
		l[other][0].owner = l[half][0].owner
	}
}

// findColumn returns the index of the column with this header or number, or -1.
func findColumn(header []string, wanted string) int {
	for _, key := range []func(string) string{clean, headerKey} {
		want := key(wanted)
		if i := slices.IndexFunc(header, func(h string) bool { return want != "" && key(h) == want }); i >= 0 {
			return i
		}
	}
	if n, err := strconv.Atoi(wanted); err == nil && n >= 1 && n <= len(header) {
		return n - 1
	}
	return -1
}
