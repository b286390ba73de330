package guests

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
)

var changeOutcomes = map[invitationstore.UpdateOutcome]gatewayv1.ChangeOutcome{
	invitationstore.UpdateApplied:   gatewayv1.ChangeOutcome_CHANGE_OUTCOME_APPLIED,
	invitationstore.UpdateJoined:    gatewayv1.ChangeOutcome_CHANGE_OUTCOME_JOINED,
	invitationstore.UpdateOtherCode: gatewayv1.ChangeOutcome_CHANGE_OUTCOME_OTHER_CODE,
	invitationstore.UpdateRemoved:   gatewayv1.ChangeOutcome_CHANGE_OUTCOME_REMOVED,
	invitationstore.UpdateUnknown:   gatewayv1.ChangeOutcome_CHANGE_OUTCOME_UNKNOWN,
}

// UpdateInvitations implements ImportService.
func (h *Handler) UpdateInvitations(ctx context.Context, req *gatewayv1.UpdateInvitationsRequest) (*gatewayv1.UpdateInvitationsResponse, error) {
	batch, err := parseChanges(req.GetChanges())
	if err != nil {
		return nil, err
	}
	var diverted []vault.InvitationID
	for n, change := range req.GetChanges() {
		i, err := invitationstore.Get(h.Vault, batch[n].ID) // if this fails, moving stops and the update reports the error
		was, want := attendees.DetailsOf(invitation.AttendeeOf(i)), attendees.DetailsOf(change.GetAttendee())
		batch[n].StopMoving = change.HasAttendee() && change.GetNewCode() == "" && !match.SamePerson(was, want)
		key, _ := codestore.Key(change.GetCode()) // empty without a code
		if change.HasAttendee() && !gate.CallerOf(ctx).Operator.Organiser && (err != nil || key != i.CodeKey && !mailer.SameAddress(was.Email, want.Email)) {
			diverted = append(diverted, batch[n].ID)
		}
	}
	// Otherwise an organiser's next new link would go to an address that the caller has chosen.
	if err := gueststore.Update(ctx, h.Vault, diverted, func(_ int, g gueststore.Guest) {
		if g.ID != (vault.InvitationID{}) && !g.Joined {
			g.Record.SetUnconfirmed(true)
		}
	}); err != nil {
		return nil, batchError(err)
	}
	options := invitationstore.InviteOptions{Operator: gate.CallerOf(ctx).Operator.Name, Token: codestore.TokenOf(gate.CallerOf(ctx).Operator), At: h.Now()}
	results, err := invitationstore.Update(ctx, h.Vault, batch, options)
	if errors.Is(err, vault.ErrOther) {
		return nil, serve.Malformed("changes", errors.New("a new code is already in use: generate each code from 80 random bits"))
	} else if err != nil {
		return nil, batchError(err)
	}
	var b gatewayv1.UpdateInvitationsResponse_builder
	for _, outcome := range results {
		b.Outcomes = append(b.Outcomes, changeOutcomes[outcome])
	}
	h.Logger.Info("an operator updated invitations", "operator", options.Operator, "changes", len(batch))
	return b.Build(), nil
}

func parseChanges(changes []*gatewayv1.InvitationChange) ([]invitationstore.InvitationUpdate, error) {
	batch := make([]invitationstore.InvitationUpdate, len(changes))
	ids, newCodes := map[vault.InvitationID]bool{}, map[string]bool{}
	for n, change := range changes {
		one, err := parseChange(change)
		if err == nil && (ids[one.ID] || one.NewCode != "" && newCodes[one.NewCode]) {
			err = errors.New("repeats an earlier id or new code: want each only once")
		}
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("changes[%d]", n), err)
		}
		batch[n], ids[one.ID], newCodes[one.NewCode] = one, true, true
	}
	return batch, nil
}

func parseChange(c *gatewayv1.InvitationChange) (one invitationstore.InvitationUpdate, err error) {
	one = invitationstore.InvitationUpdate{
		Identity: c.GetIdentity(), Movable: c.GetMovable(),
		SetDetails: c.HasAttendee(), Traces: match.Traces(attendees.DetailsOf(c.GetAttendee())),
		Cancel:    c.GetState() == gatewayv1.InvitationState_INVITATION_STATE_CANCELLED,
		Reinstate: c.GetState() == gatewayv1.InvitationState_INVITATION_STATE_UNUSED,
	}
	if err := one.ID.UnmarshalText([]byte(c.GetId())); err != nil {
		return one, fmt.Errorf("id: %w", err)
	}
	if one.Code, err = optionalCode(c.GetCode()); err != nil {
		return one, fmt.Errorf("code: %w", err)
	}
	if one.NewCode, err = optionalCode(c.GetNewCode()); err != nil {
		return one, fmt.Errorf("new_code: %w", err)
	}
	switch {
	case len(one.Identity) > invitation.MaxIdentity:
		return one, fmt.Errorf("identity: %d bytes: want at most %d", len(one.Identity), invitation.MaxIdentity)
	case c.GetState() != gatewayv1.InvitationState_INVITATION_STATE_UNSPECIFIED && !one.Cancel && !one.Reinstate:
		return one, fmt.Errorf("state: %v: want INVITATION_STATE_CANCELLED, INVITATION_STATE_UNUSED or none", c.GetState())
	case one.Code == "" && (one.Cancel || one.NewCode != ""):
		return one, errors.New("code: required to cancel an invitation or replace its code")
	}
	one.Details, err = invitation.EncodeDetails(c.GetAttendee())
	return one, err
}

func optionalCode(typed string) (string, error) {
	if typed == "" {
		return "", nil
	}
	return access.ParseCode(typed)
}
