package account

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// errPinsChanged means that a pin of the wearer was added or retired while a desk recovery was being prepared.
var errPinsChanged = errors.New("the wearer's pins have changed")

// BeginRedemption implements AccountService.
func (h *Handler) BeginRedemption(ctx context.Context, req *gatewayv1.BeginRedemptionRequest) (*gatewayv1.Begun, error) {
	key, err := ParsePublicKey(req.GetPublicKey())
	if err != nil {
		return nil, err
	}
	app, err := access.ParseAppKey([]byte(req.GetAppKey()))
	if err != nil {
		return nil, serve.Malformed("app_key", err)
	}
	_, code, codeErr := h.codeToRedeem(ctx, req.GetCode(), key)
	wearer := code.Wearer
	if code.Kind == codestore.CodeGuest {
		wearer = joinedWearer(h.Games, key)
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		if err := gateway.Redeemable(r, key); err != nil { // a paired key is told so, whatever has become of its code
			return err
		}
		if codeErr != nil {
			return codeErr
		}
		return h.checkRedemption(r, code, key, wearer)
	}); err != nil {
		return nil, h.explainRetired(ctx, key.PinID(), err)
	}
	return h.Auth.Challenge(h.Auth.NewTicket(access.Redeeming, key.PinID(), wearer, app)), nil
}

// joinedWearer returns the wearer that a join code creates for the key. Every attempt gets the same one, so the wearer in the
// withdrawals list is the one in the log, and a key cannot leave its blocks behind by joining again after a restore.
func joinedWearer(games string, key fact.PublicKey) (w fact.WearerID) {
	sum := sha256.Sum256(slices.Concat([]byte("PFJ1"), key[:], []byte(games)))
	copy(w[:], sum[:])
	return w
}

// codeToRedeem returns a code that the key may spend. If the code is for an existing wearer, it first catches up with the roster:
// another gateway may have just changed that wearer's pins.
func (h *Handler) codeToRedeem(ctx context.Context, typed string, key fact.PublicKey) (string, codestore.Code, error) {
	if h.Poster.Recognises(typed) {
		code, err := h.Poster.Admit(ctx, typed, key.PinID())
		return typed, code, err
	}
	text, code, err := h.Codes.FindUsable(ctx, typed, auth.CodeUse(key[:]))
	if err != nil {
		return text, code, h.explainSpent(ctx, code, err)
	}
	if code.Kind != codestore.CodeGuest {
		err = rpcerr.Unavailable(h.Barrier.CatchUp(ctx))
	}
	if err == nil && code.IsMove() {
		err = h.checkMove(ctx, code, key.PinID())
	}
	return text, code, err
}

// checkRedemption returns an error unless the code may add the key to the wearer in this state of the roster.
func (h *Handler) checkRedemption(r kv.Reader, code codestore.Code, key fact.PublicKey, wearer fact.WearerID) error {
	// A ticket does not name its code. This check keeps a ticket for one account from being used with another account's code.
	join := code.Kind == codestore.CodeGuest
	if join && (wearer != joinedWearer(h.Games, key) || len(gateway.PinsOf(r, wearer)) > 0) || !join && wearer != code.Wearer {
		return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "ticket: issued for another code: call BeginRedemption again")
	}
	if code.Invited {
		return h.checkInvitationOpen(r, code)
	}
	if _, registered := roster.PinByID(r, key.PinID()); join && !registered {
		return invitation.CheckGuestPins(r, h.Vault, h.GuestPins)
	}
	if !code.Kind.ByWearer() {
		return nil
	}
	active := gateway.ActivePins(r, wearer)
	if !slices.ContainsFunc(active, func(p gateway.FoundPin) bool { return p.ID == code.Issuer }) {
		return rpcerr.FromCode(vault.ErrEnded)
	}
	if len(active) >= MaxActivePins {
		return tooManyDevices()
	}
	return nil
}

// Redeem implements AccountService.
func (h *Handler) Redeem(ctx context.Context, req *gatewayv1.RedeemRequest) (*gatewayv1.Session, error) {
	key, err := ParsePublicKey(req.GetPublicKey())
	if err != nil {
		return nil, err
	}
	one, err := h.Auth.ParseProof(req.GetProof(), access.Redeeming)
	if err != nil {
		return nil, err
	}
	d := redemption{h: h, key: key, pairing: gateway.Pairing{
		Games: h.Games, Wearer: one.Wearer, Random: one.Random, Proof: one.Proof, Signature: one.Signature,
		Order: fact.Order{Session: access.SessionOf(one.Challenge())},
	}}
	if err := d.pairing.CheckKey(key, h.Callers.Tries(ctx)); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	seq, err := d.run(ctx, req.GetCode(), req.GetNextCode())
	if err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	if err := h.finishMove(ctx, one.Wearer, one.Pin); err != nil {
		return nil, err
	}
	session, err := h.Auth.OpenSession(ctx, one, one.Wearer)
	if err == nil {
		session.SetSeq(uint64(seq))
	}
	return session, err
}

