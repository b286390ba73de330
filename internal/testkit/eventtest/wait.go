package eventtest

import (
	"errors"
	"testing"
	"time"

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
