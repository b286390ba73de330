package server

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	"pinfold/internal/serve"
	"pinfold/internal/statement"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// BeginPairing implements GatewayService.
func (a *api) BeginPairing(ctx context.Context, req *gatewayv1.BeginPairingRequest) (*gatewayv1.Begun, error) {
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
	if err := a.check(ctx, func(r kv.Reader) error { _, err := gateway.Pairable(r, pin, wearer); return err }); err != nil {
		return nil, refusalError(err)
	}
	switch withSession := gate.CallerOf(ctx).Token != nil; {
	case withSession && req.GetCode() != "":
		return nil, serve.Malformed("code", errors.New("want none beside a session"))
	case withSession:
		err = a.sessions.consent(ctx, want{access.PairAnother, vault.ActPair, pin.String(), pin[:]}, req.GetConsent())
	case req.GetCode() != "":
		wearer, err = a.wearerOfCode(ctx, req.GetCode(), pin, app)
	}
	if err != nil {
		return nil, err
	}
	ticket := access.NewTicket(access.Pairing, a.config.Games, a.epoch, pin, wearer, app.Thumbprint(), a.sessions.time())
	if t := gate.CallerOf(ctx).Token; t != nil {
		ticket.AskedBy, ticket.Asker = t.Pin, t.Session
	}
	return a.begin(ticket)
}

// wearerOfCode uses a code up for this pin and this app, and returns whom it is for.
func (a *api) wearerOfCode(ctx context.Context, code string, pin fact.PinID, app access.AppKey) (fact.WearerID, error) {
	by := app.Thumbprint()
	c, err := a.useCode(ctx, code, vault.CodePair, vault.Spender{Use: useOf(pin[:], by[:]), Pin: pin})
	if err != nil {
		return fact.WearerID{}, err
	}
	return c.Wearer, nil
}

// useOf names what a code is used for.
func useOf(parts ...[]byte) vault.Use {
	h := sha256.New()
	h.Write([]byte("PFU1"))
	for _, p := range parts {
		h.Write(p)
	}
	return vault.Use(h.Sum(nil)[:len(vault.Use{})])
}

// BeginSession implements GatewayService.
func (a *api) BeginSession(ctx context.Context, req *gatewayv1.BeginSessionRequest) (*gatewayv1.Begun, error) {
	pin, app, err := parseBeginner(req.GetPin(), req.GetAppKey())
	if err != nil {
		return nil, err
	}
	if err := a.check(ctx, func(r kv.Reader) error { _, err := gateway.Worn(r, pin); return err }); err != nil {
		return nil, refusalError(err)
	}
	return a.begin(access.NewTicket(access.Opening, a.config.Games, a.epoch, pin, fact.WearerID{}, app.Thumbprint(), a.sessions.time()))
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
func (a *api) begin(t access.Ticket) (*gatewayv1.Begun, error) {
	if err := a.bounds.calls.Begun(t.Pin); err != nil {
		return nil, serve.OverLimit(err)
	}
	return a.challenge(t), nil
}

// challenge returns the ticket's challenge together with the encrypted ticket.
func (a *api) challenge(t access.Ticket) *gatewayv1.Begun {
	now := a.sessions.time()
	challenge := t.Challenge()
	return gatewayv1.Begun_builder{
		Challenge: challenge[:], ExpiresMs: int64(t.Ends), TimeMs: now.UnixMilli(), Ticket: a.sessions.secrets.Secrets().Tickets.Seal(t, now),
		Games: a.config.Games,
	}.Build()
}

// proven is a ticket with the proof that was made for it. Whether the pin has signed it is not checked yet.
type proven struct {
	access.Ticket
	proof     fact.Proof
	signature fact.Signature
}

func (a *api) parseProven(req *gatewayv1.ProveRequest, p access.Purpose) (proven, error) {
	var err error
	one := proven{}
	if one.proof, err = statement.ParseProof(req.GetStatement()); err != nil {
		return one, serve.Malformed("statement", err)
	}
	if one.signature, err = gateway.ParseSignature(req.GetSignature()); err != nil {
		return one, refusalError(err)
	}
	if one.Ticket, err = a.sessions.secrets.Secrets().Tickets.Open(req.GetTicket(), p, a.config.Games, a.epoch, a.sessions.time()); err != nil {
		return one, a.sessions.signedError("ticket", err)
	}
	if err := one.CheckProof(one.proof); err != nil {
		return one, a.sessions.signedError("statement", err)
	}
	if err := one.CheckOpen(req.GetOpen()); err != nil {
		return one, a.sessions.signedError("open", err)
	}
	return one, nil
}

// PairPin implements GatewayService.
func (a *api) PairPin(ctx context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	one, err := a.parseProven(req, access.Pairing)
	if err != nil {
		return nil, err
	}
	if one.AskedBy != (fact.PinID{}) {
		switch _, err := a.sessions.vault.Find(ctx, one.Asker); {
		case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone):
			return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED, "ticket: the session that asked for it has ended")
		case err != nil:
			return nil, vaultError(err)
		}
	}
	seq, err := a.pair(ctx, gateway.Pairing{
		Games: a.config.Games, Wearer: one.Wearer, Random: one.Random, Proof: one.proof, Signature: one.signature,
		AskedBy: one.AskedBy, Asker: one.Asker, Order: fact.Order{Session: access.SessionOf(one.Challenge())},
	})
	if err != nil {
		return nil, err
	}
	s, err := a.openSession(ctx, one, one.Wearer)
	if err == nil {
		s.SetSeq(uint64(seq))
	}
	return s, err
}

