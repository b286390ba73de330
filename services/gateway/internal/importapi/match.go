package importapi

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/attendees"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/invitationapi"
)

// maxSharing is how many invitations may share a trait that still makes a row similar. It bounds the matches if one buyer's address is
// on thousands of tickets.
const maxSharing = 50

// MatchInvitations implements ImportService.
func (h *Handler) MatchInvitations(ctx context.Context, req *gatewayv1.MatchInvitationsRequest) (*gatewayv1.MatchInvitationsResponse, error) {
	if err := invitationapi.CheckBatchSize("rows", len(req.GetRows())); err != nil {
		return nil, err
	}
	rows := make([]attendees.Attendee, len(req.GetRows()))
	for n, row := range req.GetRows() {
		_, err := invitationapi.EncodeDetails(row.GetAttendee())
		if size := max(len(row.GetIdentity()), len(row.GetAlias())); size > invitationapi.MaxIdentity {
			err = fmt.Errorf("identity or alias: %d bytes: want at most %d", size, invitationapi.MaxIdentity)
		}
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("rows[%d]", n), err)
		}
		rows[n] = attendees.Attendee{Identity: row.GetIdentity(), Alias: row.GetAlias(), Details: attendees.DetailsOf(row.GetAttendee())}
	}
	matches, err := h.Match(ctx, rows)
	return gatewayv1.MatchInvitationsResponse_builder{Matches: matches}.Build(), err
}

// Match is MatchInvitations for any number of rows. The matches are in the order of their ids.
func (h *Handler) Match(ctx context.Context, rows []attendees.Attendee) ([]*gatewayv1.InvitationMatch, error) {
	recogniser, err := h.Vault.Recogniser(ctx)
	if err != nil {
		return nil, fromVault(err)
	}
	found := matches{}
	for n, row := range rows {
		if id, ok := recogniser.ByIdentity(row.Identity); ok {
			found.of(id).ByIdentity = append(found.of(id).ByIdentity, uint32(n))
		}
		if id, ok := recogniser.ByIdentity(row.Alias); ok {
			found.of(id).ByAlias = append(found.of(id).ByAlias, uint32(n))
		}
	}
	if err := h.addSimilar(found, rows, recogniser); err != nil {
		return nil, fromVault(err)
	}
	var all []*gatewayv1.InvitationMatch
	for _, id := range slices.SortedFunc(maps.Keys(found), func(a, b vault.InvitationID) int { return slices.Compare(a[:], b[:]) }) {
		i, err := h.Vault.Invitation(id)
		i.ID = id
		if found[id].Invitation, err = known(i, err); err != nil {
			return nil, err
		}
		all = append(all, found[id].Build())
	}
	return all, nil
}

type matches map[vault.InvitationID]*gatewayv1.InvitationMatch_builder

func (m matches) of(id vault.InvitationID) *gatewayv1.InvitationMatch_builder {
	if m[id] == nil {
		m[id] = &gatewayv1.InvitationMatch_builder{}
	}
	return m[id]
}

// addSimilar compares the rows with the current details of invitations, and with the stored traits of removed ones.
func (h *Handler) addSimilar(found matches, rows []attendees.Attendee, recogniser vault.Recogniser) error {
	revisions := h.Vault.InvitationRevisions()
	traits, sharing := make([][]trait, len(rows)), map[trait][]vault.InvitationID{}
	for n, row := range rows {
		traits[n] = traitsOf(row.Details)
		for _, t := range traits[n] {
			sharing[t] = nil
		}
	}
	if err := h.traits.fill(sharing, h.Vault, revisions); err != nil {
		return err
	}
	removed := map[string][]vault.InvitationID{}
	for n, row := range rows {
		for _, t := range traits[n] {
			found.addSimilar(sharing[t], uint32(n))
		}
		for _, t := range invitationapi.StoredTraits(row.Details) {
			if _, seen := removed[t]; !seen {
				removed[t] = slices.DeleteFunc(recogniser.ByTrait(t), func(id vault.InvitationID) bool { return revisions[id] != 0 })
			}
			found.addSimilar(removed[t], uint32(n))
		}
	}
	return nil
}

// addSimilar must be called in the order of the rows.
func (m matches) addSimilar(ids []vault.InvitationID, row uint32) {
	if len(ids) > maxSharing {
		return
	}
	for _, id := range ids {
		if b := m.of(id); len(b.Similar) == 0 || b.Similar[len(b.Similar)-1] != row {
			b.Similar = append(b.Similar, row)
		}
	}
}
