// Package guestlist reads the guest list for the organiser's services. It decides which links may be mailed and printed, selects guests,
// adds the wearers who have no invitation, and deletes the codes that have been used.
package guestlist

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Options holds the dependencies of a List.
type Options struct {
	// URL is the event's public URL, with which links begin.
	URL     string
	Now     func() fact.UnixMilli
	Logger  *slog.Logger
	Barrier *commit.Barrier
	Vault   *vault.Vault
}

// List is one gateway's access to the guest list.
type List struct {
	Options
	cache cache
}

// New returns a List.
func New(o Options) *List { return &List{Options: o} }

const cleanUpInterval = 5 * time.Second

// Run deletes used and replaced codes from the vault, and erased details from the cache, until the context ends.
func (l *List) Run(ctx context.Context) error {
	var done uint64
	for failing := false; retry.Sleep(ctx, cleanUpInterval); {
		l.maintainCache(ctx)
		err := l.Vault.ReadyNow()
		if err == nil {
			done, err = gueststore.DeleteDeadLinks(ctx, l.Vault, done)
			job.Report(ctx, err)
		}
		if err != nil && !errors.Is(err, vault.ErrRetry) && !failing {
			l.Logger.Warn("deleting used invitation codes failed, retrying", "error", err)
		}
		failing = err != nil
	}
	return nil
}

// CatchUp waits until this gateway has seen every change that was confirmed before the call.
func (l *List) CatchUp(ctx context.Context) error { return Error(l.Vault.CatchUp(ctx)) }

// CheckOpen is CatchUp for a call that changes or sends links. It also fails once nobody can join.
func (l *List) CheckOpen(ctx context.Context) error {
	if err := l.CatchUp(ctx); err != nil {
		return err
	}
	return l.Barrier.Check(ctx, func(r kv.Reader) error { return invitation.CheckOpen(r, l.Now()) })
}

// CheckURL fails if the gateway cannot build links.
func (l *List) CheckURL() error {
	if l.URL != "" {
		return nil
	}
	return Refuse(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED, notice.Notice{
		Code: "no_public_url", Text: "the gateway has no public URL, so it cannot create links",
		Fixes: []notice.Fix{{Purpose: "When restarting it", Setting: "public-url", Values: []string{"URL"}}},
	})
}

// Error converts an error from the vault.
func Error(err error) error {
	if errors.Is(err, vault.ErrEnded) {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "guest list: the event is finished: start a new event")
	}
	return rpcerr.FromVault(err)
}

// BadField returns the error for a bad value. Its metadata names the field, so that a form can explain it there.
func BadField(field, format string, args ...any) error {
	return serve.ErrorTelling(map[string]string{"field": field}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
		"%s: %s", field, fmt.Sprintf(format, args...))
}

// Refuse returns an error with a notice's text. Its metadata has the notice's code.
func Refuse(code codes.Code, reason gatewayv1.Reason, n notice.Notice) error {
	return serve.ErrorTelling(map[string]string{"notice": n.Code}, code, reason, "%v", n)
}
