//go:build browser

package browser

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	asIPhone = `Object.defineProperty(navigator, "userAgent", { value: "Mozilla/5.0 (iPhone; CPU iPhone OS 18_1 like Mac OS X) Version/18.1 Mobile/15E148 Safari/604.1" })`
	asApp    = `Object.defineProperty(navigator, "standalone", { value: true })`
	// evict empties a site's storage. Deleting the databases would wait for WebKit's cached pages, which keep them open.
	evict = `(async () => {
		sessionStorage.clear();
		for (const { name } of await indexedDB.databases()) {
			const { target: { result: db } } = await new Promise(onsuccess => Object.assign(indexedDB.open(name), { onsuccess }));
			const stores = [...db.objectStoreNames], transaction = db.transaction(stores, "readwrite");
			for (const store of stores) transaction.objectStore(store).clear();
			await new Promise(oncomplete => Object.assign(transaction, { oncomplete }));
		}
		return true;
	})()`
)

var (
	mailedLink   = regexp.MustCompile(`#pin=\w+`)
	mailedCode   = regexp.MustCompile(`(?m)^\w{4}(-\w{4}){3}`)
	mailedDigits = regexp.MustCompile(`(?m)^\d{6}`)
)

// phone opens a page in a new browser profile at 360 x 640, after running the scripts.
func (e invitedEvent) phone(lang, fragment string, scripts ...string) guest {
	e.t.Helper()
	v := look{lang, 360, "light"}.visit(e.browser, e.t, strings.TrimPrefix(e.url, "http://"), fragment)
	v.succeeds(nil, chromedp.Do(v.ctx, chromedp.EmulateViewport(360, 640)))
	if len(scripts) > 0 {
		v.beforeEachPage(strings.Join(scripts, ";"))
		v.open(fragment)
	}
	return v
}

// awaitMail returns the part of the next message that matches the pattern.
func awaitMail(t *testing.T, smtp *smtptest.Server, to string, pattern *regexp.Regexp) string {
	t.Helper()
	var got []smtptest.Message
	harness.Await(t, "a message to "+to, func() bool { got = smtp.Take(t); return len(got) > 0 })
	if len(got) != 1 || got[0].Recipient != to || !pattern.MatchString(got[0].Text) {
		t.Fatalf("got %v, want one message to %s with %s", got, to, pattern)
	}
	return pattern.FindString(got[0].Text)
}

func (v guest) enter(field, text, button string) {
	v.Helper()
	v.paste(usable("[name="+field+"]", "true"), text)
	v.press(button)
}

func (v guest) askForLink(address string) {
	v.Helper()
	v.press("mail.link")
	v.enter("address", address, "mail.send")
	v.sees("mail.noMessage")
}

// suggests waits for the home screen's card with this title.
func (v guest) suggests(title string) {
	v.Helper()
	v.until(usable(".suggestion > strong", fmt.Sprintf("e.textContent === %q", v.text(title))))
}

func (v guest) suggestsNothing() {
	v.Helper()
	v.until(`document.querySelector(".ways .bar") && !document.querySelector(".suggestion")`)
}

