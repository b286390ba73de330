//go:build browser

package browser

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// guests returns an Eventbrite export with a column that is not detected.
func guests(n int, notes string) string {
	var b strings.Builder
	b.WriteString("\ufeffOrder #,First Name,Last Name,Email,Works at,Attendee Status,Notes\r\n")
	for k := range n {
		fmt.Fprintf(&b, "%d,Zoë,Guest %[2]d,guest%[2]d@example.org,Harbour Trust,Attending,%s\r\n", 1000+k, k, notes)
	}
	return b.String()
}

// previewsImport waits for the numbers of an import's preview.
func (o officer) previewsImport(numbers string) {
	o.Helper()
	o.until(fmt.Sprintf(`%s && [...document.querySelectorAll(".import .tiles strong")].map(e => e.textContent).join(" ") === %q`,
		usable(".import-decision .act", "true"), numbers))
}

// filtersGuests presses a filter once it has the count, and waits for its rows.
func (o officer) filtersGuests(label string) {
	o.Helper()
	o.clicks(label)
	o.until(fmt.Sprintf(`document.querySelector(".guest-sheet:not([aria-busy])") && document.querySelector(".filter-chips [aria-pressed=true]").textContent === %q`, label))
}

// loseImportResponse lets the gateway apply the next import, and loses its response.
const loseImportResponse = `(real => !!(window.fetch = async (url, options) => {
	const response = await real(url, options);
	if (!url.endsWith("/ImportGuests")) return response;
	window.fetch = real;
	throw new TypeError("lost");
}))(fetch)`

