package attendees

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/notice"
)

// doubts collects the reasons to believe that a list was misread. It looks only at the rows that get an invitation.
type doubts struct {
	survey survey
	// Columns that may hold the attendee's address, and columns that may record cancellations although they are not read as a status.
	addressColumns, noteColumns []*suspect
	// The first column that supplied an address, and whether another did too.
	firstSupplier    Column
	severalSuppliers bool

	buyersAddress, severalAddresses, severalTickets, badEmails, undeliverable, alsoCancelled, hidden tally
}

// A suspect is a column, with the rows in which it contradicts the reading.
type suspect struct {
	*profile
	tally
	word    string
	cell    string // the first with such a word
	absence bool   // its header makes "yes" a cancellation
	instead Column // where the first of these rows got its address
}

// newDoubts chooses the columns to watch. An override settles its field.
func newDoubts(s survey, l layout, overrides Overrides) *doubts {
	d := &doubts{survey: s}
	_, emailChosen := overrides[Email]
	status, statusChosen := overrides[Status]
	for _, p := range s {
		// Next to "Attendee email", "Email" is the order's.
		buyers := p.owner == buyer && l.uses(p.number, Email) || p.known && p.owner == unspecified && l.hasOwn(attendee, Email)
		if !emailChosen && !buyers && (p.field == Email || p.hasAddresses()) {
			d.addressColumns = append(d.addressColumns, &suspect{profile: p})
		}
		replaced := status != "" && p.sure && slices.Contains(statusFields, p.field)
		if (!statusChosen || replaced) && !l.uses(p.number, statusFields...) && !p.hasAddresses() && !isSecret(p.header) && !isBarcode(p.header) {
			d.noteColumns = append(d.noteColumns, &suspect{profile: p, absence: isAbsence(p.header)})
		}
	}
	return d
}

// check looks at one row.
func (d *doubts) check(a Attendee, r row, who person) {
	line := a.Line
	if r.hasBuyersAddress(who) {
		d.buyersAddress.addPerson(a, "")
	}
	if who.email != "" && !mailer.IsDeliverable(who.email) {
		d.undeliverable.add(line)
	}
	if who.email != "" {
		d.firstSupplier = cmp.Or(d.firstSupplier, who.emailColumn)
		d.severalSuppliers = d.severalSuppliers || d.firstSupplier.Number != who.emailColumn.Number
	}
	if n, _ := strconv.Atoi(r.value(quantity)); n > 1 {
		d.severalTickets.add(line)
	}
	if who.email == "" {
		if r.value(Email) != "" {
			d.badEmails.add(line)
		}
	} else if cell := r.cell(who.emailColumn); strings.Count(cell, "@") > 1 &&
		slices.ContainsFunc(emailAddress.FindAllString(cell, -1), func(other string) bool { return !strings.EqualFold(other, who.email) }) {
		d.severalAddresses.add(line)
	}
	for _, s := range d.addressColumns {
		if s.number == who.emailColumn.Number {
			// A row that has only "Guest email", in a list that also has "Email", may have a companion's address.
			if who.emailColumn.owner == doubtful && r.layout[Email][0].owner < doubtful {
				d.buyersAddress.addPerson(a, "")
			}
		} else if other := emailIn(r.cell(Column{Number: s.number})); other != "" && Fold(other) != Fold(who.email) {
			s.add(line)
			s.instead = cmp.Or(s.instead, who.emailColumn)
		}
	}
	for _, s := range d.noteColumns {
		if s.number <= len(r.cells) {
			cell := r.cells[s.number-1]
			word := cancellationIn(cell)
			if s.absence && affirmative.MatchString(statusKey(clean(cell))) {
				word = clean(cell)
			}
			if word != "" {
				s.addPerson(a, clean(cell))
				s.word, s.cell = cmp.Or(s.word, word), cmp.Or(s.cell, clean(cell))
			}
		}
	}
}

