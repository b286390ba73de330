package match

import (
	"slices"

	"pinfold/internal/organiser/attendees"
)

type row struct {
	attendees.Attendee
	person           // without a ticket type
	written   person // with it
	cancelled bool

	known  int
	kind   Kind // NewHolder, Ambiguous or Ignored, if a pass has settled the row without an invitation
	others []int
}

func (r *row) open() bool { return r.known < 0 && r.kind == 0 }

type invitation struct {
	Known
	person         // without a ticket type or a placeholder name
	written person // with them
	taken   bool
	row     *row // set by pair
}

// matcher pairs in passes, from the strongest evidence to the weakest. Each pass sees only what the earlier ones left.
type matcher struct {
	rows       []*row
	known      []*invitation
	byIdentity map[string][]int
	pairs      int
	stop       func() error // after an error, openRows yields nothing

	hasNames, hasEmails, hasOrganisations bool
	ignored                               []attendees.Field
	unused                                []attendees.UnusedColumn
	// types is set if the list's ticket column has types, such as "VIP". The list is then compared like one without that column.
	types []string
}

func newMatcher(list *attendees.List, known []Known) *matcher {
	m := &matcher{byIdentity: map[string][]int{}, ignored: list.Ignored, unused: list.Unused}
	for i, a := range slices.Concat(list.Attendees, list.Cancelled) {
		p := fold(a.Details)
		m.rows = append(m.rows, &row{Attendee: a, person: p, written: p, cancelled: i >= len(list.Attendees), known: -1})
		m.hasNames, m.hasEmails = m.hasNames || a.Name != "", m.hasEmails || a.Email != ""
		m.hasOrganisations = m.hasOrganisations || a.Organisation != ""
	}
	for k, one := range known {
		p := fold(one.Details)
		if m.known = append(m.known, &invitation{Known: one, person: p, written: p}); isPlaceholder(one.Name) {
			m.known[k].name = ""
		}
		for _, id := range one.Identities {
			if have := m.byIdentity[id]; id != "" && (len(have) == 0 || have[len(have)-1] != k) {
				m.byIdentity[id] = append(m.byIdentity[id], k)
			}
		}
	}
	m.dropTypes()
	return m
}

func (m *matcher) pair(r *row, k int) {
	r.known, m.known[k].taken, m.known[k].row = k, true, r
	m.pairs++
}

// takeOver pairs a row with an invitation that is free, or that a cancelled row has.
func (m *matcher) takeOver(r *row, k int) {
	m.known[k].release()
	m.pair(r, k)
}

// release frees an invitation from its cancelled row, if it has one.
func (k *invitation) release() {
	if k.row != nil {
		k.row.known, k.row.kind = -1, Ignored
	}
	k.taken, k.row = false, nil
}

func (k *invitation) free() bool { return !k.taken }

// vacant reports whether no row that is coming has the invitation.
func (k *invitation) vacant() bool { return k.row == nil || k.row.cancelled }

// openRows yields the rows that no pass has settled. Cancelled rows come last.
func (m *matcher) openRows(yield func(*row) bool) {
	for _, r := range m.rows {
		if r.open() && (m.stop() != nil || !yield(r)) {
			return
		}
	}
}

// pairByIdentity gives each open row the first free invitation that has the row's identity or alias, and that fits.
func (m *matcher) pairByIdentity(id func(*row) string, fits func(*row, *invitation) bool) {
	for r := range m.openRows {
		for _, k := range m.byIdentity[id(r)] {
			if !m.known[k].taken && fits(r, m.known[k]) {
				m.pair(r, k)
				break
			}
		}
	}
}

func identityOf(r *row) string { return r.Identity }
func aliasOf(r *row) string    { return r.Alias }

func withPlaceholder(k *invitation) (person, bool) {
	return person{k.written.name, k.email, k.ticket}, true
}

func both(p person) string {
	if p.name == "" && p.email == "" {
		return ""
	}
	return p.name + "\x00" + p.email
}

// pairExact pairs the people whose name and address are unchanged. An invitation follows its person, not its ticket.
func (m *matcher) pairExact() {
	same := func(r *row, k *invitation) bool {
		return k.State != StateRemoved && r.name == k.written.name && r.email == k.email
	}
	m.pairByIdentity(identityOf, func(r *row, k *invitation) bool { return same(r, k) && r.written.ticket == k.written.ticket })
	m.pairByIdentity(identityOf, same)
	m.pairByIdentity(aliasOf, func(r *row, k *invitation) bool { return same(r, k) && (k.name != "" || related(r.ticket, k.ticket)) })

	people := m.indexBy(both, withPlaceholder)
	for r := range m.openRows {
		if m.types == nil || m.erasedHolder(r) < 0 {
			people.pairFirst(r)
		}
	}

	// People who have swapped tickets keep their links.
	free, displaced := map[string][]int{}, map[string][]int{}
	for k, one := range m.known {
		if !one.taken && one.name != "" {
			free[both(one.person)] = append(free[both(one.person)], k)
		}
	}
	for _, r := range m.rows {
		for _, k := range m.byIdentity[r.Identity] {
			if one := m.known[k]; !one.taken && one.name != "" && r.Alias != "" {
				displaced[both(one.person)] = append(displaced[both(one.person)], k)
			}
		}
	}
	for r := range m.openRows {
		queues := displaced
		if r.Alias != "" && len(m.byIdentity[r.Identity]) > 0 {
			queues = free
		}
		if k := m.firstFree(queues, both(r.person)); k >= 0 {
			m.pair(r, k)
		}
	}
}

