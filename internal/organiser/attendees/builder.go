package attendees

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pinfold/internal/input/table"
	"pinfold/internal/input/text"
	"pinfold/internal/organiser/notice"
)

// builder collects the rows of one table into a List.
type builder struct {
	*plan
	answers answers
	items   orderRows
	// Until finish, a ticket's Alias is the same for all rows with one order, name and email, and its Identity is empty unless it has an id.
	coming, cancelled []Attendee
	skipped           []Skipped
	nameless          []string

	statuses statusReader
	skips    skipRules
	census   *census
	doubts   *doubts
	// product is the column that says what was bought, if there is one. extras has the lines on which that is no admission.
	product *Column
	extras  map[int]bool
	holders map[int]string // by line, in a shop's export: what stands for the order and the person in place of the Alias
	// bought has the product of each row in coming. givenUp has the tickets in cancelled.
	bought  []string
	givenUp map[purchase]bool
	orders  map[string]bool // collected only if there are other sheets to compare
}

// A purchase is the same for two rows unless the list shows that they are different people, orders or tickets.
type purchase struct{ person, id, label, product string }

func purchaseOf(a Attendee, product string) purchase {
	return purchase{a.Alias, a.Identity, a.Ticket, product}
}

func (b *builder) skip(line int, code, reason string) {
	b.skipped = append(b.skipped, Skipped{Line: line, Code: code, Reason: reason})
}

// skipAfter skips a row because of an earlier one, whose line ends the reason.
func (b *builder) skipAfter(line, earlier int, code, reason string) {
	b.skipped = append(b.skipped, Skipped{Line: line, Earlier: earlier, Code: code, Reason: fmt.Sprint(reason, " line ", earlier)})
}

var totalRow = regexp.MustCompile(`(?i)^((grand |sub)?totals?|sum|summe|gesamt|合計)[\s:\d]*$`)

// isWritten reports whether a character can make a name. A row of dashes or asterisks is a divider.
func isWritten(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Number, unicode.So) }

// add reads one row.
func (b *builder) add(source table.Row) error {
	line, r := source.Line, b.items.complete(row{b.layout, source.Cells})
	who := r.person()
	name, email := who.name, who.email
	order, orderErr := reference(r.value(Ticket))
	id, idErr := reference(r.id())
	if number := r.value(Ticket, attendee); b.orders != nil && number != "" {
		b.orders[number] = true
	}
	switch {
	case b.joinedUnlisted(r):
		b.skip(line, "joined", "has joined, and is on no list")
		return nil
	case email == "" && slices.ContainsFunc([]string{name, order, id, clean(r.cells[0])}, totalRow.MatchString):
		b.skip(line, "totals", "a row of totals")
		return nil
	case !strings.ContainsFunc(name, isWritten) && email == "" && (order == "" || id == ""): // a ticket sold at a box office has only its numbers
		b.skip(line, "nobody", "no name or email address")
		if b.lists != nil && exportedStates[statusKey(r.value(Status))] != notComing {
			b.nameless = append(b.nameless, order)
		}
		return nil
	case r.value(addOn) != "":
		b.skip(line, "add_on", "an add-on to another ticket")
		return nil
	case orderErr != nil || idErr != nil:
		return text.AtLine(line, text.Because("rounded", cmp.Or(orderErr, idErr)))
	}

	known := who
	if b.identityLayout != nil {
		known = row{b.identityLayout, source.Cells}.person()
	}
	a := Attendee{
		Line: line, Alias: identity("person", referenceKey(order), Fold(known.name), Fold(known.email)),
		Details: Details{
			Name: shorten(withoutLinks(name)), Organisation: shorten(withoutLinks(r.value(Organisation))), Email: email, Ticket: r.ticketLabel(order, id),
		},
	}
	if id != "" {
		a.Identity = identity("ticket", referenceKey(order), referenceKey(id))
	}
	bought := ""
	if b.product != nil {
		bought = r.cell(*b.product)
	}
	why := b.skips.reason(r.cells)
	if why.Code == "" {
		why = b.statuses.cancellation(line, r)
	}
	if why.Code == "" && source.Hidden && b.answers.skips("hidden_rows") {
		b.skip(line, "hidden", "hidden in the sheet")
		return nil
	}
	if b.census.add(line, r.cells, why.Code == ""); why.Code != "" {
		why.Line = line
		b.skipped, b.cancelled = append(b.skipped, why), append(b.cancelled, a)
		b.givenUp[purchaseOf(a, bought)] = true
		return nil
	}
	if b.order != nil { // the order's later rows may lack the ids that its first has
		b.holders[line] = identity("person", r.cell(*b.order), Fold(name), Fold(email))
	}
	b.doubts.check(a, r, who)
	if b.product != nil && (name != "" || email != "") && isExtra(bought) {
		b.extras[line] = true
	}
	b.coming, b.bought = append(b.coming, a), append(b.bought, bought)
	return nil
}

