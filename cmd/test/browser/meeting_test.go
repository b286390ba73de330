//go:build browser

package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// invite creates a movable invitation and returns the fragment of its link.
func (v *venue) invite(name, email string) string {
	v.t.Helper()
	code := client.NewCode()
	invitation := gatewayv1.NewInvitation_builder{
		Identity: email, Code: code, Movable: true, Attendee: gatewayv1.Attendee_builder{Name: name, Organisation: "Harbour Rowing", Email: email}.Build(),
	}.Build()
	request := gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{invitation}}.Build()
	if _, err := gatewayv1.NewInvitationServiceClient(v.Desk).CreateInvitations(v.browser, request); err != nil {
		v.t.Fatal(err)
	}
	return "#pin=" + code
}

// smallPhone opens the welcome screen at 360 x 640.
func (v *venue) smallPhone(lang string) handset {
	v.t.Helper()
	h := v.newPhone(lang)
	if err := chromedp.Do(h.ctx, chromedp.EmulateViewport(360, 640)); err != nil {
		v.t.Fatal(err)
	}
	return h
}

// invited joins on a small phone by pressing only the main buttons.
func (v *venue) invited(lang, name, email string) handset {
	v.t.Helper()
	h := v.smallPhone(lang)
	h.open(v.invite(name, email))
	h.sees("deskFinds")
	h.capture("join")
	h.press("redeem.CODE_KIND_JOIN.action")
	h.showsUnscrolled(".preview", email)
	h.showsUnscrolled(".introduction .act", h.text("shareAndContinue"))
	h.capture("introduction")
	h.press("shareAndContinue")
	h.atHome()
	return h
}

func (v guest) screenshot() []byte {
	v.Helper()
	shot, err := chromedp.Run(v.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		v.Fatal(err)
	}
	return shot
}

// capture saves the screen at its current size if -shots is set.
func (v guest) capture(name string) {
	v.Helper()
	if *shots == "" {
		return
	}
	if err := os.WriteFile(filepath.Join(*shots, name+"-"+v.lang+".png"), v.screenshot(), 0o600); err != nil {
		v.Fatal(err)
	}
}

// showsUnscrolled waits until an element with the text is on screen, and nothing covers its top or bottom.
func (v guest) showsUnscrolled(selector, text string) {
	v.Helper()
	v.until(fmt.Sprintf(`[...document.querySelectorAll(%q)].some(e => {
		const { x, width, top, bottom } = e.getBoundingClientRect();
		const box = getComputedStyle(e).display === "inline" ? e.parentElement : e; // in a tall font, the next line overlaps an inline element
		return e.textContent.includes(%q) && [top + 2, bottom - 2].every(y => box.contains(document.elementFromPoint(x + width / 2, y)));
	})`, selector, text))
}

// displayedCode reads the QR code without scrolling.
func (v guest) displayedCode() string {
	v.Helper()
	v.showsUnscrolled(".offer .qr", "")
	link, err := qrtest.Decode(v.screenshot())
	if err != nil {
		v.Fatal(err)
	}
	return link
}

// download presses a button and returns the text of the file that it saves.
func (v guest) download(button string) string {
	v.Helper()
	evaluate[bool](v.window, `(window.file = undefined, URL.createObjectURL = blob => (window.file = blob, "#"), HTMLAnchorElement.prototype.click = function () {
		if (!this.download) HTMLElement.prototype.click.call(this);
	}, true)`)
	v.press(button)
	return strings.ReplaceAll(poll[string](v.visitor, `window.file?.text()`), "\r\n ", "")
}

// madeCalls checks how many API calls the phone has made since takeRequests.
func (h handset) madeCalls(most int) {
	h.Helper()
	calls := slices.DeleteFunc(h.takeRequests(), func(path string) bool { return !strings.HasPrefix(path, "/pinfold.") })
	if h.Logf("API calls: %q", calls); len(calls) > most {
		h.Errorf("got %d API calls, want at most %d", len(calls), most)
	}
}

