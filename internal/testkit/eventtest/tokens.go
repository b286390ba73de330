package eventtest

import (
	"bytes"
	"context"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"pinfold/client"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// WithToken returns a context whose calls carry the token.
func WithToken(ctx context.Context, token string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
}

// Secrets returns the server's signing keys.
func (a *Apps) Secrets(t testing.TB) access.Secrets {
	t.Helper()
	folder, err := access.OpenFolder(a.Keys)
	if err != nil {
		t.Fatal(err)
	}
	return folder.Secrets()
}

// AccessToken creates an access token for the person's session, with the given expiry.
func (a *Apps) AccessToken(t testing.TB, p *Person, games string, ends time.Time) string {
	t.Helper()
	kept := p.Session.Kept()
	token, err := a.Secrets(t).Tokens.Sign(access.Token{Wearer: kept.Wearer, Pin: kept.Pin, Session: kept.Session, Ends: ends.Truncate(time.Second)},
		games, 1, ends.Add(-access.TokenLife))
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// Games is the id of the Games in tests.
const Games = "tokyo2020"

// SignOperator creates a token for the operator with these roles, as "pinfold admin token" does. It has the longest possible life.
func (a *Apps) SignOperator(t testing.TB, o access.Operator, roles ...string) string {
	t.Helper()
	for _, name := range roles {
		role, err := access.ParseRole(name)
		NoError(t, err)
		o.Roles = append(o.Roles, role)
	}
	path, now := filepath.Join(a.Keys, access.OperatorKeyFile), a.Now()
	key, err := access.ReadOperatorKey(path)
	NoError(t, err)
	o.ID, o.Issued, o.Ends = access.NewTokenID(), now, now.Add(access.MaxOperatorLife).Truncate(time.Second)
	token, err := key.Sign(o, Games, now)
	NoError(t, err)
	if err := access.RecordIssued(path, o); err != nil {
		t.Logf("the token works, but recording it failed: %v", err)
	}
	return token
}

// OperatorToken creates an operator token.
func (a *Apps) OperatorToken(t testing.TB, roles ...string) string {
	t.Helper()
	return a.SignOperator(t, access.Operator{Name: "desk-1"}, roles...)
}

// OrganiserToken creates an operator token with the register role and the organiser permission.
func (a *Apps) OrganiserToken(t testing.TB) string {
	t.Helper()
	return a.SignOperator(t, access.Operator{Name: "organiser", Organiser: true}, "register")
}

// OperatorWith returns an operator client with these roles.
func (a *Apps) OperatorWith(t testing.TB, roles ...string) *client.Operator {
	t.Helper()
	token := a.OperatorToken(t, roles...)
	return a.Operator(func() (string, error) { return token, nil })
}

// Organiser returns an operator client with the register role and the organiser permission.
func (a *Apps) Organiser(t testing.TB) *client.Operator {
	t.Helper()
	token := a.OrganiserToken(t)
	return a.Operator(func() (string, error) { return token, nil })
}

// begun is the opening of a session as somebody who writes every byte by hand has it.
type begun struct {
	*gatewayv1.Begun
	signer access.Signer
	pin    *client.Pin
}

// BeginSignIn starts a pairing or a sign-in for the person's pin.
func (a *Apps) BeginSignIn(t testing.TB, p *Person, signer access.Signer, pairs bool) begun {
	t.Helper()
	g := gatewayv1.NewGatewayServiceClient(a.Conn())
	var said *gatewayv1.Begun
	var err error
	if pairs {
		said, err = g.BeginPairing(t.Context(), gatewayv1.BeginPairingRequest_builder{Pin: p.Pin.ID().String(), AppKey: signer.JWK()}.Build())
	} else {
		said, err = g.BeginSession(t.Context(), gatewayv1.BeginSessionRequest_builder{Pin: p.Pin.ID().String(), AppKey: signer.JWK()}.Build())
	}
	if err != nil {
		t.Fatal(err)
	}
	return begun{said, signer, p.Pin}
}

// Prove returns the request that completes the sign-in.
func (b begun) Prove(t testing.TB) *gatewayv1.ProveRequest {
	t.Helper()
	c := client.Challenge(b.GetChallenge())
	proof := b.pin.Prove(c, client.Now())
	open, err := b.signer.Open(b.GetGames(), c)
	if err != nil {
		t.Fatal(err)
	}
	return gatewayv1.ProveRequest_builder{Statement: proof.Statement, Signature: proof.Signature[:], Ticket: bytes.Clone(b.GetTicket()), Open: open}.Build()
}

// FullOrganiser returns an organiser's client with the roles register, support and direct.
func (a *Apps) FullOrganiser(t testing.TB) *client.Operator {
	t.Helper()
	token := a.SignOperator(t, access.Operator{Name: "organiser", Organiser: true}, "register", "support", "direct")
	return a.Operator(func() (string, error) { return token, nil })
}
