package importer

import (
	"cmp"
	"fmt"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
)

// keepEdits repeats the comparison as if the file had the organiser's edits and cancellations, so that the same export does not undo them.
func (v *survey) keepEdits(list *attendees.List, stop func() error) ([]notice.Notice, error) {
	byIdentity := map[string]*Entry{}
	for _, e := range v.entries {
		if e.remote.listed != nil || e.remote.cancelledByHand {
			for _, id := range append(e.identities(), e.hits...) {
				byIdentity[id] = e
			}
		}
	}
	if list.Exported {
		v.addCancelledSince(list, byIdentity)
	}
	if delete(byIdentity, ""); len(byIdentity) == 0 {
		return nil, nil
	}
	edited, n := *list, notice.Notice{Code: "edits_kept"}
	edited.Attendees, edited.Cancelled = nil, nil
	for _, row := range list.Cancelled {
		row.Details, _ = withEdits(byIdentity, row)
		edited.Cancelled = append(edited.Cancelled, row)
	}
	for _, row := range list.Attendees {
		details, cancelled := withEdits(byIdentity, row)
		if details != row.Details || cancelled {
			n.Count, n.Line = n.Count+1, cmp.Or(n.Line, row.Line)
		}
		if row.Details = details; cancelled {
			edited.Cancelled = append(edited.Cancelled, row)
		} else {
			edited.Attendees = append(edited.Attendees, row)
		}
	}
	if err := v.compare(&edited, stop); err != nil || n.Count == 0 {
		return nil, err
	}
	n.Text = fmt.Sprintf("Guests whom an organiser has edited or cancelled: %d, the first on line %d. Those changes are kept.", n.Count, n.Line)
	return []notice.Notice{n}, nil
}

// addCancelledSince recognises the guests whom an organiser has cancelled since the list was exported, by their details.
func (v *survey) addCancelledSince(list *attendees.List, byIdentity map[string]*Entry) {
	only := map[attendees.Details]*Entry{} // nil if several guests have the details
	for _, e := range v.entries {
		details := cmp.Or(e.stored.Details, e.Details)
		if _, twin := only[details]; twin {
			e = nil
		}
		only[details] = e
	}
	for _, row := range list.Attendees {
		if e := only[row.Details]; e != nil && e.remote.cancelledByHand {
			byIdentity[row.Identity] = e
		}
	}
}

// withEdits returns a row's details with the edits of its guest, and whether the organiser has cancelled the guest. A row with another
// name may be a new holder, so it gets neither.
func withEdits(byIdentity map[string]*Entry, row attendees.Attendee) (details attendees.Details, cancelled bool) {
	e := cmp.Or(byIdentity[row.Identity], byIdentity[row.Alias])
	if e == nil {
		return row.Details, false
	}
	current := cmp.Or(e.stored.Details, e.Details)
	listed := current
	if e.remote.listed != nil {
		listed = attendees.DetailsOf(e.remote.listed)
	}
	if name := attendees.Fold(row.Name); name != attendees.Fold(listed.Name) && name != attendees.Fold(current.Name) {
		return row.Details, false
	}
	return row.Replace(listed, current), e.remote.cancelledByHand
}
