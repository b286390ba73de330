package account

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/accountmove"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/pinorigin"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// A redemption calls Check, spends the code, and calls Commit. The log decides between two movers. Finish then runs before every new
// session, because an app whose pin is paired never repeats the redemption.

func errNotMovable() error { return joinState{joined: true}.refusal(0) }

// checkMove returns an error unless the move code may move its account to the pin now, or has done so. The roster must be up to date.
func (h *Handler) checkMove(ctx context.Context, code codestore.Code, to fact.PinID) error {
	until, err := h.movableUntil(ctx, code.Wearer)
	if err != nil {
		return err
	}
	var pins []gateway.FoundPin
	var registered bool
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		pins = gateway.PinsOf(r, code.Wearer)
		_, registered = roster.PinByID(r, to)
		return nil
	}); err != nil {
		return err
	}
	switch {
	case len(pins) > 1 && pins[1].ID == to: // a concurrent call was first
		return nil
	case registered:
		return errRegistered()
	case until != 0:
		return nil
	case len(pins) != 1 || code.Spender != to || code.Move.Epoch == h.Vault.Epoch:
		return errNotMovable()
	}
	// A restore has lost the new pin. If it kept the first pin's retirement, the move can be repeated at any time.
	moved, err := h.Origins.MovedAway(ctx, pins[0].ID)
	if err != nil {
		return err
	}
	delivered, err := h.Delivered(ctx, pins[0].ID)
	if err == nil && (!moved || delivered) {
		return errNotMovable()
	}
	return err
}

// errRegistered refuses a key that is already registered. The log marks a move by the new pin's registration.
func errRegistered() error {
	return serve.Malformed("public_key", errors.New("already registered: generate a new key to move an account"))
}

// commitMove clears the card, then pairs the new pin and retires the first one in one batch. enrol returns the new pin's facts, or none if
// it is paired. The card goes first because a paired pin can make friends without a session.
func (h *Handler) commitMove(ctx context.Context, code codestore.Code, by fact.SessionID, enrol func(kv.Reader) ([]fact.Fact, error)) (fact.Seq, error) {
	decide := func(r kv.Reader) ([]fact.Fact, error) {
		facts, err := enrol(r)
		switch pins := gateway.PinsOf(r, code.Wearer); {
		case err != nil, len(facts) == 0:
			return nil, err
		case len(facts) == 1:
			return nil, errRegistered()
		case len(pins) == 1 && pins[0].Retired == 0:
			return append(facts, pinorigin.MoveRetirement(pins[0].ID, by)), nil
		case len(pins) == 1 && code.Move.Epoch != h.Vault.Epoch: // a restore has retired it
			return facts, nil
		}
		return nil, errNotMovable()
	}
	var planned []fact.Fact
	if err := h.Barrier.Check(ctx, func(r kv.Reader) (err error) { planned, err = decide(r); return err }); err != nil {
		return 0, err
	}
	if err := accountmove.ClearCard(ctx, h.Vault, code.Wearer); err != nil {
		return 0, rpcerr.FromCode(err)
	}
	for _, f := range planned {
		if f, ok := f.(fact.PinRetired); ok {
			if err := h.Withdrawals.Record(ctx, vault.Withdrawal{Kind: vault.PinRetired, Pin: f.Pin, Reason: f.Reason, Session: f.Session}); err != nil {
				return 0, err
			}
		}
	}
	return h.Withdrawals.WriteRoster(ctx, code.Wearer, decide)
}

// finishMove completes the move that added the pin, if one did. Call it before opening a session. It clears the card a second time, because
// the first browser could write until its pin was retired.
func (h *Handler) finishMove(ctx context.Context, wearer fact.WearerID, pin fact.PinID) error {
	var pins []gateway.FoundPin
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { pins = gateway.PinsOf(r, wearer); return nil }); err != nil {
		return err
	}
	if len(pins) < 2 || pins[1].ID != pin {
		return nil
	}
	if moved, err := h.Origins.MovedAway(ctx, pins[0].ID); err != nil || !moved {
		return err
	}
	if origin, err := h.Origins.Find(ctx, pins[1]); err != nil || !origin.Moved() {
		return err
	}
	return rpcerr.FromVault(accountmove.Finish(ctx, h.Vault, wearer, pin, h.Now()))
}

// explainRetired is like rpcerr.FromRefusal, but adds the metadata moved if a move has retired the pin.
func (h *Handler) explainRetired(ctx context.Context, pin fact.PinID, refusal error) error {
	if r, ok := errors.AsType[*gateway.Refusal](refusal); ok && r.Reason == gateway.RetiredPin {
		switch moved, err := h.Origins.MovedAway(ctx, pin); {
		case err != nil:
			return err
		case moved:
			return serve.ErrorTelling(map[string]string{"moved": "true"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_RETIRED_PIN,
				"pin %v: retired because its invitation moved the account to another browser: continue there, or ask the help desk", pin)
		}
	}
	return rpcerr.FromRefusal(refusal)
}
