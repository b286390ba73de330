//go:build browser

package browser

import (
	"context"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/doctest"
)

const harbourGuests = `Name,Email,Company
Ana Silva,ana@example.org,Acme
Ben Okafor,ben@example.org,Northwind
Chloé Martin,chloe@example.org,Acme
Dev Patel,dev@example.org,Northwind
Eva Novak,,Acme
`

// shopOrders is the wrong file. Its first buyer is also a guest.
const shopOrders = `Name,Email,Financial Status,Billing Name
#1001,ana@example.org,paid,Ana Silva
#1002,finn@example.org,paid,Finn Berg
#1003,gita@example.org,refunded,Gita Rao
#1004,hugo@example.org,paid,Hugo Blanc
`

// console is an event that two organisers and a desk run from their browsers.
type console struct {
	t               *testing.T
	browser         context.Context //nolint:containedctx // it is the browser
	smtp            *smtptest.Server
	olga, pia, desk officer
}

func newConsole(t *testing.T) *console {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	t.Cleanup(cancel)
	return &console{t: t, browser: startBrowser(ctx, t, noCamera), smtp: smtptest.Start(t, smtptest.Options{User: "team@example.org", Password: "correct horse"})}
}

// signIn uses the volunteer's link, and enrols the other staff.
func (c *console) signIn(link string) {
	c.olga = openStaffLink(c.browser, c.t, link, 1280)
	c.olga.enters("Your name", "Olga Lind")
	c.olga.enrols()
	c.olga.reads("Set the dates and awards", "Choose the look")
	c.picture(c.olga, "console-new")
	c.olga.opens("Staff")
	c.pia = openStaffLink(c.browser, c.t, c.olga.addsStaff("Pia Roth", "organiser"), 1280)
	c.desk = openStaffLink(c.browser, c.t, c.olga.addsStaff("Front desk", "desk"), 820)
	c.pia.enrols()
	c.desk.enrols()
}

// setUp has Olga choose the dates and the look, while Pia imports a wrong list and the right one, and mails the guests.
// It returns the mailed links by address.
func (c *console) setUp() map[string]string {
	olga, pia := c.olga, c.pia
	olga.opens("Dates and awards")
	olga.enters("Event name", "Harbour Week")
	olga.enters("First day", time.Now().AddDate(0, 0, -1).Format(time.DateOnly))
	olga.enters("Last day", time.Now().AddDate(0, 0, 2).Format(time.DateOnly))
	olga.enters("Bronze", "1")
	olga.clicks("Review changes")
	olga.clicks("Apply")
	olga.reads("Saved.")
	olga.opens("Look and teams")
	olga.choosesFile("#logo", "logo.svg", sailLogo)
	olga.clicks("Save logo")
	olga.enters("Colour code", "#c2410c")
	olga.clicks("Save colour")
	olga.choosesFile("#team-list", "teams.csv", "Team\nAcme\nNorthwind\n")
	olga.clicks("Add these teams")
	olga.servesBrand(`b.logo && b.colours?.["--fill"] === "#c2410c" && b.teams?.length === 2`)
	olga.reads("Saved by Olga Lind")
	c.picture(olga, "console-look")

	pia.opens("Guests")
	pia.press("Import a list")
	pia.choosesFile("#guest-file", "orders.csv", shopOrders)
	pia.reads("What will change in Attendees", "Gita Rao")
	c.picture(pia, "console-import")
	pia.clicks("Import")
	pia.reads("Imported into Attendees", "Finn Berg")
	olga.opens("Guests")
	olga.clicks("Undo import")
	olga.reads("has not mailed anyone", "3 guests whom it added are deleted")
	olga.clicks("Undo the import")
	olga.reads("The import is undone")
	pia.until(`!document.querySelector("#guests").innerText.includes("Finn Berg")`)
	pia.press("Import a list")
	pia.choosesFile("#guest-file", "attendees.csv", harbourGuests)
	pia.reads("What will change in Attendees")
	pia.clicks("Import")
	pia.reads("Imported into Attendees")
	pia.opens("Mail")
	pia.enters("SMTP server", c.smtp.Address)
	pia.enters("User name", "team@example.org")
	pia.enters("Password", "correct horse")
	pia.enters("Messages per minute", "60000")
	pia.enters("Send a test to", "pia@example.net")
	pia.clicks("Send a test")
	pia.reads("accepted the test for")
	pia.enters("Invitation subject", "Welcome aboard, {name}")
	pia.clicks("Save messages")
	pia.until(`!` + usable("#mail-page small", `e.textContent === "Not saved yet"`))
	pia.reads("Waiting for their invitation: 4")
	pia.clicks("Send invitations")
	pia.clicks("Send now")
	olga.opens("Mail")
	olga.reads("4 of 4 sent")

	links := map[string]string{}
	for _, m := range c.smtp.Take(c.t)[1:] { // the first is the test
		if !strings.HasPrefix(m.Subject, "Welcome aboard, ") || !strings.Contains(m.HTML, "Harbour Week") || !strings.Contains(m.HTML, "#c2410c") {
			c.t.Errorf("the mail %q lacks the saved subject, name or colour", m.Subject)
		}
		links[m.Recipient] = regexp.MustCompile(`http\S+#pin=\w+`).FindString(m.Text)
	}
	return links
}

