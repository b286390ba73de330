package client

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// warnAfterFailures is the number of consecutive transient errors after which an outage is logged. They take a few seconds.
	warnAfterFailures = 10
	// maxProxyErrors limits the attempts of one call that fail with a possible proxy error, because a permanent fault can look the same.
	maxProxyErrors = 30
)

// transient reports whether a retry may succeed. The caller checks its own context first.
func (a *Attendee) transient(err error) bool {
	if reason := ReasonOf(err); Passes(err) || reason != gatewayv1.Reason_REASON_UNSPECIFIED {
		return Passes(err) && reason != gatewayv1.Reason_REASON_TOO_MANY_PINS
	}
	s, fromGRPC := status.FromError(err)
	if !fromGRPC || a.session.Load() == nil || a.closed.Load() { // without a session, the server may not be Pinfold
		return false
	}
	switch s.Code() { // gRPC reports these if a proxy resets the stream or sends an error page
	case codes.Unknown, codes.Canceled:
		return true
	case codes.Internal:
		return !strings.Contains(s.Message(), "grpc: error while marshaling") // for example, a name with invalid UTF-8
	}
	return false
}

// persist is like [Persist], but retries the errors that transient accepts, and logs a lasting outage. If the context ends, the error
// also describes the last failure.
func (a *Attendee) persist(ctx context.Context, call func(context.Context) error) error {
	var last error
	for failures, proxyErrors := 0, 0; ; failures++ {
		limited, cancel := context.WithTimeout(ctx, callTimeout)
		err := call(limited)
		cancel()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			break
		}
		if !Passes(err) {
			proxyErrors++
		}
		if !a.transient(err) || proxyErrors == maxProxyErrors {
			return err
		}
		last = err
		logOutage(ctx, failures+1, err)
		if !callBackoff.Wait(ctx, failures) {
			break
		}
	}
	if last != nil {
		return fmt.Errorf("%w (last failure: %w)", ctx.Err(), last)
	}
	return ctx.Err()
}

func logOutage(ctx context.Context, failures int, err error) {
	if failures == warnAfterFailures {
		slog.WarnContext(ctx, "calls to the Pinfold server keep failing; still retrying", "error", err)
	}
}
