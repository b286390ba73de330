package server

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/fact"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	deviceCodeLife   = 10 * time.Minute
	recoveryCodeLife = 3650 * 24 * time.Hour // outlasts any event, even one that is extended
	// dailyCodes is how many device and recovery codes a wearer can create in 24 hours.
	dailyCodes = 20
	// maxActivePins is the number of active pins at which a wearer's device and recovery codes stop working.
	maxActivePins = 10
)

var codeKinds = map[vault.CodeKind]gatewayv1.CodeKind{
	vault.CodeGuest:    gatewayv1.CodeKind_CODE_KIND_JOIN,
	vault.CodeDevice:   gatewayv1.CodeKind_CODE_KIND_DEVICE,
	vault.CodeRecovery: gatewayv1.CodeKind_CODE_KIND_RECOVERY,
	vault.CodePair:     gatewayv1.CodeKind_CODE_KIND_DESK,
}

// findCode looks up a code as a person typed it, and also returns its canonical text. Only unknown codes are rate limited, so
// valid codes keep working at an address where someone is guessing.
func (a *api) findCode(ctx context.Context, typed string) (string, vault.Code, error) {
	text, err := access.ParseCode(typed)
	if err != nil {
		return "", vault.Code{}, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "code: %v", err)
	}
	if v := a.sessions.vault; !v.KnowsCode(text) && v.Ready() == nil {
		guesses := a.bounds.calls.Guesses(a.bounds.who(ctx, gate.CallerOf(ctx)))
		if !guesses.Allowed() {
			return "", vault.Code{}, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
				"code: too many unknown codes from this caller: check the code and try again shortly")
		}
		guesses.Failed()
	}
	c, err := a.sessions.vault.FindCode(ctx, text)
	if err != nil {
		return "", c, codeError(err)
	}
	return text, c, nil
}

// usableCode is findCode for a code that is unspent and not expired, or that use has already spent.
func (a *api) usableCode(ctx context.Context, typed string, use vault.Use) (string, vault.Code, error) {
	text, c, err := a.findCode(ctx, typed)
	switch spent := c.Use != (vault.Use{}); {
	case err != nil:
	case spent && c.Use != use:
		err = codeError(vault.ErrOther)
	case !spent && c.Ends <= a.config.Now():
		err = codeError(vault.ErrExpired)
	}
	return text, c, err
}

// useCode spends a code of the given kind. It is idempotent for the same use.
func (a *api) useCode(ctx context.Context, typed string, kind vault.CodeKind, by vault.Spender) (vault.Code, error) {
	text, c, err := a.findCode(ctx, typed)
	if err != nil {
		return c, err
	}
	if c, err = a.sessions.vault.UseCode(ctx, text, kind, by, a.config.Now()); err != nil {
		return c, codeError(err)
	}
	return c, nil
}

// checkDailyCodes returns an error if the wearer has issued limit codes in the last 24 hours.
func (a *api) checkDailyCodes(wearer fact.WearerID, limit int) error {
	issued, since := 0, a.config.Now().Add(-24*time.Hour)
	for _, c := range a.sessions.vault.Codes(wearer) {
		if c.Kind.ByWearer() && c.Made > since {
			issued++
		}
	}
	if issued < limit {
		return nil
	}
	return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
		"code: this account has created %d codes in 24 hours: try again tomorrow, or ask the help desk", issued)
}

func tooManyDevices() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_TOO_MANY_DEVICES,
		"this account has reached the limit of %d active pins: report one lost, or ask the help desk for a recovery code", maxActivePins)
}
