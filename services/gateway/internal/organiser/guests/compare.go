package guests

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	"pinfold/services/gateway/internal/core/invitation"
)

// Comparison is a whole list compared with all invitations.
type Comparison struct {
	*match.Result
	// Known and IDs describe the invitations that the indexes in Result name.
	Known []match.Known
	IDs   []vault.InvitationID
}

// Compare compares a list with the invitations. It stores nothing.
func (h *Handler) Compare(ctx context.Context, list *attendees.List) (Comparison, error) {
	recogniser, err := invitationstore.NewRecogniser(ctx, h.Vault)
	if err != nil {
		return Comparison{}, batchError(err)
	}
	all, made := map[vault.InvitationID]*match.Known{}, map[vault.InvitationID]fact.UnixMilli{}
	if err := invitationstore.Each(h.Vault, func(i invitationstore.Invitation) {
		all[i.ID], made[i.ID] = &match.Known{State: stateOf(i), Details: attendees.DetailsOf(invitation.AttendeeOf(i))}, i.Made
	}); err != nil {
		return Comparison{}, batchError(err)
	}
	traced := recogniser.Traced()
	recognise(recogniser, slices.Concat(list.Attendees, list.Cancelled), func(id vault.InvitationID, _ int, by evidence, key string) {
		if all[id] == nil { // or it has just been created, and then the row must not get a second one either
			all[id] = &match.Known{State: match.StateRemoved, Traced: traced[id]}
		}
		if k := all[id]; by != bySimilarity {
			k.Identities = append(k.Identities, key)
		} else if !slices.Contains(k.Traces, key) {
			k.Traces = append(k.Traces, key)
		}
	})
	var c Comparison
	c.IDs = slices.SortedFunc(maps.Keys(all), func(a, b vault.InvitationID) int { return cmp.Or(cmp.Compare(made[a], made[b]), compareIDs(a, b)) })
	for _, id := range c.IDs {
		c.Known = append(c.Known, *all[id])
	}
	c.Result, err = match.ListUntil(list, c.Known, serve.Stop(ctx))
	return c, err
}

func stateOf(i invitationstore.Invitation) match.State {
	switch {
	case i.Wearer != fact.WearerID{}:
		return match.StateJoined
	case i.Cancelled:
		return match.StateCancelled
	}
	return match.StateUnused
}
