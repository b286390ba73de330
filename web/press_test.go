//go:build browser

package web_test

import (
	"testing"

	"pinfold/internal/testkit/browsertest"
)

func TestPress(t *testing.T) {
	t.Parallel()
	const control = `document.querySelector("button")`
	b := browsertest.Start(t, browsertest.Chromium)
	b.Open(startPages(t, nil) + "/blank")
	call := func(function string, args ...any) { b.Eval(script(t, "press.js", function, args...), nil) }
	change := func(name string, value any) { call("change", map[string]any{name: value}) }
	want := func(situation, accepted string) {
		t.Helper()
		var got string
		if b.Eval(script(t, "press.js", "takeAccepted"), &got); got != accepted {
			t.Errorf("%s: accepted %q, want %q", situation, got, accepted)
		}
		call("runTimers")
	}

	call("start")
	at := b.Locate(control)
	b.ClickAt(at)
	want("a click on a new control", "")
	b.ClickAt(at)
	want("a click on a settled control", "Ana")

	change("name", "Ben")
	b.ClickAt(at)
	b.KeysNow("\r")
	want("a click and a key after the subject has changed", "")

	change("top", 20)
	b.ClickAt(at)
	want("a click after a move", "")
	change("top", 0)
	b.KeysNow("\r")
	want("a key after a move", "Ben")

	change("covered", true)
	change("covered", false)
	b.ClickAt(at)
	want("a click on a control that was just uncovered", "")

	b.PressDown(control)
	change("name", "Cleo")
	b.ReleaseAt(at)
	want("a change during a short press", "Ben")

	b.PressDown(control)
	change("name", "Dev")
	call("runTimers") // draws the change
	call("runTimers") // lets the control settle
	b.ReleaseAt(at)
	want("a change during a long press", "")

	b.PressDown(control)
	change("top", 20)
	call("runTimers")
	b.ReleaseAt(at)
	want("a move under the finger", "Dev")

	b.PressDown(control)
	change("covered", true)
	call("runTimers")
	b.ReleaseAt(at)
	want("a banner that appears during a press", "Dev")
}