// addressNotices returns the reasons why a link may reach the wrong person.
func (d *doubts) addressNotices(l layout, list []Attendee, exported bool) []notice.Notice {
	confirm := d.survey.confirm(l, Email)
	leaveOut := columnFix("To invite everyone without an address", "email=")
	if len(l[Email]) > 1 && l[Email][0].owner < buyer {
		leaveOut = columnFix("To invite these rows without an address", confirm...)
	}
	shared, repeated := sharedAddresses(list, exported)
	notices := slices.Concat(
		askingEach(d.buyersAddress.notices("buyers_address", 0, "Rows whose address may be the buyer's or another person's",
			"Whoever gets the mail can join as the attendee. Add the attendees' own addresses to the list.", leaveOut), leaveOut),
		shared.notices("shared_address", 0, "Rows with the address of an earlier row, but another name",
			"Whoever gets the mail can join as each of these people. Add their own addresses to the list.",
			columnFix("To choose another column", "email=HEADER")))
	for _, s := range d.addressColumns {
		switch {
		case s.rows == 0:
		case !l.has(Email):
			n := columnNotice("no_addresses", s.number, fmt.Sprintf("Nobody gets an address, because it is unclear whose addresses are in %v.", s.profile),
				columnFix("If they are the attendees'", s.as(Email)), columnFix("If not", confirm...))
			n.Count, n.Line = s.rows, s.firstLine
			notices = append(notices, asking(n, n.Fixes[0]))
		default:
			notices = append(notices, d.otherAddress(l, s)...)
		}
	}
	return slices.Concat(notices,
		d.severalAddresses.notices("several_addresses", 0, "Rows with several addresses in one cell",
			"Each gets one invitation, to the first address. Give every attendee a row with their own address."),
		askingToSkip(repeated.notices("repeated_person", 0, "Rows that repeat an earlier row's person",
			"Each gets another invitation. If they are add-ons or duplicates, and not tickets for other people, remove them from the list.")))
}

// otherAddress warns of a column of addresses, and names the column that supplied the addresses in its place.
func (d *doubts) otherAddress(l layout, s *suspect) []notice.Notice {
	used := d.survey[cmp.Or(s.instead, d.firstSupplier, l[Email][0]).Number-1]
	advice := fmt.Sprintf("The invitations are addressed to %v.", used)
	if d.severalSuppliers {
		advice += " Some rows get their address from another column, which either choice ignores: copy those addresses over first."
	}
	n := s.notices("other_address", s.number, fmt.Sprintf("Rows with another address in %v, which is not used", s.profile), advice,
		columnFix("To confirm", used.as(Email)), columnFix("To change it", s.as(Email)))[0]
	return []notice.Notice{asking(naming(n, "used", cmp.Or(used.header, strconv.Itoa(used.number))), n.Fixes[1])}
}

// sharedAddresses counts the rows that have the address of an earlier row: with another name, and with the same name. In guests.csv,
// a row with another ticket is another guest.
func sharedAddresses(list []Attendee, exported bool) (shared, repeated tally) {
	names := map[string]string{}
	for _, a := range list {
		key, name := Fold(a.Email), Fold(a.Name)
		if (key == "" || exported) && a.Ticket != "" {
			key += "\x00" + name + "\x00" + a.Ticket
		}
		if earlier, seen := names[key]; key == "" || !seen {
			names[key] = name
		} else if earlier == name {
			repeated.addPerson(a, "")
		} else {
			shared.add(a.Line)
		}
	}
	return shared, repeated
}

// statusNotices asks about the columns that may say who is not coming, although they are not read as a status.
func (d *doubts) statusNotices(l layout, c *census, skips skipRules) []notice.Notice {
	const mostQuestions = 3
	var words, questions []notice.Notice
	confirm := columnFix("If the column does not matter", d.confirmStatus(l))
	for _, s := range d.noteColumns {
		if s.rows > 0 {
			n := s.notices("cancellation_word", s.number,
				fmt.Sprintf("Rows that are invited although %v has a word such as %q", s.profile, s.word),
				"Remove the word if they are coming.", columnFix("If it is their status", s.as(Status)), confirm)[0]
			if column := c.columns[s.number-1]; (column == nil || !column.secret) && !looksSecret(s.cell) && abbreviate(s.cell) == s.cell {
				n = asking(n, skipFix("To skip these rows", skipChoice(c.labels, s.number, s.cell)))
			}
			words = append(words, naming(n, "value", s.word))
		} else if len(questions) < mostQuestions && !skips.matched(s.number) {
			questions = append(questions, c.question(s.profile, l, confirm)...)
		}
	}
	return append(words, questions...)
}

