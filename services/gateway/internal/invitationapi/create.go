package invitationapi

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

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
)

// MaxIdentity is the longest identity, in bytes.
const MaxIdentity = 1024

var outcomes = map[invitationstore.InviteOutcome]gatewayv1.InvitationOutcome{
	invitationstore.InviteCreated:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_CREATED,
	invitationstore.InviteUnchanged: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_UNCHANGED,
	invitationstore.InviteOtherCode: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_OTHER_CODE,
	invitationstore.InviteRemoved:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_REMOVED,
}

// CreateInvitations implements InvitationService.
func (h *Handler) CreateInvitations(ctx context.Context, req *gatewayv1.CreateInvitationsRequest) (*gatewayv1.CreateInvitationsResponse, error) {
	batch, err := parseBatch(req)
	if err != nil {
		return nil, err
	}
	options := invitationstore.InviteOptions{Operator: gate.CallerOf(ctx).Operator.Name, At: h.Now(), DryRun: req.GetDryRun()}
	options.Token = codestore.TokenOf(gate.CallerOf(ctx).Operator)
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return CheckOpen(r, options.At) }); err != nil {
		return nil, err
	}
	results, err := invitationstore.Invite(ctx, h.Vault, batch, options)
	switch {
	case errors.Is(err, vault.ErrOther):
		return nil, serve.Malformed("invitations", errors.New("a code is already in use: generate each code from 80 random bits"))
	case errors.Is(err, vault.ErrEnded):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "invitation: the event is finished: start a new event")
	case err != nil:
		return nil, fromVault(err)
	}
	var b gatewayv1.CreateInvitationsResponse_builder
	for _, r := range results {
		result := gatewayv1.InvitationResult_builder{Outcome: outcomes[r.Outcome]}
		if r.Outcome != invitationstore.InviteRemoved && !options.DryRun {
			result.Id = r.ID.String()
		}
		b.Results = append(b.Results, result.Build())
	}
	return b.Build(), nil
}

// CheckBatchSize refuses a request with too many items in the field.
func CheckBatchSize(field string, items int) error {
	if items > invitationstore.MaxInvitations {
		return serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
			"%s: %d: exceeds the limit of %d per request", field, items, invitationstore.MaxInvitations)
	}
	return nil
}

func parseBatch(req *gatewayv1.CreateInvitationsRequest) ([]invitationstore.NewInvitation, error) {
	given := req.GetInvitations()
	if err := CheckBatchSize("invitations", len(given)); err != nil {
		return nil, err
	}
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
	if one.Identity = given.GetIdentity(); one.Identity == "" || len(one.Identity) > MaxIdentity {
		return one, fmt.Errorf("identity: %d bytes: want 1 to %d", len(one.Identity), MaxIdentity)
	}
	if given.GetCode() != "" || !dryRun {
		if one.Code, err = access.ParseCode(given.GetCode()); err != nil {
			return one, fmt.Errorf("code: %w", err)
		}
	}
	one.Movable = given.GetMovable()
	one.Traces = match.Traces(attendees.DetailsOf(given.GetAttendee()))
	one.Details, err = EncodeDetails(given.GetAttendee())
	return one, err
}
