package core

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// SparesOnlyUntil returns until when a session can part only with common spares, or 0. That applies to a young session that a hardware
// pin has opened after its pairing, because anyone may have found the pin.
func (a *App) SparesOnlyUntil(ctx context.Context, s sessionstore.Session) (fact.UnixMilli, error) {
	until := a.Auth.YoungUntil(s.ID)
	if until == 0 || s.TradingAllowed {
		return 0, nil
	}
	pin := gateway.FoundPin{ID: s.Pin}
	if err := a.Barrier.Check(ctx, func(r kv.Reader) (err error) {
		pin.Pin, err = gateway.Worn(r, s.Pin)
		return err
	}); err != nil {
		return 0, rpcerr.FromRefusal(err)
	}
	origin, err := a.Origins.Find(ctx, pin)
	if err != nil || origin.Phone() || origin.PairedBy == s.ID {
		return 0, err
	}
	return until, nil
}

// Sessions describes a wearer's sessions, oldest first. asking is the caller's session, or zero.
func (a *App) Sessions(ctx context.Context, of fact.WearerID, asking fact.SessionID) (list []*gatewayv1.SessionInfo) {
	for _, s := range sessionstore.Of(a.Vault, of) {
		until, _ := a.SparesOnlyUntil(ctx, s) // it fails for a lost pin, whose session must still be listed
		list = append(list, gatewayv1.SessionInfo_builder{
			Id: s.ID.String(), Pin: s.Pin.String(), MadeMs: int64(s.Made), UsedMs: int64(s.Used), Current: s.ID == asking,
			SparesOnlyUntilMs: int64(until),
		}.Build())
	}
	return list
}