// redemption is one call of Redeem whose proof is valid.
type redemption struct {
	h       *Handler
	key     fact.PublicKey
	pairing gateway.Pairing
	code    codestore.Code
}

// run spends the code and pairs the pin. Every step is idempotent. The write to the log comes last, because an app whose pin is
// paired opens a session and never calls Redeem again.
func (d *redemption) run(ctx context.Context, typed, nextTyped string) (fact.Seq, error) {
	h, v, use := d.h, d.h.Vault, auth.CodeUse(d.key[:])
	text, code, codeErr := h.codeToRedeem(ctx, typed, d.key)
	if d.code = code; code.Kind.ByWearer() {
		d.pairing.AskedBy = code.Issuer
	}
	var paired fact.Seq
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		if pin, _ := roster.PinByID(r, d.key.PinID()); pin.Paired != 0 {
			paired = pin.Paired
			_, err := gateway.Pairable(r, d.key.PinID(), d.pairing.Wearer)
			return err
		}
		if codeErr != nil {
			return codeErr
		}
		_, err := d.facts(r)
		return err
	}); err != nil || paired != 0 {
		return paired, err
	}
	next, err := d.nextCode(ctx, nextTyped)
	if err != nil {
		return 0, err
	}
	if code.Poster {
		return h.Poster.Join(ctx, text, d.spender(), d.facts)
	}
	if _, err := codestore.Spend(ctx, v, text, code.Kind, d.spender(), h.Now()); err != nil {
		return 0, rpcerr.FromCode(err)
	}
	if code.IsMove() {
		return h.commitMove(ctx, code, d.pairing.Order.Session, d.facts)
	}
	if next != "" { // it becomes usable when its issuer, the new pin, is paired
		now := h.Now()
		replacement := codestore.Code{Kind: codestore.CodeRecovery, Wearer: code.Wearer, Issuer: d.key.PinID(), Made: now, Ends: now.Add(recoveryCodeLife)}
		if err := codestore.Store(ctx, v, next, replacement, use); errors.Is(err, vault.ErrOther) {
			return 0, errNextCodeTaken()
		} else if err != nil {
			return 0, rpcerr.FromVault(err)
		}
	}
	if err := d.notify(ctx); err != nil {
		return 0, err
	}
	if code.Kind == codestore.CodePair {
		return d.replacePhones(ctx)
	}
	seq, _, err := h.Roster.Write(ctx, d.facts)
	return seq, err
}

func (d *redemption) spender() codestore.Spender {
	by := codestore.Spender{Use: auth.CodeUse(d.key[:]), Pin: d.key.PinID()}
	if p := d.pairing; d.code.Kind == codestore.CodeGuest {
		by.Wearer, by.Join = p.Wearer, vault.Join{Key: d.key, Signature: p.Signature, Random: p.Random, Proof: p.Proof}
	}
	return by
}

// facts returns the facts that register and pair the pin. It returns none if that is done.
func (d *redemption) facts(r kv.Reader) ([]fact.Fact, error) {
	facts, err := d.pairing.Enrol(r, fact.PinRegistered{Key: d.key, Kind: fact.SoftwarePin, Order: d.registeredBy()})
	if err != nil || len(facts) == 0 {
		return nil, err
	}
	return facts, d.h.checkRedemption(r, d.code, d.key, d.pairing.Wearer)
}

// registeredBy returns who ordered the registration. Origin.AddedBy reads the kind of code back from it. Only a join code has no session,
// which is how the fold tells what counts towards --guest-pins.
func (d *redemption) registeredBy() fact.Order {
	if d.code.IsMove() {
		return d.pairing.Order
	}
	switch d.code.Kind {
	case codestore.CodeGuest:
		return fact.Order{Operator: d.code.Operator}
	case codestore.CodeDevice:
		return fact.Order{Session: d.code.Session}
	default:
		return fact.Order{Operator: d.code.Operator, Session: d.pairing.Order.Session}
	}
}

// nextCode validates the replacement of a recovery code before the code is spent. It returns "" if there is none.
func (d *redemption) nextCode(ctx context.Context, typed string) (string, error) {
	if d.code.Kind != codestore.CodeRecovery || typed == "" {
		return "", nil
	}
	next, err := access.ParseCode(typed)
	if err != nil {
		return "", serve.Malformed("next_code", err)
	}
	if v := d.h.Vault; codestore.Knows(v, next) { // an earlier attempt may have stored it
		c, err := codestore.Find(ctx, v, next)
		if errors.Is(err, vault.ErrRetry) {
			return "", rpcerr.FromVault(err)
		}
		if err != nil || c.Issuer != d.key.PinID() {
			return "", errNextCodeTaken()
		}
		return next, nil
	}
	// The higher limit lets a wearer who has used up the day's codes still recover, and bounds a chain of recoveries.
	return next, d.h.checkDailyCodes(d.code.Wearer, 2*DailyCodes)
}

