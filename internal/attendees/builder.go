package attendees

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// builder collects the rows of one table into a List.
type builder struct {
	layout layout
	// Until finish, a ticket's Alias is the same for all rows with one order, name and email, and its Identity is empty unless it has an id.
	coming, cancelled []Attendee
	skipped           []Skipped

	severalTickets, badEmails tally
}

// tally counts the rows that have some problem.
type tally struct{ rows, firstLine int }

func (t *tally) add(line int) {
	t.rows++
	t.firstLine = cmp.Or(t.firstLine, line)
}

func (b *builder) skip(line int, reason string) { b.skipped = append(b.skipped, Skipped{line, reason}) }

var totalRow = regexp.MustCompile(`(?i)^((grand |sub)?totals?|sum|summe|gesamt|合計)[\s:\d]*$`)

// isWritten reports whether a character can make a name. A row of dashes or asterisks is a divider.
func isWritten(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Number, unicode.So) }

// add reads one row.
func (b *builder) add(line int, cells []string) error {
	r := row{b.layout, cells}
	name, email := r.name(), r.email()
	order, orderErr := reference(r.value(Ticket))
	id, idErr := reference(cmp.Or(r.value(position), r.value(ID)))
	switch {
	case email == "" && slices.ContainsFunc([]string{name, order, id, clean(cells[0])}, totalRow.MatchString):
		b.skip(line, "a row of totals")
		return nil
	case !strings.ContainsFunc(name, isWritten) && email == "" && (order == "" || id == ""): // a ticket sold at a box office has only its numbers
		b.skip(line, "no name or email address")
		return nil
	case r.value(addOn) != "":
		b.skip(line, "an add-on to another ticket")
		return nil
	case orderErr != nil || idErr != nil:
		return fmt.Errorf("line %d: %w", line, cmp.Or(orderErr, idErr))
	}

	a := Attendee{
		Line: line, Alias: identity("person", referenceKey(order), Fold(name), Fold(email)),
		Details: Details{Name: shorten(name), Organisation: shorten(r.value(Organisation)), Email: email, Ticket: shorten(cmp.Or(order, id))},
	}
	if id != "" {
		a.Identity = identity("ticket", referenceKey(order), referenceKey(id))
		if order != "" {
			a.Ticket = shorten(order + "-" + id)
		}
	}
	if reason := r.cancellation(); reason != "" {
		b.skip(line, reason)
		b.cancelled = append(b.cancelled, a)
		return nil
	}
	if n, _ := strconv.Atoi(r.value(quantity)); n > 1 {
		b.severalTickets.add(line)
	}
	if email == "" && r.value(Email) != "" {
		b.badEmails.add(line)
	}
	b.coming = append(b.coming, a)
	return nil
}

// finish gives every ticket its identity. Rows that look the same are numbered, the cancelled ones last, so that neither the order of the
// rows nor a cancellation makes a newcomer.
func (b *builder) finish() (*List, error) {
	list := &List{Columns: b.layout.columns(), Attendees: b.coming[:0]}
	type ticket struct {
		line   int
		person string
	}
	tickets, alike := map[string]ticket{}, map[string]int{}
	identify := func(a Attendee) Attendee {
		if a.Identity != "" {
			tickets[a.Identity] = ticket{a.Line, a.Alias}
		}
		alike[a.Alias]++
		a.Alias = identity("row", a.Alias, strconv.Itoa(alike[a.Alias]))
		if a.Identity == "" {
			a.Identity, a.Alias = a.Alias, ""
		}
		return a
	}
	for _, a := range b.coming {
		switch earlier, repeated := tickets[a.Identity]; {
		case !repeated:
			list.Attendees = append(list.Attendees, identify(a))
		case earlier.person == a.Alias:
			b.skip(a.Line, fmt.Sprintf("the same ticket as line %d", earlier.line))
		default:
			return nil, fmt.Errorf("line %d: ticket %.80q belongs to someone else on line %d: correct the list, or ignore the ticket ids with the column override id=",
				a.Line, a.Ticket, earlier.line)
		}
	}
	for _, a := range b.cancelled {
		if _, repeated := tickets[a.Identity]; !repeated {
			list.Cancelled = append(list.Cancelled, identify(a))
		}
	}
	list.Skipped = b.skipped
	slices.SortFunc(list.Skipped, func(x, y Skipped) int { return x.Line - y.Line })
	list.Warnings = b.warnings()
	return list, nil
}

func (b *builder) warnings() (warnings []string) {
	if t := b.severalTickets; t.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows for more than one ticket: %d, the first on line %d. Each row gets one invitation. "+
			"To invite every ticket holder, export one row per attendee.", t.rows, t.firstLine))
	}
	if t := b.badEmails; t.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows with an invalid email address: %d, the first on line %d. They are invited without one.", t.rows, t.firstLine))
	}
	return warnings
}
