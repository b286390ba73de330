package eventtest

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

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
