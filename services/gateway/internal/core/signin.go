package core

import (
	"context"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/emailstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// EndEmailAccess revokes the wearer's sign-in codes, except those of the mailbox m, which may be nil. It first passes each active pin that such
// a code added to the function retire, so a repeated call continues an interrupted one. If m no longer signs in, it loses its unused codes.
func (a *App) EndEmailAccess(ctx context.Context, w fact.WearerID, m *vaultv1.Mailbox, retire func(fact.PinID) error) error {
	v := a.Vault
	if err := v.CatchUp(ctx); err != nil {
		return rpcerr.FromVault(err)
	}
	now, settled := a.Now(), map[fact.PinID]bool{} // the pins whose code was void before this call
	for _, c := range codestore.Of(v, w) {
		settled[c.Spender] = settled[c.Spender] || c.IsEmailed() && codestore.Void(v, c)
	}
	isCurrent := func(c codestore.Code) bool { return slices.Equal(c.Mailbox[:], m.GetId()) }
	unused := func(c codestore.Code) bool {
		return c.IsEmailed() && c.Use == codestore.Use{} && !codestore.Void(v, c) && c.Ends > now && (!isCurrent(c) || len(m.GetSignIn()) == 0)
	}
	spent := func(c codestore.Code) bool {
		return c.IsEmailed() && c.Use != codestore.Use{} && !settled[c.Spender] && !isCurrent(c)
	}
	if codes := codestore.Of(v, w); !slices.ContainsFunc(codes, unused) && !slices.ContainsFunc(codes, spent) {
		return nil
	}
	// A concurrent redemption can spend a code, or pair its pin, during a revocation. The pins are therefore read after each one.
	for _, ends := range []func(codestore.Code) bool{unused, spent} {
		if err := codestore.Revoke(ctx, v, w, now, func(c codestore.Code, _ uint64) bool { return ends(c) }); err != nil {
			return rpcerr.FromVault(err)
		}
		active, err := a.activePins(ctx, w)
		if err != nil {
			return err
		}
		for _, c := range codestore.Of(v, w) {
			if spent(c) && slices.Contains(active, c.Spender) {
				if err := retire(c.Spender); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (a *App) activePins(ctx context.Context, w fact.WearerID) (pins []fact.PinID, err error) {
	if err := a.Barrier.CatchUp(ctx); err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	err = a.Barrier.Check(ctx, func(r kv.Reader) error {
		pins = nil
		for _, p := range gateway.ActivePins(r, w) {
			pins = append(pins, p.ID)
		}
		return nil
	})
	return pins, err
}

// Disown removes the address of a wearer whose invitation an operator is revoking. If only that invitation proved the address, the
// mailbox may be another person's, so Disown also retires the pins that signed in through it.
func (a *App) Disown(ctx context.Context, w fact.WearerID) error {
	e, err := emailstore.Get(a.Vault, w)
	if err != nil {
		return rpcerr.FromVault(err)
	}
	retire := func(fact.PinID) error { return nil }
	if e.GetConfirmed().GetInvited() {
		retire = func(pin fact.PinID) error { return a.retireByOperator(ctx, pin) }
		if err := a.EndEmailAccess(ctx, w, nil, retire); err != nil { // after the removal, a retry would not know that it has to
			return err
		}
	}
	if err := emailstore.Remove(ctx, a.Vault, w, a.Now()); err != nil {
		return rpcerr.FromVault(err)
	}
	return a.EndEmailAccess(ctx, w, nil, retire)
}

// retireByOperator retires a pin and the pins that it has added.
func (a *App) retireByOperator(ctx context.Context, pin fact.PinID) error {
	var pins []fact.PinID
	if err := a.Barrier.Check(ctx, func(r kv.Reader) error { pins = gateway.PairedBy(r, pin, fact.PinID{}); return nil }); err != nil {
		return err
	}
	by := OrderOf(ctx)
	for _, id := range slices.Backward(pins) { // the first pin goes last, so that a retry finds the others
		if _, _, err := a.Withdrawals.Retire(ctx, fact.PinRetired{Pin: id, Reason: fact.RetiredLost, Order: by}); err != nil {
			return err
		}
	}
	return nil
}
