package desk

import (
	"context"
	"fmt"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// RegisterPins implements OperatorService.
func (h *Handler) RegisterPins(ctx context.Context, req *gatewayv1.RegisterPinsRequest) (*gatewayv1.RegisterPinsResponse, error) {
	pins := req.GetPins()
	ids := make([]fact.PinID, len(pins))
	keys := make([]fact.PublicKey, len(pins))
	for i, p := range pins {
		var err error
		if ids[i], err = fact.ParsePinID(p.GetPin()); err != nil {
			return nil, serve.Malformed(fmt.Sprintf("pins[%d]", i), err)
		}
		if n := len(p.GetPublicKey()); n != len(keys[i]) {
			return nil, serve.Malformed(fmt.Sprintf("pins[%d].public_key", i), fmt.Errorf("%d bytes: want %d", n, len(keys[i])))
		}
		keys[i] = fact.PublicKey(p.GetPublicKey())
	}
	as := fact.PinRegistered{Order: fact.Order{Operator: gate.CallerOf(ctx).Operator.Name}}
	seq, written, err := h.Roster.Write(ctx, func(r kv.Reader) ([]fact.Fact, error) {
		return gateway.Register(r, as, ids, keys)
	})
	if err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	return gatewayv1.RegisterPinsResponse_builder{Seq: uint64(seq), Registered: uint32(written)}.Build(), nil
}

const (
	// PinCodeLife is the default lifetime of a join code, which is handed out on paper.
	// A pairing code expires sooner, because it is used at the help desk.
	PinCodeLife, longestPinCode         = 24 * time.Hour, 30 * 24 * time.Hour
	pairingCodeLife, longestPairingCode = auth.DeskCodeLife, 24 * time.Hour
)

// MakePinCode implements OperatorService.
func (h *Handler) MakePinCode(ctx context.Context, req *gatewayv1.MakePinCodeRequest) (*gatewayv1.MakePinCodeResponse, error) {
	text, ends, err := h.makeCode(ctx, codestore.Code{Kind: codestore.CodeGuest}, req.GetLastsS(), PinCodeLife, longestPinCode)
	if err != nil {
		return nil, err
	}
	return gatewayv1.MakePinCodeResponse_builder{Code: text, ExpiresMs: int64(ends)}.Build(), nil
}

// MakePairingCode implements OperatorService.
func (h *Handler) MakePairingCode(ctx context.Context, req *gatewayv1.MakePairingCodeRequest) (*gatewayv1.MakePairingCodeResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, wearer) }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	text, ends, err := h.makeCode(ctx, codestore.Code{Kind: codestore.CodePair, Wearer: wearer}, req.GetLastsS(), pairingCodeLife, longestPairingCode)
	if err != nil {
		return nil, err
	}
	return gatewayv1.MakePairingCodeResponse_builder{Code: text, ExpiresMs: int64(ends)}.Build(), nil
}

// makeCode makes a one-time code in the name of the calling operator. It lasts for so many seconds, 0 = as long as usual.
func (h *Handler) makeCode(ctx context.Context, c codestore.Code, seconds int64, usual, longest time.Duration) (text string, ends fact.UnixMilli, err error) {
	if seconds < 0 || seconds > int64(longest/time.Second) {
		return "", 0, serve.Malformed("lasts_s", fmt.Errorf("%d: want 0 to %d", seconds, int64(longest/time.Second)))
	}
	lasts := time.Duration(seconds) * time.Second
	if lasts == 0 {
		lasts = usual
	}
	operator := gate.CallerOf(ctx).Operator
	c.Operator, c.Token, c.Made = operator.Name, codestore.TokenOf(operator), h.Now()
	c.Ends = c.Made.Add(lasts)
	if text, err = codestore.Create(ctx, h.Vault, c); err != nil {
		return "", 0, rpcerr.FromVault(err)
	}
	return text, c.Ends, nil
}
