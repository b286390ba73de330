//go:build browser

package browser

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/testkit/eventtest"
)

// TestBoardGuestsRaces types and presses before the response to an earlier press arrives.
func TestBoardGuestsRaces(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.PublicURL = "https://pins.example.org" })
	list := eventtest.NewGuestList(t, e.Apps, nil)
	list.ImportList("*", eventtest.GuestHeader+eventtest.BenRow, eventtest.Into("Attendees", false))
	o := e.organiser("olu")
	o.opens("Guests")

	t.Log("A field is corrected during Save or Add")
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

	t.Log("An entry is edited, and then discarded, during the search for duplicates")
	o.clicks("Add a person")
	o.enters("Name", "Gus Late")
	held := o.holdAll("ListGuests")
	o.clicks("Add")
	o.enters("Name", "Ida Wells")
	held.Release()
	o.until(usable("dialog button", `e.textContent === "Add"`))
	held = o.holdAll("ListGuests")
	o.clicks("Add")
	o.clicks("Discard changes")
	held.Release()

	t.Log("A guest is selected during a bulk action")
	o.click(labelled("Select Ben"))
	o.clicks("Cancel invitations")
	held = o.holdNext("ChangeGuests")
	o.clicks("Stop the link")
	held.Await()
	o.click(labelled("Select Gus"))
	held.Release()
	o.sees("Cancelled 1")
	o.sees("1 selected")
	o.until(labelled("Select Gus") + ".checked")
	o.lacks("Ida Wells")

	t.Log("Several choices are made, and then undone, before the next preview")
	o.press("Import a list")
	o.choosesFile("#guest-file", "more.csv", "Name,Email,Works at,Seat\nAna Silva,ana@example.org,Acme,A1\n")
	o.previewsImport("1 0 0 0")
	held = o.holdAll("ImportGuests")
	o.enters("Use of Works at", "email")
	o.enters("Use of Works at", "organisation")
	o.enters("Use of Seat", "ticket")
	held.Release()
	o.press("Choices that this list remembers: 2")
	held = o.holdAll("ImportGuests")
	o.click(usable(".import-folds li:first-child button", "true"))
	o.click(usable(".import-folds li:last-child button", "true"))
	held.Release()
	o.previewsImport("1 0 0 0")
	o.lacks("Choices that this list remembers")

	t.Log("An import fails after the organiser has left it")
	held = o.holdNext("ImportGuests")
	evaluate[bool](o.window, loseImportResponse)
	o.clicks("Import")
	held.Await()
	o.opens("Guests")
	o.until(usable(".guest-sheet", "true")) // the import already had the current tab
	held.Release()
	o.sees("nobody is invited twice")
}
