package attendees

import (
	"maps"
	"regexp"
	"slices"
)

// orderNumber matches "#1001" and "EN1001-A".
var orderNumber = regexp.MustCompile(`^(#\w*\d|[A-Z]{0,4}-?\d{3,})(-\w{1,3})?$`)

// dropOrderNames stops reading a column of order numbers as names. Shopify gives that column the header "Name".
func (p *plan) dropOrderNames(overrides Overrides) {
	i := slices.IndexFunc(p.survey, func(c *profile) bool { return c.known && c.field == Name && c.mostValues(orderNumber.MatchString) })
	if i < 0 || overrides[Name] != "" && p.layout.uses(i+1, Name) {
		return
	}
	l := maps.Clone(p.layout)
	for _, field := range nameFields {
		l[field] = slices.DeleteFunc(slices.Clone(l[field]), func(c Column) bool { return c.Number == i+1 })
		for j := range l[field] {
			l[field][j].spare = false
		}
	}
	if !l.namesPeople() {
		return
	}
	if !l.has(Ticket, booking) && !overrides.choose(Ticket) {
		l[booking] = []Column{p.survey[i].column(booking, unspecified)}
	}
	p.survey[i].reading = reading{topics: aboutNumber}
	p.layout, p.identityLayout, p.order = l, p.layout, &Column{Number: i + 1}
}

// orderRows completes the further items of an order, for which a shop writes only the order's number and address and the product.
type orderRows struct {
	column *Column // nil if the list is not of that kind
	first  row
}

func (o *orderRows) complete(r row) row {
	if o.column == nil {
		return r
	}
	if number := r.cell(*o.column); number == "" || number != o.first.cell(*o.column) {
		o.first = r
		return r
	}
	// Ids are part of a ticket's identity, and an attendee's columns are about that person.
	whole := o.fill(r, func(c Column) bool {
		return c.owner != attendee && !slices.Contains([]Field{Ticket, ID, position}, c.Field)
	})
	if who, first := whole.person(), o.first.person(); who.name == first.name && Fold(who.email) == Fold(first.email) {
		return whole
	}
	// Another person shares only the order's buyer and state.
	return o.fill(r, func(c Column) bool {
		return c.owner == buyer && (c.Field == Email || slices.Contains(nameFields, c.Field)) || c.owner != attendee && slices.Contains(statusFields, c.Field)
	})
}

// fill copies the first row's cells into the empty cells of the shared columns. A column that is not read has no field and no owner.
func (o *orderRows) fill(r row, shared func(Column) bool) row {
	cells, columns := make([]string, max(len(r.cells), len(o.first.cells))), r.layout.columns()
	copy(cells, r.cells)
	for i, cell := range o.first.cells {
		column := Column{owner: unspecified}
		if j := slices.IndexFunc(columns, func(c Column) bool { return c.Number == i+1 }); j >= 0 {
			column = columns[j]
		}
		if cells[i] == "" && shared(column) {
			cells[i] = cell
		}
	}
	return row{r.layout, cells}
}
