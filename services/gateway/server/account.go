package server

import (
	"context"
	"fmt"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// accountService implements AccountService.
type accountService struct {
	gatewayv1.UnimplementedAccountServiceServer
	api *api
}

func newAccountService(a *api) *accountService { return &accountService{api: a} }

// InspectCode implements AccountService.
func (s *accountService) InspectCode(ctx context.Context, req *gatewayv1.InspectCodeRequest) (*gatewayv1.InspectCodeResponse, error) {
	_, code, err := s.api.usableCode(ctx, req.GetCode(), vault.Use{})
	if err != nil {
		return nil, err
	}
	t := gate.CallerOf(ctx).Token
	return gatewayv1.InspectCodeResponse_builder{Kind: codeKinds[code.Kind], Own: t != nil && t.Wearer == code.Wearer}.Build(), nil
}

// CreateCode implements AccountService.
func (s *accountService) CreateCode(ctx context.Context, req *gatewayv1.CreateCodeRequest) (*gatewayv1.CreateCodeResponse, error) {
	a, t := s.api, gate.CallerOf(ctx).Token
	code := vault.Code{Wearer: t.Wearer, Issuer: t.Pin, Made: a.config.Now()}
	var target string
	switch req.GetKind() {
	case gatewayv1.CodeKind_CODE_KIND_DEVICE:
		target, code.Kind, code.Ends, code.Session = "device", vault.CodeDevice, code.Made.Add(deviceCodeLife), t.Session
	case gatewayv1.CodeKind_CODE_KIND_RECOVERY:
		target, code.Kind, code.Ends = "recovery", vault.CodeRecovery, code.Made.Add(recoveryCodeLife)
	default:
		return nil, serve.Malformed("kind", fmt.Errorf("%v: want CODE_KIND_DEVICE or CODE_KIND_RECOVERY", req.GetKind()))
	}
	if err := a.sessions.consent(ctx, want{access.CreateCode, vault.ActCreateCode, target, []byte(target)}, req.GetConsent()); err != nil {
		return nil, err
	}
	if err := a.check(ctx, func(r kv.Reader) error {
		if code.Kind == vault.CodeDevice && len(gateway.ActivePins(r, t.Wearer)) >= maxActivePins {
			return tooManyDevices()
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if err := a.checkDailyCodes(t.Wearer, dailyCodes); err != nil {
		return nil, err
	}
	text, err := a.sessions.vault.MakeCode(ctx, code)
	if err != nil {
		return nil, vaultError(err)
	}
	return gatewayv1.CreateCodeResponse_builder{Code: text, ExpiresMs: int64(code.Ends)}.Build(), nil
}

// GetAccount implements AccountService.
func (s *accountService) GetAccount(ctx context.Context, _ *gatewayv1.GetAccountRequest) (*gatewayv1.GetAccountResponse, error) {
	a, v, wearer := s.api, s.api.sessions.vault, gate.CallerOf(ctx).Token.Wearer
	if err := a.looker.catchUp(ctx); err != nil { // another gateway may have just added a pin
		return nil, unavailable(err)
	}
	if err := v.Ready(); err != nil {
		return nil, vaultError(err)
	}
	var pins []gateway.FoundPin
	if err := a.check(ctx, func(r kv.Reader) error { pins = gateway.PinsOf(r, wearer); return nil }); err != nil {
		return nil, err
	}
	var b gatewayv1.GetAccountResponse_builder
	active := map[fact.PinID]bool{}
	for i, pin := range pins {
		o, err := a.origin(ctx, pin)
		if err != nil {
			return nil, err
		}
		active[pin.ID] = pin.Retired == 0
		b.Pins = append(b.Pins, gatewayv1.AccountPin_builder{
			Pin: pin.ID.String(), Hardware: !o.phone(), Retired: pin.Retired != 0,
			PairedMs: int64(o.pairedAt), AddedBy: o.addedBy(i == 0),
		}.Build())
	}
	for _, c := range v.Codes(wearer) {
		if c.Kind == vault.CodeRecovery && c.Use == (vault.Use{}) && !c.Revoked && active[c.Issuer] {
			b.RecoveryCodeMs = max(b.RecoveryCodeMs, int64(c.Made))
		}
	}
	return b.Build(), nil
}