func (d *doubts) otherNotices() []notice.Notice {
	return slices.Concat(
		askingToSkip(d.alsoCancelled.notices("also_cancelled", 0, "Rows whose person is not coming according to another row",
			"They are invited. Remove the row that is out of date.")),
		askingToSkip(d.hidden.notices("hidden_rows", 0, "Rows that are hidden in the sheet, for example by a filter",
			"They are invited. Delete them to leave them out, or show them to confirm.")),
		d.severalTickets.notices("several_tickets", 0, "Rows for more than one ticket",
			"Each row gets one invitation. To invite every ticket holder, export one row per attendee."),
		d.undeliverable.notices("undeliverable_address", 0, "Rows with an address that cannot receive mail, such as ana@gmail without .com",
			"They are invited. Correct the addresses before you mail them."),
		d.badEmails.notices("invalid_address", 0, "Rows with an invalid email address", "They are invited without one."))
}

func (d *doubts) confirmStatus(l layout) string {
	for _, field := range statusFields {
		if l.has(field) && l[field][0].Number <= len(d.survey) {
			return d.survey[l[field][0].Number-1].as(Status)
		}
	}
	return "status="
}

// unusedNames warns of the first column that seems to have the attendees' names, or a part of them that the layout misses.
func unusedNames(s survey, l layout, rows [][]string) []notice.Notice {
	read := &profile{values: make([]string, len(rows))}
	best := stranger
	for i, cells := range rows {
		if who := (row{l, cells}).person(); who.name != "" {
			read.values[i], best = who.name, min(best, who.nameOwner)
			read.filled++
		}
	}
	missing, halves := best >= buyer, read.mostValues(isOneWord)
	// If nobody has a name, even a column such as "Card name" is worth mentioning.
	lastResort := func(p *profile) bool {
		return read.filled == 0 && p.field == "" && p.owner < stranger && p.mostly(p.names) && !p.topics.any(aboutProduct|aboutKind)
	}
	for _, p := range s.where(func(p *profile) bool { return p.mayBeNames() || lastResort(p) }) {
		other, distinct := 0, map[string]bool{}
		for i, value := range p.values {
			if distinct[value] = true; value != "" && (read.values[i] == "" || !sharesWord(read.values[i], value)) {
				other++
			}
		}
		spelled := l.has(Email) && s[min(s.preferred(l, Email).Number, len(s))-1].spells(p)
		varied := 3*len(distinct) > 2*p.filled
		switch {
		case !p.mostly(other), !p.mayBeNames() && !spelled && (!p.topics.any(aboutName) || p.filled == 1):
		case halves && !missing && (p.field != "" || spelled):
			n := columnNotice("partial_names", p.number, fmt.Sprintf("The names have only one word, and %v may have the rest.", p),
				columnFix("To join two columns", "first-name=HEADER", "last-name=HEADER"), columnFix("To confirm the names", s.confirmNames(l)...))
			return []notice.Notice{asking(n, s.completingNames(l, p))}
		case missing && (p.field != "" || spelled || varied && (!p.mostValues(isOneWord) || p.header == "")),
			p.field == Name && p.sure && p.owner <= best && !p.topics.any(aboutAlias):
			n := columnNotice("possible_names", p.number, fmt.Sprintf("The attendees' names may be in %v, which is not used.", p),
				columnFix("If so", p.as(Name)), columnFix("If not", s.confirmNames(l)...))
			return []notice.Notice{asking(n, s.usingNames(p))}
		}
	}
	return nil
}

