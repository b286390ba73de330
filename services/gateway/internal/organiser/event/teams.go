package event

import (
	"context"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// PreviewTeams implements TeamService.
func (h *Handler) PreviewTeams(ctx context.Context, req *gatewayv1.PreviewTeamsRequest) (*gatewayv1.PreviewTeamsResponse, error) {
	invited, err := countInvited(ctx, h.Vault)
	if err != nil {
		return nil, err
	}
	choices := attendees.ChoicesOf(req.GetChoices())
	var preview *gatewayv1.PreviewTeamsResponse
	if len(req.GetFile()) > 0 {
		preview = brand.PreviewTeams(ctx, req.GetFile(), choices, invited)
	} else {
		preview = h.Brand.PreviewTeams(ctx, choices, invited)
	}
	return preview, serve.Stop(ctx)()
}

// countInvited returns the number of invitations of each organisation. Membership needs both an invitation and a card that name the team.
// Only invitations are counted, because a card is for its wearer's friends, and the count of a small team would reveal what one person shares.
func countInvited(ctx context.Context, v *vault.Vault) (map[string]int, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	invited := map[string]int{}
	err := invitationstore.Each(v, func(i invitationstore.Invitation) {
		if organisation := invitation.AttendeeOf(i).GetOrganisation(); organisation != "" && !i.Cancelled {
			invited[organisation]++
		}
	})
	return invited, rpcerr.FromVault(err)
}