// TestCompanionEmail follows Ana in Chromium and Ben in WebKit, who lose their browsers' storage and get back in by email.
func TestCompanionEmail(t *testing.T) {
	t.Parallel()
	const anas, bens = "ana@example.org", "ben@example.net"
	smtp := smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS})
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) {
		c.PublicURL, c.MailFrom, c.SMTP, c.SMTPCA = "https://pins.example.org", "team@example.org", smtp.Address, smtp.CAFile
	})
	list, options := []byte("Name,Email\nAna Silva,"+anas+"\n"), gatewayv1.ImportOptions_builder{List: "Attendees"}.Build()
	preview, err := e.Organiser(t).PreviewImport(t.Context(), list, options)
	if err == nil {
		_, err = e.Organiser(t).ApplyImport(t.Context(), list, options, preview.GetToken())
	}
	if err != nil {
		t.Fatal(err)
	}

	t.Log("Ana asks for her invitation, and skips both the address and the recovery link")
	ana := e.phone("en", "", asIPhone)
	ana.showsUnscrolled(".email-link", "")
	ana.capture("email-welcome")
	ana.press("mail.link")
	ana.enter("address", "ana", "mail.send")
	ana.sees("mail.badAddress")
	ana.capture("email-ask")
	ana.enter("address", " "+anas, "mail.send")
	ana.sees("mail.noMessage")
	ana.capture("email-sent")
	invitation := awaitMail(t, smtp, anas, mailedLink)
	ana.open(invitation)
	ana.press("redeem.CODE_KIND_JOIN.action")
	ana.press("shareAndContinue")
	ana.atHome()
	ana.showsUnscrolled(".suggestion .address", anas)
	ana.showsUnscrolled(".suggestion .act", "")
	ana.capture("email-offer")
	ana.click(usable(".suggestion .close", "true"))
	ana.suggests("keepAccess")
	ana.click(usable(".suggestion .close", "true"))
	ana.suggestsNothing()

	t.Log("Ben has a slip, so he confirms the address on his card. His tab reloads while he reads the mail")
	ben := engineUser{browsertest.Start(t, browsertest.Engine(*otherEngine)), t, "Ben"}
	ben.Open(e.invite(gatewayv1.Attendee_builder{Name: "Ben", Email: "tickets@example.org"})[0])
	ben.Click(".welcome > .act")
	ben.Type("[name=contact]", bens)
	ben.Click(".introduction .act")
	ben.shows(".suggestion .address", bens)
	ben.Click(".suggestion .act")
	ben.Wait(`document.querySelector("[name=digits]")`)
	digits := awaitMail(t, smtp, bens, mailedDigits)
	ben.Reload()
	ben.shows(".suggestion .act", "Enter the digits")
	ben.Click(".suggestion .act")
	ben.Type("[name=digits]", digits[:3]+" "+digits[3:])
	ben.screenshot("digits")
	ben.Click("dialog .act")
	ben.Wait(`!document.querySelector("dialog, .suggestion")`)

	t.Log("They meet. Ana is asked again, and her mailed invitation needs only one press")
	ben.Click(".offer .frame") // scrolls it into view
	link, err := qrtest.Decode(ben.screenshot("qr"))
	if err != nil {
		t.Fatal(err)
	}
	ana.open(fragmentOf(link))
	ana.press("connect")
	ana.paste(usable(".meeting textarea", "true"), "Wants the slides")
	ana.keys("\t")
	ana.sees("saved")
	ben.Type(".meeting textarea", "Met at lunch")
	ben.sees("Saved.")
	ana.press("mail.use")
	ana.sees(`mail.saved({ address: "|" }).split("|")[0]`)

	t.Log("Her iPhone suggests the home-screen app, which signs in with the typed code")
	ana.press("keep.how")
	ana.sees(`keep.emailStep({ address: "|" }).split("|")[0]`)
	ana.capture("install-email")
	ana.press("done")
	ana.suggestsNothing()
	app := e.phone("fr", "", asIPhone, asApp)
	app.showsUnscrolled(".email-link.act", "")
	app.capture("install-welcome")
	app.askForLink(anas)
	app.typeCode(awaitMail(t, smtp, anas, mailedCode))
	app.sees("mail.redeem.about")
	app.capture("email-redeem")
	app.press("mail.redeem.action")
	app.isAna()
	app.suggestsNothing()

	t.Log("Ben's browser evicts the site, and a mailed link brings everything back")
	ben.Open(e.url + "/web/style.css")
	ben.Eval(evict, nil)
	ben.Open(e.url)
	ben.Click(".email-link")
	ben.Type("[name=address]", bens)
	ben.Click("dialog .act")
	ben.Open(e.url + "/" + awaitMail(t, smtp, bens, mailedLink))
	ben.shows(".welcome > .act", "Sign in")
	ben.Click(".welcome > .act")
	ben.Click("nav [href='#friends']")
	ben.Click(".pinboard button")
	ben.Wait(`document.querySelector(".sheet a[href='mailto:` + anas + `']") && document.querySelector(".sheet textarea").value === "Met at lunch"`)

	t.Log("The new app has to wait before it can change the address, and the browser lists its request")
	app.openMe("email")
	app.press("mail.change")
	app.enter("address", "thief@example.org", "mail.save")
	app.sees(`mail.wait({ date: "|" }).split("|")[1]`)
	app.capture("email-wait")
	ana.press("remindActs")
	ana.sees("mail.act")
	ana.capture("email-me")
	ana.openMe("devices")
	ana.sees("mail.addedBy")

	t.Log("Ana changes her address, which signs the app out")
	ana.openMe("email")
	ana.press("mail.change")
	ana.capture("email-edit")
	ana.press("mail.uses.contacts")
	ana.enter("address", "ana@example.com", "mail.save")
	ana.sees("mail.signsOut")
	ana.click(usable("dialog .act.danger", "true"))
	awaitMail(t, smtp, "ana@example.com", mailedDigits)
	ana.press("mail.again")
	digits = awaitMail(t, smtp, "ana@example.com", mailedDigits)
	ana.sees("mail.sentAgain")
	ana.enter("digits", digits[:5]+string(digits[5]^1), "mail.confirm")
	ana.sees("mail.badDigits")
	ana.capture("email-digits")
	ana.enter("digits", digits, "mail.confirm")
	app.sees("problems.RETIRED_PIN")
	app.until(`!document.querySelector("dialog")`)

	t.Log("Her used invitation also leads to Email me a link, which says the same about her old address")
	app.open(invitation)
	app.sees("noLuck")
	app.askForLink(anas)

	t.Log("The desk removes her invitation's details, and so her address. The home screen and the closing notice offer it again")
	ana.until(`document.querySelector(".my-email .address").textContent === "ana@example.com" && document.querySelectorAll(".my-email li").length === 2`)
	desk := gatewayv1.NewInvitationServiceClient(e.OperatorWith(t, "support"))
	found, err := desk.FindInvitations(t.Context(), gatewayv1.FindInvitationsRequest_builder{Query: anas}.Build())
	if err == nil {
		_, err = desk.RevokeInvitation(t.Context(), gatewayv1.RevokeInvitationRequest_builder{Id: found.GetInvitations()[0].GetId()}.Build())
	}
	if err != nil {
		t.Fatal(err)
	}
	ana.press("views.tap")
	ana.suggests("mail.title")
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", e.At.Gateway, "--token", harness.WriteFile(t, t.TempDir()+"/token", e.OperatorToken(t, "direct")))
	ana.sees("closed")
	ana.capture("email-closing")
	ana.press("mail.mailContacts")
	ana.press("mail.use")
	ana.enter("digits", awaitMail(t, smtp, anas, mailedDigits), "mail.confirm")
	ana.until("!" + usable("button", fmt.Sprintf("e.innerText === %q", ana.text("mail.mailContacts"))))
	ana.openMe("email")
	ana.sees("mail.uses.contacts")
	ana.press("mail.change")
	ana.press("mail.remove")
	ana.click(usable("dialog .act.danger", "true"))
	ana.sees("mail.add")
}

