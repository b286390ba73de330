package eventtest

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/serve"
)

// Timeout limits every wait. It only decides how soon a hung test fails.
const Timeout = 5 * time.Minute

// Await polls until the condition is true, and fails the test after Timeout.
func Await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	end := time.After(Timeout)
	for delay := time.Millisecond; !holds(); delay = min(2*delay, 50*time.Millisecond) {
		select {
		case <-time.After(delay):
		case <-end:
			t.Fatalf("waited %v for %s", Timeout, what)
		}
	}
}

// WantRefused checks that a call failed with this status code and reason.
func WantRefused(t *testing.T, what string, err error, code codes.Code, reason string) {
	t.Helper()
	if e := (*client.Error)(nil); errors.As(err, &e) && e.Unwrap() != nil {
		err = e.Unwrap()
	}
	if status.Code(err) != code || serve.Reason(err) != reason {
		t.Errorf("%s: got %v with the reason %q, want %v with %q", what, err, serve.Reason(err), code, reason)
	}
}

// NoError fails the test on an error.
func NoError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// WantReason checks that a call of the client failed for this reason.
func WantReason(t *testing.T, what string, err error, reason string) {
	t.Helper()
	if client.ReasonOf(err).String() != "REASON_"+reason {
		t.Errorf("%s: got %v, want %s", what, err, reason)
	}
}

// WantField checks that an error names this field of the request.
func WantField(t *testing.T, err error, field string) {
	t.Helper()
	for _, d := range status.Convert(err).Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok && info.GetMetadata()["field"] == field {
			return
		}
	}
	t.Errorf("got %v, want an error of the field %s", err, field)
}
