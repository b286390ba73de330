package account

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// BeginPairing implements GatewayService.
func (h *Handler) BeginPairing(ctx context.Context, req *gatewayv1.BeginPairingRequest) (*gatewayv1.Begun, error) {
	pin, app, err := parseBeginner(req.GetPin(), req.GetAppKey())
	if err != nil {
		return nil, err
	}
	var wearer fact.WearerID // a new one, or one whom nobody else knows yet
	if t := gate.CallerOf(ctx).Token; t != nil {
		wearer = t.Wearer
	} else if req.GetCode() == "" {
		_, _ = rand.Read(wearer[:]) // never fails
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { _, err := gateway.Pairable(r, pin, wearer); return err }); err != nil {
		return nil, h.explainRetired(ctx, pin, err)
	}
	switch withSession := gate.CallerOf(ctx).Token != nil; {
	case withSession && req.GetCode() != "":
		return nil, serve.Malformed("code", errors.New("not allowed in a request that has a session"))
	case withSession:
		action := auth.Action{Act: access.PairAnother, Kind: actstore.ActPair, Text: pin.String(), Target: pin[:]}
		err = h.Auth.Consent(ctx, action, req.GetConsent())
	case req.GetCode() != "":
		wearer, err = h.wearerOfCode(ctx, req.GetCode(), pin, app)
	}
	if err != nil {
		return nil, err
	}
	ticket := h.Auth.NewTicket(access.Pairing, pin, wearer, app)
	if t := gate.CallerOf(ctx).Token; t != nil {
		ticket.AskedBy, ticket.Asker = t.Pin, t.Session
	}
	return h.begin(ticket)
}

// wearerOfCode uses a code up for this pin and this app, and returns whom it is for.
func (h *Handler) wearerOfCode(ctx context.Context, code string, pin fact.PinID, app access.AppKey) (fact.WearerID, error) {
	by := app.Thumbprint()
	c, err := h.Codes.Spend(ctx, code, codestore.CodePair, codestore.Spender{Use: auth.CodeUse(pin[:], by[:]), Pin: pin})
	if err != nil {
		return fact.WearerID{}, err
	}
	return c.Wearer, nil
}

func parseBeginner(pin, appKey string) (fact.PinID, access.AppKey, error) {
	id, err := fact.ParsePinID(pin)
	if err != nil {
		return id, access.AppKey{}, serve.Malformed("pin", err)
	}
	app, err := access.ParseAppKey([]byte(appKey))
	if err != nil {
		return id, app, serve.Malformed("app_key", err)
	}
	return id, app, nil
}

// begin gives out a ticket for a pin of the roster. Nothing is remembered but that it was one more: any gateway can take it.
func (h *Handler) begin(t access.Ticket) (*gatewayv1.Begun, error) {
	if err := h.Callers.Challenge(t.Pin); err != nil {
		return nil, err
	}
	return h.Auth.Challenge(t), nil
}

// PairPin implements GatewayService.
func (h *Handler) PairPin(ctx context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	one, err := h.Auth.ParseProof(req, access.Pairing)
	if err != nil {
		return nil, err
	}
	if one.AskedBy != (fact.PinID{}) {
		switch _, err := sessionstore.Find(ctx, h.Vault, one.Asker); {
		case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone):
			return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED, "ticket: the session that requested it has ended")
		case err != nil:
			return nil, rpcerr.FromVault(err)
		}
	}
	seq, err := h.Pair(ctx, gateway.Pairing{
		Games: h.Games, Wearer: one.Wearer, Random: one.Random, Proof: one.Proof, Signature: one.Signature,
		AskedBy: one.AskedBy, Asker: one.Asker, Order: fact.Order{Session: access.SessionOf(one.Challenge())},
	})
	if err != nil {
		return nil, err
	}
	s, err := h.open(ctx, one, one.Wearer)
	if err == nil {
		s.SetSeq(uint64(seq))
	}
	return s, err
}

// Pair verifies the proof and writes that the pin belongs to the wearer. It is idempotent.
func (h *Handler) Pair(ctx context.Context, p gateway.Pairing) (fact.Seq, error) {
	caller := h.Callers.Tries(ctx)
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return p.Check(r, caller) }); err != nil {
		return 0, rpcerr.FromRefusal(err)
	}
	seq, _, err := h.Roster.Write(ctx, p.Facts)
	return seq, rpcerr.FromRefusal(err)
}

// ParsePublicKey validates a request's public_key field.
func ParsePublicKey(key []byte) (fact.PublicKey, error) {
	if len(key) != len(fact.PublicKey{}) {
		return fact.PublicKey{}, serve.Malformed("public_key", fmt.Errorf("%d bytes: want %d", len(key), len(fact.PublicKey{})))
	}
	return fact.PublicKey(key), nil
}

// RegisterSoftwarePin implements GatewayService.
func (h *Handler) RegisterSoftwarePin(ctx context.Context, req *gatewayv1.RegisterSoftwarePinRequest) (*gatewayv1.RegisterSoftwarePinResponse, error) {
	key, err := ParsePublicKey(req.GetPublicKey())
	if err != nil {
		return nil, err
	}
	as := fact.PinRegistered{Kind: fact.SoftwarePin}
	register := func(r kv.Reader) ([]fact.Fact, error) {
		facts, err := gateway.Register(r, as, []fact.PinID{key.PinID()}, []fact.PublicKey{key})
		if err == nil && len(facts) > 0 {
			err = invitation.CheckGuestPins(r, h.Vault, h.GuestPins)
		}
		return facts, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { _, err := register(r); return err }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	code, err := h.Codes.Spend(ctx, req.GetCode(), codestore.CodeGuest, codestore.Spender{Use: auth.CodeUse(key[:]), Pin: key.PinID()})
	if err != nil {
		return nil, err
	}
	as.Operator = code.Operator
	seq, _, err := h.Roster.Write(ctx, register)
	if err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	return gatewayv1.RegisterSoftwarePinResponse_builder{Seq: uint64(seq), Pin: key.PinID().String()}.Build(), nil
}
