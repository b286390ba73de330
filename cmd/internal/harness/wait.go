package harness

import (
	"testing"
	"time"
)

// Timeout limits every wait. It only decides how soon a hung test fails.
const Timeout = 5 * time.Minute

// PollInterval is how often a test checks a condition that has no notification.
const PollInterval = 20 * time.Millisecond

// Await polls until the condition is true, and fails the test after Timeout.
func Await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	end := time.After(Timeout)
	for !holds() {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-end:
			t.Fatalf("waited %v for %s", Timeout, what)
		}
	}
}