// TestCompanionMeeting follows three people who scan each other's screens with the page's camera.
func TestCompanionMeeting(t *testing.T) {
	t.Parallel()
	camera := browsertest.NewCamera(t)
	v := startVenue(t, camera.Option())
	ana, ben := v.invited("en", "Ana Silva", "ana@example.org"), v.invited("fr", "Ben Okafor", "ben@example.org")
	ana.capture("home")

	t.Log("The main buttons exchange names and contacts")
	first := ana.displayedCode()
	ben.press("scan")
	ben.until(`document.querySelector("video").readyState > 1`)
	ben.capture("scan")
	ana.takeRequests()
	ben.takeRequests()
	camera.Show(ana.screenshot())
	ben.showsUnscrolled(".connect .who", "Ana Silva")
	ben.until(`!location.href.includes("Ana") && !document.querySelector("video").srcObject`)
	ben.capture("connect")
	ben.press("connect")
	for h, email := range map[handset]string{ana: "ben@example.org", ben: "ana@example.org"} {
		h.showsUnscrolled(".meeting a[href^=mailto]", email)
		h.showsUnscrolled(".meeting .act", h.text("saveContact"))
		h.showsUnscrolled(".meeting textarea", "")
		h.hasFriends(1)
		h.capture("met")
	}
	ben.madeCalls(3)
	ana.madeCalls(2)
	if ana.displayedCode() == first {
		t.Error("Ana still shows the code that Ben used")
	}
	ben.paste(usable(".meeting textarea", "true"), "Wants the slides")
	if file := ben.download("saveContact"); !strings.Contains(file, "FN:Ana Silva") || !strings.Contains(file, "EMAIL:ana@example.org") || !strings.Contains(file, "Wants the slides") {
		t.Errorf("want Ana's name and email and the note in:\n%s", file)
	}
	evaluate[bool](ben.window, `!!(navigator.clipboard.writeText = async text => { window.copied = text; })`)
	ben.press("copy")
	ben.until(`window.copied?.includes("ana@example.org")`)

	t.Log("Two people scan each other offline, and become friends on any screen without a press")
	dai := v.invited("ja", "山田 大地", "dai@example.org")
	ana.goOffline()
	dai.goOffline()
	screens := map[handset][]byte{ana: dai.screenshot(), dai: ana.screenshot()}
	for h, name := range map[handset]string{ana: "山田 大地", dai: "Ana Silva"} {
		camera.Show(screens[h])
		h.press("scan")
		h.showsUnscrolled(".connect .who", name)
		h.press("connect")
		h.atHome()
		h.capture("offline")
		if !evaluate[bool](h.window, `[...document.querySelectorAll("#met a")].every(toast => {
			toast.getAnimations().forEach(animation => animation.finish());
			return toast.getBoundingClientRect().bottom <= document.querySelector("#offline").getBoundingClientRect().top;
		})`) {
			t.Error("the confirmation covers the offline notice")
		}
		h.press("views.friends")
	}
	ana.goOnline()
	dai.goOnline()
	ana.sees("count({ n: 2 })")
	dai.sees("count({ n: 1 })")

	t.Log("Ghost mode clears a friend's open screen, and the name in the code")
	ana.openMe("card")
	ana.press("ghost")
	ben.sees("noContact")
	ben.until(`!document.querySelector(".meeting").innerText.includes("Ana")`)
	ana.press("views.tap")
	ana.sees("youShareNoContact")
	if link := ana.displayedCode(); strings.Contains(link, "&n=") {
		t.Errorf("a ghost's code is %s", link)
	}

	t.Log("The camera acts only on this event's links")
	evaluate[bool](ana.window, fmt.Sprintf(`import("/web/lib/qr.js").then(({ qrCode }) => {
		const frame = document.querySelector(".frame"), other = frame.cloneNode();
		other.append(qrCode(%q, ""));
		return !frame.replaceWith(other);
	})`,
		strings.Replace(first, v.host, "other.example", 1)))
	camera.Show(ana.screenshot())
	ben.press("scan")
	ben.sees("otherCode")
	v.audit()
}

// scanAll has each person scan the link with an app of their own.
func (v *venue) scanAll(link string, people []*harness.Person) {
	v.t.Helper()
	offer, err := client.ParseOffer(link)
	if err != nil {
		v.t.Fatal(err)
	}
	halves := make([]client.Signed, len(people))
	for i, p := range people {
		if halves[i], err = p.Pin.Connect(offer, client.Now()); err != nil {
			v.t.Fatal(err)
		}
	}
	if _, err := v.Deliver(v.browser, people[0].Pin, halves...); err != nil {
		v.t.Fatal(err)
	}
}