// pair writes that the pin is the wearer's, once its proof was checked. Again is no error.
func (a *api) pair(ctx context.Context, p gateway.Pairing) (fact.Seq, error) {
	caller := a.bounds.tries(ctx)
	if err := a.check(ctx, func(r kv.Reader) error { return p.Check(r, caller) }); err != nil {
		return 0, refusalError(err)
	}
	seq, _, err := a.roster.write(ctx, p.Facts)
	return seq, refusalError(err)
}

// OpenSession implements GatewayService.
func (a *api) OpenSession(ctx context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	one, err := a.parseProven(req, access.Opening)
	if err != nil {
		return nil, err
	}
	caller := a.bounds.tries(ctx)
	var wearer fact.WearerID
	if err := a.check(ctx, func(r kv.Reader) error {
		pin, err := gateway.CheckProof(r, caller, one.proof, one.signature)
		wearer = pin.Wearer
		return err
	}); err != nil {
		return nil, refusalError(err)
	}
	return a.openSession(ctx, one, wearer)
}

// openSession opens the session of a proven ticket, which uses it up. Who lost the answer gets the same session again.
func (a *api) openSession(ctx context.Context, one proven, wearer fact.WearerID) (*gatewayv1.Session, error) {
	now := a.config.Now()
	s, err := a.sessions.vault.OpenSession(ctx, vault.Session{
		ID: access.SessionOf(one.Challenge()), Wearer: wearer, Pin: one.Pin, Thumbprint: one.App, Made: now,
	})
	if err != nil {
		return nil, vaultError(err)
	}
	return a.sessions.sign(s, now)
}

// RenewSession implements GatewayService.
func (a *api) RenewSession(ctx context.Context, req *gatewayv1.RenewSessionRequest) (*gatewayv1.Session, error) {
	tries := a.bounds.tries(ctx)
	if !tries.Allowed() {
		return nil, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
			"renewal: not looked at: more of sessions that are not there came from this caller than apps make: come again later")
	}
	now := a.config.Now()
	var failed error // to find the session
	renewal, err := access.ReadRenewal(req.GetRenewal(), a.config.Games, a.epoch, a.sessions.time(), func(id fact.SessionID) (access.Thumbprint, error) {
		s, err := a.sessions.vault.Find(ctx, id)
		failed = err
		return s.Thumbprint, err
	})
	if errors.Is(failed, vault.ErrNone) { // to find that costs a write, and anybody can make such renewals up
		tries.Failed()
		return nil, serve.ErrorTelling(map[string]string{"session": "unknown"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_SESSION_ENDED,
			"session: unknown, as after a restore from an older backup: open another one, with a pin")
	}
	if failed != nil {
		return nil, vaultError(failed)
	}
	if err != nil {
		return nil, a.sessions.signedError("renewal", err)
	}
	s, err := a.sessions.vault.Renew(ctx, renewal.Session, renewal.Random, now)
	if err != nil {
		return nil, vaultError(err)
	}
	return a.sessions.sign(s, now)
}

