//go:build browser

package browser

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// seesNotice waits for a text of words/complaint.js in a visible element.
func (v guest) seesNotice(selector, words string) {
	v.Helper()
	v.until(usable(selector, fmt.Sprintf(`e.innerText.includes(%q)`, v.textIn(words, "complaint"))))
}

// sendReport fills in the open report form, and closes the dialog with the expected outcome.
func (v guest) sendReport(kind, comment string, block bool, outcome string) {
	v.Helper()
	v.paste(usable(".complaint select", "true"), "COMPLAINT_KIND_"+kind)
	v.paste(usable(".complaint textarea", "true"), comment)
	if block {
		v.click(usable(".complaint [type=checkbox]", "true"))
	}
	v.click(usable("dialog:has(.complaint) .act", "true"))
	v.seesNotice("dialog", "outcomes."+outcome+"[1]")
	v.keys("\u001b")
	v.until(`!document.querySelector("dialog:not(.sheet)")`)
}

// confirms presses the last button with that name, reads the effect and confirms it.
func (o officer) confirms(name, effect string) {
	o.Helper()
	o.clicks(name)
	o.until(usable("dialog", fmt.Sprintf(`e.innerText.includes(%q)`, effect)))
	o.click(usable("dialog .act", "true"))
	o.reads(name + ": done.")
}

// lacks waits until the text is nowhere in the page, not even for screen readers.
func (v visitor) lacks(text string) {
	v.Helper()
	v.until(fmt.Sprintf(`!document.body.textContent.includes(%q)`, text))
}

