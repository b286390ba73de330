//go:build browser

package browser

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// TestBoardUndo undoes a wrong import of the whole list, and deletes guests.
func TestBoardUndo(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.PublicURL = "https://pins.example.org" })
	list, api := eventtest.NewGuestList(t, e.Apps, nil), harness.CodeEvent{Fixture: e.Fixture, T: t}
	list.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow, eventtest.Into("Attendees", false))
	list.ImportList("*", eventtest.GuestHeader+"101,2,Ben Okri,wrong@example.org,Attending\n"+eventtest.GuestRows(3), eventtest.Into("Attendees", true))
	api.RedeemOnNewPhone(list.Guest("guest000").GetLink())

	o := e.organiser("olu")
	o.opens("Guests")
	o.sees("Cancelled 2")
	o.clicks("Undo import")
	for _, text := range []string{"has not mailed anyone", "1 guest gets a new link", "2 guests whom it added are deleted", "3 earlier guests", "1 guest has joined"} {
		o.sees(text)
	}
	o.checkPage("undo-confirm")
	o.clicks("Undo the import")
	o.sees("The import is undone. 2 guests were deleted.")
	o.sees("1–4 of 4")
	o.checkPage("undo-done")
	list.WantStates("Ana ready, Ben ready, Cleo ready, Guest000 joined")

	o.clicks("Ben Okri")
	o.clicks("Delete guest")
	o.sees("Delete Ben Okri?")
	o.clicks("Delete for good")
	o.sees("1–3 of 3")
	o.click(labelled("Select this page"))
	o.clicks("Delete guests")
	o.sees("Delete 2 guests?")
	o.clicks("Delete for good")
	o.sees("2 guests were deleted. 1 guest has joined, and stays.")
	o.sees("1–1 of 1")
}