// ListSessions implements GatewayService.
func (a *api) ListSessions(ctx context.Context, _ *gatewayv1.ListSessionsRequest) (*gatewayv1.ListSessionsResponse, error) {
	if err := a.sessions.vault.Ready(); err != nil {
		return nil, vaultError(err)
	}
	t := gate.CallerOf(ctx).Token
	return gatewayv1.ListSessionsResponse_builder{Sessions: a.sessions.list(t.Wearer, t.Session)}.Build(), nil
}

// list returns a wearer's sessions, of which one may be asking.
func (s *sessions) list(of fact.WearerID, asking fact.SessionID) (list []*gatewayv1.SessionInfo) {
	for _, one := range s.vault.Sessions(of) {
		list = append(list, gatewayv1.SessionInfo_builder{
			Id: one.ID.String(), Pin: one.Pin.String(), MadeMs: int64(one.Made), UsedMs: int64(one.Used), Current: one.ID == asking,
		}.Build())
	}
	return list
}

// EndSession implements GatewayService.
func (a *api) EndSession(ctx context.Context, req *gatewayv1.EndSessionRequest) (*gatewayv1.EndSessionResponse, error) {
	t := gate.CallerOf(ctx).Token
	id := t.Session
	if text := req.GetSession(); text != "" && text != id.String() {
		var err error
		if id, err = fact.ParseSessionID(text); err != nil {
			return nil, serve.Malformed("session", err)
		}
		switch own, err := a.sessions.owns(ctx, t.Wearer, id); { // before an act may wait for it
		case err != nil:
			return nil, vaultError(err)
		case !own:
			return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "session %v: none of the wearer's", id)
		}
		if err := a.sessions.consent(ctx, want{access.EndSession, vault.ActEndSession, text, id[:]}, req.GetConsent()); err != nil {
			return nil, err
		}
	}
	if err := a.sessions.vault.EndSession(ctx, id, a.config.Now()); err != nil {
		return nil, vaultError(err)
	}
	return &gatewayv1.EndSessionResponse{}, nil
}

// owns reports whether the session is the wearer's. One that has ended may be anybody's: to end it again changes nothing.
func (s *sessions) owns(ctx context.Context, w fact.WearerID, id fact.SessionID) (bool, error) {
	one, err := s.vault.Find(ctx, id)
	switch {
	case errors.Is(err, vault.ErrEnded):
		return true, nil
	case errors.Is(err, vault.ErrNone):
		return false, nil
	}
	return one.Wearer == w, err
}

func parsePublicKey(key []byte) (fact.PublicKey, error) {
	if len(key) != len(fact.PublicKey{}) {
		return fact.PublicKey{}, serve.Malformed("public_key", fmt.Errorf("%d bytes: want %d", len(key), len(fact.PublicKey{})))
	}
	return fact.PublicKey(key), nil
}

// checkGuestPins returns an error if --guest-pins has no place left.
func (a *api) checkGuestPins(r kv.Reader) error {
	if gateway.SoftwarePins(r) < uint64(a.config.Sessions.GuestPins) {
		return nil
	}
	return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_TOO_MANY_PINS,
		"public_key: no more software pins: these Games take %d (--guest-pins)", a.config.Sessions.GuestPins)
}

// RegisterSoftwarePin implements GatewayService.
func (a *api) RegisterSoftwarePin(ctx context.Context, req *gatewayv1.RegisterSoftwarePinRequest) (*gatewayv1.RegisterSoftwarePinResponse, error) {
	key, err := parsePublicKey(req.GetPublicKey())
	if err != nil {
		return nil, err
	}
	as := fact.PinRegistered{Kind: fact.SoftwarePin}
	register := func(r kv.Reader) ([]fact.Fact, error) {
		facts, err := gateway.Register(r, as, []fact.PinID{key.PinID()}, []fact.PublicKey{key})
		if err == nil && len(facts) > 0 {
			err = a.checkGuestPins(r)
		}
		return facts, err
	}
	if err := a.check(ctx, func(r kv.Reader) error { _, err := register(r); return err }); err != nil {
		return nil, refusalError(err)
	}
	code, err := a.useCode(ctx, req.GetCode(), vault.CodeGuest, vault.Spender{Use: useOf(key[:]), Pin: key.PinID()})
	if err != nil {
		return nil, err
	}
	as.Operator = code.Operator
	seq, _, err := a.roster.write(ctx, register)
	if err != nil {
		return nil, refusalError(err)
	}
	return gatewayv1.RegisterSoftwarePinResponse_builder{Seq: uint64(seq), Pin: key.PinID().String()}.Build(), nil
}
