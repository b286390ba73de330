package client

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// ParseCode extracts a one-time code from typed text or a link that ends in #pin=CODE. It ignores case, spaces and hyphens. Gateways parse
// codes in the same way, so you can also pass unparsed text to any method that takes a code.
func ParseCode(text string) (string, error) { return access.ParseCode(text) }

// ParseSupportID parses a pin id as a person might type it at the help desk. Unlike [ParsePinID], it accepts upper-case hex digits and
// groups that are separated by hyphens, spaces or colons.
func ParseSupportID(text string) (PinID, error) { return access.ParseSupportID(text) }

// NewRecoveryCode generates a random code for [Redemption.NextCode]. When [Gateway.Redeem] uses up a recovery code, NextCode becomes the
// wearer's new recovery code.
func NewRecoveryCode() string { return NewCode() }

// InspectCode returns the kind of a one-time code without using the code up. It fails with reason CODE_SPENT if the code is unknown, used,
// expired or revoked.
func (g *Gateway) InspectCode(ctx context.Context, code string) (gatewayv1.CodeKind, error) {
	r, err := inspectCode(ctx, g.conn, code)
	return r.GetKind(), err
}

// InspectCode returns the kind of a one-time code without using the code up, like [Gateway.InspectCode]. The result "own" reports whether
// the code belongs to this session's wearer.
func (s *Session) InspectCode(ctx context.Context, code string) (kind gatewayv1.CodeKind, own bool, err error) {
	r, err := inspectCode(ctx, s, code)
	return r.GetKind(), r.GetOwn(), err
}

func inspectCode(ctx context.Context, conn grpc.ClientConnInterface, code string) (*gatewayv1.InspectCodeResponse, error) {
	r, err := gatewayv1.NewAccountServiceClient(conn).InspectCode(ctx, gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
	return r, callError(err)
}

// Redemption holds the arguments of [Gateway.Redeem]: a new phone pin and the one-time code that pairs it with a wearer. Save the pin's key
// and the NextCode field to disk before calling Redeem, so that an interrupted call can be repeated with the same values.
type Redemption struct {
	// Code is a join, device, recovery or desk code.
	Code string
	// Key is the new pin's public key.
	Key PublicKey
	// Prove signs a challenge with the pin's private key.
	Prove func(Challenge) Signed
	// NextCode is optional. If Code is a recovery code, NextCode replaces it as the wearer's recovery code. Generate NextCode with
	// [NewRecoveryCode].
	NextCode string
}

// Redeem uses a one-time code to register and pair a new phone pin, and opens a session for that pin. If the pin is already paired, Redeem
// only opens a session and leaves the code unused. Redeem is idempotent: use [Persist] to retry after transient errors.
func (g *Gateway) Redeem(ctx context.Context, app *App, r Redemption) (*Session, error) {
	s, err := g.redeem(ctx, app, r)
	if ReasonOf(err) == gatewayv1.Reason_REASON_PAIRED_ELSEWHERE {
		s, err = g.reopen(ctx, app, r)
	}
	if e, ok := errors.AsType[*Error](err); ok && e.Reason == gatewayv1.Reason_REASON_CHALLENGE_EXPIRED {
		e.Passes = true // the next call gets a new challenge
	}
	return s, err
}

func (g *Gateway) redeem(ctx context.Context, app *App, r Redemption) (*Session, error) {
	accounts := gatewayv1.NewAccountServiceClient(g.conn)
	response, err := accounts.BeginRedemption(ctx, gatewayv1.BeginRedemptionRequest_builder{
		Code: r.Code, PublicKey: r.Key[:], AppKey: app.signer.JWK(),
	}.Build())
	begun, err := begunOf(response, true, err)
	if err != nil {
		return nil, err
	}
	return g.open(app, begun, r.Prove(begun.Challenge), func(proof *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
		return accounts.Redeem(ctx, gatewayv1.RedeemRequest_builder{Code: r.Code, PublicKey: r.Key[:], Proof: proof, NextCode: r.NextCode}.Build())
	})
}

func (g *Gateway) reopen(ctx context.Context, app *App, r Redemption) (*Session, error) {
	response, err := g.gateway.BeginSession(ctx, gatewayv1.BeginSessionRequest_builder{Pin: r.Key.PinID().String(), AppKey: app.signer.JWK()}.Build())
	begun, err := begunOf(response, false, err)
	if err != nil {
		return nil, err
	}
	return g.Open(ctx, app, begun, r.Prove(begun.Challenge))
}

// DeviceCode creates a one-time code that adds another phone pin to the wearer's account. It returns the code and its expiry time. In a
// young session, it fails with reason YOUNG_SESSION: call again at the time that [WaitOf] returns.
func (s *Session) DeviceCode(ctx context.Context) (code string, expires time.Time, err error) {
	r, err := s.createCode(ctx, gatewayv1.CodeKind_CODE_KIND_DEVICE, "device")
	if err != nil {
		return "", time.Time{}, err
	}
	return r.GetCode(), time.UnixMilli(r.GetExpiresMs()), nil
}

// RecoveryCode creates a code that the wearer saves in order to regain the account from another phone. It revokes the wearer's previous
// recovery code. The new code is valid for the whole event, but stops working if the pin that opened this session is retired. In a young
// session, the call fails with reason YOUNG_SESSION: call again at the time that [WaitOf] returns.
func (s *Session) RecoveryCode(ctx context.Context) (string, error) {
	r, err := s.createCode(ctx, gatewayv1.CodeKind_CODE_KIND_RECOVERY, "recovery")
	return r.GetCode(), err
}

func (s *Session) createCode(ctx context.Context, kind gatewayv1.CodeKind, target string) (r *gatewayv1.CreateCodeResponse, err error) {
	err = s.consent(access.CreateCode, target, func(consent string) (err error) {
		r, err = gatewayv1.NewAccountServiceClient(s).CreateCode(ctx, gatewayv1.CreateCodeRequest_builder{Kind: kind, Consent: consent}.Build())
		return err
	})
	return r, err
}

// Account returns the wearer's pins, how each was added, and whether a recovery code exists.
func (s *Session) Account(ctx context.Context) (*gatewayv1.GetAccountResponse, error) {
	r, err := gatewayv1.NewAccountServiceClient(s).GetAccount(ctx, &gatewayv1.GetAccountRequest{})
	return r, callError(err)
}