// meet has two guests join from their mail, meet and read an announcement.
func (c *console) meet(links map[string]string) {
	ana, ben := joinInvited(c.browser, c.t, links["ana@example.org"], "Ana Silva"), joinInvited(c.browser, c.t, links["ben@example.org"], "Ben Okafor")
	ana.until(`document.querySelector(".brand").innerText === "Harbour Week" && document.querySelector(".brand img").naturalWidth &&
		getComputedStyle(document.body).getPropertyValue("--fill") === "#c2410c"`)
	ben.connectTo(ana.scan())
	ana.hasFriends(1)
	ben.hasFriends(1)
	const lunch = "Lunch is served on the terrace."
	c.olga.opens("Announcements")
	c.olga.announces(lunch)
	ana.showsAnnouncement(lunch)
	ben.showsAnnouncement(lunch)
	c.pia.opens("Announcements")
	c.pia.withdraws(lunch)
	ana.showsAnnouncement("")
	c.olga.opens("Overview")
	c.olga.until(`[...document.querySelectorAll("#overview .tiles strong")].map(e => e.textContent).join() === "5,4,2,2"`)
}

func (c *console) revokePia() {
	c.olga.opens("Staff")
	c.olga.click(usable("button", `e.ariaLabel?.startsWith("Revoke: Pia Roth")`))
	c.olga.click(usable("dialog .act", "true"))
	c.olga.reads("is revoked")
	c.olga.clicks("Close")
}

// picture takes one of the guides' screenshots.
func (c *console) picture(o officer, name string) {
	if *pictures == "" {
		return
	}
	o.until(`(document.activeElement.blur(), scrollTo(0, 0), !document.querySelector("#done").textContent)`)
	shot, err := chromedp.Run(o.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		c.t.Fatal(err)
	}
	keep(c.browser, c.t, name, 900, shot)
}

