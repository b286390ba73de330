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

func cellValue(cell string) string {
	if value := clean(cell); !placeholder.MatchString(value) {
		return value
	}
	return ""
}

func (r row) cell(c Column) string {
	if c.Number > len(r.cells) {
		return ""
	}
	return cellValue(r.cells[c.Number-1])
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

// id returns the ticket's id as it is written.
func (r row) id() string { return cmp.Or(r.value(position), r.value(ID)) }

// ticketLabel returns the reference by which the desk finds a ticket.
func (r row) ticketLabel(order, id string) string {
	isHidden := func(c Column) bool { return c.hidden }
	if slices.ContainsFunc(r.layout[Ticket], isHidden) {
		order = ""
	}
	if slices.ContainsFunc(r.layout[ID], isHidden) {
		id = ""
	}
	if order != "" && id != "" {
		return shorten(order + "-" + id)
	}
	return shorten(cmp.Or(order, id, r.value(booking)))
}

// person is whom a row invites, and where that was found.
type person struct {
	name, email string
	nameOwner   owner
	emailColumn Column
}

// person returns the attendee's name and address if the row has them, and otherwise the buyer's.
func (r row) person() (who person) {
	for ; who.nameOwner < buyer; who.nameOwner++ {
		if who.name = r.name(who.nameOwner); who.name != "" {
			break
		}
	}
	for _, column := range r.layout[Email] {
		if address := emailIn(r.cell(column)); address != "" && len(address) <= MaxDetail && (!column.spare || who.name == "") {
			who.email, who.emailColumn = address, column
			break
		}
	}
	if r.layout.uses(who.emailColumn.Number, Name) { // "Ana Silva <ana@example.org>"
		who.name = strings.Trim(strings.Replace(who.name, who.email, "", 1), ` "<>(),;`)
	}
	// The buyer's name does not go with somebody else's address.
	if order := r.orderAddress(); who.name == "" && (order == "" || who.email == "" || Fold(order) == Fold(who.email)) {
		spare := r.layout.hasColumn(nameFields, func(c Column) bool { return c.spare })
		if !spare || who.email == "" || who.emailColumn.owner == buyer {
			who.name = r.name(buyer)
		}
	}
	return who
}

// name returns the name in the columns of one owner.
func (r row) name(o owner) string {
	full, first, last := r.value(Name, o), r.value(FirstName, o), r.value(LastName, o)
	if p := r.value(particle, o); p != "" && last != "" && !hasWords(last, p) {
		last = p + " " + last
	}
	switch {
	case first != "" && !r.layout.hasOwn(o, LastName) && !hasWords(full, first):
		// Next to "Vorname" or "Prénom" alone, "Name" or "Nom" is usually the family name.
		return joinName(first, full)
	case last != "" && !r.layout.hasOwn(o, FirstName) && (full == last || !sharesWord(full, last)):
		// Next to "Surname" alone, it is usually the given name.
		return joinName(full, last)
	}
	return cmp.Or(full, joinName(first, last))
}

func hasWords(text, words string) bool {
	return strings.Contains(strings.ToLower(" "+text+" "), strings.ToLower(" "+words+" "))
}

// orderAddress returns the buyer's address, or "". In a list that says which columns are the attendee's, a plain "Email" is the order's.
func (r row) orderAddress() string {
	if r.layout.hasOwn(buyer, Email) {
		return emailIn(r.value(Email, buyer))
	}
	if r.layout.hasOwn(attendee, Name, FirstName, LastName, Email) {
		return emailIn(r.value(Email, unspecified))
	}
	return ""
}

// hasBuyersAddress reports whether the invitation would go to a buyer who does not seem to be the attendee.
func (r row) hasBuyersAddress(who person) bool {
	if who.email == "" {
		return false
	}
	if Fold(who.email) != Fold(r.orderAddress()) { // a plain "Email" may still be the buyer's
		return who.emailColumn.owner != attendee && spellsOnly(who.email, r.name(buyer), who.name)
	}
	fallback := who.emailColumn.owner == buyer
	if who.nameOwner == buyer { // the ticket is not assigned, unless the list has only buyers
		return fallback && r.layout.hasColumn([]Field{Name, FirstName, LastName, Email}, func(c Column) bool { return c.owner < buyer })
	}
	buyersName := r.name(buyer)
	if buyersName == "" && who.nameOwner == attendee {
		buyersName = r.name(unspecified)
	}
	ownAddress := placeIn(who.email, who.name) >= 0
	if buyersName == "" {
		return fallback && !ownAddress
	}
	sameName := slices.Equal(slices.Sorted(slices.Values(words(who.name))), slices.Sorted(slices.Values(words(buyersName)))) ||
		Fold(who.name) == Fold(buyersName)
	return !sameName && (!ownAddress || placeIn(who.email, buyersName) >= 0)
}

// spellsOnly reports whether an address is made from one name and not from another. Words that both have, such as a family name, do not count.
func spellsOnly(address, name, other string) bool {
	if name == "" || name == other {
		return false
	}
	without := func(a, b string) string {
		inB := words(b)
		return strings.Join(slices.DeleteFunc(words(a), func(word string) bool { return slices.Contains(inB, word) }), " ")
	}
	rest := without(other, name)
	return rest != "" && placeIn(address, rest) < 0 && placeIn(address, without(name, other)) >= 0
}
