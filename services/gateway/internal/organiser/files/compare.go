package files

import (
	"context"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/organiser/guests"
)

// CompareFunc compares a list with the invitations that exist.
type CompareFunc func(context.Context, *attendees.List) (guests.Comparison, error)

// maxOthers limits the invitations that are shown for an ambiguous row.
const maxOthers = 3

// comparison is what a ticket means for the invitations.
type comparison struct {
	Kind string `json:"kind"`
	// Earlier has the ticket's invitation, its previous holder's, or those that an ambiguous row may describe.
	Earlier     []earlier `json:"earlier,omitempty"`
	NewIdentity string    `json:"newIdentity,omitempty"`
	NewAddress  bool      `json:"newAddress,omitempty"`
	Change      *change   `json:"change,omitempty"`
	// Correction is the change to make if the operator decides that an ambiguous row corrects its only candidate.
	Correction *change `json:"correction,omitempty"`
}

type earlier struct {
	State    string            `json:"state"`
	Attendee attendees.Details `json:"attendee"`
}

// change is the JSON form of an InvitationChange.
type change struct {
	ID       string             `json:"id"`
	Identity string             `json:"identity"`
	Attendee *attendees.Details `json:"attendee,omitempty"`
	State    string             `json:"state,omitempty"`
}

var kindNames = map[match.Kind]string{
	match.Added: "added", match.Unchanged: "unchanged", match.Changed: "changed", match.Reinstated: "reinstated", match.Joined: "joined",
	match.NewHolder: "newHolder", match.Removed: "removed", match.Ambiguous: "ambiguous", match.Cancelled: "cancelled", match.Ignored: "ignored",
}

var stateNames = map[match.State]string{
	match.StateUnused: "unused", match.StateJoined: "joined", match.StateCancelled: "cancelled", match.StateRemoved: "removed",
}

// addComparison completes the response for a list.
func (l *list) addComparison(c guests.Comparison) {
	for n, row := range c.Rows {
		if n < len(l.Attendees) {
			l.Attendees[n].Comparison = compareRow(c, row)
		} else {
			l.Cancelled[n-len(l.Attendees)].Comparison = compareRow(c, row)
		}
	}
}

func compareRow(c guests.Comparison, row match.Row) *comparison {
	out := &comparison{Kind: kindNames[row.Kind], NewIdentity: row.NewIdentity}
	shown := row.Others[:min(len(row.Others), maxOthers)]
	if row.Known >= 0 && row.Kind != match.Unchanged {
		shown = []int{row.Known}
	}
	for _, k := range shown {
		out.Earlier = append(out.Earlier, earlier{stateNames[c.Known[k].State], c.Known[k].Details})
	}
	if row.Kind == match.Ambiguous && len(row.Others) == 1 && c.Known[row.Others[0]].State == match.StateUnused {
		out.Correction = &change{ID: c.IDs[row.Others[0]].String(), Identity: row.Identity, Attendee: &row.Corrected}
	}
	if row.Known < 0 || row.Kind == match.Cancelled || c.Known[row.Known].State == match.StateRemoved {
		return out
	}
	known, wanted := c.Known[row.Known], change{ID: c.IDs[row.Known].String(), Identity: row.Identity}
	if known.State != match.StateJoined && known.Details != row.Want {
		wanted.Attendee, out.NewAddress = &row.Want, match.NewAddress(known.Details, row.Want)
	}
	if row.Kind == match.Reinstated {
		wanted.State = gatewayv1.InvitationState_INVITATION_STATE_UNUSED.String()
	}
	if wanted.Attendee != nil || wanted.State != "" || !slices.Contains(known.Identities, row.Identity) {
		out.Change = &wanted
	}
	return out
}
