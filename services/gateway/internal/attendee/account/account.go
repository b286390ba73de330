// Package account serves joining, pairing, sessions, recovery and sensitive account actions (acts).
//
// An action is delayed if it comes from a young session. A session is young if it is less than a day old and the wearer also has an older
// session. The delay lasts until the young session is a day old. Until then, the wearer can cancel the action from the older session.
//
// The invitation that created a new account can move it to another browser. [Handler.MoveAccount] creates a one-time code, which that
// browser then redeems.
package account

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Handler implements AccountService, MoveService, GetMyInvitation, and the session and action calls of GatewayService.
type Handler struct {
	gatewayv1.UnsafeAccountServiceServer
	gatewayv1.UnsafeMoveServiceServer
	*core.App
}

// InspectCode implements AccountService.
func (h *Handler) InspectCode(ctx context.Context, req *gatewayv1.InspectCodeRequest) (*gatewayv1.InspectCodeResponse, error) {
	if h.Poster.Recognises(req.GetCode()) {
		if _, err := h.Poster.Admit(ctx, req.GetCode(), fact.PinID{}); err != nil {
			return nil, err
		}
		return gatewayv1.InspectCodeResponse_builder{Kind: gatewayv1.CodeKind_CODE_KIND_JOIN, Poster: true}.Build(), nil
	}
	_, code, err := h.Codes.FindUsable(ctx, req.GetCode(), codestore.Use{})
	if err != nil {
		return nil, h.explainSpent(ctx, code, err)
	}
	t := gate.CallerOf(ctx).Token
	b := gatewayv1.InspectCodeResponse_builder{Kind: codeKinds[code.Kind], Own: t != nil && t.Wearer == code.Wearer, Emailed: code.IsEmailed()}
	if code.Invited {
		if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return h.checkInvitationOpen(r, code) }); err != nil {
			return nil, err
		}
		attendee, err := invitation.Attendee(ctx, h.Vault, code.Invitation)
		if err != nil {
			return nil, err
		}
		b.Invited, b.InvitedName = attendee != nil, attendee.GetName()
		b.Movable = code.Movable && code.Invitation != vault.InvitationID{}
	}
	return b.Build(), nil
}

// checkInvitationOpen refuses an unspent invitation code once the Games have closed.
func (h *Handler) checkInvitationOpen(r kv.Reader, code codestore.Code) error {
	if code.Use != (codestore.Use{}) {
		return nil
	}
	return invitation.CheckOpen(r, h.Now())
}

// CreateCode implements AccountService.
func (h *Handler) CreateCode(ctx context.Context, req *gatewayv1.CreateCodeRequest) (*gatewayv1.CreateCodeResponse, error) {
	t := gate.CallerOf(ctx).Token
	code := codestore.Code{Wearer: t.Wearer, Issuer: t.Pin, Made: h.Now()}
	var target string
	switch req.GetKind() {
	case gatewayv1.CodeKind_CODE_KIND_DEVICE:
		target, code.Kind, code.Ends, code.Session = "device", codestore.CodeDevice, code.Made.Add(DeviceCodeLife), t.Session
	case gatewayv1.CodeKind_CODE_KIND_RECOVERY:
		target, code.Kind, code.Ends = "recovery", codestore.CodeRecovery, code.Made.Add(recoveryCodeLife)
	default:
		return nil, serve.Malformed("kind", fmt.Errorf("%v: want CODE_KIND_DEVICE or CODE_KIND_RECOVERY", req.GetKind()))
	}
	action := auth.Action{Act: access.CreateCode, Kind: actstore.ActCreateCode, Text: target, Target: []byte(target)}
	if err := h.Auth.Consent(ctx, action, req.GetConsent()); err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		if code.Kind == codestore.CodeDevice && len(gateway.ActivePins(r, t.Wearer)) >= MaxActivePins {
			return tooManyDevices()
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if err := h.checkDailyCodes(t.Wearer, DailyCodes); err != nil {
		return nil, err
	}
	text, err := codestore.Create(ctx, h.Vault, code)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return gatewayv1.CreateCodeResponse_builder{Code: text, ExpiresMs: int64(code.Ends)}.Build(), nil
}

// GetAccount implements AccountService.
func (h *Handler) GetAccount(ctx context.Context, _ *gatewayv1.GetAccountRequest) (*gatewayv1.GetAccountResponse, error) {
	v, wearer := h.Vault, gate.CallerOf(ctx).Token.Wearer
	if err := h.Barrier.CatchUp(ctx); err != nil { // another gateway may have just added a pin
		return nil, rpcerr.Unavailable(err)
	}
	if err := v.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	var pins []gateway.FoundPin
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { pins = gateway.PinsOf(r, wearer); return nil }); err != nil {
		return nil, err
	}
	var b gatewayv1.GetAccountResponse_builder
	active, codes := map[fact.PinID]bool{}, codestore.Of(v, wearer)
	for i, pin := range pins {
		o, err := h.Origins.Find(ctx, pin)
		if err != nil {
			return nil, err
		}
		active[pin.ID] = pin.Retired == 0
		b.Pins = append(b.Pins, gatewayv1.AccountPin_builder{
			Pin: pin.ID.String(), Hardware: !o.Phone(), Retired: pin.Retired != 0,
			PairedMs: int64(o.PairedAt), AddedBy: o.AddedBy(i == 0), Moved: o.Moved(),
			Emailed: slices.ContainsFunc(codes, func(c codestore.Code) bool { return c.IsEmailed() && c.Spender == pin.ID }),
		}.Build())
	}
	for _, c := range codes {
		if c.Kind == codestore.CodeRecovery && c.Use == (codestore.Use{}) && !c.Revoked && active[c.Issuer] {
			b.RecoveryCodeMs = max(b.RecoveryCodeMs, int64(c.Made))
		}
	}
	return b.Build(), nil
}

// GetMyInvitation implements InvitationService.
func (h *Handler) GetMyInvitation(ctx context.Context, _ *gatewayv1.GetMyInvitationRequest) (*gatewayv1.GetMyInvitationResponse, error) {
	wearer := gate.CallerOf(ctx).Token.Wearer
	// The claim precedes the caller's session in the vault, so a gateway that knows the session knows the claim.
	if _, err := sessionstore.Find(ctx, h.Vault, gate.CallerOf(ctx).Token.Session); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	i, err := invitationstore.Of(h.Vault, wearer)
	if errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	return gatewayv1.GetMyInvitationResponse_builder{Attendee: invitation.AttendeeOf(i)}.Build(), nil
}
