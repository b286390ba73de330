package invitecmd

import (
	"crypto/rand"
	"slices"

	"pinfold/client"
	"pinfold/internal/attendees"
)

// match is a row of the list and its entry in the ledger.
type match struct {
	attendees.Attendee
	entry   *entry // nil for a cancelled row that the ledger does not have
	changed bool   // the name or email address is not the one that was uploaded
}

// plan is the result of merging a list into a ledger.
type plan struct {
	coming, cancelled []match
	wanted            map[*entry]bool // the entries that this run asks for
	// invitedElsewhere has the cancelled rows that only the gateway knows. dropUnwanted sets it.
	invitedElsewhere []attendees.Attendee
}

// merge adds an entry with a new code for each newcomer, and anonymous entries until there are as many as asked for.
func (l *ledger) merge(list *attendees.List, anonymous int) *plan {
	matches := l.match(slices.Concat(list.Attendees, list.Cancelled))
	p := &plan{coming: matches[:len(list.Attendees)], cancelled: matches[len(list.Attendees):], wanted: map[*entry]bool{}}
	for i := range p.coming {
		m := &p.coming[i]
		if m.entry == nil {
			m.entry = &entry{Identity: m.Identity, Alias: m.Alias, Code: client.NewCode(), Movable: true, Details: m.Details}
			l.entries = append(l.entries, m.entry)
		}
		if !m.entry.Removed {
			m.changed = !sameText(m.entry.Name, m.Name) || !sameText(m.entry.Email, m.Email)
			m.entry.Details = m.Details
			if m.changed { // someone else may have received the same link
				m.entry.Movable = false
			}
		}
		p.wanted[m.entry] = true
	}
	for _, e := range l.entries {
		if e.Anonymous && anonymous > 0 {
			p.wanted[e] = true
			anonymous--
		}
	}
	for range anonymous {
		e := &entry{Identity: rand.Text(), Anonymous: true, Code: client.NewCode(), Movable: true}
		l.entries, p.wanted[e] = append(l.entries, e), true
	}
	return p
}

// match finds the entry of each row: by identity, or else by alias, in case the list is another kind of export than the last one.
func (l *ledger) match(rows []attendees.Attendee) []match {
	byIdentity, byAlias := map[string]*entry{}, map[string]*entry{}
	for _, e := range l.entries {
		byIdentity[e.Identity] = e
		if e.Alias != "" && byAlias[e.Alias] == nil {
			byAlias[e.Alias] = e
		}
	}
	matches, taken := make([]match, len(rows)), map[*entry]bool{}
	for i, row := range rows {
		// A link gives access to an account, so a ticket's new holder must not get the link of the earlier one.
		if e := byIdentity[row.Identity]; e != nil && row.Alias != "" && (e.isSomeoneElse(row) || e.Removed && byIdentity[row.Alias] != nil) {
			row.Identity, row.Alias = row.Alias, ""
		}
		matches[i] = match{Attendee: row, entry: byIdentity[row.Identity]}
		taken[matches[i].entry] = true
	}
	for i, m := range matches {
		if m.entry != nil {
			continue
		}
		if e := byAlias[m.Identity]; e != nil && !taken[e] {
			matches[i].entry, taken[e] = e, true
		} else if e := byIdentity[m.Alias]; e != nil && !taken[e] && e.Alias == "" {
			matches[i].entry, taken[e], e.Alias = e, true, m.Identity
		}
	}
	return matches
}

// isSomeoneElse tells a new holder of the entry's ticket from a correction of the name or of the address.
func (e *entry) isSomeoneElse(row attendees.Attendee) bool {
	return e.Name != "" && e.Email != "" && !sameText(e.Name, row.Name) && !sameText(e.Email, row.Email)
}

func sameText(a, b string) bool { return a == b || attendees.Fold(a) == attendees.Fold(b) }
