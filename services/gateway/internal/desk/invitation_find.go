package desk

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	maxMatches         = 50
	maxInvitationQuery = 1024 // bytes
)

// FindInvitations implements InvitationService.
func (h *Handler) FindInvitations(ctx context.Context, req *gatewayv1.FindInvitationsRequest) (*gatewayv1.FindInvitationsResponse, error) {
	query := strings.TrimSpace(req.GetQuery())
	switch {
	case (query == "") == (req.GetWearer() == ""):
		return nil, serve.Malformed("query", errors.New("want either a query or a wearer"))
	case len(query) > maxInvitationQuery:
		return nil, serve.Malformed("query", fmt.Errorf("%d bytes: want at most %d", len(query), maxInvitationQuery))
	}
	if err := h.catchUp(ctx); err != nil {
		return nil, err
	}
	matches, near, err := h.findInvitations(ctx, query, req.GetWearer())
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	b := gatewayv1.FindInvitationsResponse_builder{Total: uint32(len(matches))}
	err = h.Barrier.Check(ctx, func(r kv.Reader) error {
		b.Invitations, b.Near = describeHits(r, matches[:min(len(matches), maxMatches)]), describeHits(r, near)
		return nil
	})
	return b.Build(), err
}

func describeHits(r kv.Reader, hits []invitation.Hit) (list []*gatewayv1.Invitation) {
	for _, m := range hits {
		found := gatewayv1.Invitation_builder{Id: m.ID.String(), Attendee: invitation.AttendeeOf(m.Invitation), CreatedMs: int64(m.Made), Cancelled: m.Cancelled}
		if hasJoined(r, m.Invitation) {
			found.Wearer = m.Wearer.String()
		}
		list = append(list, found.Build())
	}
	return list
}

func (h *Handler) findInvitations(ctx context.Context, query, wearerText string) (matches, near []invitation.Hit, err error) {
	if wearerText != "" {
		wearer, err := serve.Wearer("wearer", wearerText)
		if err == nil {
			matches, err = only(invitationstore.Of(h.Vault, wearer))
		}
		return matches, nil, err
	}
	var id vault.InvitationID
	if code, err := access.ParseCode(query); err == nil && codestore.Knows(h.Vault, code) {
		c, err := codestore.Find(ctx, h.Vault, code)
		if err != nil {
			matches, err = only(invitationstore.Invitation{}, err)
			return matches, nil, err
		}
		id = c.Invitation
	} else if id.UnmarshalText([]byte(query)) != nil {
		return invitation.Search(h.Vault, query)
	}
	if matches, err := only(invitationstore.Get(h.Vault, id)); err != nil || len(matches) > 0 {
		return matches, nil, err
	}
	return invitation.Search(h.Vault, query) // a ticket reference can look like an id
}

// only returns the result of a lookup as a list of at most one match.
func only(i invitationstore.Invitation, err error) ([]invitation.Hit, error) {
	switch {
	case errors.Is(err, vault.ErrNone), errors.Is(err, vault.ErrEnded):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return []invitation.Hit{{Invitation: i}}, nil
}
