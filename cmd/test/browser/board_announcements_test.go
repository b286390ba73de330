//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// announces posts an announcement from the open Announcements page.
func (o officer) announces(text string) {
	o.Helper()
	o.enters("Message to all", text)
	o.clicks("Announce now")
	o.holds("Message to all", "")
}

// withdraws withdraws the announcement that contains the text.
func (o officer) withdraws(text string) {
	o.Helper()
	visitor{o.window}.click(usable("#announcements li button", fmt.Sprintf(`e.closest("li").textContent.includes(%q)`, text)))
	o.reads("Withdrawn from the apps")
}

// showsAnnouncement waits until the phone's card or the wall's band contains the text. An empty text waits until there is none.
func (v visitor) showsAnnouncement(text string) {
	v.Helper()
	v.until(fmt.Sprintf(`((shown, text) => text ? shown?.includes(text) : shown === "")(document.querySelector("#announcement")?.textContent, %q)`, text))
}

func TestBoardAnnouncements(t *testing.T) {
	t.Parallel()
	const lunch, arabic = "Lunch is served in <b>hall B</b>.\nMenu: www.example.org/menu!", "تبدأ الكلمة الختامية في القاعة B."
	e := startInvitedEvent(t)
	links := e.invite(gatewayv1.Attendee_builder{Name: "Ana", Email: "ana@example.org"}, gatewayv1.Attendee_builder{Name: "Ben", Email: "ben@example.org"})
	o, ana := e.organiser("maya"), joinInvited(e.browser, t, links[0], "Ana")
	resize := func(v visitor, width, height int64) {
		t.Helper()
		if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(width, height)); err != nil {
			t.Fatal(err)
		}
	}
	wallTab, closeWall := browsertest.NewTab(e.browser, t, chromedp.WithNewBrowserContext())
	defer closeWall()
	if err := chromedp.Do(wallTab, chromedp.EmulateViewport(1280, 720), chromedp.Navigate(e.url+"/wall?lang=en")); err != nil {
		t.Fatal(err)
	}
	wall := visitor{&window{TB: t, ctx: wallTab}}

	o.opens("Announcements")
	o.reads("None yet")
	o.wantBrief("main", 120)
	o.checkPage("announcements-empty")
	o.enters("Message to all", strings.Repeat("x", 281))
	o.clicks("Announce now")
	o.explains("Message to all", "Shorten the message to 280")

	t.Log("A scheduled announcement is in the event's time zone, and waits")
	o.enters("Message to all", "The prize draw begins")
	o.click(labelled("Schedule for later"))
	o.clicks("Schedule")
	o.explains("Time at the venue", "Enter a day")
	tokyo, err := time.LoadLocation("Asia/Tokyo")
	if err != nil {
		t.Fatal(err)
	}
	due := time.Now().Add(3 * time.Hour).Truncate(time.Minute)
	o.enters("Time at the venue", due.In(tokyo).Format("2006-01-02T15:04"))
	o.clicks("Schedule")
	o.reads("Mail it")
	list, err := gatewayv1.NewOrganiserServiceClient(e.Organiser(t)).ListAnnouncements(t.Context(), &gatewayv1.ListAnnouncementsRequest{})
	if err != nil || len(list.GetAnnouncements()) != 1 || list.GetAnnouncements()[0].GetDueMs() != due.UnixMilli() {
		t.Fatalf("got %v and %v, want one announcement at %d", list, err, due.UnixMilli())
	}

	t.Log("An open phone and the wall show an announcement. It moves nothing, and never covers the code")
	const positions = `JSON.stringify([...document.querySelectorAll(".offer :is(.qr, menu)")].map(e => e.getBoundingClientRect()))`
	resize(ana.visitor, 360, 640)
	before := evaluate[string](ana.window, positions)
	o.click(labelled("Also show it"))
	o.announces(lunch)
	ana.showsAnnouncement(lunch)
	const menuLink = `document.querySelector('.message a[href="https://www.example.org/menu"]')`
	o.until(menuLink)
	wall.showsAnnouncement("<b>hall B</b>")
	if after := evaluate[string](ana.window, positions); after != before {
		t.Errorf("the code and its buttons moved from %s to %s", before, after)
	}
	for _, size := range [][2]int64{{640, 360}, {844, 390}, {360, 640}} {
		resize(ana.visitor, size[0], size[1])
		ana.until(`(([a, b]) => a.left >= b.right || b.left >= a.right || a.top >= b.bottom)(
			["#announcement aside", ".offer .qr"].map(selector => document.querySelector(selector).getBoundingClientRect()))`)
		ana.capture(fmt.Sprint("announcement-", size[0]))
	}
	ana.until(`(link => (({ x, y, height }) => document.elementFromPoint(x + 5, y + height / 2))(link.getClientRects()[0]) === link)(` + menuLink + `)`)
	ana.checkLayout("announcement")
	ana.checkView("announcement")
	ana.picture("announcement")
	wall.picture("announcement-wall")

	t.Log("She dismisses it, and finds it again after a reload. A phone that opens later gets it too")
	ana.click(usable("#announcement .close", "true"))
	ana.showsAnnouncement("")
	o.announces(arabic)
	ben := joinInvited(e.browser, t, links[1], "Ben")
	ben.showsAnnouncement("1 more" + arabic)
	ana.reload()
	ana.showsAnnouncement("organiser" + arabic)
	ana.openMe("announcements")
	ana.wantTexts(".announcements .message", arabic, lunch)
	ana.showsAnnouncement("")
	ana.until(menuLink)
	ana.picture("announcement-list")

	t.Log("A withdrawal reaches the phones and the wall, and can be undone")
	o.withdraws("Lunch")
	ana.wantTexts(".announcements .message", arabic)
	ben.showsAnnouncement("organiser" + arabic)
	wall.showsAnnouncement("")
	o.enters("Message to all", "Dinner")
	o.clicks("Edit and announce again")
	o.clicks("Cancel")
	o.holds("Message to all", "Dinner")
	o.clicks("Edit and announce again")
	o.clicks("Replace the message")
	o.holds("Message to all", lunch)

	t.Log("After closing, the ready message names the last day before the advised finish")
	closed := time.Now().Add(-time.Minute)
	e.SetClosing(t, client.UnixMilli(closed.UnixMilli()), time.Hour)
	day := closed.In(tokyo).AddDate(0, 0, 29)
	o.clicks("Use the ready message")
	o.clicks("Cancel")
	o.until(`location.hash = "#announcements?ready=contacts"`)
	o.until(`location.hash === "#announcements"`)
	o.holds("Message to all", lunch)
	o.enters("Message to all", "")
	o.until(`location.hash = "#announcements?ready=contacts"`)
	o.until(labelled("Message to all") + fmt.Sprintf(`.value.startsWith("Save your contacts by %s.")`, day.Format("January 2, 2006")))
	o.enters("Language", "zh")
	o.clicks("Announce now")
	ben.showsAnnouncement(day.Format("请在2006年1月2日前"))
	o.checkPage("announcements-full")

	t.Log("They are readable offline")
	ben.awaitCached()
	ben.openMe("announcements")
	ben.until(`import("/web/lib/store.js").then(({ change }) => change(c => c.list(["memory"]))).then(all => JSON.stringify(all).includes("请在"))`)
	e.Stop()
	ben.reload()
	ben.visitor.sees("请在")
}
