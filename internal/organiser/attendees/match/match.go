// Package match compares an attendee list with the invitations from earlier imports. It pairs each row with at most one invitation, and
// each invitation with at most one row, and reports what has changed. Start with [List]. The package does no I/O, and runs in time
// proportional to the size of its input.
package match

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"pinfold/internal/organiser/attendees"
)

// State is the state of an invitation.
type State int

// The states.
const (
	StateUnused State = iota
	StateJoined
	StateCancelled
	StateRemoved // revoked or erased; it has no details
)

// Known is an existing invitation.
type Known struct {
	State State
	attendees.Details
	// Identities has each Identity and Alias by which the invitation is or was known. Those that no row has may be left out.
	Identities []string
	// Traces are the Traces of the details that a removed invitation had.
	Traces []string
	// Traced is set if it has traces that no row has, and that Traces leaves out.
	Traced bool
	// Foreign is set if the invitation is from a list whose other invitations may not be given.
	Foreign bool
}

// Kind says what a row means for the event.
type Kind int

// The kinds. Only Added and NewHolder need a new invitation.
const (
	Added      Kind = iota + 1
	Unchanged       // the same name, organisation and address; the ticket reference may differ
	Changed         // an unused invitation needs another name, organisation or address
	Reinstated      // a cancelled invitation is wanted again, perhaps with other details
	Joined          // the details differ, but the attendee has joined, so the help desk decides
	NewHolder       // the ticket has gone to someone else, who must not get the earlier link
	Removed         // the person was revoked or erased
	Ambiguous       // the row may be a correction or another person
	Cancelled       // the list marks the ticket as cancelled; its invitation may be in any state but removed
	Ignored         // the list marks the ticket as cancelled, and it has no invitation
)

// Row is a row of the list and its meaning.
type Row struct {
	attendees.Attendee
	Kind Kind
	// Known is the index of the row's invitation, or -1. No two rows have the same one.
	Known int
	// Others are the earlier holder's invitation for NewHolder, and some of the possible invitations for Ambiguous.
	Others []int
	// Want are the details that the invitation should have. A field that the whole list lacks keeps its value, unless it is Ignored.
	Want attendees.Details
	// Corrected is what Want would be if an Ambiguous row corrected the first of its Others.
	Corrected attendees.Details
	// NewIdentity is the identity for the new invitation of an Added, NewHolder or Ambiguous row. No known invitation has it.
	NewIdentity string
}

// Result is the comparison of a list with the known invitations.
type Result struct {
	// Rows has the list's Attendees, and then its Cancelled.
	Rows []Row
	// Transferred are the invitations without a row whose ticket someone else holds now.
	Transferred []int
	// Missing are the other invitations without a row, except removed and anonymous ones, the list's Nameless and the Others of Ambiguous rows.
	Missing []int
}

// List compares a list with the invitations that it may describe. If several invitations fit equally, the first is preferred.
func List(list *attendees.List, known []Known) *Result {
	result, _ := ListUntil(list, known, func() error { return nil }) // only stop can make it fail
	return result
}

// ListUntil is like List, but calls stop often. Once stop returns an error, so does ListUntil. Use a context's Err method.
func ListUntil(list *attendees.List, known []Known, stop func() error) (*Result, error) {
	m := newMatcher(list, known)
	m.stop = stop
	m.pairExact()
	m.pairReissued()
	m.pairTickets()
	m.pairSimilar()
	m.doubtReissued()
	m.pairRemovedPeople()
	if err := stop(); err != nil {
		return nil, err
	}
	return m.classify(list.Nameless), nil
}

// Traces returns hashes by which a later correction of the name, the address or the ticket is recognised after the details are erased.
func Traces(d attendees.Details) (traces []string) {
	p := fold(d)
	hasType := d.Ticket != "" && !orderCode.MatchString(d.Ticket) // with an order instead, the name alone may be a namesake's
	if traces = p.traces(); p.email != "" || hasType && p.name != "" && !isPlaceholder(d.Name) {
		traces = append(traces, p.traceWithoutTicket())
	}
	return traces
}

func (p person) traceWithoutTicket() string { return hash("person", p.name, p.email) }

func (p person) traces() (traces []string) {
	if p.email != "" {
		traces = append(traces, hash("address", p.ticket, p.email))
	}
	if p.name != "" {
		traces = append(traces, hash("name", p.ticket, p.name))
	}
	return traces
}

