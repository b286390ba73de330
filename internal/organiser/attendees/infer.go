package attendees

import (
	"fmt"
	"regexp"
	"slices"

	"pinfold/internal/organiser/notice"
)

// inference adds the columns that have no known header to a layout, by the words of their headers and by their values.
// A known column with values is replaced only by one that is more clearly the attendee's, because names and addresses decide identities.
type inference struct {
	survey survey
	layout layout
	// doubts has a notice for each field whose column is a guess. An override of the field settles it.
	doubts map[Field]notice.Notice
}

var nameFields = []Field{Name, FirstName, LastName}

func (in *inference) infer() {
	in.namesByHeader()
	in.addresses()
	if in.bestOwner(hasText, nameFields...) >= buyer {
		in.namesByValue()
	}
	in.others()
	in.layout.sort()
}

func (in *inference) use(p *profile, field Field, o owner) {
	in.layout[field] = append(in.layout[field], p.column(field, o))
}

func (in *inference) useAsSpare(p *profile) {
	c := p.column(p.field, buyer)
	c.spare = true
	in.layout[p.field] = append(in.layout[p.field], c)
}

func hasText(p *profile) bool { return p.texts > 0 }

// bestOwner returns the best owner among the columns in use that pass a test, or stranger if there is none.
func (in *inference) bestOwner(test func(*profile) bool, fields ...Field) owner {
	best := stranger
	for _, field := range fields {
		for _, c := range in.layout[field] {
			if test(in.survey[c.Number-1]) {
				best = min(best, c.owner)
			}
		}
	}
	if best == doubtful { // "Attendee" does not give way to "Contact name"
		return unspecified
	}
	return best
}

// namesByHeader adds the columns whose headers clearly mean a name.
func (in *inference) namesByHeader() {
	candidates := in.survey.where(func(p *profile) bool {
		return !p.known && p.sure && slices.Contains(nameFields, p.field) && (p.filled == 0 || p.mostly(p.texts))
	})
	for o := attendee; o <= buyer; o++ {
		group := candidates.where(func(p *profile) bool { return p.owner == o && !p.topics.any(aboutAlias) })
		full, first, last := group.first(Name), group.first(FirstName), group.first(LastName)
		switch best := in.bestOwner(hasText, nameFields...); {
		case o < best && (best >= buyer || full != nil || first != nil && last != nil):
			in.useNames(o, full, first, last)
		case o == best:
			in.completeName(o, full, first, last)
		case o == buyer && !in.layout.hasOwn(buyer, nameFields...):
			for _, p := range (survey{full, first, last}) {
				if p != nil {
					in.useAsSpare(p)
				}
			}
		}
	}
	if in.bestOwner(hasText, nameFields...) >= buyer {
		aliases := candidates.where(func(p *profile) bool { return p.owner < buyer && p.filled > 0 })
		in.useNames(unspecified, aliases.first(Name), aliases.first(FirstName), aliases.first(LastName))
	} else if o := in.bestOwner(hasText, FirstName); in.layout.hasOwn(o, LastName) {
		if p := in.survey.first(particle); p != nil && p.sure {
			in.use(p, particle, o)
		}
	}
}

func (in *inference) useNames(o owner, columns ...*profile) {
	for _, p := range columns {
		if p != nil {
			in.use(p, p.field, o)
		}
	}
}

// completeName adds the other half of a name.
func (in *inference) completeName(o owner, full, first, last *profile) {
	has := func(field Field) bool { return in.layout.hasOwn(o, field) }
	halfOnly := func(c Column) bool { return c.owner == o && in.survey[c.Number-1].mostValues(isOneWord) }
	switch {
	case has(FirstName) && has(LastName), has(Name) && (has(FirstName) || has(LastName)):
	case has(FirstName) && last != nil:
		in.useNames(o, last)
	case has(LastName) && first != nil:
		in.useNames(o, first)
	case has(FirstName) || has(LastName):
		in.useNames(o, full)
	case slices.ContainsFunc(in.layout[Name], halfOnly) && (first == nil || last == nil):
		in.useNames(o, first, last)
	}
}

// addresses adds the best column of addresses. The address of a stranger, such as a manager, is never chosen.
func (in *inference) addresses() {
	best := in.bestOwner((*profile).hasAddresses, Email)
	for o := attendee; o <= buyer; o++ {
		for _, p := range in.survey {
			switch {
			case p.known || !p.sure || p.field != Email || p.owner != o || p.filled > 0 && p.addresses == 0:
			case o < best && (o < buyer || !in.layout.has(Email)):
				if in.use(p, Email, o); p.addresses > 0 {
					best = o
				}
			case o == buyer:
				in.useAsSpare(p)
			}
		}
	}
	if best < buyer {
		return
	}
	unclear := in.survey.where(func(p *profile) bool { return p.hasAddresses() && p.owner < buyer && (p.field != Email || !p.sure) })
	const most = 8 // each is compared with every column
	personal := unclear[:min(len(unclear), most)].where(in.spellsNames)
	switch {
	case len(personal) == 1:
		in.use(personal[0], Email, unspecified)
	case len(unclear) == 1 && best > buyer:
		p := unclear[0]
		if in.use(p, Email, unspecified); len(in.survey) > 1 && !p.known {
			leaveOut := columnFix("To leave them out", "email=")
			in.doubts[Email] = asking(columnNotice("guessed_addresses", p.number,
				fmt.Sprintf("Check whose addresses are in %v: the invitations are addressed to them.", p),
				columnFix("If they are the attendees'", p.as(Email)), leaveOut), leaveOut)
		}
	}
}

