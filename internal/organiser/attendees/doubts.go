package attendees

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// tally counts the rows that have some problem.
type tally struct{ rows, firstLine int }

func (t *tally) add(line int) {
	t.rows++
	t.firstLine = cmp.Or(t.firstLine, line)
}

func (t tally) String() string { return fmt.Sprintf("%d, the first on line %d", t.rows, t.firstLine) }

// doubts collects the reasons to believe that a list was misread. It looks only at the rows that get an invitation.
type doubts struct {
	survey survey
	// Columns that may hold the attendee's address, and columns that may record cancellations although they are not read as a status.
	addressColumns, noteColumns []*suspect
	// The first column that supplied an address, and whether another did too.
	firstSupplier    Column
	severalSuppliers bool

	buyersAddress, severalAddresses, severalTickets, badEmails, alsoCancelled, hidden tally
}

// A suspect is a column, with the rows in which it contradicts the reading.
type suspect struct {
	*profile
	tally
	word    string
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
func (d *doubts) check(line int, r row, who person) {
	if r.hasBuyersAddress(who) {
		d.buyersAddress.add(line)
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
				d.buyersAddress.add(line)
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
				s.add(line)
				s.word = cmp.Or(s.word, word)
			}
		}
	}
}

// addressWarnings returns the reasons why a link may reach the wrong person.
func (d *doubts) addressWarnings(l layout, list []Attendee) (warnings []string) {
	confirm := d.survey.confirm(l, Email)
	if d.buyersAddress.rows > 0 {
		advice := "use --column email= to invite everyone without an address"
		if l[Email][0].owner < buyer && len(l[Email]) > 1 {
			advice = "use " + confirm + " to invite these rows without an address"
		}
		warnings = append(warnings, fmt.Sprintf("Rows whose address may be the buyer's or another person's: %v. Whoever gets the mail can join as "+
			"the attendee. Add the attendees' own addresses to the list, or %s.", d.buyersAddress, advice))
	}
	shared, repeated := sharedAddresses(list)
	if shared.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows with the address of an earlier row, but another name: %v. Whoever gets the mail can join as "+
			"each of these people. Add their own addresses to the list, or choose another column with --column email=HEADER.", shared))
	}
	for _, s := range d.addressColumns {
		switch {
		case s.rows == 0:
		case !l.has(Email):
			warnings = append(warnings, fmt.Sprintf("Nobody gets an address, because it is unclear whose addresses are in %v. "+
				"If they are the attendees', use %s. Otherwise confirm with %s.", s.profile, s.flag(Email), confirm))
		default:
			warnings = append(warnings, d.otherAddress(l, s))
		}
	}
	if d.severalAddresses.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows with several addresses in one cell: %v. Each gets one invitation, to the first address. "+
			"Give every attendee a row with their own address.", d.severalAddresses))
	}
	if repeated.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows that repeat an earlier row's person: %v. Each gets another invitation. "+
			"If they are add-ons or duplicates, and not tickets for other people, remove them from the list.", repeated))
	}
	return warnings
}

// otherAddress warns of a column of addresses, and names the column that supplied the addresses in its place.
func (d *doubts) otherAddress(l layout, s *suspect) string {
	used := d.survey[cmp.Or(s.instead, d.firstSupplier, l[Email][0]).Number-1]
	warning := fmt.Sprintf("Rows with another address in %v, which is not used: %v. The invitations are addressed to %v. "+
		"Confirm with %s, or change it with %s.", s.profile, s.tally, used, used.flag(Email), s.flag(Email))
	if d.severalSuppliers {
		warning += " Some rows get their address from another column, which either flag ignores: copy those addresses over first."
	}
	return warning
}

// sharedAddresses counts the rows that have the address of an earlier row: with another name, and with the same name.
func sharedAddresses(list []Attendee) (shared, repeated tally) {
	names := map[string]string{}
	for _, a := range list {
		key, name := Fold(a.Email), Fold(a.Name)
		if key == "" && a.Ticket != "" {
			key = name + "\x00" + a.Ticket
		}
		if earlier, seen := names[key]; key == "" || !seen {
			names[key] = name
		} else if earlier == name {
			repeated.add(a.Line)
		} else {
			shared.add(a.Line)
		}
	}
	return shared, repeated
}

func (d *doubts) otherWarnings(l layout) (warnings []string) {
	for _, s := range d.noteColumns {
		if s.rows > 0 {
			warnings = append(warnings, fmt.Sprintf("Rows that are invited although %v has a word such as %q: %v. "+
				"If it is their status, use %s. If not, remove the word, or confirm with %s.",
				s.profile, s.word, s.tally, s.flag(Status), d.confirmStatus(l)))
		}
	}
	if d.alsoCancelled.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows whose person is not coming according to another row: %v. They are invited. "+
			"Remove the row that is out of date.", d.alsoCancelled))
	}
	if d.hidden.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows that are hidden in the sheet, for example by a filter: %v. They are invited. "+
			"Delete them to leave them out, or show them to confirm.", d.hidden))
	}
	if d.severalTickets.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows for more than one ticket: %v. Each row gets one invitation. "+
			"To invite every ticket holder, export one row per attendee.", d.severalTickets))
	}
	if d.badEmails.rows > 0 {
		warnings = append(warnings, fmt.Sprintf("Rows with an invalid email address: %v. They are invited without one.", d.badEmails))
	}
	return warnings
}

func (d *doubts) confirmStatus(l layout) string {
	for _, field := range statusFields {
		if l.has(field) && l[field][0].Number <= len(d.survey) {
			return d.survey[l[field][0].Number-1].flag(Status)
		}
	}
	return "--column status="
}

// unusedNames warns of the first column that seems to have the attendees' names, or a part of them that the layout misses.
func unusedNames(s survey, l layout, rows [][]string) []string {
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
			return []string{fmt.Sprintf("The names have only one word, and %v may have the rest. Choose the columns with "+
				"--column first-name=HEADER --column last-name=HEADER, or confirm with %s.", p, s.confirmNames(l))}
		case missing && (p.field != "" || spelled || varied && (!p.mostValues(isOneWord) || p.header == "")),
			p.field == Name && p.sure && p.owner <= best && !p.topics.any(aboutAlias):
			return []string{fmt.Sprintf("The attendees' names may be in %v, which is not used. "+
				"If so, use %s. Otherwise confirm with %s.", p, p.flag(Name), s.confirmNames(l))}
		}
	}
	return nil
}

// companions warns of the first column that names further people.
func companions(s survey, l layout) []string {
	for _, p := range s {
		isGuest := p.topics.only(aboutGuest|aboutName) && p.topics.any(aboutGuest) && (!l.uses(p.number, Name) || l[Name][0].Number != p.number)
		if (isGuest || p.topics.any(aboutCompanion) && p.field != Organisation) && p.mostly(p.names) && !p.mostValues(isOneWord) {
			return []string{fmt.Sprintf("The people in %v get no invitation of their own. Give each a row, or confirm with %s.", p, s.confirmNames(l))}
		}
	}
	return nil
}

// nobodyInvited explains a list whose rows were all skipped.
func nobodyInvited(skipped []Skipped, cancellations int) string {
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
	advice := "Check the export, or choose the columns with --column name=HEADER and --column email=HEADER."
	if cancellations > 0 {
		advice = "Check the export's filter. To invite these people anyway, use --status VALUE=invite, or ignore all statuses with --column status=."
	}
	return fmt.Sprintf("Nobody in this list gets an invitation, because every row was skipped: %s. %s", strings.Join(reasons, "; "), advice)
}