// NewAddress reports whether a link that was sent to the earlier details is in a mailbox that the wanted details do not name.
func NewAddress(earlier, want attendees.Details) bool {
	return earlier.Email != "" && !sameText(earlier.Email, want.Email)
}

// SamePerson reports whether the names and the addresses differ at most in case and spacing.
func SamePerson(a, b attendees.Details) bool {
	return sameText(a.Name, b.Name) && sameText(a.Email, b.Email)
}

func sameText(a, b string) bool { return a == b || attendees.Fold(a) == attendees.Fold(b) }

// hash is stored in import directories, so its definition must not change.
func hash(values ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(values, "\x00")))
	return hex.EncodeToString(sum[:16])
}

func (m *matcher) classify(nameless []string) *Result {
	listed := map[string]bool{}
	for _, ticket := range nameless {
		listed[attendees.Fold(ticket)] = true
	}
	result := &Result{Rows: make([]Row, len(m.rows))}
	transferred, doubtful := map[int]bool{}, map[int]bool{}
	for i, r := range m.rows {
		out := &result.Rows[i]
		*out = Row{Attendee: r.Attendee, Kind: r.kind, Known: r.known, Others: r.others, Want: r.Details}
		switch {
		case r.known >= 0:
			out.Want = m.wanted(r, m.known[r.known])
			out.Kind = kindOf(r, m.known[r.known].Known, out.Want)
		case r.cancelled:
			out.Kind, out.Others = Ignored, nil
		default:
			out.Kind, out.NewIdentity = max(out.Kind, Added), m.newIdentity(r)
		}
		if out.Kind == Ambiguous {
			out.Corrected = m.wanted(r, m.known[out.Others[0]])
		}
		for _, k := range out.Others {
			doubtful[k], transferred[k] = doubtful[k] || out.Kind == Ambiguous, transferred[k] || out.Kind == NewHolder
		}
		for _, k := range m.byIdentity[r.Identity] {
			transferred[k] = transferred[k] || r.Alias != "" && m.known[k].ticket == r.ticket
		}
	}
	for k, one := range m.known {
		switch {
		case one.taken || doubtful[k] || one.State == StateRemoved || one.Details == attendees.Details{}:
		case one.Name == "" && one.Email == "" && listed[attendees.Fold(one.Ticket)]:
		case transferred[k]:
			result.Transferred = append(result.Transferred, k)
		default:
			result.Missing = append(result.Missing, k)
		}
	}
	return result
}

func kindOf(r *row, k Known, want attendees.Details) Kind {
	switch {
	case r.cancelled && k.State == StateRemoved:
		return Ignored
	case r.cancelled:
		return Cancelled
	case k.State == StateRemoved:
		return Removed
	case k.State == StateCancelled:
		return Reinstated
	case k.State == StateJoined && (!SamePerson(k.Details, want) || !sameText(k.Organisation, want.Organisation)):
		return Joined
	case k.State == StateUnused && (k.Name != want.Name || k.Email != want.Email || k.Organisation != want.Organisation):
		return Changed
	}
	return Unchanged
}

// wanted returns the row's details, completed with what a poorer kind of export lacks.
func (m *matcher) wanted(r *row, k *invitation) attendees.Details {
	d := r.Details
	keeps := func(fields ...attendees.Field) bool {
		return k.State == StateJoined || !slices.ContainsFunc(fields, func(f attendees.Field) bool { return slices.Contains(m.ignored, f) })
	}
	if !m.hasNames && keeps(attendees.Name, attendees.FirstName, attendees.LastName) {
		d.Name = k.Name
	}
	if !m.hasEmails && keeps(attendees.Email) {
		d.Email = k.Email
	}
	if !m.hasOrganisations && keeps(attendees.Organisation) {
		d.Organisation = k.Organisation
	}
	if slices.Contains(prefixes(k.ticket), r.ticket) {
		d.Ticket = k.Ticket
	}
	return d
}

// newIdentity is deterministic, so that two importers of one list create the same invitation.
func (m *matcher) newIdentity(r *row) string {
	id := r.Identity
	if len(m.byIdentity[id]) > 0 && r.Alias != "" {
		id = r.Alias
	}
	for len(m.byIdentity[id]) > 0 {
		id = hash("next", id)
	}
	return id
}
