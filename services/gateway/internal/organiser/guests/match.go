package guests

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
)

// maxSharing is how many invitations may share a trait that still makes a row similar. It bounds the matches if one buyer's address is
// on thousands of tickets.
const maxSharing = 50

// MatchInvitations implements ImportService.
func (h *Handler) MatchInvitations(ctx context.Context, req *gatewayv1.MatchInvitationsRequest) (*gatewayv1.MatchInvitationsResponse, error) {
	rows := make([]attendees.Attendee, len(req.GetRows()))
	for n, row := range req.GetRows() {
		_, err := invitation.EncodeDetails(row.GetAttendee())
		if size := max(len(row.GetIdentity()), len(row.GetAlias())); size > invitation.MaxIdentity {
			err = fmt.Errorf("identity or alias: %d bytes: want at most %d", size, invitation.MaxIdentity)
		}
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("rows[%d]", n), err)
		}
		rows[n] = attendees.Attendee{Identity: row.GetIdentity(), Alias: row.GetAlias(), Details: attendees.DetailsOf(row.GetAttendee())}
	}
	recogniser, err := invitationstore.NewRecogniser(ctx, h.Vault)
	if err != nil {
		return nil, batchError(err)
	}
	found := matches{}
	recognise(recogniser, rows, func(id vault.InvitationID, row int, by evidence, _ string) { found.add(id, row, by) })
	if err := h.traits.similar(h.Vault, rows, func(id vault.InvitationID, row int) { found.add(id, row, bySimilarity) }); err != nil {
		return nil, batchError(err)
	}
	var b gatewayv1.MatchInvitationsResponse_builder
	for _, id := range slices.SortedFunc(maps.Keys(found), compareIDs) {
		i, err := invitationstore.Get(h.Vault, id)
		i.ID = id
		invitation, err := known(i, err)
		if err != nil {
			return nil, err
		}
		rows := found[id]
		b.Matches = append(b.Matches, gatewayv1.InvitationMatch_builder{
			Invitation: invitation, ByIdentity: rows[byIdentity], ByAlias: rows[byAlias], Similar: rows[bySimilarity],
		}.Build())
	}
	return b.Build(), nil
}

func compareIDs(a, b vault.InvitationID) int { return slices.Compare(a[:], b[:]) }

// evidence is how a row matches an invitation.
type evidence int

const (
	byIdentity evidence = iota
	byAlias
	bySimilarity
)

// recognise reports each invitation that has a row's identity or alias, and each removed one that has one of the row's traces. key is
// that identity, alias or trace.
func recognise(r invitationstore.Recogniser, rows []attendees.Attendee, found func(id vault.InvitationID, row int, by evidence, key string)) {
	removed := map[string][]vault.InvitationID{}
	for n, row := range rows {
		if id, ok := r.ByIdentity(row.Identity); ok {
			found(id, n, byIdentity, row.Identity)
		}
		if id, ok := r.ByIdentity(row.Alias); ok {
			found(id, n, byAlias, row.Alias)
		}
		for _, trace := range match.Traces(row.Details) {
			if _, seen := removed[trace]; !seen {
				removed[trace] = r.RemovedByTrace(trace)
			}
			for _, id := range unlessCommon(removed[trace]) {
				found(id, n, bySimilarity, trace)
			}
		}
	}
}

func unlessCommon(sharing []vault.InvitationID) []vault.InvitationID {
	if len(sharing) > maxSharing {
		return nil
	}
	return sharing
}

// matches has the rows that match each invitation, by evidence.
type matches map[vault.InvitationID][bySimilarity + 1][]uint32

func (m matches) add(id vault.InvitationID, row int, by evidence) {
	if rows := m[id]; !slices.Contains(rows[by], uint32(row)) {
		rows[by] = append(rows[by], uint32(row))
		m[id] = rows
	}
}
