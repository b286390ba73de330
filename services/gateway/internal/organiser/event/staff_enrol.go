package event

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func unusable(state staffstore.State) error {
	return serve.ErrorTelling(stateMetadata(state), codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT,
		"link: unknown, already used, expired or revoked: ask an organiser for a new link")
}

// usableLink returns the record of a link that is unused, or with which the key is enrolled.
func (h *Handler) usableLink(staff staffstore.List, text string, key access.Thumbprint) (staffstore.Member, error) {
	link, err := access.ParseStaffLink(text)
	if err != nil {
		return staffstore.Member{}, unusable(0)
	}
	m, found := staff.Get(link.ID())
	if !found {
		grant, signed := h.Auth.VerifyStaffLink(link)
		if !signed {
			return staffstore.Member{}, unusable(0)
		}
		m = staff.SignedLink(link.ID(), grant)
	}
	if state := staff.State(m); state != staffstore.Invited && (state != staffstore.Active || !m.HasKey(key)) {
		return staffstore.Member{}, unusable(state)
	}
	return m, nil
}

// InspectStaffLink implements StaffService.
func (h *Handler) InspectStaffLink(ctx context.Context, req *gatewayv1.InspectStaffLinkRequest) (*gatewayv1.StaffMember, error) {
	key, err := access.ParseAppKey([]byte(req.GetKey()))
	if err != nil && req.GetKey() != "" {
		return nil, serve.Malformed("key", err)
	}
	staff, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	m, err := h.usableLink(staff, req.GetLink(), key.Thumbprint())
	if err != nil {
		return nil, err
	}
	return h.describe(staff, m), nil
}

// EnrolStaff implements StaffService.
func (h *Handler) EnrolStaff(ctx context.Context, req *gatewayv1.EnrolStaffRequest) (*gatewayv1.StaffMember, error) {
	key, err := access.ParseAppKey([]byte(req.GetKey()))
	if err != nil {
		return nil, serve.Malformed("key", err)
	}
	label, err := cleanLabel(req.GetLabel())
	if err != nil {
		return nil, err
	}
	staff, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	link, err := h.usableLink(staff, req.GetLink(), key.Thumbprint())
	if err == nil && link.GetFirst() {
		h.enrolling.Lock()
		defer h.enrolling.Unlock()
		link, err = h.usableLink(h.Auth.Staff(), req.GetLink(), key.Thumbprint())
	}
	if err != nil {
		return nil, err
	}
	m, err := staffstore.Enrol(ctx, h.Vault, link, key.Thumbprint(), label, h.Now())
	switch {
	case errors.Is(err, vault.ErrOther):
		return nil, unusable(staffstore.Active)
	case errors.Is(err, vault.ErrEnded):
		return nil, unusable(staffstore.Revoked)
	case err != nil:
		return nil, staffError(err)
	case !link.Used():
		h.Logger.Info("a staff member has enrolled", "member", m.GetName(), "id", m.ID().String(), "added_by", m.AddedBy().Name)
	}
	return h.describe(staff, m), nil
}

func notEnrolled(state staffstore.State) error {
	return serve.ErrorTelling(stateMetadata(state), codes.Unauthenticated, gatewayv1.Reason_REASON_SESSION_ENDED,
		"proof: this key has no active enrolment: ask an organiser for a new link")
}

// RenewStaffToken implements StaffService.
func (h *Handler) RenewStaffToken(ctx context.Context, req *gatewayv1.RenewStaffTokenRequest) (*gatewayv1.RenewStaffTokenResponse, error) {
	proof, err := h.Auth.ReadStaffProof(req.GetProof(), "")
	if err != nil {
		return nil, err
	}
	staff, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	m, found := staff.Get(proof.Member)
	if !found || !m.HasKey(proof.Key) {
		return nil, notEnrolled(0)
	}
	if state := staff.State(m); state != staffstore.Active {
		return nil, notEnrolled(state)
	}
	if m, err = staffstore.Renew(ctx, h.Vault, m, proof, h.Now()); err != nil {
		return nil, staffError(err)
	}
	token, ends, err := h.Auth.IssueStaffToken(m.ID())
	if err != nil {
		return nil, err
	}
	return gatewayv1.RenewStaffTokenResponse_builder{Token: token, ExpiresMs: ends.UnixMilli(), Member: h.describe(staff, m)}.Build(), nil
}

// SignOutStaff implements StaffService.
func (h *Handler) SignOutStaff(ctx context.Context, _ *gatewayv1.SignOutStaffRequest) (*gatewayv1.SignOutStaffResponse, error) {
	caller := gate.CallerOf(ctx)
	m, found := h.Auth.Staff().Get(caller.Operator.ID)
	if !found || !caller.Staff {
		return nil, serve.Malformed("authorization", errors.New("want a staff token: an operator token has no enrolment to end"))
	}
	if err := staffstore.SignOut(ctx, h.Vault, m, h.Now()); err != nil {
		return nil, staffError(err)
	}
	h.Logger.Info("a staff member has signed out", "member", m.GetName())
	return &gatewayv1.SignOutStaffResponse{}, nil
}
