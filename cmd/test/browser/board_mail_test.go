//go:build browser

package browser

import (
	"fmt"
	"image/color"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestBoardMail sets up a mail server and a message. A second organiser completes the mailing, which a quota has paused.
func TestBoardMail(t *testing.T) {
	t.Parallel()
	smtp, branding := smtptest.Start(t, smtptest.Options{User: "team@example.org", Password: "correct horse"}), t.TempDir()
	writeFiles(t, branding, map[string]string{"accent.txt": "#c2185b", "logo.png": plainPNG(color.RGBA{R: 0xc2, G: 0x18, B: 0x5b, A: 0xff})})
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) {
		c.SMTPAllowPrivate, c.PublicURL, c.Branding, c.MailDelay = true, "https://pins.example.org", branding, harness.MailDelay
	})
	o := e.organiser("first")
	o.opens("Mail")
	o.reads("SMTP server", "No mail server?")
	o.until(`[...document.querySelectorAll("#mail-page h2")].find(e => e.checkVisibility()).textContent === "Mail server"`)
	o.wantBrief("main", 120)
	o.checkPage("mail-empty")

	list := []byte("Name,Email\nAna Díaz,ana@example.org\nBen Okri,ben@example.org\nCleo Park,cleo@example.org\nDai Sato,\n")
	options := gatewayv1.ImportOptions_builder{List: "Attendees"}.Build()
	preview, err := e.Organiser(t).PreviewImport(t.Context(), list, options)
	if err == nil {
		_, err = e.Organiser(t).ApplyImport(t.Context(), list, options, preview.GetToken())
	}
	if err != nil {
		t.Fatal(err)
	}

	o.enters("SMTP server", " smtp://"+smtp.Address)
	o.enters("User name", "team@example.org")
	o.enters("Password", "wrong horse")
	o.enters("Messages per minute", "60,000")
	o.enters("Send a test to", "me@example.net")
	o.clicks("Send a test")
	o.explains("Password", "The login failed. Check the user name")
	o.reads("Details for the volunteer")
	o.until(`!document.querySelector("#mail-page").innerText.includes("535")`)
	o.savePage("mail-login-failed")
	o.enters("Sender", "team")
	o.clicks("Save mail server")
	o.explains("Sender", "Enter an email address")
	o.enters("Sender", "")
	o.enters("Password", "correct horse")
	o.clicks("Send a test")
	o.reads("accepted the test for me@example.net")
	o.holds("Password", "")

	o.reads("Dear Alex Example")
	o.enters("Language of the mail", "fr")
	o.reads("Bonjour Camille Modèle")
	o.enters("Language of the mail", "en")
	o.enters("Invitation text", "Hello {nane}")
	o.explains("Invitation text", "{nane} is not a placeholder")
	o.enters("Invitation text", "Hello {name},\n\nDoors open at 9:00. See https://example.org/programme.\n\n{link}\n\nSee you there!")
	o.reads("Hello Alex Example")
	o.clicks("Save messages")
	o.until(`![...document.querySelectorAll("small")].some(e => e.textContent === "Not saved yet" && e.checkVisibility())`)

	smtp.Take(t)
	refuse := func(replies map[string]error) {
		smtp.Follow(func(_ smtptest.Step, to string) error { return replies[to] })
	}
	refuse(map[string]error{"ben@example.org": smtptest.Reply(550, "5.1.1 No such user"), "cleo@example.org": smtptest.Reply(550, "5.4.5 Daily sending quota exceeded")})
	o.reads("Waiting for their invitation: 3")
	o.clicks("Send invitations")
	o.reads("Recipients: 3", "no valid address: 1", "Links that are in no backup: 3")
	o.checkPage("mail-confirm")
	o.clicks("Send now")
	o.reads("Paused")

	second := e.organiser("second")
	second.opens("Mail")
	second.reads("1 of 3 sent", "sending limit is reached", "Guests whose mail failed: 1", "Hello Alex Example")
	second.checkPage("mail-paused")
	refuse(nil)
	second.clicks("Resume")
	second.clicks("Resume now")
	second.reads("2 of 3 sent", "Done")
	if got := smtp.Take(t); len(got) != 2 || !strings.HasPrefix(got[1].Text, "Hello Cleo Park") {
		t.Fatalf("got %v", got)
	}

	evaluate[string](second.window, fmt.Sprintf(`location.hash = %q`, "#mail?remind=1&selection="+url.QueryEscape(`{"query":"ana"}`)))
	second.reads("Selected: 1", "Mailed, but not joined: 1", "You have not picked up")
	second.clicks("Send a reminder")
	second.reads("Already mailed in the last 24 hours: 1")
	second.clicks("Send now")
	second.reads("Reminder 1", "1 of 1 sent")
	if got := smtp.Take(t); len(got) != 1 || got[0].Recipient != "ana@example.org" || !strings.HasPrefix(got[0].Subject, "Reminder") {
		t.Errorf("got %v", got)
	}

	// The messages travel through a set-up file, which merges with an edit of the other message.
	second.enters("Reminder subject", "Still waiting")
	evaluate[bool](second.window, fmt.Sprintf(`(async () => {
		const { exportMail, importMail } = await import("/web/board/pages/mail/transfer.js"), { call } = await import("/web/lib/api.js");
		const board = { api: { call: (method, request) => call(method, request, { token: %q }) } };
		await importMail(board, JSON.parse(JSON.stringify(await exportMail(board)).replace("9:00", "9:30")));
		return true;
	})()`, e.OrganiserToken(t)))
	second.clicks("Invitation")
	second.reads("Doors open at 9:30")
	second.clicks("Save messages")
	harness.Await(t, "both edits", func() bool {
		setup, _ := gatewayv1.NewMailServiceClient(e.Organiser(t)).GetMailSetup(t.Context(), &gatewayv1.GetMailSetupRequest{})
		return setup.GetMessages().GetReminder().GetSubject() == "Still waiting" && strings.Contains(setup.GetMessages().GetInvitation().GetText(), "9:30")
	})
	second.until(usable("button", `e.textContent === "Save messages"`))
	second.clicks("Use the default text")
	second.reads("Saving deletes your own text of this message: Invitation")
	second.clicks("Discard changes")

	// Two attendees choose their contacts by mail, and a quota holds one message back.
	people := harness.People(1, 2)
	e.Enrol(t, people...)
	e.Befriend(t, people[0], people[1])
	for n, p := range people {
		choices := gatewayv1.EmailChoices_builder{Contacts: true}.Build()
		_, err := p.Session.SetEmail(t.Context(), gatewayv1.SetEmailRequest_builder{Address: fmt.Sprint("p", n, "@example.org"), Choices: choices}.Build())
		if err == nil {
			_, err = p.Session.ConfirmEmail(t.Context(), regexp.MustCompile(`(?m)^\d{6}`).FindString(smtp.Take(t)[0].Text))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	refuse(map[string]error{"p1@example.org": smtptest.Reply(550, "5.4.5 Daily sending quota exceeded")})

	second.opens("Results")
	second.clicks("Close the event now")
	second.until(`document.querySelector("dialog p").textContent.includes("2 attendees get their contacts by mail")`)
	second.clicks("Cancel")
	second.opens("Mail")
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", e.At.Gateway, "--token", harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), e.OperatorToken(t, "direct")))
	second.reads("The event has closed")
	second.until(`!document.body.innerText.includes("Send a reminder")`)
	second.click(usable("summary", `e.textContent === "Mail server"`))
	second.reads("Chosen by 2 · Sent: 1 · Waiting: 1", "sending limit is reached", "retried automatically", "Send a test")
	second.checkPage("mail-closed")
	second.clicks("Try again now")

	link := strings.Trim(smtp.Take(t)[0].Header.Get("List-Unsubscribe"), "<>")
	if err := chromedp.Do(o.ctx, chromedp.Navigate(strings.Replace(link, "https://pins.example.org", e.url, 1))); err != nil {
		t.Fatal(err)
	}
	o.reads("Stop the emails with your contacts?")
	o.clicks("Unsubscribe")
	second.reads("Chosen by 1 · Sent: 0 · Waiting: 1")
	o.reads("You will get no more")

	// An announcement is mailed after closing, first to a selection from Guests.
	refuse(map[string]error{"p1@example.org": smtptest.Reply(450, "4.2.0 Try later")})
	const id = "000102030405060708090a0b0c0d0e0f"
	post := gatewayv1.PostAnnouncementRequest_builder{Id: id, Text: "Save your contacts by Friday.\nPhotos: https://example.org/photos"}.Build()
	if _, err := gatewayv1.NewOrganiserServiceClient(e.Organiser(t)).PostAnnouncement(t.Context(), post); err != nil {
		t.Fatal(err)
	}
	evaluate[string](second.window, fmt.Sprintf(`location.hash = %q`, "#mail?selection="+url.QueryEscape(`{"query":"ana"}`)))
	second.reads("Addresses that have not had it: 1")
	evaluate[string](second.window, `location.hash = "#mail?announcement=`+id+`"`)
	second.reads("Addresses that have not had it: 2", "address was refused: 1", "Unsubscribe from announcements")
	second.checkPage("mail-announcement")
	second.enters("Send to", `{"states":["GUEST_STATE_JOINED"]}`)
	second.reads("Nobody is waiting for this announcement")
	second.enters("Send to", `{"list":"Attendees"}`)
	second.clicks("Mail the announcement")
	second.clicks("Send now")
	second.reads("2 of 2 sent", "Nobody is waiting for this announcement")
	second.savePage("mail-announced")

	e.SetClosing(t, client.Now().Add(-time.Second), 0)
	if _, _, err := e.OperatorWith(t, "direct").CorrectTime(t.Context(), client.Now()); err != nil { // the log's time would pass the closing only within a minute
		t.Fatal(err)
	}
	second.opens("Results")
	second.clicks("Finish the event")
	second.reads("still waiting for their contacts by mail: 1")
	second.savePage("mail-unsent")
}
