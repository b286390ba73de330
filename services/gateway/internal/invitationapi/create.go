package invitationapi

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/kv"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Size limits, in bytes.
const maxIdentity, maxField = 1024, 256

var outcomes = map[vault.InviteOutcome]gatewayv1.InvitationOutcome{
	vault.InviteCreated:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_CREATED,
	vault.InviteUnchanged: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_UNCHANGED,
	vault.InviteOtherCode: gatewayv1.InvitationOutcome_INVITATION_OUTCOME_OTHER_CODE,
	vault.InviteRemoved:   gatewayv1.InvitationOutcome_INVITATION_OUTCOME_REMOVED,
}

// CreateInvitations implements InvitationService.
func (h *Handler) CreateInvitations(ctx context.Context, req *gatewayv1.CreateInvitationsRequest) (*gatewayv1.CreateInvitationsResponse, error) {
	batch, err := parseBatch(req)
	if err != nil {
		return nil, err
	}
	options := vault.InviteOptions{Operator: gate.CallerOf(ctx).Operator.Name, At: h.Now(), DryRun: req.GetDryRun()}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return CheckOpen(r, options.At) }); err != nil {
		return nil, err
	}
	results, err := h.Vault.Invite(ctx, batch, options)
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
		if r.Outcome != vault.InviteRemoved && !options.DryRun {
			result.Id = r.ID.String()
		}
		b.Results = append(b.Results, result.Build())
	}
	return b.Build(), nil
}

func parseBatch(req *gatewayv1.CreateInvitationsRequest) ([]vault.NewInvitation, error) {
	given := req.GetInvitations()
	if len(given) > vault.MaxInvitations {
		return nil, serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
			"invitations: %d: exceeds the limit of %d per request", len(given), vault.MaxInvitations)
	}
	batch := make([]vault.NewInvitation, len(given))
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

func parseInvitation(given *gatewayv1.NewInvitation, dryRun bool) (one vault.NewInvitation, err error) {
	if one.Identity = given.GetIdentity(); one.Identity == "" || len(one.Identity) > maxIdentity {
		return one, fmt.Errorf("identity: %d bytes: want 1 to %d", len(one.Identity), maxIdentity)
	}
	if given.GetCode() != "" || !dryRun {
		if one.Code, err = access.ParseCode(given.GetCode()); err != nil {
			return one, fmt.Errorf("code: %w", err)
		}
	}
	one.Movable = given.GetMovable()
	a := given.GetAttendee()
	for name, text := range map[string]string{"name": a.GetName(), "organisation": a.GetOrganisation(), "email": a.GetEmail(), "ticket": a.GetTicket()} {
		if len(text) > maxField {
			return one, fmt.Errorf("%s: %d bytes: want at most %d", name, len(text), maxField)
		}
	}
	// Rebuilding the message drops unknown fields, which have no size limit.
	known := gatewayv1.Attendee_builder{Name: a.GetName(), Organisation: a.GetOrganisation(), Email: a.GetEmail(), Ticket: a.GetTicket()}
	one.Details, err = proto.Marshal(known.Build())
	return one, err
}
