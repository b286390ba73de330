package account

import (
	"context"
	"errors"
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

const (
	// Window is how long after joining an account can move.
	Window = time.Hour
	// MaxCodes is how many move codes an account can have.
	MaxCodes = 20
)

// MoveAccount implements MoveService.
func (h *Handler) MoveAccount(ctx context.Context, req *gatewayv1.MoveAccountRequest) (*gatewayv1.MoveAccountResponse, error) {
	text, err := access.ParseCode(req.GetNewCode())
	if err != nil {
		return nil, serve.Malformed("new_code", err)
	}
	_, invitation, err := h.Codes.Find(ctx, req.GetCode())
	if err != nil {
		return nil, err
	}
	state, err := h.inspect(ctx, invitation)
	if err != nil {
		return nil, err
	}
	known := codestore.Knows(h.Vault, text)
	if known {
		c, err := codestore.Find(ctx, h.Vault, text)
		if errors.Is(err, vault.ErrRetry) {
			return nil, rpcerr.FromVault(err)
		}
		if err == nil && c.IsMove() && c.Wearer == invitation.Joined && c.Use != (codestore.Use{}) { // repeated after the redemption
			return &gatewayv1.MoveAccountResponse{}, nil
		}
	}
	now := h.Now()
	switch {
	case now >= state.movableUntil:
		return nil, state.refusal(now)
	case !known && h.countCodes(invitation.Joined) >= MaxCodes:
		return nil, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
			"new_code: this account already has %d move codes: redeem one of them, or ask the help desk", MaxCodes)
	}
	err = codestore.Store(ctx, h.Vault, text, codestore.Code{
		Kind: codestore.CodePair, Wearer: invitation.Joined, Operator: invitation.Operator, Made: now, Ends: state.movableUntil,
		Move: codestore.Move{Epoch: h.Vault.Epoch}, Token: invitation.Token, Single: invitation.Single,
	}, codestore.Use{})
	if errors.Is(err, vault.ErrOther) || errors.Is(err, vault.ErrEnded) {
		return nil, serve.Malformed("new_code", errors.New("already used: generate a new one from 80 random bits"))
	}
	return &gatewayv1.MoveAccountResponse{}, rpcerr.FromVault(err)
}

func (h *Handler) countCodes(wearer fact.WearerID) (n int) {
	for _, c := range codestore.Of(h.Vault, wearer) {
		if c.IsMove() {
			n++
		}
	}
	return n
}
