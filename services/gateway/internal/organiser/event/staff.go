package event

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"google.golang.org/grpc/codes"

	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxLabel = 80

// latest returns the staff with every change that any gateway has confirmed.
func (h *Handler) latest(ctx context.Context) (staffstore.List, error) {
	if err := h.Vault.Sync(ctx); err != nil {
		return staffstore.List{}, h.Auth.StaffUnavailable(err)
	}
	return h.Auth.Staff(), h.Auth.StaffUnavailable(h.Vault.Fresh(0))
}

var states = map[staffstore.State]gatewayv1.StaffState{
	staffstore.Invited:   gatewayv1.StaffState_STAFF_STATE_INVITED,
	staffstore.Active:    gatewayv1.StaffState_STAFF_STATE_ACTIVE,
	staffstore.SignedOut: gatewayv1.StaffState_STAFF_STATE_SIGNED_OUT,
	staffstore.Expired:   gatewayv1.StaffState_STAFF_STATE_EXPIRED,
	staffstore.Lapsed:    gatewayv1.StaffState_STAFF_STATE_LAPSED,
	staffstore.Revoked:   gatewayv1.StaffState_STAFF_STATE_REVOKED,
}

func (h *Handler) describe(staff staffstore.List, m staffstore.Member) *gatewayv1.StaffMember {
	b := gatewayv1.StaffMember_builder{
		Id: m.ID().String(), Label: m.GetLabel(), Name: m.GetName(), Roles: m.GetRoles(), Organiser: m.GetOrganiser(), State: states[staff.State(m)],
		CreatedMs: m.GetCreated(), LinkExpiresMs: int64(m.LinkEnds()), EnrolledMs: m.GetEnrolled(), RenewedMs: m.GetRenewed(), ExpiresMs: m.GetEnds(),
		VoidImports: m.GetVoidImports(), Games: h.Games,
	}
	if by := m.AddedBy(); by.Token != (access.TokenID{}) {
		b.AddedBy, b.AddedByName = by.Token.String(), by.Name
	}
	return b.Build()
}

// stateMetadata tells a browser why its link or key is refused. A zero state means that the gateway does not know it.
func stateMetadata(state staffstore.State) map[string]string {
	if state == 0 {
		return map[string]string{"state": "unknown"}
	}
	return map[string]string{"state": strings.ToLower(strings.TrimPrefix(states[state].String(), "STAFF_STATE_"))}
}

func badField(field, problem string) error {
	return serve.ErrorTelling(map[string]string{"field": field}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%s: %s", field, problem)
}

func notAllowed(format string, args ...any) error {
	return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, format, args...)
}

// staffError converts the error of a write to the staff's records.
func staffError(err error) error {
	switch {
	case errors.Is(err, staffstore.ErrReplayed):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "proof: %v", staffstore.ErrReplayed)
	case errors.Is(err, staffstore.ErrTooOften):
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED, "proof: %v", staffstore.ErrTooOften)
	case errors.Is(err, vault.ErrRetry):
		return rpcerr.Unavailable(err)
	}
	return err
}

// cleanLabel tidies a label and checks its length.
func cleanLabel(text string) (string, error) {
	label := card.TidyName(text)
	if utf8.RuneCountInString(label) > maxLabel {
		return "", badField("label", "Use at most 80 characters.")
	}
	return label, nil
}
