package auth

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Staff returns the staff as this gateway knows it now.
func (s *Authenticator) Staff() staffstore.List {
	return staffstore.Read(s.vault, s.secrets.Secrets().Operators, s.now())
}

// VerifyStaffLink reports whether the operator key has signed the link.
func (s *Authenticator) VerifyStaffLink(link access.StaffLink) (access.StaffGrant, bool) {
	return s.secrets.Secrets().Operators.VerifyStaffLink(link, s.games, s.Time())
}

// ReadStaffProof verifies the request field "proof". link is the secret of the link to create, or "" for a renewal.
func (s *Authenticator) ReadStaffProof(proof, link string) (access.StaffProof, error) {
	p, err := access.ReadStaffProof(proof, s.games, s.epoch, link, s.Time())
	return p, s.SignedError("proof", err)
}

// IssueStaffToken returns a new token for an active member, and its expiry.
func (s *Authenticator) IssueStaffToken(member access.TokenID) (string, time.Time, error) {
	now := s.Time()
	t := access.StaffToken{Member: member, Ends: now.Add(access.TokenLife).Truncate(time.Second)}
	text, err := s.secrets.Secrets().Tokens.SignStaff(t, s.games, now)
	return text, t.Ends, err
}

// StaffUnavailable converts the error of a stale vault, and returns nil for nil. It names a failed disk if that is the cause, because the
// staff cannot call GetState to find out.
func (s *Authenticator) StaffUnavailable(err error) error {
	if err == nil || s.storageRefusal == nil {
		return rpcerr.Unavailable(err)
	}
	return cmp.Or(s.storageRefusal(), rpcerr.Unavailable(err))
}

// identifyStaff looks up the enrolment of a staff token. The vault must stay fresh until the gate next checks an open stream, so a
// revocation applies within five seconds even on a gateway that is partitioned.
func (s *Authenticator) identifyStaff(ctx context.Context, token access.Operator) (gate.Caller, error) {
	if err := s.vault.Fresh(gate.RecheckInterval); err != nil {
		return gate.Caller{}, s.StaffUnavailable(err)
	}
	staff := s.Staff()
	if m, found := staff.Get(token.ID); !found || !m.Used() { // another gateway may just have enrolled the member
		if err := s.vault.Sync(ctx); err != nil {
			return gate.Caller{}, s.StaffUnavailable(err)
		}
		staff = s.Staff()
	}
	m, found := staff.Get(token.ID)
	if !found || staff.State(m) != staffstore.Active {
		return gate.Caller{}, serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_NO_TOKEN, "staff token: the enrolment has ended: ask an organiser for a new link")
	}
	operator := m.Operator(token.Ends)
	return gate.Caller{Operator: &operator, Staff: true}, nil
}
