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

// Error describes a failed gateway call or a refused statement. Methods of [Gateway], [Session] and [Operator] return an *Error if the
// gateway rejects the call or cannot be reached.
type Error struct {
	// Reason is the gateway's reason code. It is REASON_UNSPECIFIED if there is none, for example if the gateway is unreachable.
	Reason gatewayv1.Reason
	// Detail is a message for developers. For invalid input, it names the field, the value and the rule that was broken.
	Detail string
	// Passes reports whether the error is transient, so that the same call or statement may succeed later. Retrying is always safe.
	Passes bool
	// For is the retry period for a refused statement: the gateway may still accept the statement if it is delivered again within this
	// time. For is 0 if no limit is known.
	For time.Duration

	status  error             // of the call; nil = it is of a statement
	telling map[string]string // what a program needs to do better, such as the gateway's time
}

// Error returns the reason code, if there is one, followed by the detail.
func (e *Error) Error() string {
	if e.Reason == gatewayv1.Reason_REASON_UNSPECIFIED {
		return e.Detail
	}
	return reasonName(e.Reason) + ": " + e.Detail
}

// Unwrap returns the underlying gRPC error of a failed call. It returns nil if there is none, as for a refused statement.
func (e *Error) Unwrap() error { return e.status }

// ReasonOf returns the reason code of an error from this package or from a generated gateway client. It returns REASON_UNSPECIFIED if err
// is nil or has no reason code.
func ReasonOf(err error) gatewayv1.Reason { return asError(err).Reason }

// Passes reports whether err is transient, so that a retry may succeed. It accepts errors from this package and from generated gateway
// clients. It returns false for nil.
func Passes(err error) bool { return asError(err).Passes }

func asError(err error) *Error {
	e := &Error{}
	_ = errors.As(callError(err), &e)
	return e
}

// Refusal converts one statement's result from [Session.Deliver] into an error. It returns nil if the statement is in the log. Otherwise it
// returns an [*Error] that describes why the gateway did not accept the statement.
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

// Persist runs the given function and retries it after each transient error (see [Passes]). Persist returns nil on success, or the first
// error that is not transient. If ctx is done first, Persist returns ctx.Err().
//
// Each attempt has a 20 s timeout. Attempts are separated by a jittered backoff of up to 1 s. The optional callback "failed" receives each
// error that leads to a retry.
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