var (
	extraProduct = regexp.MustCompile(`(?i)shirt|hoodie|merch|swag|sticker|workshop|tutorial|dinner|lunch|meal|party|parking|shuttle|hotel|` +
		`child.?care|donation|add.?on|spende|abendessen|mittagessen|parkplatz|atelier|repas|d[iî]ner|déjeuner|\bdon\b|シャツ|懇親会|弁当|寄付`)
	admission = regexp.MustCompile(`(?i)ticket|pass\b|admission|conference|billet|チケット|\+|\b(with|without|incl|mit|avec)\b`)
)

func isExtra(product string) bool {
	return extraProduct.MatchString(product) && !admission.MatchString(product)
}

// dropExtras skips the T-shirts and workshops of people who have a ticket in the same order.
func (b *builder) dropExtras() {
	if len(b.extras) == 0 {
		return
	}
	tickets, holder := map[string]int{}, func(a Attendee) string { return cmp.Or(b.holders[a.Line], a.Alias) }
	for _, a := range b.coming {
		if !b.extras[a.Line] {
			tickets[holder(a)] = cmp.Or(tickets[holder(a)], a.Line)
		}
	}
	b.coming = slices.DeleteFunc(b.coming, func(a Attendee) bool {
		drop := b.extras[a.Line] && tickets[holder(a)] != 0
		if drop {
			b.skipAfter(a.Line, tickets[holder(a)], "add_on", "an add-on to the ticket on")
		}
		return drop
	})
}

// settleContradictions finds the people who are coming in one row and not in another, and skips them if that was the answer.
func (b *builder) settleContradictions() {
	coming := b.coming[:0]
	for i, a := range b.coming {
		if !b.extras[a.Line] && b.givenUp[purchaseOf(a, b.bought[i])] {
			if b.answers.skips("also_cancelled") {
				b.skip(a.Line, "also_cancelled", "not coming according to another row")
				continue
			}
			b.doubts.alsoCancelled.addPerson(a, "")
		}
		coming = append(coming, a)
	}
	b.coming = coming
}

// dropRepeats keeps the first row of each person.
func (b *builder) dropRepeats(list []Attendee) []Attendee {
	lines := map[[3]string]int{}
	return slices.DeleteFunc(list, func(a Attendee) bool {
		key := [3]string{Fold(a.Name), cmp.Or(Fold(a.Email), a.Ticket)}
		if b.lists != nil { // see sharedAddresses
			key[2] = a.Ticket
		}
		first, seen := lines[key]
		if seen {
			b.skipAfter(a.Line, first, "repeat", "the same person as")
		} else if key[1] != "" { // a name alone may be a namesake's
			lines[key] = a.Line
		}
		return seen
	})
}

// sharedTicket is the code of the error for different people with one ticket id.
const sharedTicket = "shared_ticket"

// finish gives every ticket its identity. Rows that look the same are numbered, the cancelled ones last, so that neither the order of the
// rows nor a cancellation makes a newcomer.
func (b *builder) finish() (*List, error) {
	b.settleContradictions()
	b.dropExtras()
	list := &List{Columns: b.layout.columns(), Attendees: b.coming[:0], Nameless: b.nameless}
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
			b.skipAfter(a.Line, earlier.line, "repeat", "the same ticket as")
		default:
			return nil, notice.Notice{
				Code: sharedTicket, Line: a.Line, Fixes: []notice.Fix{columnFix("To ignore the ticket ids", "id=")},
				Values: map[string]string{"earlier": strconv.Itoa(earlier.line)},
				Text:   fmt.Sprintf("line %d: ticket %.80q belongs to someone else on line %d: correct the list", a.Line, a.Ticket, earlier.line),
			}
		}
	}
	for _, a := range b.cancelled {
		if _, repeated := tickets[a.Identity]; !repeated {
			list.Cancelled = append(list.Cancelled, identify(a))
		}
	}
	if b.answers.skips("repeated_person") {
		list.Attendees = b.dropRepeats(list.Attendees)
	}
	list.Skipped = b.skipped
	slices.SortFunc(list.Skipped, func(x, y Skipped) int { return x.Line - y.Line })
	return list, nil
}
