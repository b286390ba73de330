package eventtest

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// StaffBrowser is a browser that uses staff links through the API.
type StaffBrowser struct {
	*gatewayv1.StaffMember // nil until it is enrolled
	Signer                 access.Signer
	Epoch                  uint32
	Token                  string // from the last renewal
}

// NewStaffBrowser returns a browser with a new key.
func NewStaffBrowser() *StaffBrowser {
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	return &StaffBrowser{Signer: access.NewSigner(seed), Epoch: 1}
}

// EnrolStaff uses a link in a new browser, and gets a token.
func EnrolStaff(t testing.TB, conn grpc.ClientConnInterface, link string) *StaffBrowser {
	t.Helper()
	b := NewStaffBrowser()
	err := b.Enrol(t.Context(), conn, link)
	if err == nil {
		err = b.Renew(t, conn)
	}
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Enrol uses a link.
func (b *StaffBrowser) Enrol(ctx context.Context, conn grpc.ClientConnInterface, link string) error {
	member, err := gatewayv1.NewStaffServiceClient(conn).EnrolStaff(ctx, gatewayv1.EnrolStaffRequest_builder{Link: link, Key: b.Signer.JWK()}.Build())
	if err == nil {
		b.StaffMember = member
	}
	return err
}

// Proof signs a proof for the link with this secret, or for a renewal if the secret is empty.
func (b *StaffBrowser) Proof(t testing.TB, secret string) string {
	t.Helper()
	proof, err := b.Signer.StaffProof(b.GetGames(), b.Epoch, b.GetId(), secret, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return proof
}

// Renew gets a new token.
func (b *StaffBrowser) Renew(t testing.TB, conn grpc.ClientConnInterface) error {
	t.Helper()
	r, err := gatewayv1.NewStaffServiceClient(conn).RenewStaffToken(t.Context(), gatewayv1.RenewStaffTokenRequest_builder{Proof: b.Proof(t, "")}.Build())
	if err == nil {
		b.Token = r.GetToken()
	}
	return err
}

// Bearer returns the current token. Pass it to Apps.Operator.
func (b *StaffBrowser) Bearer() (string, error) { return b.Token, nil }

// NewStaffSecret returns the secret for a new staff link.
func NewStaffSecret() string { return strings.ToLower(rand.Text()[:26]) }

// StaffGrant describes a staff link.
type StaffGrant = gatewayv1.CreateStaffLinkRequest_builder

// Grants for a desk and for an organiser with every role.
var (
	DeskGrant      = StaffGrant{Label: "Dana Desk", Roles: []string{"register", "support"}}
	OrganiserGrant = StaffGrant{Label: "Olga Organiser", Roles: []string{"register", "support", "audit", "direct"}, Organiser: true}
)

// Staff calls one gateway as its staff.
type Staff struct {
	t    *testing.T
	apps *Apps
	conn grpc.ClientConnInterface
}

// NewStaff returns a gateway's staff. The connection must send no token.
func NewStaff(t *testing.T, a *Apps, conn grpc.ClientConnInterface) Staff { return Staff{t, a, conn} }

// TryStaffLink has a member create a link. It fills in the secret, and the proof if the member is enrolled.
func (s Staff) TryStaffLink(by *StaffBrowser, grant StaffGrant) (string, error) {
	if grant.Secret = NewStaffSecret(); by.StaffMember != nil {
		grant.Proof = by.Proof(s.t, grant.Secret)
	}
	_, err := gatewayv1.NewStaffServiceClient(s.apps.Operator(by.Bearer)).CreateStaffLink(s.t.Context(), grant.Build())
	return PublicURL + access.StaffLinkPath + grant.Secret, err
}

// AsStaff returns the staff service with a member's token.
func (s Staff) AsStaff(b *StaffBrowser) gatewayv1.StaffServiceClient {
	return gatewayv1.NewStaffServiceClient(s.apps.Operator(b.Bearer))
}

// StaffLink is like TryStaffLink, but fails the test on an error.
func (s Staff) StaffLink(by *StaffBrowser, grant StaffGrant) string {
	s.t.Helper()
	link, err := s.TryStaffLink(by, grant)
	NoError(s.t, err)
	return link
}

// EnrolStaff uses a link in a new browser.
func (s Staff) EnrolStaff(link string) *StaffBrowser {
	s.t.Helper()
	return EnrolStaff(s.t, s.conn, link)
}

// CallAs makes an operator's call with the member's last token.
func (s Staff) CallAs(b *StaffBrowser) error {
	_, err := gatewayv1.NewOperatorServiceClient(s.conn).GetRules(WithToken(s.t.Context(), b.Token), &gatewayv1.GetRulesRequest{})
	return err
}

// WantIn checks that the member can renew and use the token.
func (s Staff) WantIn(what string, b *StaffBrowser) {
	s.t.Helper()
	if err := b.Renew(s.t, s.conn); err != nil {
		s.t.Errorf("%s cannot renew: %v", what, err)
	} else if err := s.CallAs(b); err != nil {
		s.t.Errorf("%s cannot call: %v", what, err)
	}
}

// WantOut checks that the member can neither renew nor use the last token.
func (s Staff) WantOut(what string, b *StaffBrowser) {
	s.t.Helper()
	WantRefused(s.t, what+" renews", b.Renew(s.t, s.conn), codes.Unauthenticated, "SESSION_ENDED")
	WantRefused(s.t, what+" calls", s.CallAs(b), codes.Unauthenticated, "NO_TOKEN")
}

// WantSpent checks that a link enrols nobody.
func (s Staff) WantSpent(what, link string) {
	s.t.Helper()
	WantRefused(s.t, what, NewStaffBrowser().Enrol(s.t.Context(), s.conn, link), codes.FailedPrecondition, "CODE_SPENT")
}
