//go:build browser

package browser

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/testkit/eventtest"
)

// TestBoardGuestsTypingDuringSave corrects a field before the response to Save or Add arrives.
func TestBoardGuestsTypingDuringSave(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.PublicURL = "https://pins.example.org" })
	list := eventtest.NewGuestList(t, e.Apps, nil)
	list.ImportList("*", eventtest.GuestHeader+eventtest.BenRow, eventtest.Into("Attendees", false))
	o := e.organiser("olu")
	o.opens("Guests")

	for _, c := range []struct{ open, submit, method, sent, rest string }{
		{open: "Ben Okri", submit: "Save", method: "EditGuest", sent: "Ben Oka", rest: "for"},
		{open: "Add a person", submit: "Add", method: "AddGuest", sent: "Gus La", rest: "te"},
	} {
		o.clicks(c.open)
		o.enters("Name", c.sent)
		held := o.holdNext(c.method)
		o.clicks(c.submit)
		held.Await()
		o.click(labelled("Name"))
		o.keys(c.rest)
		held.Release()
		o.until(`!document.querySelector("dialog [aria-disabled=true]")`)
		want := c.sent + c.rest
		if got := evaluate[string](o.window, `document.activeElement.value ?? ""`); got != want {
			t.Fatalf("after %s: got %q in the focused field, want %q", c.submit, got, want)
		}
		o.clicks("Save")
		o.until(`!document.querySelector("dialog")`)
		o.sees(want)
	}
	o.sees("1–2 of 2")
}