// TestCompanionGroups has a table of five, a group and an audience of 300 scan one speaker.
func TestCompanionGroups(t *testing.T) {
	t.Parallel()
	v := startVenue(t, browsertest.NewCamera(t).DeniedOption())
	people := harness.People(1, 310)
	v.Enrol(t, people...)
	table, group, audience := people[:5], people[5:10], people[10:]
	for i, p := range people[:10] {
		v.SetCard(t, p, contactCard(fmt.Sprint("Guest ", i), "", "", "", fmt.Sprintf("guest%d@example.org", i)))
	}
	ana := v.invited("en", "Ana Silva", "ana@example.org")

	t.Log("A denied camera is explained, and only the code keeps the screen awake")
	ana.press("scan")
	ana.sees("camera.denied")
	ana.capture("denied")
	evaluate[bool](ana.window, `(window.locks = 0, navigator.wakeLock.request = async () => (locks++, { release() { locks--; } }), true)`)
	for _, step := range [][2]string{{"showMyQR", "1"}, {"views.friends", "0"}, {"views.tap", "1"}} {
		ana.press(step[0])
		ana.until("locks === " + step[1])
	}

	t.Log("Five scan one code, which stays readable")
	v.scanAll(ana.displayedCode(), table)
	ana.showsUnscrolled(".request-count", ana.text("requests({ n: 4 })"))
	ana.showsUnscrolled(".meeting .person", "Guest 0")
	ana.displayedCode()
	ana.capture("five")
	ana.paste(usable(".meeting textarea", "true"), "Half typed")
	ana.press("acceptAll")
	ana.sees("newFriends({ n: 5 })")
	ana.until(`document.querySelector(".meeting textarea").value === "Half typed"`)
	ana.press(`nextFriend({ name: "" })`)
	ana.until(`document.querySelector(".meeting textarea").value === ""`)
	ana.hasNote(table[0], "Half typed") // an unsent note would stay among her contacts

	t.Log("Group mode accepts the displayed code, but no former friend or shared link")
	ana.partFrom("Guest 0", "unfriend")
	evaluate[bool](ana.window, `!!(navigator.share = async ({ url }) => { window.shared = url; })`)
	ana.press("shareLink")
	ana.press("groupMode")
	ana.visitor.sees("0 accepted")
	v.scanAll(ana.scan(), slices.Concat(group, table[:1]))
	v.scanAll(poll[string](ana.visitor, "window.shared"), audience[1:])
	ana.visitor.sees("Group mode (5)")
	ana.hasFriends(9)
	ana.sees("requests({ n: 300 })")
	ana.capture("group")

	t.Log("Group mode and the wake lock end after 15 minutes")
	last := ana.scan()
	evaluate[bool](ana.window, `(now => !!(Date.now = () => now() + 15 * 60_000))(Date.now)`)
	ana.until(`locks === 0 && document.querySelector("[role=switch]").ariaChecked === "false"`)
	v.scanAll(last, audience[:1])
	ana.sees("requests({ n: 301 })")

	t.Log("One press accepts 300, with one celebration")
	ana.press("acceptAll")
	ana.hasFriends(309)
	ana.hasRequests("Guest 0")
	ana.until(`document.querySelectorAll(".celebration").length === 1 && document.querySelector(".celebration strong").textContent === "Gold medal"`)
	ana.capture("speaker")
	ana.press("views.friends")
	ana.sees("count({ n: 309 })")
	for _, layout := range []string{"list", "people"} {
		ana.showLayout(layout)
		ana.showsUnscrolled(".exports button", ana.text("exportVCard"))
	}
	ana.capture("speaker-friends")
	if got := strings.Count(ana.download("exportVCard"), "BEGIN:VCARD"); got != 309 {
		t.Errorf("the saved file has %d contacts, want 309", got)
	}
	ana.checkSharesContacts(309)
	ana.checkMeFits()
	v.audit()
}
