//go:build browser

package browser

import (
	"context"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// openStaffLink opens a link, /board#staff=..., in a new browser profile. It does not use the link yet.
func openStaffLink(browser context.Context, t testing.TB, link string, width int64) officer {
	t.Helper()
	at := parseLink(t, link)
	at.RawQuery = "lang=en"
	ctx, cancel := browsertest.NewTab(browser, t, chromedp.WithNewBrowserContext())
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(width, 844), chromedp.Navigate(at.String())); err != nil {
		t.Fatal(err)
	}
	return officer{visitor{&window{TB: t, ctx: ctx}}}
}

// enrols uses the staff link that is open, and waits for the board.
func (o officer) enrols() {
	o.Helper()
	o.clicks("Sign in on this browser")
	o.until(`document.querySelector("#tabs [aria-current]")`)
}

// scansStaffLink reads the link of the open dialog from its QR code, and closes the dialog.
func (o officer) scansStaffLink() string {
	o.Helper()
	o.reads("is not shown again")
	shot, err := chromedp.Run(o.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		o.Fatal(err)
	}
	link, err := qrtest.Decode(shot)
	if err != nil {
		o.Fatal(err)
	}
	o.reads(link, "Copy link")
	o.clicks("Done")
	return link
}

// addsStaff creates a link on the Staff page. access is "desk" or "organiser".
func (o officer) addsStaff(name, access string) string {
	o.Helper()
	o.enters("Name", name)
	o.enters("Access", access)
	o.clicks("Create link")
	return o.scansStaffLink()
}

func TestBoardStaff(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	first, err := e.At.OrganiserLink(e.url, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}

	t.Log("A link that is opened from a page's address leads back to the page, and a reload keeps the sign-in")
	olga := openStaffLink(e.browser, t, e.url+"/board#staff", 1280)
	olga.reads("Open the sign-in link")
	olga.checkPage("sign-in")
	olga.wantBrief("main", 120)
	evaluate[string](olga.window, `location.hash = "`+parseLink(t, first).Fragment+`"`)
	olga.enters("Your name", "Olga Lind")
	olga.checkPage("sign-in-link")
	olga.enrols()
	olga.reads("the only one with organiser access")
	olga.reload()
	olga.reads("Olga Lind", "This browser")
	olga.checkPage("staff-empty")
	olga.wantBrief("main", 120)
	olga.clicks("Sign out")
	olga.reads("No other organiser is signed in")
	olga.clicks("Stay signed in")

	olga.clicks("Create link")
	olga.explains("Name", "Enter a name.")
	deskLink := olga.addsStaff("Front desk", "desk")
	olga.clicks("Add my other device")
	olga.reads("Link for Olga Lind (other device)")
	olga.savePage("staff-link")
	olga.scansStaffLink()

	t.Log("A desk enrols despite a reload, a wrong clock and a lost response")
	desk := openStaffLink(e.browser, t, deskLink, 390)
	desk.reads("Front desk", "Access: Help desk")
	desk.reload()
	evaluate[bool](desk.window, `(() => {
		const now = Date.now, send = fetch;
		let lost = false;
		Date.now = () => now() + 7_200_000;
		window.fetch = async (url, options) => {
			const response = await send(url, options);
			if (!lost && url.endsWith("/EnrolStaff")) throw lost = new TypeError("offline");
			return response;
		};
		return true;
	})()`)
	desk.enrols()
	if hash := evaluate[string](desk.window, `location.hash`); strings.Contains(hash, "staff=") {
		t.Errorf("the address still has the link: %s", hash)
	}

	t.Log("The used link is a way back in for that browser, even while the server is unreachable, and for no other")
	desk.failsCall("RenewStaffToken")
	evaluate[string](desk.window, `location.hash = "`+parseLink(t, deskLink).Fragment+`"`)
	desk.reads("The server cannot be reached")
	desk.failsCall("")
	desk.until(`document.querySelector("#tabs [aria-current]")`)
	olga.clicks("Add my other device")
	device := olga.scansStaffLink()
	evaluate[string](olga.window, `location.hash = "`+parseLink(t, deskLink).Fragment+`"`)
	olga.reads("already used in another browser")
	olga.clicks("Continue as Olga Lind")

	t.Log("Revoking signs the desk out, and shows what a member has left behind")
	laptop := harness.EnrolStaff(t, e.GRPC, device)
	wearer := phoneWearer(t, e.Fixture, e.invite(gatewayv1.Attendee_builder{Name: "Ana Silva"})[0]).Wearer
	if _, err := e.Operator(laptop.Bearer).PairingCode(t.Context(), wearer, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Operator(laptop.Bearer).Restrict(t.Context(), wearer, gatewayv1.Restriction_RESTRICTION_HIDDEN); err != nil {
		t.Fatal(err)
	}
	for reader, text := range map[*officer]string{&olga: "Hidden by Olga Lind (other device)", &desk: "Hidden by an organiser"} {
		reader.opens("Moderation")
		reader.reads("Ana Silva", text)
	}
	olga.opens("Staff")
	olga.click(usable("#staff .card:first-of-type button", `e.ariaLabel?.startsWith("Revoke: Olga Lind (other device)") && e.closest(".card").innerText.includes("Signed in")`))
	olga.reads("Their access ends within five seconds")
	olga.savePage("staff-revoke")
	olga.click(usable("dialog .act", "true"))
	olga.reads("is revoked", "Unused codes voided: 1", "Recovery · Ana Silva")
	olga.savePage("staff-revoked")
	olga.clicks("Close")
	olga.reads("Former staff", "Unused links")
	olga.enters("Access", "custom")
	olga.checkPage("staff-full")
	olga.wantNoIDs()
	olga.click(usable("button", `e.ariaLabel?.startsWith("Revoke: Front desk")`))
	olga.click(usable("dialog .act", "true"))
	desk.reads("Your access was revoked.")

	olga.clicks("Close")
	olga.clicks("Sign out")
	olga.clicks("Sign out for good")
	olga.reads("Open the sign-in link")
	olga.reload()
	olga.reads("Open the sign-in link")
}
