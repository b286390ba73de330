package event

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// maxCurrent limits the active members and valid links together.
const maxCurrent = 500

// ListStaff implements StaffService.
func (h *Handler) ListStaff(ctx context.Context, _ *gatewayv1.ListStaffRequest) (*gatewayv1.ListStaffResponse, error) {
	staff, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	var r gatewayv1.ListStaffResponse_builder
	for _, m := range staff.All() {
		if m.Used() || staff.State(m) == staffstore.Invited {
			r.Members = append(r.Members, h.describe(staff, m))
		}
	}
	return r.Build(), nil
}

// checkHasRoles fails unless the operator has every role. action completes "to ...".
func checkHasRoles(o *access.Operator, roles []access.Role, action string) error {
	for _, role := range roles {
		if !slices.Contains(o.Roles, role) {
			return notAllowed("permission denied: you need the role %v to %s: ask an organiser who has it", role, action)
		}
	}
	return nil
}

func (h *Handler) readGrant(req *gatewayv1.CreateStaffLinkRequest) (g staffstore.Grant, err error) {
	g = staffstore.Grant{Organiser: req.GetOrganiser(), Ends: fact.UnixMilli(req.GetExpiresMs())}
	if g.Label, err = cleanLabel(req.GetLabel()); err != nil {
		return g, err
	}
	for _, name := range req.GetRoles() {
		role, err := access.ParseRole(name)
		if err != nil {
			return g, badField("roles", err.Error())
		}
		g.Roles = append(g.Roles, role)
	}
	slices.Sort(g.Roles)
	switch g.Roles = slices.Compact(g.Roles); {
	case g.Label == "":
		return g, badField("label", "Enter a name.")
	case len(g.Roles) == 0:
		return g, badField("roles", "Choose at least one role.")
	case g.Ends != 0 && g.Ends <= h.Now():
		return g, badField("expires_ms", "Choose a time in the future.")
	}
	return g, nil
}

// checkProof makes a member sign the new link with their key, so that a stolen token cannot be turned into an enrolment.
func (h *Handler) checkProof(staff staffstore.List, caller gate.Caller, req *gatewayv1.CreateStaffLinkRequest) error {
	m, enrolled := staff.Get(caller.Operator.ID)
	if !enrolled && !caller.Staff {
		return nil
	}
	proof, err := h.Auth.ReadStaffProof(req.GetProof(), req.GetSecret())
	if err == nil && (proof.Member != caller.Operator.ID || !m.HasKey(proof.Key)) {
		return notAllowed("proof: not signed with the key of the caller's enrolment")
	}
	return err
}

func countCurrent(staff staffstore.List) (n int) {
	for _, m := range staff.All() {
		if state := staff.State(m); state == staffstore.Invited || state == staffstore.Active {
			n++
		}
	}
	return n
}

// CreateStaffLink implements StaffService.
func (h *Handler) CreateStaffLink(ctx context.Context, req *gatewayv1.CreateStaffLinkRequest) (*gatewayv1.StaffMember, error) {
	caller := gate.CallerOf(ctx)
	link, err := access.ParseStaffLink(req.GetSecret())
	if err != nil {
		return nil, serve.Malformed("secret", errors.New("want 26 random characters of a-z and 2-7"))
	}
	grant, err := h.readGrant(req)
	if err != nil {
		return nil, err
	}
	if err := checkHasRoles(caller.Operator, grant.Roles, "grant it"); err != nil {
		return nil, err
	}
	staff, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	if err := h.checkProof(staff, caller, req); err != nil {
		return nil, err
	}
	if _, repeated := staff.Get(link.ID()); !repeated && countCurrent(staff) >= maxCurrent {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_TOO_MANY_DEVICES, "there are already %d staff members and links: revoke some first", maxCurrent)
	}
	m, err := staffstore.Create(ctx, h.Vault, staff.NewLink(link.ID(), grant, *caller.Operator))
	if err != nil {
		return nil, staffError(err)
	}
	if m.AddedBy().Token != caller.Operator.ID {
		return nil, notAllowed("secret: another link has it: choose a new random secret")
	}
	h.Logger.Info("created a staff link", "member", m.GetName(), "roles", m.GetRoles(), "organiser", m.GetOrganiser(), "operator", caller.Operator.Name)
	return h.describe(staff, m), nil
}

// RevokeStaff implements StaffService.
func (h *Handler) RevokeStaff(ctx context.Context, req *gatewayv1.RevokeStaffRequest) (*gatewayv1.RevokeStaffResponse, error) {
	operator := gate.CallerOf(ctx).Operator
	id, err := access.ParseTokenID(req.GetId())
	if err != nil {
		return nil, serve.Malformed("id", err)
	}
	before, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	m, found := before.Get(id)
	if !found {
		return nil, serve.Malformed("id", errors.New("no staff member or link has this id"))
	}
	if err := checkHasRoles(operator, m.Roles(), "revoke this member"); err != nil {
		return nil, err
	}
	if err := staffstore.Revoke(ctx, h.Vault, m, req.GetVoidImports(), h.Now()); err != nil {
		return nil, staffError(err)
	}
	h.Logger.Info("revoked a staff member or link", "member", m.GetName(), "void_imports", req.GetVoidImports(), "operator", operator.Name)

	// A link that is being used concurrently is either listed as enrolled, or revoked here.
	after, err := h.latest(ctx)
	if err != nil {
		return nil, err
	}
	if err := staffstore.RevokeDenied(ctx, h.Vault, after); err != nil {
		return nil, staffError(err)
	}
	var r gatewayv1.RevokeStaffResponse_builder
	for _, one := range after.EnrolledBy(access.Denials{{Token: id}}) {
		r.Enrolled = append(r.Enrolled, h.describe(after, one))
	}
	for _, one := range before.All() {
		if one.AddedBy().Token == id && before.State(one) == staffstore.Invited {
			r.LinksVoided++
		}
	}
	return r.Build(), nil
}