// TestCompanionModeration follows an offensive name from an attendee's report to the desk, which hides, suspends and restores the account.
func TestCompanionModeration(t *testing.T) {
	t.Parallel()
	const rude = "Rude <b>Name</b>"
	e := startInvitedEvent(t)
	host := strings.TrimPrefix(e.url, "http://")
	links := e.invite(gatewayv1.Attendee_builder{Name: "Taro Yamada", Email: "taro@example.jp"}, gatewayv1.Attendee_builder{Name: "Ana Silva"})
	network := (&venue{gateways: []string{host}}).newUplink(0)
	proxy := httptest.NewServer(network)
	t.Cleanup(proxy.Close)
	t.Cleanup(proxy.CloseClientConnections)
	offender := look{"ja", 390, "light"}.visit(e.browser, t, host, "#"+parseLink(t, links[0]).Fragment)
	reporter := handset{look{"en", 390, "light"}.visit(e.browser, t, proxy.Listener.Addr().String(), "#"+parseLink(t, links[1]).Fragment), network}
	scan := func(link string) {
		evaluate[string](reporter.window, fmt.Sprintf(`location.hash = %q`, link[strings.Index(link, "#"):]))
	}
	offender.join(rude, "https://scam.example/win")
	reporter.join("Ana Silva", "")
	offender.openMe("card")
	offender.paste(usable(".card .field select", `e === document.querySelector(".card .field select")`), "AUDIENCE_EVERYONE")
	offender.press("onWall")
	offender.click(usable("form.card .act", "true"))
	offender.sees("saved")
	offender.press("views.tap")
	evaluate[bool](offender.window, shareAsSafari)
	offender.press("shareLink")
	namedLink := poll[string](offender.visitor, "globalThis.shared")
	if !strings.Contains(namedLink, "&n=Rude") {
		t.Fatalf("the link %s has no name", namedLink)
	}
	cleo, doris, spammer := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	e.Enrol(t, cleo, doris, spammer)
	for name, p := range map[string]*harness.Person{"Cleo": cleo, "Doris": doris} {
		e.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(), OnWall: true})
	}
	e.Befriend(t, cleo, doris)
	wallTab, closeWall := browsertest.NewTab(e.browser, t, chromedp.WithNewBrowserContext())
	defer closeWall()
	if err := chromedp.Do(wallTab, chromedp.Navigate(e.url+"/wall?lang=en")); err != nil {
		t.Fatal(err)
	}
	wall := visitor{&window{TB: t, ctx: wallTab}}
	wall.sees("Doris")
	at := &venue{Fixture: e.Fixture, t: t, browser: e.browser}
	at.scanAll(offender.scan(), []*harness.Person{cleo})
	wall.until(fmt.Sprintf(`document.querySelector("#news").textContent.includes(%q)`, rude))
	desk := e.desk(390, "support", "register")

	t.Log("A report from the Connect screen raises the desk's count")
	scan(namedLink)
	reporter.visitor.sees(rude)
	reporter.picture("report-connect")
	reporter.tabTo("Report")
	reporter.keys("\r")
	reporter.seesNotice("dialog", "shares")
	reporter.wantTexts(".complaint .preview", rude)
	reporter.checkView("report form")
	reporter.picture("report-form")
	reporter.sendReport("OFFENSIVE", "See https://proof.example", false, "sent")
	desk.until(usable("#menu-toggle .count", `e.innerText === "1"`))

	t.Log("The desk finds the public name, lists a person who matches twice once, and hides the account")
	desk.fills("#who", "a")
	desk.reads("Matches: 2", "Public name: "+rude)
	desk.picture("moderation-matches")
	desk.findPerson("name rude", "taro@example.jp")
	desk.confirms("Hide", "leave the wall")
	desk.reads("Hidden by desk-1")
	desk.tabTo("Stop hiding")
	desk.checkView("hidden account")
	desk.picture("moderation-person")
	wall.lacks(rude)
	offender.seesNotice(".owner", "hidden.title")
	offender.awaitNoToast()
	offender.picture("hidden-home")
	if link := offender.scan(); strings.Contains(link, "&n=") {
		t.Errorf("a hidden wearer's code has a name: %s", link)
	}
	reporter.press("notNow")
	scan(namedLink)
	reporter.sees("scannedPerson")
	reporter.lacks(rude)

	t.Log("A hidden wearer still makes friends. A suspended one gets no code and no Connect, and friends lose the card")
	reporter.press("connect")
	offender.press("accept")
	reporter.hasFriends(1)
	reporter.visitor.sees(rude)
	reporterLink := reporter.scan()
	desk.confirms("Suspend", "cannot make new friends")
	offender.seesNotice(".offers", "suspended.title")
	offender.wantTexts(".qr, [href='#scan'], .links")
	offender.awaitNoToast()
	offender.checkView("suspended")
	offender.picture("suspended-home")
	reporter.until(usable(".meeting strong", fmt.Sprintf(`e.innerText === %q`, reporter.text("unnamed"))))
	offender.open(reporterLink[strings.Index(reporterLink, "#"):])
	offender.sees("problems.SUSPENDED")
	offender.wantTexts(".connect .act")
	offender.press("views.me")
	offender.seesNotice(".me", "suspended.title")
	offender.picture("suspended-me")
	offender.until(`!!(URL.createObjectURL = file => (file.text().then(text => { globalThis.exported = text; }), "#me"))`)
	offender.openMe("data")
	offender.press("export")
	offender.until(`globalThis.exported?.includes("scam.example")`)
	offender.press("views.tap")

	t.Log("Lifting the suspension restores every screen without a reload")
	desk.opens("Moderation")
	desk.until(usable("#restricted button", `e.innerText.includes("Suspended by desk-1")`))
	desk.picture("moderation-restricted")
	desk.confirms("Lift suspension", "can make friends again")
	desk.reads("No account is hidden or suspended.")
	offender.until(usable(".owner", fmt.Sprintf(`e.innerText === %q`, rude)))
	reporter.visitor.sees(rude)
	wall.sees(rude)
	closeWall()

	t.Log("A leaderboard row and a request can be reported")
	reporter.press("views.ranking")
	reporter.until(usable(".board .flag", `e.ariaLabel === "Report: Cleo"`))
	reporter.tabTo("Report: Cleo")
	reporter.picture("report-leaderboard")
	reporter.keys("\r")
	reporter.sendReport("IMPERSONATION", "", false, "sent")
	e.SetCard(t, spammer, contactCard("Cheap Coins", "", ""))
	at.scanAll(reporterLink, []*harness.Person{spammer})
	reporter.until(`document.querySelector("nav [data-badge]")`) // on the Pin tab, it would be accepted automatically
	reporter.press("views.tap")
	reporter.hasRequests("Cheap Coins")
	reporter.picture("report-request")
	reporter.click(usable(".received button", `e.ariaLabel === "Report: Cheap Coins"`))
	reporter.sendReport("SPAM", "", true, "sent")
	reporter.hasRequests()

	t.Log("A report and a block that are made offline survive a reload. So does a report about someone who is erased meanwhile. A refused one stays listed")
	reporter.goOffline()
	reporter.press("views.ranking")
	reporter.click(usable(".board .flag", `e.ariaLabel === "Report: Doris"`))
	reporter.sendReport("OTHER", "Too late", false, "waiting")
	direct := e.OperatorToken(t, "support", "direct")
	operator := e.Operator(func() (string, error) { return direct, nil })
	if _, err := operator.Erase(t.Context(), doris.Wearer); err != nil {
		t.Fatal(err)
	}
	scan(client.NewPin().Offer(client.Now()).Link(e.url))
	reporter.click(usable(".connect .report", "true"))
	reporter.sendReport("OTHER", "Nobody has this pin", false, "waiting")
	reporter.press("notNow")
	reporter.showLayout("people")
	reporter.click(usable(".pinboard button", "true"))
	reporter.picture("report-friend")
	reporter.click(usable(".sheet .report", "true"))
	reporter.sendReport("HARASSMENT", "He follows me.", true, "waiting")
	reporter.open("#me")
	reporter.seesNotice(".unsent", "outcomes.waiting[1]")
	reporter.goOnline()
	reporter.seesNotice(".unsent", "outcomes.refused[1]")
	offender.hasFriends(1)
	reporter.until(`document.querySelectorAll(".unsent li").length === 1`)
	reporter.tabTo("Discard")
	reporter.picture("report-refused")
	reporter.keys("\r")
	reporter.until(`document.querySelector(".unsent").hidden`)

	t.Log("The queue shows the card as text, and closing empties it")
	desk.until(usable("#menu-toggle .count", `e.innerText === "4"`))
	desk.opens("Help desk")
	desk.opens("Moderation")
	desk.reads("Harassment or threats", "He follows me.", "https://scam.example/win", "Impersonation", "Cheap Coins", "Erased account", "Too late")
	desk.lacks("Doris")
	desk.reads("Taro Yamada", "Public name: "+rude, "Reported by Ana Silva")
	desk.wantNoIDs()
	desk.wantTexts("#complaints a, #complaints b, #complaints .bad")
	desk.checkView("queue")
	desk.picture("moderation-queue")
	desk.clicks("Open account")
	desk.until(`document.activeElement.matches("#desk h2")`)
	desk.opens("Moderation")
	for left := 3; left >= 0; left-- {
		desk.confirms("Close complaint", "erased permanently")
		desk.until(fmt.Sprintf(`document.querySelectorAll("#complaints h4").length === %d`, left))
	}
	desk.reads("There are no open complaints.")
	desk.wantBrief("main", 120)
	desk.clicks("Menu")
	desk.wantTexts("#tab-moderation", "Moderation")

	checkEscapes(at, reporter.guest, desk)

	t.Log("Hide on an outdated page does not undo another desk's suspension. A suspended wearer can erase the account")
	desk.opens("Help desk")
	desk.findPerson("rude", "taro@example.jp")
	desk.clicks("Hide")
	wearer, err := client.ParseWearerID(poll[string](desk.visitor, `document.querySelector("dialog") && document.querySelector("#desk .technical").textContent.split(" ").at(-1)`))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := operator.Restrict(t.Context(), wearer, gatewayv1.Restriction_RESTRICTION_SUSPENDED); err != nil {
		t.Fatal(err)
	}
	desk.click(usable("dialog .act", "true"))
	desk.reads("Another desk has just changed", "Lift suspension")
	offender.seesNotice(".offers", "suspended.title")
	offender.openMe("data")
	offender.confirm("erase")
	offender.sees("erased")
}