// TestBoardGuests imports, corrects, syncs and prints a guest list, while a second organiser changes it too.
func TestBoardGuests(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.PublicURL = "https://pins.example.org" })
	o, other, api := e.organiser("olu"), e.Organiser(t), harness.CodeEvent{Fixture: e.Fixture, T: t}
	find := func(query string) *gatewayv1.Guest {
		t.Helper()
		r, err := other.GuestPage(t.Context(), gatewayv1.ListGuestsRequest_builder{Selection: gatewayv1.GuestSelection_builder{Query: query}.Build()}.Build())
		if err != nil || r.GetTotal() != 1 {
			t.Fatalf("%s: got %v, %v", query, r, err)
		}
		return r.GetGuests()[0]
	}
	edit := func(query string, d attendees.Details) {
		t.Helper()
		_, err := other.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{Id: find(query).GetId(), Attendee: d.Proto()}.Build())
		api.Must(err)
	}
	o.opens("Print")
	o.sees("no guests to print")
	o.checkPage("print-empty")
	o.opens("Guests")
	o.sees("No guests yet")
	o.checkPage("guests-empty")

	t.Log("The first import needs a column and a decision, and loses its response")
	o.press("Import your first list")
	o.choosesFile("#guest-file", "essay.csv", "Name\n"+strings.Repeat("x", 2<<20))
	o.sees("Delete the long texts")
	o.choosesFile("#guest-file", "talks.csv", "Who,Where,Why\nAna,Lima,talk\n")
	o.sees("Choose that column in the table")
	o.checkPage("guests-import-unknown")
	o.enters("Use of Column 1", "name")
	o.previewsImport("2 0 0 0")
	o.clicks("It is a heading")
	o.previewsImport("1 0 0 0")
	const people = "1,Ana,Silva,ana@example.org,Acme,Attending,\r\n2,Ben,Okafor,ben@example.org,Northwind,Attending,\r\n" +
		"3,Chloé,Martin,chloe@example.org,Acme,Attending,\r\n4,Dev,Patel,,Lumen,Attending,\r\n5,Eva,Novak,eva@example.org,Lumen,Attending,\r\n"
	list := guests(50, "") + people + "6,Fay,Frozen,fay@example.org,Acme,Frozen,\r\n"
	o.choosesFile("#guest-file", "attendees.csv", list)
	o.previewsImport("56 0 0 0")
	o.sees("Are these people coming?")
	o.clicks("Skip rows with “Frozen” in “Attendee Status”")
	o.previewsImport("55 0 0 1")
	o.until(`document.querySelector(".import-sample .skipped")?.innerText.includes("Attendee Status: Frozen") && !document.querySelector(".import-question")`)
	o.checkPage("guests-import")
	o.enters("Use of Works at", "organisation")
	o.sees("Choices that this list remembers: 2")
	o.previewsImport("55 0 0 1")
	evaluate[bool](o.window, loseImportResponse)
	o.clicks("Import")
	o.sees("nobody is invited twice")
	o.clicks("Import")
	o.sees("Imported into Attendees")
	o.sees("1–50 of 55")
	o.clicks("Next")
	o.sees("51–55 of 55")
	o.clicks("Dismiss")

	t.Log("One person is added, and another is edited by two organisers")
	o.clicks("Add a person")
	o.enters("Name", "silva, ana")
	o.clicks("Add")
	o.sees("An invitation has the same name or address")
	o.checkPage("guests-existing")
	o.click(usable(".same-person button", `e.innerText.includes("ana@example.org")`))
	o.sees("Copy link")
	o.clicks("Close")
	o.clicks("Add a person")
	o.enters("Name", "Gus Late")
	o.enters("Email", "gus at example.org")
	o.clicks("Add")
	o.explains("Email", "not an email address")
	o.enters("Email", " gus@example.org ")
	o.clicks("Add")
	o.enters("Search", "okafor")
	o.sees("1–1 of 1")
	o.clicks("Ben Okafor")
	o.enters("Name", "Benjamin Okafor")
	o.click(usable("dialog a", `e.hash.startsWith("#mail")`))
	o.sees("Save or discard your changes first.")
	edit("okafor", attendees.Details{Name: "Ben Okafor", Email: "ben@example.org", Organisation: "Southwind", Ticket: "2"})
	o.clicks("Save")
	o.sees("they saved “Southwind”")
	o.checkPage("guests-edit")
	o.clicks("Save")
	o.until(`!document.querySelector("dialog")`)
	if got := find("benjamin").GetAttendee().GetOrganisation(); got != "Southwind" {
		t.Errorf("got the organisation %q, want the other organiser's", got)
	}
	o.enters("Search", "")

	t.Log("A dropped export is outdated by an edit, and then synced")
	api.RedeemOnNewPhone(find("silva").GetLink())
	o.press("Import a list")
	later := strings.NewReplacer("Lumen,Attending,\r\n6", "Lumen,Refunded,\r\n6", "Chloé", "Chloe").Replace(list)
	o.driver().DropFile(usable(".drop", "true"), "dropped.csv", later)
	o.previewsImport("0 1 0 2")
	o.click(labelled("This file is the whole list"))
	o.previewsImport("0 1 1 2")
	edit("gus", attendees.Details{Name: "Gus Late", Email: "gus@example.org", Organisation: "Acme"})
	o.clicks("Import")
	o.clicks("Import and stop the links")
	o.sees("Check the new preview")
	o.checkPage("guests-sync")
	o.clicks("Import")
	o.clicks("Import and stop the links")
	o.clicks("Dismiss")

	t.Log("The filters, and actions on a selection")
	e.invite(gatewayv1.Attendee_builder{Name: "Hana Walk-in"})
	o.filtersGuests("Problems 1")
	o.filtersGuests("All 57")
	o.enters("Search", "n")
	o.sees("1–6 of 6")
	o.click(labelled("Select Benjamin"))
	o.click(labelled("Select Hana"))
	o.sees("2 selected")
	o.checkPage("guests")
	o.clicks("New links")
	o.clicks("Replace the link")
	o.sees("Problems 0")
	o.enters("Search", "")
	o.filtersGuests("Not joined 55")
	o.click(labelled("Select this page"))
	o.clicks("Select all 55 matching")
	o.clicks("Cancel invitations")
	o.clicks("Stop the link")
	o.sees("No guests match")
	o.filtersGuests("Cancelled 56")
	o.click(labelled("Select this page"))
	o.clicks("Select all 56 matching")
	o.clicks("Reinstate")
	o.clicks("Make the link work again")
	o.filtersGuests("All 57")
	if table := o.downloads(t, "Export", "guests.csv"); strings.Count(table, "\n") != 1+57 {
		t.Errorf("got the export %s", table)
	}

	t.Log("Printing a selection, and then everyone")
	o.click(labelled("Select Ana"))
	o.click(labelled("Select Gus"))
	o.click(usable(".bulk a", `e.textContent === "Print"`))
	o.sees("Guests included: 1")
	o.sees("Joined: 1")
	o.until(`document.querySelector(".print-sample img").naturalWidth`)
	o.checkPage("print")
	_, code, _ := strings.Cut(find("gus").GetLink(), "#pin=")
	if slips := o.downloads(t, "Download slips", "slips-letter.html"); strings.Count(slips, "<article>") != 1 || !strings.Contains(slips, groupedID(code)) {
		t.Errorf("got the slips %s", slips)
	}
	o.enters("For whom", "{}")
	o.click(labelled("Name badges"))
	o.enters("Paper", "a4")
	o.sees("Guests included: 57")
	o.sees("van der Berg is under B")
	o.until(usable("#print .act:enabled", "true"))
	if badges := o.downloads(t, "Download badges", "badges-a4.html"); !regexp.MustCompile(`(?s)Martin.*Okafor.*Silva`).MatchString(badges) {
		t.Error("the badges are not ordered by surname")
	}
	o.savePage("print-badges")

	t.Log("Anonymous invitations, deleting their list, and the help desk")
	o.opens("Guests")
	o.press("Import a list")
	o.enters("Import into", "")
	o.enters("Name of the list", "Door")
	o.press("Invitations without names")
	o.enters("How many", "3")
	o.clicks("Preview")
	o.previewsImport("3")
	o.clicks("Import")
	o.sees("Imported into Door")
	o.until(`document.querySelector(".guest-filters option[value=Door]")`)
	o.enters("List", "Door")
	o.sees("1–3 of 3")
	o.clicks("Delete this list")
	o.clicks("Delete the list")
	o.filtersGuests("Joined 1")
	o.clicks("Ana Silva")
	o.enters("Name", "Ana da Silva")
	o.checkPage("guests-joined")
	o.clicks("Save")
	o.clicks("Ana da Silva")
	o.clicks("Open at the help desk")
	o.until(usable("#desk", `e.innerText.includes("Ana da Silva") && e.innerText.includes("ana@example.org")`))

	t.Log("A closed event can still be read")
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", e.At.Gateway, "--token", harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), e.OperatorToken(t, "direct", "support", "audit")))
	o.opens("Guests")
	o.sees("The event is closed")
	o.sees("1–50 of 60")
	o.until(`!` + usable("#guests button", `e.textContent === "Add a person"`))
}