// spellsNames reports whether a column's addresses are made from the attendees' names.
func (in *inference) spellsNames(addresses *profile) bool {
	return slices.ContainsFunc(in.survey, func(p *profile) bool { return p.mayBeNames() && addresses.spells(p) })
}

// mayBeNames reports whether neither the header nor the values rule out that these are the attendees' names.
func (p *profile) mayBeNames() bool {
	if slices.Contains(nameFields, p.field) {
		return p.owner < buyer && p.mostly(p.texts)
	}
	return p.field == "" && p.owner < buyer && !p.topics.any(aboutThing|aboutNumber|aboutKind) && p.mostly(p.names)
}

// namesByValue adds the columns from which the addresses are made.
func (in *inference) namesByValue() {
	in.layout.sort()
	if !in.layout.has(Email) {
		return
	}
	addresses := in.survey[in.layout[Email][0].Number-1]
	found := in.survey.where(func(p *profile) bool { return p.mayBeNames() && addresses.spells(p) })
	if len(found) == 1 && found[0].topics.any(aboutFirst|aboutLast) { // the other half has the same header, but for one word
		found = in.survey.where(func(p *profile) bool {
			return p == found[0] || p.mayBeNames() && p.topics == found[0].topics^(aboutFirst|aboutLast)
		})
	}
	whole := found.where(func(p *profile) bool { return p.field != FirstName && p.field != LastName && !p.mostValues(isOneWord) })
	var choices []string
	switch {
	case len(whole) == 1 || len(found) == 1:
		found = append(whole, found...)[:1]
		in.use(found[0], Name, unspecified)
		choices = []string{found[0].as(Name)}
	case len(found) == 2:
		if found[0].field == LastName || found[0].field == "" && addresses.putsFirst(found[1], found[0]) {
			slices.Reverse(found)
		}
		in.use(found[0], FirstName, unspecified)
		in.use(found[1], LastName, unspecified)
		choices = []string{found[0].as(FirstName), found[1].as(LastName)}
	default:
		return
	}
	if found[0].field == "" {
		in.doubts[Name] = columnNotice("guessed_names", found[0].number,
			"No header clearly means a name, so the names were recognised from the addresses.",
			columnFix("To confirm", choices...), columnFix("To choose another column", "name=HEADER"))
	}
}

// putsFirst reports whether most addresses have the name in column a before the name in column b.
func (p *profile) putsFirst(a, b *profile) bool {
	n := 0
	for i, address := range p.values {
		if place := placeIn(address, a.values[i]); place >= 0 && place < placeIn(address, b.values[i]) {
			n++
		}
	}
	return p.mostly(n)
}

// others adds the columns that do not affect identities.
func (in *inference) others() {
	for o := attendee; o <= buyer; o++ {
		for _, p := range in.survey.where(func(p *profile) bool { return !p.known && p.sure && p.owner == o }) {
			switch p.field {
			case Organisation:
				if !in.layout.has(Organisation) && p.mostly(p.texts) {
					in.use(p, p.field, o)
				}
			case Status:
				// "State" and "Attending" may hold provinces and workshops.
				understood := func(value string) bool { return judge(p.column(Status, o), value) != unclear }
				if p.topics.any(aboutStatus) || p.topics.any(aboutState) && p.topics.any(aboutOwner) || p.mostValues(understood) {
					in.use(p, Status, o)
				} else if p.topics.any(aboutAttending) {
					in.use(p, validity, o)
				}
			case booking:
				if !slices.ContainsFunc(in.layout[Ticket], func(c Column) bool { return c.owner == attendee }) {
					in.use(p, p.field, o)
				}
			case cancelled, validity, quantity, addOn:
				in.use(p, p.field, o)
			}
		}
	}
	// "Paid" and "Checked in" say who is coming only if someone has written a cancellation there.
	for _, p := range in.survey.where(func(p *profile) bool { return p.field == "" && p.affirms() && slices.ContainsFunc(p.values, cancels) }) {
		in.use(p, validity, unspecified)
	}
	for _, p := range in.survey.where((*profile).hasRefunds) {
		in.use(p, refund, unspecified)
	}
}

// refundTerms matches the headers that are about the conditions of a refund.
var refundTerms = regexp.MustCompile(`(?i)protect|insur|polic|guarantee|deadline|days`)

// hasRefunds reports whether a column such as "Amount refunded" has amounts. They may all be below the surveyed rows.
func (p *profile) hasRefunds() bool {
	return p.field == cancelled && !p.sure && p.topics.any(aboutRefund) && !p.topics.any(aboutThing|aboutNumber) &&
		!refundTerms.MatchString(p.header) && (p.filled == 0 || p.mostValues(amount.MatchString))
}