// usingNames is the answer that reads the names from a column. If that has half of each name, it adds the column with the other half.
func (s survey) usingNames(p *profile) notice.Fix {
	for _, other := range s {
		if (p.field == FirstName || p.field == LastName) && other.topics == p.topics^(aboutFirst|aboutLast) && other.mayBeNames() {
			return columnFix("To use these names", p.as(p.field), other.as(other.field))
		}
	}
	return columnFix("To use these names", p.as(Name))
}

// completingNames is the answer that joins a column with the one-word names of the layout.
func (s survey) completingNames(l layout, p *profile) notice.Fix {
	i := slices.IndexFunc(nameFields, func(f Field) bool { return l.has(f) })
	if i < 0 || !p.mostValues(isOneWord) && p.field != FirstName && p.field != LastName {
		return s.usingNames(p)
	}
	first, last := s[min(s.preferred(l, nameFields[i]).Number, len(s))-1], p
	if p.field == FirstName || nameFields[i] == LastName {
		first, last = last, first
	}
	return columnFix("To join the two columns", first.as(FirstName), last.as(LastName))
}

// companions warns of the first column that names further people.
func companions(s survey, l layout) []notice.Notice {
	for _, p := range s {
		isGuest := p.topics.only(aboutGuest|aboutName) && p.topics.any(aboutGuest) && (!l.uses(p.number, Name) || l[Name][0].Number != p.number)
		if (isGuest || p.topics.any(aboutCompanion) && p.field != Organisation) && p.mostly(p.names) && !p.mostValues(isOneWord) {
			return []notice.Notice{columnNotice("companions", p.number, fmt.Sprintf("The people in %v get no invitation of their own. Give each a row.", p),
				columnFix("To leave them out", s.confirmNames(l)...))}
		}
	}
	return nil
}

// organisationStem matches the start of the words for a company that many languages share, whatever their endings.
var organisationStem = regexp.MustCompile(`(?i)(^|\PL)(firm|organi[sz]a|[ck]ompan[iy]|фирм|фірм|орган[иі]зац|компан[иі])`)

// unusedOrganisation asks about the first column that may have the attendees' organisations, if the layout has none.
func unusedOrganisation(s survey, l layout) []notice.Notice {
	for _, p := range s {
		suggested := p.field == Organisation || p.field == "" && organisationStem.MatchString(p.header)
		if suggested && !l.has(Organisation) && p.owner < buyer && p.mostly(p.texts) && !p.topics.any(aboutThing|aboutKind|aboutNumber) {
			n := columnNotice("possible_organisation", p.number, fmt.Sprintf("The attendees' organisations may be in %v, which is not used.", p),
				columnFix("If so", p.as(Organisation)), columnFix("If not", "organisation="))
			return []notice.Notice{asking(n, n.Fixes[0])}
		}
	}
	return nil
}

// nobodyInvited explains a list whose rows were all skipped.
func nobodyInvited(skipped []Skipped, cancellations int) notice.Notice {
	counts := map[string]int{}
	var reasons []string
	for _, s := range skipped {
		if counts[s.Reason]++; counts[s.Reason] == 1 {
			reasons = append(reasons, s.Reason)
		}
	}
	slices.SortStableFunc(reasons, func(a, b string) int { return counts[b] - counts[a] })
	reasons = reasons[:min(len(reasons), 3)]
	for i, reason := range reasons {
		reasons[i] = fmt.Sprintf("%s (%d of %d)", reason, counts[reason], len(skipped))
	}
	advice, fixes := "Check the export.", []notice.Fix{columnFix("To choose the columns", "name=HEADER", "email=HEADER")}
	if cancellations > 0 {
		advice = "Check the export's filter, and the values that were chosen to be skipped."
		fixes = []notice.Fix{statusFix("To invite these people anyway", "VALUE=invite"), columnFix("To ignore all statuses", "status=")}
	}
	return notice.Notice{
		Code: "nobody_invited", Count: len(skipped), Line: skipped[0].Line, Fixes: fixes,
		Text: fmt.Sprintf("Nobody in this list gets an invitation, because every row was skipped: %s. %s", strings.Join(reasons, "; "), advice),
	}
}