// pairTickets pairs the tickets whose identity is known, but whose details have changed or were erased.
func (m *matcher) pairTickets() {
	m.pairByIdentity(aliasOf, func(_ *row, k *invitation) bool { return k.State == StateRemoved })
	current := func(r *row, k *invitation) bool {
		return k.State != StateRemoved && related(r.written.ticket, k.written.ticket)
	}
	corrected := func(r *row, k *invitation) bool { return current(r, k) && m.isCorrection(r, k) }
	// After transfers and swaps, several invitations have one ticket id. Relatives share an address, so the closest name decides first.
	closest := func(cancelled bool, levels ...likeness) {
		for _, least := range levels {
			m.pairCorrections(func(r *row, k *invitation) bool {
				if r.cancelled && !cancelled {
					return false
				}
				l := compareNames(r.Name, k.Name)
				// A swap after joining leaves the earlier reference in the details.
				return l >= least && (corrected(r, k) || k.State == StateJoined && k.name != "" && (l >= nearly || sameAddress(r, k)))
			})
		}
	}
	closest(false, same, similar) // before the cancelled rows of the same person's earlier tickets
	closest(true, same, similar, nearly, perhaps)
	m.pairCorrections(func(r *row, k *invitation) bool { return corrected(r, k) && !m.mayBeErased(r, k) })
	m.pairByIdentity(identityOf, func(r *row, k *invitation) bool { return k.State == StateJoined && sameAddress(r, k) })
	m.pairErasedTickets()
	m.pairByIdentity(identityOf, func(r *row, k *invitation) bool { return r.cancelled && current(r, k) })
}

// pairCorrections pairs by identity and then by alias. It prefers invitations that are not cancelled.
func (m *matcher) pairCorrections(fits func(*row, *invitation) bool) {
	m.pairByIdentity(identityOf, func(r *row, k *invitation) bool { return k.State != StateCancelled && fits(r, k) })
	m.pairByIdentity(identityOf, fits)
	m.pairByIdentity(aliasOf, fits)
}

func sameAddress(r *row, k *invitation) bool { return r.email != "" && r.email == k.email }

// mayBeErased reports whether giving k's link to a row with another name could invite an erased holder of the same ticket. Traces cannot
// rule that out, because they include the ticket reference from before any swap.
func (m *matcher) mayBeErased(r *row, k *invitation) bool {
	return k.State != StateJoined && r.name != "" && k.written.name != "" && m.erasedHolder(r) >= 0
}

// erasedHolder returns the last vacant, removed invitation that has the row's identity, or -1.
func (m *matcher) erasedHolder(r *row) int {
	for _, k := range slices.Backward(m.byIdentity[r.Identity]) {
		if m.known[k].State == StateRemoved && m.known[k].vacant() {
			return k
		}
	}
	return -1
}

// pairErasedTickets handles the rows that have the identity of a removed invitation. After a swap, two rows may have one, and pairing
// either does not rule out the other.
func (m *matcher) pairErasedTickets() {
	holders := map[*row]int{}
	for r := range m.openRows {
		holders[r] = m.erasedHolder(r)
	}
	m.pairByIdentity(identityOf, func(r *row, k *invitation) bool { return k.State == StateRemoved && !isStranger(r, k) })
	for r := range m.openRows {
		if k := holders[r]; k >= 0 { // a new holder, or the erased person with another name and address
			r.kind, r.others = Ambiguous, []int{k}
		}
	}
}

// isStranger reports whether a row with the ticket id of a removed invitation is known to have neither its name nor its address.
func isStranger(r *row, k *invitation) bool {
	return r.Alias != "" && !r.cancelled && (k.Traced || len(k.Traces) > 0) &&
		!slices.ContainsFunc(Traces(r.Details), func(trace string) bool { return slices.Contains(k.Traces, trace) })
}

// isCorrection tells a correction from a new holder of the same ticket.
func (m *matcher) isCorrection(r *row, k *invitation) bool {
	switch {
	case sameAddress(r, k): // the link reaches nobody new
		return true
	case r.name == k.written.name && r.name != "", k.name == "" && k.email == "":
		return true
	case k.name == "" || !m.hasNames, r.Alias == "" && attendees.Misread(k.Name, r.Name):
		return mayShareAddress(r, k)
	case r.name == "" || isPlaceholder(r.Name): // the holder has given the ticket back, and must not share a link with whoever gets it next
		return r.email != "" && k.email != "" && similarAddresses(r.email, k.email)
	case k.State == StateJoined: // nothing is changed, and a second invitation could become a second account
		return compareNames(r.Name, k.Name) != different
	}
	return compareNames(r.Name, k.Name) >= similar && mayShareAddress(r, k)
}

// mayShareAddress reports whether the addresses give no reason to think of two people.
func mayShareAddress(r *row, k *invitation) bool {
	return r.email == "" || k.email == "" || similarAddresses(r.email, k.email)
}

// firstFree returns the first invitation of a queue that is not taken, or -1.
func (m *matcher) firstFree(queues map[string][]int, key string) int {
	return firstFit(m, queues, key, (*invitation).free)
}

func (m *matcher) firstVacant(queues map[string][]int, key string) int {
	return firstFit(m, queues, key, (*invitation).vacant)
}

// firstFit drops the invitations before the first that fits, so that each is seen once.
func firstFit[K comparable](m *matcher, queues map[K][]int, key K, fits func(*invitation) bool) int {
	for queue := queues[key]; len(queue) > 0; queue = queue[1:] {
		if fits(m.known[queue[0]]) {
			queues[key] = queue
			return queue[0]
		}
	}
	delete(queues, key)
	return -1
}