// TestCompanionWithoutMail keeps an account through a recovery link and a home-screen app, at an event that sends no mail.
func TestCompanionWithoutMail(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	links := e.invite(gatewayv1.Attendee_builder{Name: "Ana"}, gatewayv1.Attendee_builder{Name: "Ben"})

	t.Log("Ana's browser may evict the site, so she saves a recovery link at joining")
	ana := e.phone("en", fragmentOf(links[0]), asIPhone)
	ana.join("Ana", "")
	ana.showsUnscrolled(".suggestion .act", ana.text("saveLink"))
	ana.capture("link-offer")
	ana.press("saveLink")
	recovery := ana.copyLink()
	ana.press("done")
	ana.suggestsNothing()

	t.Log("Ben's browser keeps its storage, and offers to install the page only after his first friend")
	ben := e.phone("ja", fragmentOf(links[1]), `if (navigator.storage) navigator.storage.persisted = async () => true`)
	ben.join("Ben", "")
	evaluate[bool](ben.window, `dispatchEvent(Object.assign(new Event("beforeinstallprompt"), { prompt: async () => { window.prompted = true; } }))`)
	ben.suggestsNothing()
	ana.connectTo(ben.scan())
	ben.suggests("keep.install")
	ben.click(usable(".suggestion .act", "true"))
	ben.until(`window.prompted`)
	ben.suggestsNothing()

	t.Log("Ana's home-screen app signs in with a pasted link, and the suggestion does not return")
	ana.click(usable(".meeting .close", "true"))
	ana.suggests("keep.install")
	ana.capture("install-offer")
	ana.press("keep.how")
	ana.capture("install-code")
	ana.press("keep.getCode")
	app := e.phone("en", "", asIPhone, asApp)
	app.press("keep.needCode")
	app.sees("keep.appCode")
	app.capture("install-welcome")
	app.typeCode(ana.copyLink())
	app.press("redeem.CODE_KIND_DEVICE.action")
	app.hasFriends(1)
	ana.press("done")
	ana.press("done")
	ana.suggestsNothing()
	ana.reload()
	ana.suggestsNothing()

	t.Log("After an eviction, the link brings her back")
	ana.succeeds(nil, chromedp.Do(ana.ctx, chromedp.Navigate(e.url+"/web/style.css")))
	evaluate[bool](ana.window, evict)
	ana.open("")
	ana.typeCode(recovery)
	ana.press("redeem.CODE_KIND_RECOVERY.action")
	ana.press("proceed")
	ana.hasFriends(1)
}

