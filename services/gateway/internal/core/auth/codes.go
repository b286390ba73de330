package auth

import (
	"context"
	"crypto/sha256"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// DeskCodeLife is the default lifetime of a code with which the help desk recovers an account.
const DeskCodeLife = time.Hour

// Codes looks up and spends one-time codes.
type Codes struct {
	vault   *vault.Vault
	callers *Callers
	now     func() fact.UnixMilli
}

// NewCodes returns the codes stored in v.
func NewCodes(v *vault.Vault, callers *Callers, now func() fact.UnixMilli) *Codes {
	return &Codes{vault: v, callers: callers, now: now}
}

// Find looks up a code as a person typed it, and also returns its canonical text. Only unknown codes are rate limited, so valid
// codes keep working at an address where someone is guessing.
func (c *Codes) Find(ctx context.Context, typed string) (string, codestore.Code, error) {
	text, err := access.ParseCode(typed)
	if err != nil {
		return "", codestore.Code{}, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "code: %v", err)
	}
	if v := c.vault; !codestore.Knows(v, text) && v.Ready() == nil {
		guesses := c.callers.Guesses(ctx)
		if !guesses.Allowed() {
			return "", codestore.Code{}, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
				"code: too many unknown codes from this caller: check the code and try again shortly")
		}
		guesses.Failed()
	}
	code, err := codestore.Find(ctx, c.vault, text)
	if err != nil {
		return "", codestore.Code{}, rpcerr.FromCode(err)
	}
	return text, code, nil
}

// FindUsable is like Find, but the code must be unspent and unexpired, or already spent for this use. It returns a
// spent or expired code along with the error.
func (c *Codes) FindUsable(ctx context.Context, typed string, use codestore.Use) (string, codestore.Code, error) {
	text, code, err := c.Find(ctx, typed)
	switch spent := code.Use != (codestore.Use{}); {
	case err != nil:
	case spent && code.Use != use:
		err = rpcerr.FromCode(vault.ErrOther)
	case code.Cancelled:
		err = rpcerr.FromCode(codestore.ErrCancelled)
	case !spent && code.Ends <= c.now():
		err = rpcerr.FromCode(codestore.ErrExpired)
	}
	return text, code, err
}

// Spend spends a code of the given kind. It is idempotent for the same use.
func (c *Codes) Spend(ctx context.Context, typed string, kind codestore.CodeKind, by codestore.Spender) (codestore.Code, error) {
	text, code, err := c.Find(ctx, typed)
	if err != nil {
		return code, err
	}
	if code.Invited || code.IsMove() {
		return code, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "code: this is an invitation or a move code: use AccountService.Redeem")
	}
	if code, err = codestore.Spend(ctx, c.vault, text, kind, by, c.now()); err != nil {
		return code, rpcerr.FromCode(err)
	}
	return code, nil
}

// CodeUse returns an ID for what a code is spent on.
func CodeUse(parts ...[]byte) codestore.Use {
	h := sha256.New()
	h.Write([]byte("PFU1"))
	for _, p := range parts {
		h.Write(p)
	}
	return codestore.Use(h.Sum(nil)[:len(codestore.Use{})])
}
