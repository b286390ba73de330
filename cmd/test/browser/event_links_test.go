//go:build browser

package browser

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// holdBrand delays the look until the test calls releaseBrand, which also covers the tab's later pages.
const holdBrand = `if (location.host && !sessionStorage.released) {
	const real = fetch, { promise, resolve } = Promise.withResolvers();
	window.releaseBrand = () => (resolve(), sessionStorage.released = true);
	window.fetch = (url, options) => String(url).includes("brand.json") ? promise.then(() => real(url, options)) : real(url, options);
}`

func (v visitor) showsLinks(labels ...string) {
	v.Helper()
	v.until(fmt.Sprintf(`[...document.querySelectorAll(".event-links a")].filter(a => a.checkVisibility()).map(a => a.text).join() === %q`,
		strings.Join(labels, ",")))
}

// TestOrganiserLinks follows the links from the board to a phone, and through a set-up file.
func TestOrganiserLinks(t *testing.T) {
	t.Parallel()
	visits := make(chan http.Header, 10)
	site := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { visits <- r.Header }))
	t.Cleanup(site.Close)
	host := strings.Replace(site.Listener.Addr().String(), "127.0.0.1", "site.localhost", 1)
	v := startVenue(t, chromedp.Flag("ignore-certificate-errors", true))

	o := invitedEvent{v.Fixture, t, v.browser, "http://" + v.host}.organiser("olga")
	o.reads("Link to your privacy notice")
	o.savePage("links-overview")
	o.press("Add the link")
	o.until(`document.activeElement === ` + labelled("Privacy notice"))
	o.enters("Privacy notice", " "+strings.ToUpper(host)+"/privacy ")
	o.enters("Programme", "http://"+host)
	o.enters("Other link 1: address", host+"/map")
	o.clicks("Save links")
	o.explains("Programme", "starts with https://")
	o.holds("Programme", "http://"+host)
	o.enters("Programme", host)
	o.clicks("Save links")
	o.explains("Other link 1: label", "Enter a label")
	o.enters("Other link 1: label", "Map")
	o.previews("Map")
	o.clicks("Save links")
	o.holds("Privacy notice", "https://"+host+"/privacy")
	o.checkPage("links-saved")
	o.opens("Overview")
	o.until(usable(".step-done", `e.textContent.includes("privacy notice")`))
	o.opens("Dates and awards")
	setup := o.downloads(t, "Download the set-up", "tokyo2020-setup.json")

	t.Log("Every way to join shows them, and opening one keeps the screen and its code private")
	usual := []string{"Datenschutzerklärung", "Programm", "Map"}
	poster, err := gatewayv1.NewPosterServiceClient(v.Organiser(t)).SetPoster(t.Context(),
		gatewayv1.SetPosterRequest_builder{Action: gatewayv1.PosterAction_POSTER_ACTION_OPEN, Cap: 1}.Build())
	eventtest.NoError(t, err)
	ana, ben := v.newPhone("de"), v.newPhone("de")
	ana.open(v.invite("Ana", "ana@example.org"))
	ana.showsLinks(usual...)
	ana.checkLayout("links-invitation")
	ana.join("Ana", "ana@example.org")
	for i, fragment := range []string{"#" + parseLink(t, ana.scan()).Fragment, "#badge=5f0c9a7e31d8b246e07a19c3", "#pin=" + poster.GetCode()} {
		ben.open(fragment)
		ben.showsLinks(usual...)
		ben.checkLayout(fmt.Sprint("links-scan-", i))
	}
	if len(visits) > 0 {
		t.Error("a link was fetched before anyone opened it")
	}
	ben.click(`document.querySelector(".event-links a[rel~=noopener]")`)
	eventtest.Await(t, "the privacy notice to open", func() bool { return len(visits) > 0 })
	if referrer := (<-visits).Get("Referer"); referrer != "" {
		t.Errorf("the site got the referrer %q", referrer)
	}
	ben.sees("poster.once")

	t.Log("Four long labels that arrive late leave Join where it is, on the first screen of a small phone")
	long := strings.Repeat("W", 40)
	link := map[string]string{"label": long, "url": host + "/long"}
	links, _ := json.Marshal([]any{link, link, link, link})
	eventtest.MustSaveBranding(t, v.Organiser(t), eventtest.BrandingRequest{Item: "links", Version: 1}, links)
	cleo := v.newPhone("en")
	cleo.succeeds(nil, chromedp.Do(cleo.ctx, chromedp.EmulateViewport(320, 568)))
	cleo.beforeEachPage(holdBrand)
	cleo.open(v.invite("Cleo", "cleo@example.org"))
	cleo.showsUnscrolled(".act", "Join")
	const joinTop = `document.querySelector(".act").getBoundingClientRect().top`
	before := evaluate[float64](cleo.window, joinTop)
	evaluate[bool](cleo.window, `releaseBrand()`)
	cleo.showsLinks(long, long, long, long)
	if after := evaluate[float64](cleo.window, joinTop); after != before {
		t.Errorf("Join moved from %v to %v", before, after)
	}
	cleo.checkLayout("links-long")

	t.Log("A set-up file from an earlier release keeps the links, and a new one replaces them")
	ana.showView("me")
	o.choosesFile("#setup-file", "bad.json", strings.Replace(setup, "https://", "http://", 1))
	o.reads("Nothing was loaded", "starts with https://")
	o.choosesFile("#setup-file", "old.json", strings.Replace(setup, `"links"`, `"unused"`, 1))
	o.clicks("Replace the set-up")
	o.reads("The set-up is loaded.")
	ana.showsLinks(long, long, long, long)
	o.choosesFile("#setup-file", "new.json", setup)
	o.reads("/long is removed")
	o.clicks("Replace the set-up")
	ana.showsLinks(usual...)
	ana.checkLayout("links-me")

	ana.until(`fetch("/web/brand.json").then(r => r.json()).then(b => b.links.length === 3)`) // the offline copy
	ana.goOffline()
	ana.open("#me")
	ana.showsLinks(usual...)
}
