//go:build browser || firmware

package browsertest

import (
	_ "embed"
	"fmt"
	"os"
	"sync"
	"testing"

	"pinfold/internal/testkit/testseed"
)

//go:embed network.js
var networkScript string

const undisturbedVariable = "PINFOLD_TEST_UNDISTURBED"

// Undisturbed turns off response delays and forced redraws, for a test that measures time. The test cannot be parallel.
func Undisturbed(t testing.TB) { t.Setenv(undisturbedVariable, "1") }

func disturbed() bool { return os.Getenv(undisturbedVariable) == "" }

// network returns an expression for the object of network.js, which it installs if necessary.
func network(t testing.TB) string {
	seed := fmt.Sprint(testseed.Default(), " ", t.Name())
	return fmt.Sprintf("(%s)({ seed: %s, delayed: %t })", networkScript, quote(seed), disturbed())
}

// seedLoggers is the set of tests that have called logSeedOnFailure.
var seedLoggers sync.Map

func logSeedOnFailure(t testing.TB) {
	if _, known := seedLoggers.LoadOrStore(t, true); known {
		return
	}
	t.Cleanup(func() {
		seedLoggers.Delete(t)
		if t.Failed() {
			t.Logf("repeat the response delays with PINFOLD_TEST_SEED=%d", testseed.Default())
		}
	})
}

// A Hold keeps responses from the page after the server has handled their calls. It lasts until the page unloads.
type Hold struct {
	browser *Browser
	method  string
	id      int
}

// HoldNext holds the response to the next call of a method, such as "ListFriends". The method may be the end of any POST path.
func (b *Browser) HoldNext(method string) Hold {
	b.t.Helper()
	return b.hold(method, "1")
}

// HoldAll holds the responses to all further calls of a method, and the messages of its open streams.
func (b *Browser) HoldAll(method string) Hold {
	b.t.Helper()
	return b.hold(method, "Infinity")
}

func (b *Browser) hold(method, count string) Hold {
	b.t.Helper()
	h := Hold{browser: b, method: method}
	b.Eval(fmt.Sprintf("%s.hold(%s, %s)", network(b.t), quote(method), count), &h.id)
	return h
}

// Await returns once a response is held.
func (h Hold) Await() {
	h.browser.t.Helper()
	h.browser.wait("a response of "+h.method, fmt.Sprintf("testNetwork.isHeld(%d)", h.id), nil)
}

// Release ends the hold. It returns when the page has read the held responses and drawn a frame.
func (h Hold) Release() {
	h.browser.t.Helper()
	h.browser.Eval(fmt.Sprintf("testNetwork.release(%d)", h.id), nil)
}
