package guests

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
)

var inviteOutcomes = map[invitationstore.InviteOutcome]gatewayv1.InvitationOutcome{
	invitationstore.InviteCreated:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_CREATED,
	invitationstore.InviteUnchanged: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_UNCHANGED,
	invitationstore.InviteOtherCode: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_OTHER_CODE,
	invitationstore.InviteRemoved:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_REMOVED,
}

// CreateInvitations implements InvitationService.
func (h *Handler) CreateInvitations(ctx context.Context, req *gatewayv1.CreateInvitationsRequest) (*gatewayv1.CreateInvitationsResponse, error) {
	batch, err := parseInvitations(req)
	if err != nil {
		return nil, err
	}
	options := invitationstore.InviteOptions{Operator: gate.CallerOf(ctx).Operator.Name, At: h.Now(), DryRun: req.GetDryRun()}
	options.Token = codestore.TokenOf(gate.CallerOf(ctx).Operator)
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return invitation.CheckOpen(r, options.At) }); err != nil {
		return nil, err
	}
	results, err := invitationstore.Invite(ctx, h.Vault, batch, options)
	switch {
	case errors.Is(err, vault.ErrOther):
		return nil, serve.Malformed("invitations", errors.New("a code is already in use: generate each code from 80 random bits"))
	case err != nil:
		return nil, batchError(err)
	}
	var b gatewayv1.CreateInvitationsResponse_builder
	for _, r := range results {
		result := gatewayv1.InvitationResult_builder{Outcome: inviteOutcomes[r.Outcome]}
		if r.Outcome != invitationstore.InviteRemoved && !options.DryRun {
			result.Id = r.ID.String()
		}
		b.Results = append(b.Results, result.Build())
	}
	return b.Build(), nil
}

func parseInvitations(req *gatewayv1.CreateInvitationsRequest) ([]invitationstore.NewInvitation, error) {
	given := req.GetInvitations()
	batch := make([]invitationstore.NewInvitation, len(given))
	identities, codesSeen := map[string]bool{}, map[string]bool{}
	for n, g := range given {
		one, err := parseInvitation(g, req.GetDryRun())
		if err == nil && (identities[one.Identity] || one.Code != "" && codesSeen[one.Code]) {
			err = errors.New("repeats an earlier identity or code: want each only once")
		}
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("invitations[%d]", n), err)
		}
		batch[n], identities[one.Identity], codesSeen[one.Code] = one, true, true
	}
	return batch, nil
}

func parseInvitation(given *gatewayv1.NewInvitation, dryRun bool) (one invitationstore.NewInvitation, err error) {
	if one.Identity = given.GetIdentity(); one.Identity == "" || len(one.Identity) > invitation.MaxIdentity {
		return one, fmt.Errorf("identity: %d bytes: want 1 to %d", len(one.Identity), invitation.MaxIdentity)
	}
	if given.GetCode() != "" || !dryRun {
		if one.Code, err = access.ParseCode(given.GetCode()); err != nil {
			return one, fmt.Errorf("code: %w", err)
		}
	}
	one.Movable = given.GetMovable()
	one.Traces = match.Traces(attendees.DetailsOf(given.GetAttendee()))
	one.Details, err = invitation.EncodeDetails(given.GetAttendee())
	return one, err
}
