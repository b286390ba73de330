//go:build browser

package browser

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	requests "github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	cardv1 "pinfold/proto/pinfold/card/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// startAwardsEvent starts an event in which every friend unlocks a background and the second one wins bronze. It returns the web address too.
func startAwardsEvent(t *testing.T) (w *harness.Fixture, at string) {
	t.Helper()
	file, at := filepath.Join(t.TempDir(), "rules.json"), harness.FreeAddress(t)
	quick := strings.NewReplacer(`"friends_per_background": 5`, `"qr_taps": true, "friends_per_background": 1`, `"bronze": 50`, `"bronze": 2`)
	if err := os.WriteFile(file, []byte(quick.Replace(string(rules.Default()))), 0o600); err != nil {
		t.Fatal(err)
	}
	return harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Rules = at, cmdutil.RulesFile(file) }), at
}

// celebrates waits until the banner is visible with exactly these awards.
func (v visitor) celebrates(names ...string) {
	v.Helper()
	v.until(fmt.Sprintf(`[...document.querySelectorAll(".celebration strong")].filter(e => e.checkVisibility()).map(e => e.textContent).join() === %q`,
		strings.Join(names, ",")))
}

// holdBanner stops the banner's timer in the open page, so that a slow machine cannot miss it.
func (v visitor) holdBanner() {
	v.Helper()
	evaluate[bool](v.window, `(sheet => {
		sheet.replaceSync(".celebration { animation-play-state: paused !important; }");
		return !!document.adoptedStyleSheets.push(sheet);
	})(new CSSStyleSheet())`)
}

// awaitAwardsBaseline waits until the page has recorded the awards that it will not celebrate.
func (v visitor) awaitAwardsBaseline(p *harness.Person) {
	v.Helper()
	v.until(fmt.Sprintf(`import("/web/lib/store.js").then(store => store.get(["celebrated", %q]))`, p.Wearer))
}

// failCalls makes the page's calls of these methods fail as if it were offline.
func (v visitor) failCalls(methods ...string) {
	v.Helper()
	var blocked requests.SetBlockedURLsParams
	for _, method := range methods {
		blocked.URLPatterns = append(blocked.URLPatterns, &requests.BlockPattern{URLPattern: "*://*:*/*/" + method, Block: true})
	}
	if _, err := chromedp.Call(v.ctx, requests.SetBlockedURLs, blocked); err != nil {
		v.Fatal(err)
	}
}

// browse opens the addresses in turn.
func (v visitor) browse(addresses ...string) {
	v.Helper()
	for _, address := range addresses {
		if err := chromedp.Do(v.ctx, chromedp.Navigate(address)); err != nil {
			v.Fatal(err)
		}
	}
}

// shareAsSafari replaces Web Share with one that, as in Safari, works only directly in a press.
const shareAsSafari = `!!(navigator.share = async ({ url }) => {
	if (window.event?.type !== "click") throw new DOMException("no user gesture", "NotAllowedError");
	globalThis.shared = url;
})`