// TestBoardJourney follows the volunteer's guide as far as "pinfold up". From then on, only the restore needs a command.
func TestBoardJourney(t *testing.T) {
	t.Parallel()
	c, volunteer := newConsole(t), newOrganiser(t, "guides/run-your-own-event.md")
	run := func(command string) string { return volunteer.run(doctest.Step{Command: command}) }
	run("export PINFOLD_SMTP_ALLOW_PRIVATE=true") // the test's mail server is on loopback
	volunteer.follow("1. Create the event")
	link := volunteer.find(volunteer.follow("2. Start the server"), `http://\S+/board#staff=\w+`)
	c.signIn(link)
	c.meet(c.setUp())
	olga, pia, desk := c.olga, c.pia, c.desk
	c.picture(olga, "console-overview")

	t.Log("A guest without an address gets a slip, and the desk helps with a lost phone")
	pia.opens("Guests")
	pia.reads("Joined 2", "No address 1")
	c.picture(pia, "console-guests")
	pia.opens("Print")
	pia.reads("Guests included: 3")
	if slips := pia.downloads(t, "Download slips", "slips-letter.html"); !strings.Contains(slips, "Eva Novak") || strings.Contains(slips, "Ana Silva") {
		t.Error("want slips only for the guests who have not joined")
	}
	desk.findPerson("ana silva", "ana@example.org")
	recoverOnNewPhone(c.browser, t, desk.recoverAccount()).hasFriends(1)

	t.Log("The event closes, with its winners, report and audit")
	olga.opens("Results")
	olga.clicks("Close the event now")
	olga.clicks("Close it")
	olga.reads("The event closed on", "Ana Silva", "Ben Okafor", "so that attendees can save their contacts")
	olga.clicks("Run the audit")
	olga.reads("Clean")
	olga.clicks("Create the report")
	if totals := olga.downloads(t, "Totals (CSV)", "report-totals.csv"); !regexp.MustCompile(`(?i)friendships.formed,1\b`).MatchString(totals) {
		t.Errorf("the report has these totals:\n%s", totals)
	}

	t.Log("The guests are told to save their contacts")
	olga.press("Tell attendees to save their contacts")
	olga.until(labelled("Message to all") + `.value.startsWith("Save your contacts by")`)
	olga.clicks("Announce now")
	olga.click(usable("#announcements a", `e.ariaLabel?.startsWith("Mail it: Save your contacts")`)) // her list may still show the lunch
	olga.clicks("Mail the announcement")
	olga.clicks("Send now")
	olga.reads("Nobody is waiting for this announcement", "4 of 4 sent")
	for _, m := range c.smtp.Take(t) {
		if !strings.Contains(m.Text, "Save your contacts by") || m.Header.Get("List-Unsubscribe") == "" {
			t.Errorf("the mail %q lacks the announcement or the unsubscribe link", m.Subject)
		}
	}

	t.Log("A member who is revoked after the last backup stays out after a restore")
	olga.opens("Dates and awards")
	setup := olga.downloads(t, "Download the set-up", "harbour-days-setup.json")
	run("pinfold backup")
	pia.browse("about:blank") // her browser keeps its key, because it does not hear of the revocation
	c.revokePia()
	run("kill %1; wait %1")
	run("mv log ../lost-log && pinfold restore ../backups --data .")
	volunteer.run(doctest.Step{Command: "pinfold up &"})
	board, _, _ := strings.Cut(link, "#")
	harness.Await(t, "the restored server", func() bool { return run("pinfold status --ready gateway >/dev/null 2>&1; echo $?") == "0\n" })
	olga.opens("Guests")
	olga.reads("Joined 2", "Mail is failing") // Pia saved the mail server, and is revoked
	olga.opens("Announcements")
	olga.reads("Save your contacts by")
	pia.browse(board + "?lang=en")
	pia.reads("Your access was revoked.")
	run("kill $!; wait $!; cd ..")

	t.Log("Next year's event has the same address, and loads the set-up")
	run("pinfold init next --address " + guideHost + " --no-input && cd next")
	volunteer.run(doctest.Step{Command: "pinfold up &"})
	harness.Await(t, "the next server", func() bool { return run("pinfold status --ready gateway >/dev/null 2>&1; echo $?") == "0\n" })
	olga.browse("about:blank", strings.Replace(volunteer.find(run("pinfold admin staff-link"), `http://\S+/board#staff=\w+`), "#", "?lang=en#", 1))
	olga.enters("Your name", "Olga Lind")
	olga.enrols()
	olga.opens("Dates and awards")
	olga.choosesFile("#setup-file", "setup.json", setup)
	olga.clicks("Replace the set-up")
	olga.reads("The set-up is loaded.")
	olga.holds("Bronze", "1")
	olga.servesBrand(`b.name === "next" && b.logo && b.colours?.["--fill"] === "#c2410c" && b.teams?.length === 2`)
	olga.opens("Mail")
	olga.click(usable("summary", `e.textContent === "Invitation and reminder"`))
	olga.holds("Invitation subject", "Welcome aboard, {name}")
	olga.holds("SMTP server", "")
}

// TestBoardTwoGateways repeats the set-up behind a load balancer that sends each request to the other gateway.
func TestBoardTwoGateways(t *testing.T) {
	t.Parallel()
	c, nats := newConsole(t), harness.StartNATS(t, t.TempDir())
	t.Cleanup(nats.Stop)
	gateways := []string{harness.FreeAddress(t), harness.FreeAddress(t)}
	var requests atomic.Uint64
	balancer := httptest.NewServer(&httputil.ReverseProxy{FlushInterval: -1, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: gateways[requests.Add(1)%2]})
		r.Out.Host = r.In.Host
	}})
	t.Cleanup(func() {
		balancer.CloseClientConnections()
		balancer.Close()
	})
	flags := append(harness.StartServices(t, nats.URL()), "--public-url", balancer.URL, "--smtp-allow-private", "--rules", qrRules(t, ""))
	for i, start := range []string{"--begin", "--join"} {
		harness.StartGateway(t, nats.URL(), t.TempDir(), append(flags, "--http", gateways[i], start)...)
	}
	link, err := servecmd.Addresses{Token: harness.TokenOf(t)}.OrganiserLink(balancer.URL, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	c.signIn(link)
	c.meet(c.setUp())
	c.revokePia()
	revoked := time.Now()
	c.pia.reads("Your access was revoked.")
	t.Logf("the revoked organiser's page signed out after %v", time.Since(revoked).Round(10*time.Millisecond))
}
