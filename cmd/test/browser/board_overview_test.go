//go:build browser

package browser

import (
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestBoardOverviewAndResults follows an event from before its opening to its finish.
func TestBoardOverviewAndResults(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.GuestPins = 5 })
	phones, director, importer := &harness.CodeEvent{Fixture: e.Fixture, T: t}, e.OperatorWith(t, "direct"), e.Organiser(t)
	schedule := func(opens, closes time.Duration) {
		t.Helper()
		current, err := director.Rules(t.Context())
		phones.Must(err)
		r := current.GetRules()
		r.SetOpensMs(current.GetTimeMs() + opens.Milliseconds())
		r.SetClosesMs(current.GetTimeMs() + closes.Milliseconds())
		r.SetUploadGraceMs(0)
		_, err = director.AdoptRules(t.Context(), r, current.GetSeq())
		phones.Must(err)
	}
	join := func(link, name string) *harness.Person {
		p := &phones.RedeemOnNewPhone(link).Person
		e.AddSession(p, p.Session)
		e.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()})
		return p
	}
	o := e.organiser("mei")
	next := func(label string) {
		t.Helper()
		o.until(`document.querySelector("#steps [aria-current] .act")?.textContent === "` + label + `"`)
	}
	next("Set the dates")
	o.reads("Open now", "There is no backup yet", "Ask the volunteer")
	o.lacks("mail server")
	o.wantBrief("main", 120)
	o.checkPage("overview-empty")
	o.press("Details for the volunteer")
	o.reads("Please turn on backups with --backup.")
	o.press("Details for the volunteer")

	t.Log("The log's time is three days old, as after a weekend without power")
	_, _, err := director.CorrectTime(t.Context(), client.Now().Add(-72*time.Hour))
	phones.Must(err)
	o.reads("Scheduled mail and announcements are waiting")
	o.lacks("Set the dates")
	o.checkPage("overview-clock")
	o.clicks("The time is right")
	next("Set the dates")

	t.Log("Before the opening, the organiser joins")
	schedule(72*time.Hour, 96*time.Hour)
	const list = "Name,Email\nAna Silva,ana@example.org\nBen Okafor,ben@example.org\n"
	options := gatewayv1.ImportOptions_builder{List: "Attendees"}.Build()
	preview, err := importer.PreviewImport(t.Context(), []byte(list), options)
	phones.Must(err)
	_, err = importer.ApplyImport(t.Context(), []byte(list), options, preview.GetToken())
	phones.Must(err)
	links := e.invite(gatewayv1.Attendee_builder{Name: "Cleo Park"}, gatewayv1.Attendee_builder{Name: "Dan Roe"})
	o.reads("Opens in 3 days")
	o.clicks("Try it on my phone")
	o.reads("counts as joined", "once the event opens")
	o.savePage("overview-try")
	mei, cleo := join(o.scan(), "Mei Tanaka"), join(links[0], "Cleo Park")
	o.clicks("Close")
	next("Set up mail")
	o.reads("2 invitations are ready to send", "1 guest has no link to send")
	o.checkPage("overview-before")

	t.Log("Closing an event that has not opened")
	o.opens("Results")
	o.reads("30 days after closing")
	o.wantBrief("main", 120)
	o.checkPage("results-empty")
	o.clicks("Close the event now")
	o.reads("has not opened yet")
	o.clicks("Close it")
	o.reads("The event closed on")

	t.Log("The event reopens, runs and closes")
	schedule(-time.Hour, 48*time.Hour)
	e.Befriend(t, mei, cleo)
	o.opens("Overview")
	o.reads("Open now, closes in 2 days", "While the event runs")
	o.wantTexts("#overview .tiles strong", "4", "0", "2", "2")
	o.press("See the leaders")
	o.clicks("Run the audit")
	o.reads("Clean", "Mei Tanaka")
	half, _, err := client.Tap(client.RestorePin(mei.Pin.Secret(), 0).Approach(), cleo.Pin.Approach(), client.Now(), client.Now())
	phones.Must(err)
	_, err = e.Deliver(t.Context(), mei.Pin, half)
	phones.Must(err)
	o.clicks("Close the event now")
	o.clicks("Close it")
	o.reads("The event closed on")
	_, _, err = director.CorrectTime(t.Context(), client.Now()) // the log's time would pass the closing only within a minute
	phones.Must(err)
	o.opens("Overview")
	next("Get the report")
	o.savePage("overview-after")
	o.press("Go to the audit")
	o.until(`document.activeElement.id === "audit"`)
	o.clicks("Run the audit again")
	auditor := e.desk(1280, "audit")
	auditor.opens("Results")
	auditor.reads("Suspect")
	auditor.press("What an audit proves")
	auditor.reads("not an independent audit")
	auditor.lacks("Finishing")
	o.reads("Suspect", "may have copied it")
	evaluate[bool](o.window, `document.activeElement.blur() ?? true`)
	o.checkPage("results-closed")
	o.press("Details for the volunteer")
	o.reads("Findings (1 of 1)", "CLONED_KEY")

	t.Log("Finishing needs a typed confirmation")
	o.clicks("Finish the event")
	o.reads("We advise waiting until", "Nobody has created the report")
	o.clicks("Destroy the data")
	o.explains("Type “finish”", "Type the word")
	o.savePage("results-confirm")
	o.enters("Type “finish”", " Finish ")
	o.clicks("Destroy the data")
	o.reads("The event was finished on", "by mei", "its names are destroyed")
	o.until(`!document.querySelector("#winners").innerText.includes("Mei Tanaka")`)
	o.clicks("Create the report")
	o.reads("The report is ready.")
	o.savePage("results-finished")
	o.opens("Overview")
	o.reads("Finished on", "The audit found something unusual")
	o.wantTexts("#overview .actions > *", "Open the wall")
}