// TestCompanionCelebrates follows a wearer who wins awards with the page open and closed, uses a background offline and shares a medal.
func TestCompanionCelebrates(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	w, at := startAwardsEvent(t)
	ana, others := harness.NewPerson(0), []*harness.Person{harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3), harness.NewPerson(4), harness.NewPerson(5)}
	w.Enrol(t, append(others, ana)...)
	w.Befriend(t, ana, others[0]) // Aquatics is history for the new phone
	v := wear(startBrowser(ctx, t), t, at, ana)
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		t.Fatal(err)
	}
	v.awaitAwardsBaseline(ana)
	v.holdBanner()

	v.press("Friends")
	v.until(`(field => field?.checkVisibility() && (field.focus(), document.activeElement === field))(document.querySelector("input[type=search]"))`)
	w.Befriend(t, ana, others[1])
	v.celebrates("Bronze medal", "Archery")
	v.until(`[...document.querySelectorAll("#met a")].every(toast => toast.getBoundingClientRect().top > document.querySelector(".celebration").getBoundingClientRect().bottom)`)
	v.until(`[...document.querySelectorAll("[role=status]")].some(e => /Bronze medal.*Archery/.test(e.textContent))`)
	if !evaluate[bool](v.window, `document.activeElement.type === "search"`) {
		t.Error("the banner took the focus from the search field")
	}

	v.failCalls("ChooseBackground")
	v.press("Use it")
	v.sees("Your pin changes when you are back online")
	v.failCalls()
	v.sees("✓ In use")
	v.press("Pin")
	v.showsPin(".my-pin", `{ background: "archery" }`)
	v.until(stored(`part.backgroundName && part.background === "archery"`)) // the face
	v.picture("celebration")

	v.until(`import("/web/lib/store.js").then(store => store.change(c => c.list(["memory"]))).then(all => all.some(stored => stored.certificate))`)
	evaluate[bool](v.window, shareAsSafari)
	v.click(usable(".celebration button", `e.innerText === "Share"`))
	v.until(`globalThis.shared`)
	link := evaluate[string](v.window, `globalThis.shared`)

	evaluate[bool](v.window, `document.querySelector(".celebration").getAnimations().forEach(timer => timer.finish()) ?? true`)
	v.until(`!document.querySelector(".celebration")`)

	// While the page is closed, Ana wins Athletics and Badminton, and an operator revokes Athletics.
	v.browse(link)
	v.sees("Confirmed by this site")
	v.sees("Bronze medal")
	v.sees("Tokyo 2020")
	v.picture("check-shared")
	v.press("Proof details")
	v.sees("This short certificate leaves the friendships out")
	w.Befriend(t, ana, others[2])
	w.Befriend(t, ana, others[3])
	director := w.OperatorWith(t, "direct")
	harness.Await(t, "the background is revoked", func() bool { // the rewards service may not have awarded it yet
		_, err := director.RevokeBackground(ctx, ana.Wearer, "athletics", logv1.Revocation_REVOCATION_ERROR)
		return err == nil
	})
	v.browse(v.address)
	v.holdBanner()
	v.celebrates("Badminton")

	v.browse("about:blank", v.address+"#awards")
	v.holdBanner()
	v.sees("Backgrounds")
	w.Befriend(t, ana, others[4])
	v.celebrates("Baseball/Softball") // and nothing from before the reload
	evaluate[string](v.window, `location.hash = "#tap=any"`)
	v.until(`document.querySelector(".connect").checkVisibility() && !document.querySelector(".celebration").checkVisibility()`)
	v.press("Collection")
	v.celebrates("Baseball/Softball")
	for motion, want := range map[string]string{"reduce": "none", "no-preference": "celebration-pop"} {
		v.setMotion(motion)
		v.until(fmt.Sprintf(`getComputedStyle(document.querySelector(".celebration pinfold-background")).animationName === %q`, want))
	}
	v.click(usable(".celebration button", `e.ariaLabel === "Close: New awards"`))
	v.until(`!document.querySelector(".celebration")`)

	// Without Web Share the press copies the link. The stored certificate works offline.
	v.failCalls("GetCertificate")
	v.browse("about:blank", v.address+"#awards")
	evaluate[bool](v.window, `!!(navigator.share = undefined, navigator.clipboard.writeText = async text => { globalThis.copied = text; })`)
	v.click(usable(".medals button", `e.innerText === "Share"`))
	v.until(`document.querySelector(".medals .copied") && globalThis.copied.startsWith(location.origin + "/check#")`)

	// The full certificate is a download.
	v.failCalls()
	if _, err := chromedp.CallBrowser(v.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	v.press("Certificate")
	v.press("Full")
	v.sees("View the certificate")
	full := evaluate[string](v.window, `document.querySelector(".medals + .status a").href`)

	v.browse(full)
	v.sees("Tokyo 2020")
	v.press("Proof details")
	v.sees("How it was earned: 2 friends")
	v.picture("check-full")
}

//go:embed scripts/cramped.js
var cramped string

// TestCompanionAwardsFit checks Awards, Steps and the banner in every language on a narrow phone, with normal and doubled text.
func TestCompanionAwardsFit(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	w, at := startAwardsEvent(t)
	star, friend := star(t, w, 2), harness.NewPerson(9)
	w.Enrol(t, friend)
	public := func(text string) *cardv1.Field {
		return cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
	}
	w.SetCard(t, friend, cardv1.Card_builder{Name: public("ليلى حداد"), Organisation: public("3M (Europe)")})
	w.Befriend(t, star, friend)
	v := wear(startBrowser(ctx, t), t, at, star)
	v.awaitAwardsBaseline(star)
	if _, err := chromedp.Call(v.ctx, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: 320, Height: 640, DeviceScaleFactor: 1}); err != nil {
		t.Fatal(err)
	}
	for _, lang := range []string{"ja", "fr", "en"} {
		// With an empty record, the page celebrates every award again.
		evaluate[bool](v.window, fmt.Sprintf(`import("/web/lib/store.js").then(store => store.change(c => c.put(["celebrated", %q], []))).then(() => true)`, star.Wearer))
		v.browse("http://" + at + "/?lang=" + lang + "#ranking")
		v.holdBanner()
		v.until(`document.querySelectorAll(".celebration li").length === 4`)
		v.until(`[...document.querySelectorAll(".board bdi")].some(e => e.textContent === "ليلى حداد" && e.matches(":dir(rtl)"))`)
		for _, view := range [][2]string{{"ranking", ".standing .board"}, {"awards", ".medals"}, {"steps", ".days li"}} {
			evaluate[string](v.window, fmt.Sprintf(`location.hash = %q`, view[0]))
			v.until(fmt.Sprintf(`document.querySelector(%q)?.checkVisibility()`, view[1]))
			for _, size := range []string{"200%", "100%"} {
				evaluate[string](v.window, fmt.Sprintf(`document.documentElement.style.fontSize = %q`, size))
				if faults := evaluate[[]string](v.window, cramped); len(faults) > 0 {
					t.Errorf("%s, %s, text at %s: %q", lang, view[0], size, faults)
				}
			}
		}
	}
}