func errNextCodeTaken() error {
	return serve.Malformed("next_code", errors.New("already used: generate a new one from 80 random bits"))
}

// notify records the new pin in ListActs, for the wearer's other devices.
func (d *redemption) notify(ctx context.Context) error {
	if d.code.Kind == codestore.CodeGuest {
		return nil
	}
	pin := d.key.PinID()
	_, err := actstore.Ask(ctx, d.h.Vault, actstore.Act{
		ID: auth.ActionID(fact.SessionID{}, auth.Action{Act: access.PairAnother, Target: pin[:]}), Wearer: d.code.Wearer, Session: d.pairing.Order.Session,
		Kind: actstore.ActPair, Target: pin[:], Due: d.h.Now(), State: actstore.ActDone,
	})
	if errors.Is(err, vault.ErrOther) || errors.Is(err, vault.ErrEnded) { // an earlier attempt recorded it
		return nil
	}
	return rpcerr.FromVault(err)
}

// replacePhones completes a desk recovery. It removes the wearer's email address and revokes their codes, then pairs the new pin and
// retires the other phone pins in one batch.
func (d *redemption) replacePhones(ctx context.Context) (fact.Seq, error) {
	h, wearer := d.h, d.code.Wearer
	if err := h.Vault.CatchUp(ctx); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	if err := emailstore.Remove(ctx, h.Vault, wearer, h.Now()); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	if err := codestore.RevokeAll(ctx, h.Vault, wearer, d.spender(), h.Now()); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	for {
		phones, err := d.withdrawPhones(ctx)
		if err != nil {
			return 0, err
		}
		seq, err := h.Withdrawals.WriteRoster(ctx, wearer, func(r kv.Reader) ([]fact.Fact, error) {
			facts, err := d.facts(r)
			if err != nil || len(facts) == 0 {
				return nil, err
			}
			for _, pin := range gateway.PinsOf(r, wearer) {
				retire, seen := phones[pin]
				if !seen {
					return nil, errPinsChanged
				}
				if retire {
					facts = append(facts, fact.PinRetired{Pin: pin.ID, Reason: fact.RetiredLost, Order: fact.Order{Operator: d.code.Operator}})
				}
			}
			return facts, nil
		})
		if !errors.Is(err, errPinsChanged) {
			return seq, err
		}
	}
}

// withdrawPhones adds the wearer's active phone pins to the withdrawals list, and ends the sessions of the retired ones. It returns, for
// each pin in the state that it saw, whether it is an active phone pin.
func (d *redemption) withdrawPhones(ctx context.Context) (map[gateway.FoundPin]bool, error) {
	var pins []gateway.FoundPin
	if err := d.h.Barrier.Check(ctx, func(r kv.Reader) error { pins = gateway.PinsOf(r, d.code.Wearer); return nil }); err != nil {
		return nil, err
	}
	phones := map[gateway.FoundPin]bool{}
	if slices.ContainsFunc(pins, func(p gateway.FoundPin) bool { return p.ID == d.key.PinID() }) { // a concurrent call was first
		return phones, nil
	}
	for _, pin := range pins {
		origin, err := d.h.Origins.Find(ctx, pin)
		if err != nil {
			return nil, err
		}
		if phones[pin] = origin.Phone() && pin.Retired == 0; phones[pin] {
			err = d.h.Withdrawals.Record(ctx, vault.Withdrawal{Kind: vault.PinRetired, Pin: pin.ID, Reason: fact.RetiredLost})
		} else if origin.Phone() {
			err = d.h.endSurvivingSession(ctx, pin.ID)
		}
		if err != nil {
			return nil, err
		}
	}
	return phones, nil
}

// endSurvivingSession ends the session that a retired pin keeps if it reported itself lost.
func (h *Handler) endSurvivingSession(ctx context.Context, pin fact.PinID) error {
	v := h.Vault
	reporter, _ := v.Roster.Retired(pin)
	if reporter == (fact.SessionID{}) {
		return nil
	}
	switch session, err := sessionstore.Find(ctx, v, reporter); {
	case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone):
		return nil
	case err != nil:
		return rpcerr.FromVault(err)
	case session.Pin != pin: // another pin reported it
		return nil
	}
	return rpcerr.FromVault(sessionstore.End(ctx, v, reporter, h.Now()))
}
