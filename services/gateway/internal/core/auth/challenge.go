package auth

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// NewTicket returns a ticket with a fresh challenge for the pin to sign.
func (s *Authenticator) NewTicket(p access.Purpose, pin fact.PinID, wearer fact.WearerID, app access.AppKey) access.Ticket {
	return access.NewTicket(p, s.games, s.epoch, pin, wearer, app.Thumbprint(), s.Time())
}

// Challenge returns the ticket's challenge together with the encrypted ticket.
func (s *Authenticator) Challenge(t access.Ticket) *gatewayv1.Begun {
	now := s.Time()
	challenge := t.Challenge()
	return gatewayv1.Begun_builder{
		Challenge: challenge[:], ExpiresMs: int64(t.Ends), TimeMs: now.UnixMilli(), Ticket: s.secrets.Secrets().Tickets.Seal(t, now),
		Games: s.games,
	}.Build()
}

// Proven is a ticket with the proof that answers its challenge. The pin's signature is not verified yet.
type Proven struct {
	access.Ticket
	Proof     fact.Proof
	Signature fact.Signature
}

// ParseProof decrypts the request's ticket and checks it against the purpose, the proof and the app's signature.
func (s *Authenticator) ParseProof(req *gatewayv1.ProveRequest, p access.Purpose) (Proven, error) {
	var err error
	one := Proven{}
	if one.Proof, err = statement.ParseProof(req.GetStatement()); err != nil {
		return one, serve.Malformed("statement", err)
	}
	if one.Signature, err = gateway.ParseSignature(req.GetSignature()); err != nil {
		return one, rpcerr.FromRefusal(err)
	}
	if one.Ticket, err = s.secrets.Secrets().Tickets.Open(req.GetTicket(), p, s.games, s.epoch, s.Time()); err != nil {
		return one, s.SignedError("ticket", err)
	}
	if err := one.CheckProof(one.Proof); err != nil {
		return one, s.SignedError("statement", err)
	}
	if err := one.CheckOpen(req.GetOpen()); err != nil {
		return one, s.SignedError("open", err)
	}
	return one, nil
}

// OpenSession opens the session of a proven ticket. It is idempotent: the same ticket gives the same session.
func (s *Authenticator) OpenSession(ctx context.Context, one Proven, wearer fact.WearerID) (*gatewayv1.Session, error) {
	now := s.now()
	session, err := sessionstore.Open(ctx, s.vault, sessionstore.Session{
		ID: access.SessionOf(one.Challenge()), Wearer: wearer, Pin: one.Pin, Thumbprint: one.App, Made: now,
	})
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return s.IssueToken(session, now)
}
