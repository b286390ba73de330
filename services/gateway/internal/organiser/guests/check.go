package guests

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// CheckInvitations implements ImportService.
func (h *Handler) CheckInvitations(ctx context.Context, req *gatewayv1.CheckInvitationsRequest) (*gatewayv1.CheckInvitationsResponse, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, batchError(err)
	}
	var b gatewayv1.CheckInvitationsResponse_builder
	for n, typed := range req.GetCodes() {
		code, err := access.ParseCode(typed)
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("codes[%d]", n), err)
		}
		i, current, err := invitationstore.OfCode(h.Vault, code)
		if !current {
			i.Details = nil
		}
		invitation, err := known(i, err)
		if err != nil {
			return nil, err
		}
		b.Results = append(b.Results, gatewayv1.CheckedInvitation_builder{
			Invitation: invitation, Replaced: invitation != nil && !current, Deleted: invitationstore.IsDeleted(h.Vault, i.ID),
		}.Build())
	}
	return b.Build(), nil
}

// known converts the result of reading an invitation. It returns nil if there is no such invitation.
func known(i invitationstore.Invitation, err error) (*gatewayv1.KnownInvitation, error) {
	b := gatewayv1.KnownInvitation_builder{Id: i.ID.String(), Attendee: invitation.AttendeeOf(i)}
	switch {
	case errors.Is(err, vault.ErrNone):
		return nil, nil
	case errors.Is(err, vault.ErrEnded):
		b.State = gatewayv1.InvitationState_INVITATION_STATE_REMOVED
	case err != nil:
		return nil, batchError(err)
	case i.Wearer != fact.WearerID{}:
		b.State = gatewayv1.InvitationState_INVITATION_STATE_JOINED
	case i.Cancelled:
		b.State = gatewayv1.InvitationState_INVITATION_STATE_CANCELLED
	default:
		b.State = gatewayv1.InvitationState_INVITATION_STATE_UNUSED
	}
	return b.Build(), nil
}

// batchError converts an error from an operation on a whole batch.
func batchError(err error) error {
	if errors.Is(err, vault.ErrEnded) {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "invitation: the event is finished: start a new event")
	}
	return rpcerr.FromVault(err)
}
