package importer

import (
	"cmp"
	"errors"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// stored is an invitation as the gateway had it at the start of this run.
type stored struct {
	found bool // false if the gateway lacks the invitation, or was not asked
	state match.State
	attendees.Details
}

func storedOf(i *gatewayv1.KnownInvitation) stored {
	states := map[gatewayv1.InvitationState]match.State{
		gatewayv1.InvitationState_INVITATION_STATE_JOINED:    match.StateJoined,
		gatewayv1.InvitationState_INVITATION_STATE_CANCELLED: match.StateCancelled,
		gatewayv1.InvitationState_INVITATION_STATE_REMOVED:   match.StateRemoved,
	}
	return stored{i != nil, states[i.GetState()], attendees.DetailsOf(i.GetAttendee())}
}

// survey is the comparison of a list with the directory and the gateway.
type survey struct {
	*match.Result
	// entries has what the result's indexes refer to: the ledger's entries, and then foreign ones that only the gateway has.
	entries []*Entry
	// outdated is set if the gateway cannot update invitations. The result then rests on the ledger alone.
	outdated bool
}

// survey updates the ledger from the gateway and compares the list with both. It stores nothing.
func (g Gateway) survey(l *Ledger, list *attendees.List, epoch uint32) (*survey, error) {
	err := g.refresh(l, epoch)
	l.Entries = slices.DeleteFunc(l.Entries, func(e *Entry) bool { return e.deleted }) // a list that has them invites them again
	v := &survey{entries: slices.Clone(l.Entries)}
	if v.outdated = errors.Is(err, errOutdated); err != nil && !v.outdated {
		return nil, err
	}
	if err := v.compare(list, g.stopped); err != nil || v.outdated {
		return v, err
	}
	var unsettled []attendees.Attendee
	for _, r := range v.Rows {
		if r.Known < 0 || !v.entries[r.Known].settles(r.Attendee) {
			unsettled = append(unsettled, r.Attendee)
		}
	}
	matches, err := g.match(unsettled)
	if err == nil && len(matches) > 0 {
		v.addMatches(matches)
		err = v.compare(list, g.stopped)
	}
	return v, err
}

// settles reports whether a row so clearly belongs to the entry that the gateway need not look for other invitations.
func (e *Entry) settles(row attendees.Attendee) bool {
	return e.Code != "" && match.SamePerson(row.Details, e.Details) && slices.Contains(e.identities(), row.Identity)
}

// refresh reads the state of every invitation whose code the ledger has.
func (g Gateway) refresh(l *Ledger, epoch uint32) error {
	var codes []string
	for _, e := range l.Entries {
		codes = append(codes, e.codes()...)
	}
	results, err := g.check(codes)
	if err != nil {
		return err
	}
	for _, e := range l.Entries {
		n := len(e.codes())
		e.refresh(results[:n])
		results = results[n:]
		if e.CancelledIn == epoch && e.stored.found && e.stored.state != match.StateCancelled { // the board or another import has reinstated it
			e.CancelledIn, e.Withheld = 0, false
		}
	}
	return nil
}

// refresh takes the results for the entry's codes.
func (e *Entry) refresh(results []*gatewayv1.CheckedInvitation) {
	codes := e.codes()
	current := slices.IndexFunc(results, func(r *gatewayv1.CheckedInvitation) bool { return r.HasInvitation() && !r.GetReplaced() })
	if current < 0 {
		// A person who was deleted and invited again has codes of two invitations.
		i := slices.IndexFunc(results, func(r *gatewayv1.CheckedInvitation) bool { return r.HasInvitation() && !r.GetDeleted() })
		if i < 0 {
			i = slices.IndexFunc(results, (*gatewayv1.CheckedInvitation).GetDeleted)
		}
		if i >= 0 {
			e.moveElsewhere()
			e.adopt(results[i].GetInvitation())
			e.stored.found = e.Removed // the details of a replaced code are not returned
			e.deleted = results[i].GetDeleted()
		}
		return
	}
	if e.adopt(results[current].GetInvitation()); e.Removed {
		return
	}
	switch codes[current] {
	case e.Code:
	case e.Next: // an interrupted run has replaced the link, together with the details
		e.Details = cmp.Or(e.stored.Details, e.Details)
		e.replaceCode()
	default: // a restore has undone a replacement
		e.Replaced, e.Code, e.Next = slices.Clone(codes[:current]), codes[current], cmp.Or(e.Next, e.Code)
	}
}

func (e *Entry) adopt(i *gatewayv1.KnownInvitation) {
	if e.stored, e.ID = storedOf(i), i.GetId(); e.stored.state == match.StateRemoved {
		e.remove()
	}
	// Staff may correct the name after the guest has joined. The used link is then listed under that name, and not withheld.
	if known := e.knownAs(); attendees.Fold(known.Email) == attendees.Fold(e.Email) {
		e.Name = known.Name
	}
}

// found is an invitation that the gateway has matched with some rows.
type found struct {
	*gatewayv1.InvitationMatch
	rows []attendees.Attendee // that its indexes refer to
}

// addMatches merges what the gateway has found into the entries.
func (v *survey) addMatches(matches []found) {
	byID, removed := map[string]*Entry{}, map[string]*Entry{}
	for _, e := range v.entries {
		if e.ID != "" {
			byID[e.ID] = e
		}
		for _, id := range e.identities() {
			if e.Removed {
				removed[id] = e
			}
		}
	}
	for _, m := range matches {
		var hits []string
		for _, i := range m.GetByIdentity() {
			hits = append(hits, m.rows[i].Identity)
		}
		for _, i := range m.GetByAlias() {
			hits = append(hits, m.rows[i].Alias)
		}
		id, isRemoved := m.GetInvitation().GetId(), storedOf(m.GetInvitation()).state == match.StateRemoved
		e := byID[id]
		for _, hit := range hits {
			if isRemoved {
				e = cmp.Or(e, removed[hit])
			}
		}
		if e == nil {
			e = &Entry{Elsewhere: true, foreign: true}
			v.entries = append(v.entries, e)
		}
		if byID[id] = e; e.Code == "" && !e.Removed {
			e.adopt(m.GetInvitation())
			e.Details = cmp.Or(e.stored.Details, e.Details)
		}
		e.hits = append(e.hits, hits...)
		for _, i := range m.GetSimilar() {
			if isRemoved && e.foreign {
				d := m.rows[i].Details
				if d.Ticket == "" && d.Name != "" { // the gateway does not say which trace matched, so assume the weaker one
					d.Email = ""
				}
				e.Traces = append(e.Traces, match.Traces(d)...)
			}
		}
	}
}

func (v *survey) compare(list *attendees.List, stop func() error) (err error) {
	known := make([]match.Known, len(v.entries))
	for i, e := range v.entries {
		slices.Sort(e.Traces)
		e.Traces = slices.Compact(e.Traces)
		known[i] = match.Known{
			State: e.state(), Details: e.knownAs(), Identities: append(e.identities(), e.hits...), Traces: e.Traces,
			Foreign: e.Elsewhere && !e.remote.used,
		}
	}
	v.Result, err = match.ListUntil(list, known, stop)
	return err
}
