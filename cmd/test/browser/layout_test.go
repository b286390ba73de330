//go:build browser

package browser

import (
	_ "embed"
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// layoutFaults lists what is cut off at the side of the screen, and fields and labels that are too narrow to use.
// The editor's rows scroll sideways.
const layoutFaults = `[...document.querySelectorAll("main *, dialog *, #met a > *")].filter(e => e.checkVisibility() && !e.closest(".unseen, option, .strip label")).flatMap(e => {
	const { left, right, width } = e.getBoundingClientRect(), name = e.outerHTML.slice(0, 120);
	if (left < -1 || right > innerWidth + 1) return ["cut off: " + name];
	return e.matches("input:not([type=checkbox]), textarea, .rows li > span") && width < 150 ? [Math.round(width) + " px wide: " + name] : [];
}).concat(document.documentElement.scrollWidth > innerWidth ? ["the page scrolls sideways"] : [])`

//go:embed scripts/split-names.js
var splitNames string

func (v guest) checkLayout(screen string) {
	v.Helper()
	v.capture("layout-" + screen)
	for _, fault := range append(evaluate[[]string](v.window, layoutFaults), evaluate[[]string](v.window, splitNames)...) {
		v.Errorf("%s in %s: %s", screen, v.lang, fault)
	}
}

// phoneWithText returns a phone of 360 x 640 whose text has this size in pixels.
func (v *venue) phoneWithText(lang string, size int64) handset {
	v.t.Helper()
	h := v.smallPhone(lang)
	if err := chromedp.Do(h.ctx, chromedp.Navigate("about:blank")); err != nil {
		v.t.Fatal(err)
	}
	if _, err := chromedp.Call(h.ctx, page.SetFontSizes, page.SetFontSizesParams{FontSizes: &page.FontSizes{Standard: size, Fixed: size * 13 / 16}}); err != nil {
		v.t.Fatal(err)
	}
	return h
}

// checkMainScreens has two people join and meet, and checks each screen on the way.
func (v *venue) checkMainScreens(ana, ben handset) {
	v.t.Helper()
	for h, name := range map[handset]string{ana: "Ana", ben: "Ben"} {
		h.open(v.invite(name+" Featherstonehaugh", name+".featherstonehaugh@example.org"))
		h.sees("deskFinds")
		h.checkLayout("join")
		h.press("redeem.CODE_KIND_JOIN.action")
		h.sees("friendsGet")
		h.checkLayout("introduction")
		h.press("shareAndContinue")
		h.atHome()
		h.checkLayout("home")
	}
	ben.follow(ana.displayedCode())
	ben.sees("connectMeans")
	ben.checkLayout("connect")
	ben.press("connect")
	for _, h := range []handset{ana, ben} {
		h.hasFriends(1)
		h.sees("saveContact")
		h.checkLayout("met")
		h.displayedCode()
		// Stop the banner's timer, which may be about to close it.
		evaluate[bool](h.window, `document.querySelector(".celebration")?.getAnimations().forEach(timer => timer.pause()) ?? true`)
		for _, selector := range []string{".celebration > button", "#met a"} {
			h.clickUnless(usable(selector, "true"), "!"+usable(selector, "true"))
		}
		h.checkLayout("meeting")
		h.press("views.friends")
		h.until(usable(".pinboard button", "true"))
		h.checkLayout("board")
		h.click(usable(".pinboard button", "true"))
		h.checkLayout("sheet")
		h.click(usable(".sheet .close", "true"))
		h.showLayout("list")
		h.click(usable(".friends summary", "true"))
		h.checkLayout("friends")
		h.showView("tap")
		h.press("editPin")
		h.sees("shuffle")
		h.checkLayout("editor")
		h.press("views.awards")
		h.sees("backgrounds")
		h.checkLayout("awards")
		h.click(usable(`.sections [href="#ranking"]`, "true"))
		h.until(usable(".board", "true"))
		h.checkLayout("ranking")
		h.press("views.me")
		h.sees("card")
		h.checkLayout("me")
		for _, page := range []string{"card", "badge", "recovery", "devices", "people", "data"} {
			h.openMe(page)
			h.checkLayout("me-" + page)
		}
		h.showView("me")
		h.click(usable(`[href="#wear"]`, "true"))
		h.until(usable(".wear img", "true"))
		h.checkLayout("wear")
	}
}

// TestCompanionLanguageLayout goes through the main screens in a language with long words, and in one that runs right to left.
func TestCompanionLanguageLayout(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	ana, ben := v.smallPhone("de"), v.smallPhone("ar")
	v.checkMainScreens(ana, ben)
	ana.checkMeFits()
	ben.checkMeFits()
}

// TestCompanionLargeText goes through the main screens at 360 x 640 with 200% text.
func TestCompanionLargeText(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	ana, ben := v.phoneWithText("en", 32), v.phoneWithText("fr", 32)
	v.checkMainScreens(ana, ben)
	for _, h := range []handset{ana, ben} {
		h.until(`getComputedStyle(document.body).fontSize === "32px"`)
	}

	t.Log("After a recovery, removing the old phone has to wait, and its row stays legible")
	ana.openMe("recovery")
	ana.press("saveLink")
	link := ana.copyLink()
	ana.checkLayout("recovery")
	next := v.phoneWithText("en", 32)
	next.follow(link)
	next.press("redeem.CODE_KIND_RECOVERY.action")
	next.press("proceed")
	next.openMe("devices")
	next.confirm("remove")
	next.sees(`waits({ date: "|" }).split("|")[1]`)
	next.checkLayout("wait")
	next.press("done")
	next.checkLayout("devices")
}
