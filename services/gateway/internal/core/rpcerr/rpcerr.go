// Package rpcerr converts errors from the log, the vault and the gateway core to gRPC errors with reason codes.
package rpcerr

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// Unavailable reports err as LOG_UNAVAILABLE. It returns nil if err is nil.
func Unavailable(err error) error {
	if err == nil {
		return nil
	}
	return serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE, "%v", err)
}

// FromRefusal converts a *gateway.Refusal that applies to a whole call. It returns other errors unchanged.
func FromRefusal(err error) error {
	var r *gateway.Refusal
	if !errors.As(err, &r) {
		return err
	}
	code := codes.FailedPrecondition
	switch r.Reason {
	case gateway.Malformed, gateway.KeyMismatch, gateway.BadSignature:
		code = codes.InvalidArgument
	case gateway.RateLimited:
		code = codes.ResourceExhausted
	case gateway.PairedElsewhere:
		code = codes.AlreadyExists
	}
	return serve.Errorf(code, gatewayv1.Reason(r.Reason), "%s", r.Detail)
}

// ErrFinished is the response to [vault.ErrFinished].
var ErrFinished = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
	"the event is finished, so it no longer stores names, cards or notes: start a new event")

// FromVault converts an error from a vault operation. It returns unknown errors unchanged.
func FromVault(err error) error {
	switch {
	case errors.Is(err, vault.ErrFinished):
		return ErrFinished
	case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_SESSION_ENDED, "session: ended: open a new session with a pin")
	case errors.Is(err, vault.ErrOther):
		return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "session: already opened by another app")
	case errors.Is(err, sessionstore.ErrReplayed):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "renewal: already used: sign a new renewal")
	case errors.Is(err, sessionstore.ErrTooOften):
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED, "renewal: %v", sessionstore.ErrTooOften)
	case errors.Is(err, vault.ErrRetry):
		return Unavailable(err)
	}
	return err
}

// FromCode converts an error from a vault operation on a one-time code.
func FromCode(err error) error {
	if errors.Is(err, codestore.ErrCancelled) {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_INVITATION_CANCELLED,
			"code: this invitation is cancelled: if the ticket is valid, ask the organiser or the help desk")
	}
	for _, spent := range []error{vault.ErrEnded, vault.ErrOther, codestore.ErrExpired, codestore.ErrNoCode, vault.ErrNone, vault.ErrNotThere} {
		if errors.Is(err, spent) {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT,
				"code: unknown, already used or expired: ask for a new code")
		}
	}
	if errors.Is(err, vault.ErrRetry) || errors.Is(err, vault.ErrFinished) {
		return FromVault(err)
	}
	return fmt.Errorf("code: %w", err)
}

// FromLogRead converts an error from reading facts from the log. It returns unknown errors unchanged.
func FromLogRead(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, eventlog.ErrUnreachable):
		return Unavailable(err)
	}
	return err
}

// FromOtherWearer converts the error of a write that concerns another wearer than the caller.
func FromOtherWearer(err error) error {
	if errors.Is(err, vault.ErrEnded) {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_RETIRED_PIN, "wearer: erased, or the event is finished")
	}
	return FromVault(err)
}
