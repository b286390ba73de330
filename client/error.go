package client

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Error is why a gateway did not do a call, or did not take a statement. Every method of [Gateway], [Session]
// and [Operator] that fails at the gateway or on the way there fails with one.
type Error struct {
	// Reason is REASON_UNSPECIFIED where none was given, as when the gateway cannot be reached.
	Reason gatewayv1.Reason
	// Detail names the field, the value and the rule, for a developer to read.
	Detail string
	// Passes says that the same may succeed later. Everything can be repeated without harm.
	Passes bool
	// For is how long from now that can help, of a statement; 0 = no end is known.
	For time.Duration

	status  error             // of the call; nil = it is of a statement
	telling map[string]string // what a program needs to do better, such as the gateway's time
}

// Error returns reason and detail.
func (e *Error) Error() string {
	if e.Reason == gatewayv1.Reason_REASON_UNSPECIFIED {
		return e.Detail
	}
	return reasonName(e.Reason) + ": " + e.Detail
}

// Unwrap returns the error of gRPC if a call failed.
func (e *Error) Unwrap() error { return e.status }

// ReasonOf returns the reason of an error of this package or of a gateway's generated client, or REASON_UNSPECIFIED.
func ReasonOf(err error) gatewayv1.Reason { return asError(err).Reason }

// Passes reports whether what failed with an error of this package or of a gateway's generated client may succeed later.
func Passes(err error) bool { return asError(err).Passes }

func asError(err error) *Error {
	e := &Error{}
	_ = errors.As(callError(err), &e)
	return e
}

// Refusal returns why the gateway refused a statement, as an *[Error], or nil if the log holds it.
func Refusal(a *gatewayv1.Answer) error {
	switch a.GetStatus() {
	case gatewayv1.Status_STATUS_ACCEPTED, gatewayv1.Status_STATUS_ALREADY_ACCEPTED:
		return nil
	case gatewayv1.Status_STATUS_REFUSED:
		return &Error{
			Reason: a.GetReason(), Detail: a.GetDetail(), Passes: a.GetRetry(), For: millis(a.GetRetryForMs()),
		}
	default: // of a gateway that is younger than this program
		return &Error{Detail: fmt.Sprintf("response has unknown status %d", a.GetStatus()), Passes: true}
	}
}

// millis is a duration as a gateway tells it. One that is too long for a Duration is the longest.
func millis(n int64) time.Duration {
	const most = math.MaxInt64 / int64(time.Millisecond)
	return time.Duration(min(max(n, -most), most)) * time.Millisecond
}

// callError is a failed call's error as an *Error, or nil.
func callError(err error) error {
	if _, ok := errors.AsType[*Error](err); ok || err == nil {
		return err
	}
	s := status.Convert(err)
	e := &Error{Detail: s.Message(), status: err}
	for _, d := range s.Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok && info.GetDomain() == "pinfold" {
			e.Reason, e.telling = gatewayv1.Reason(gatewayv1.Reason_value["REASON_"+info.GetReason()]), info.GetMetadata()
		}
	}
	switch s.Code() {
	case codes.Unavailable, codes.DeadlineExceeded, codes.Aborted:
		e.Passes = true
	case codes.ResourceExhausted: // without a reason it is gRPC's own: a message that is too large stays so
		e.Passes = e.Reason != gatewayv1.Reason_REASON_UNSPECIFIED
	}
	if e.Reason != gatewayv1.Reason_REASON_UNSPECIFIED {
		e.Detail = strings.TrimPrefix(e.Detail, reasonName(e.Reason)+": ")
	}
	return e
}

func reasonName(r gatewayv1.Reason) string { return strings.TrimPrefix(r.String(), "REASON_") }

const callTimeout = 20 * time.Second

// callBackoff spaces the retries of calls and watches.
var callBackoff = retry.Backoff{First: 10 * time.Millisecond, Max: time.Second}

// Persist makes a call again and again, with jittered backoff of up to 1 s, until it succeeds, its error is none that
// passes, or the context ends. Each try is given 20 s. If failed is not nil, it is told of each error after which the call
// is made again.
func Persist(ctx context.Context, call func(context.Context) error, failed func(error)) error {
	for failures := 0; ; failures++ {
		limited, cancel := context.WithTimeout(ctx, callTimeout)
		err := call(limited)
		cancel()
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case !Passes(err):
			return err
		}
		if failed != nil {
			failed(err)
		}
		if !callBackoff.Wait(ctx, failures) {
			return ctx.Err()
		}
	}
}