// TestCompanionDigitsWait checks that the attendee's dialog and the board follow a message that the mail server delays and then refuses.
func TestCompanionDigitsWait(t *testing.T) {
	t.Parallel()
	smtp := smtptest.Start(t, smtptest.Options{})
	refuse := func(code int, text string) {
		smtp.Follow(func(smtptest.Step, string) error { return smtptest.Reply(code, text) })
	}
	e := startInvitedEvent(t, harness.QuickMail(smtp), func(c *servecmd.UpCommand) { c.PublicURL, c.MailDelay = "https://pins.example.org", 10*time.Second })
	ana := e.phone("en", mailedLink.FindString(e.invite(gatewayv1.Attendee_builder{Name: "Ana", Email: "ana@example.org"})[0]))
	dialogSays := func(text string) {
		t.Helper()
		ana.until(fmt.Sprintf(`document.querySelector("dialog.email")?.innerText.includes(%q)`, text))
	}
	ana.press("redeem.CODE_KIND_JOIN.action")
	ana.press("shareAndContinue")
	ana.atHome()
	refuse(421, "4.4.2 Message submission rate exceeded")
	ana.press("mail.use")
	dialogSays("have not been sent yet")
	ana.capture("email-digits-waiting")

	refuse(530, "5.7.0 Authentication required")
	dialogSays("could not be sent")
	o := e.organiser("first")
	o.reads("Mail is failing: the mail server refuses the login")
	o.until(`document.querySelector("#health").textContent === "Mail is failing"`)
	o.checkPage("overview-mail-failing")
	o.opens("Mail")
	o.reads("The login failed", "Check the user name, the password and the port")
	o.checkPage("mail-failing")

	smtp.Follow(nil)
	ana.press("mail.again")
	dialogSays("that were sent to ana@example.org")
	o.until(`!document.body.innerText.includes("The login failed")`)
	o.reads("All is well")
	ana.enter("digits", awaitMail(t, smtp, "ana@example.org", mailedDigits), "mail.confirm")
	ana.until(`!document.querySelector("dialog.email")`)
}
