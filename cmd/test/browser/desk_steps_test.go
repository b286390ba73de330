//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
)

// This file has the steps of a help desk and of an invited attendee. They need only a browser and links, and use the English pages.

// signInDesk opens a sign-in link, /board#token=TOKEN, in a new browser profile with a screen of the given width.
func signInDesk(browser context.Context, t testing.TB, link string, width int64) officer {
	t.Helper()
	at := parseLink(t, link)
	at.RawQuery = "lang=en"
	ctx, cancel := browsertest.NewTab(browser, t, chromedp.WithNewBrowserContext())
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(width, 844), chromedp.Navigate(at.String())); err != nil {
		t.Fatal(err)
	}
	o := officer{visitor{&window{TB: t, ctx: ctx}}}
	o.until(`document.querySelector("#tabs [aria-current]")`)
	return o
}

func parseLink(t testing.TB, link string) *url.URL {
	t.Helper()
	at, err := url.Parse(link)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// rawID matches a wearer id, a shortened id and a generated operator name.
var rawID = regexp.MustCompile(`\b[a-z2-7]{26}\b|\b[a-z]*[2-7][a-z2-7]*…|\b(desk|organiser)-[0-9a-f]{4}`)

// wantNoIDs checks the visible text.
func (o officer) wantNoIDs() {
	o.Helper()
	if id := rawID.FindString(evaluate[string](o.window, `document.body.innerText`)); id != "" {
		o.Errorf("the page shows the id %s", id)
	}
}

// search submits a query.
func (o officer) search(query string) {
	o.Helper()
	o.fills("#who", "")
	o.fills("#who", query)
	o.keys("\r")
}

// findPerson searches, and opens the page of the match that shows the detail, such as an email address or the name again.
func (o officer) findPerson(query, detail string) {
	o.Helper()
	o.search(query)
	shows := fmt.Sprintf(`e.innerText.includes(%q)`, detail)
	o.clickUnless(usable("#matches button", shows), usable("#desk", shows)) // an only match opens itself
	o.until(usable("#desk", shows))
}

// confirmCode confirms the open dialog, and returns the link in the QR code that follows.
func (o officer) confirmCode() string {
	o.Helper()
	o.click(usable("dialog .act", "true"))
	link := o.scansCode()
	o.until(`!document.querySelector("dialog")`)
	return link
}

// recoverAccount returns a recovery link for the person whose page is open.
func (o officer) recoverAccount() string {
	o.Helper()
	o.clicks("Recover account")
	o.click(usable("dialog [type=checkbox]", "true"))
	return o.confirmCode()
}

// openLink opens a link to the companion on a new phone, which has its own browser profile.
func openLink(browser context.Context, t testing.TB, link string) guest {
	t.Helper()
	at := parseLink(t, link)
	gateway := at.Host
	if at.Scheme == "https" {
		gateway = "https://" + gateway
	}
	return look{"en", 390, "light"}.visit(browser, t, gateway, "#"+at.Fragment)
}

// joinInvited opens an invitation on a new phone, checks that it greets the name, joins, and confirms the prefilled card.
func joinInvited(browser context.Context, t testing.TB, link, name string) guest {
	t.Helper()
	v := openLink(browser, t, link)
	v.visitor.sees("Welcome, " + name)
	v.sees("deskFinds")
	v.press("redeem.CODE_KIND_JOIN.action")
	v.until(fmt.Sprintf(`document.querySelector(".introduction [name=name]")?.value === %q`, name))
	v.press("shareAndContinue")
	v.atHome()
	return v
}

// recoverOnNewPhone uses the help desk's recovery link on a new phone.
func recoverOnNewPhone(browser context.Context, t testing.TB, link string) guest {
	t.Helper()
	v := openLink(browser, t, link)
	v.press("redeem.CODE_KIND_DESK.action")
	v.atHome()
	return v
}
