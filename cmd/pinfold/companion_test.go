//go:build browser

package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	stdlog "log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	requests "github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"pinfold/internal/rules"
)

var shots = flag.String("shots", "", "folder for pictures of each view of the companion page")

// visitor is a person with the companion page open.
type visitor struct{ *window }

// visit opens the page at the link of a new pin.
func visit(ctx context.Context, t *testing.T, gateway, fragment string) visitor {
	t.Helper()
	ctx, cancel := chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	v := visitor{&window{T: t, ctx: ctx, address: "http://" + gateway + "/?lang=en"}}
	if err := chromedp.Do(ctx, chromedp.Navigate(v.address+fragment)); err != nil {
		t.Fatal(err)
	}
	return v
}

// sees waits until the page shows the text, though it may be loaded anew meanwhile.
func (v visitor) sees(text string) {
	v.Helper()
	condition := fmt.Sprintf(`!!document.body?.innerText.includes(%q)`, text)
	for {
		_, err := chromedp.Run(v.ctx, chromedp.Poll[bool](condition, chromedp.WithPollingInterval(50*time.Millisecond), chromedp.WithPollingTimeout(patience)))
		if err == nil {
			return
		}
		if errors.Is(err, chromedp.ErrPollingTimeout) || v.ctx.Err() != nil {
			v.Fatalf("%v: want %q, the page says:\n%s", err, text, evaluate[string](v.window, `document.body?.innerText ?? ""`))
		}
	}
}

// usable returns an expression for the last element that matches the selector and the condition on e, if it is visible and not busy.
func usable(selector, condition string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].filter(e => e.checkVisibility() && %s).slice(-1).find(e => e.ariaDisabled !== "true")`, selector, condition)
}

// click waits for the element and clicks it in the same browser task, so the page cannot replace it in between.
func (v visitor) click(element string) {
	v.Helper()
	v.until(fmt.Sprintf(`(found => (found?.click(), found))(%s)`, element))
}

// paste waits for the input element and replaces its value.
func (v visitor) paste(element, text string) {
	v.Helper()
	v.until(fmt.Sprintf(`(field => field && Object.assign(field, { value: %q }).dispatchEvent(new Event("input", { bubbles: true })))(%s)`, text, element))
}

// press clicks the last button, link or summary whose name starts with the given text.
func (v visitor) press(name string) {
	v.Helper()
	v.click(usable("button, a, summary", fmt.Sprintf(`(e.innerText.trim() || e.ariaLabel || "").startsWith(%q)`, name)))
}

// write fills in the first visible field whose label starts with the given text.
func (v visitor) write(field, text string) {
	v.Helper()
	v.paste(fmt.Sprintf(`[...document.querySelectorAll("label")].find(l => l.checkVisibility() && l.innerText.startsWith(%q))?.control`, field), text)
}

// picture keeps what is seen, if pictures are wanted: on a phone and on a laptop, by day and by night.
func (v visitor) picture(name string) {
	v.Helper()
	if *shots == "" {
		return
	}
	for size, width := range map[string]int64{"phone": 390, "laptop": 1280} {
		for _, light := range []string{"light", "dark"} {
			scheme := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: light}}}
			if _, err := chromedp.Call(v.ctx, emulation.SetEmulatedMedia, scheme); err != nil {
				v.Fatal(err)
			}
			if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(width, 844)); err != nil {
				v.Fatal(err)
			}
			evaluate[bool](v.window, `new Promise(done => setTimeout(() => done(true), 700))`) // pictures are drawn anew in this size
			picture, err := chromedp.Run(v.ctx, chromedp.CaptureScreenshot())
			if err != nil {
				v.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(*shots, fmt.Sprintf("%s-%s-%s.png", name, size, light)), picture, 0o600); err != nil {
				v.Fatal(err)
			}
		}
	}
}

// look is how a person has the page.
type look struct {
	lang  string
	width int64
	theme string
}

// guest is a visitor of a page in any language: what they see and press is called as in words/companion.js.
type guest struct {
	visitor
	look
}

// watches has a page write an error where what it shows moves by more than 0.1 in all within 5 s (https://web.dev/articles/cls), but for
// what a person has just asked for, and where another page takes the place of all that main shows, however long the gateway took.
const watches = `{
	let sum = 0, first = 0, last = 0, replaced = -Infinity;
	new MutationObserver(changes => {
		if (changes.some(({ target }) => target.localName === "main")) replaced = performance.now();
	}).observe(document, { childList: true, subtree: true });
	new PerformanceObserver(list => {
		for (const { startTime, value, hadRecentInput, sources } of list.getEntries()) {
			if (hadRecentInput) continue;
			if (startTime - replaced > 0 && startTime - replaced < 1000) {
				replaced = -Infinity; // the frame behind it
				continue;
			}
			if (startTime - last > 1000 || startTime - first > 5000) [sum, first] = [0, startTime];
			last = startTime;
			sum += value;
			if (sum > 0.1) console.error("what the page shows has moved by " + sum + ": " + sources.map(({ node, previousRect: from, currentRect: to }) =>
				"from " + from.y + " to " + to.y + ", " + from.height + " to " + to.height + " high: " + (node?.outerHTML ?? node?.textContent ?? "").slice(0, 300)));
		}
	}).observe({ type: "layout-shift", buffered: true });
}`

// visit opens the page at the link of a new pin. When the test ends, no page must have written an error, or asked another host for anything.
func (l look) visit(ctx context.Context, t *testing.T, gateway, fragment string) guest {
	t.Helper()
	ctx, cancel := chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	v := guest{visitor{&window{T: t, ctx: ctx, address: "http://" + gateway + "/?lang=" + l.lang}}, l}
	var mu sync.Mutex
	var wrong []string
	t.Cleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		for _, what := range wrong {
			t.Errorf("%+v: %s", l, what)
		}
	})
	say := func(what string) {
		mu.Lock()
		defer mu.Unlock()
		wrong = append(wrong, what)
	}
	if err := chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			what := e.ExceptionDetails.Text
			if thrown := e.ExceptionDetails.Exception; thrown != nil {
				what += " " + thrown.Description
			}
			say(what)
		case *runtime.EventConsoleAPICalled:
			if e.Type == runtime.ConsoleAPICalledTypeError {
				say(string(e.Args[0].Value))
			}
		case *log.EventEntryAdded:
			if e.Entry.Level == log.EntryLevelError && e.Entry.Source != log.EntrySourceNetwork { // which has each call that is refused
				say(e.Entry.Text)
			}
		case *requests.EventRequestWillBeSent:
			if at, err := url.Parse(e.Request.URL); err != nil || at.Host != gateway && at.Scheme != "data" && at.Scheme != "blob" {
				say("it asks for " + e.Request.URL)
			}
		}
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: watches}); err != nil {
		t.Fatal(err)
	}
	scheme := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: l.theme}}}
	if _, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, scheme); err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(l.width, 844)); err != nil {
		t.Fatal(err)
	}
	v.open(fragment)
	return v
}

// open opens the page anew, as this part of its address has it.
func (v guest) open(fragment string) {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(v.address+fragment)); err != nil {
		v.Fatal(err)
	}
}

// text returns words of the page, in its language, by their names in words/companion.js.
func (v guest) text(words string) string {
	v.Helper()
	return evaluate[string](v.window, `import("/web/words/companion.js").then(all => all[document.documentElement.lang].`+words+`)`)
}

func (v guest) sees(words string) {
	v.Helper()
	v.visitor.sees(v.text(words))
}

// press presses what is called so as a person does, with a mouse: what then moves was asked for.
func (v guest) press(words string) {
	v.Helper()
	name, among := v.text(words), "button, a, summary, .box"
	if strings.HasPrefix(words, "views.") { // a friend may be called alike
		among = "nav a"
	}
	found := usable(among, fmt.Sprintf(`e.innerText.trim().startsWith(%q)`, name))
	v.until(found)
	at := evaluate[[]float64](v.window, fmt.Sprintf(`(() => {
		const found = %s;
		found.scrollIntoView({ block: "center" });
		const { x, y, width, height } = found.getBoundingClientRect();
		return [x + width / 2, y + height / 2];
	})()`, found))
	if err := chromedp.Do(v.ctx, chromedp.MouseClickXY(at[0], at[1])); err != nil {
		v.Fatal(err)
	}
}

// confirm presses what is called so, and again where the page asks whether that is meant.
func (v guest) confirm(words string) {
	v.Helper()
	v.press(words)
	v.until(`document.querySelector("dialog[open]")`)
	v.press(words)
}

// door stands between pages and a gateway.
type door struct {
	http.Handler // of the gateway
	slow, shut   atomic.Bool
}

// slowly is how long a slow gateway takes for each answer.
const slowly = 200 * time.Millisecond

// ServeHTTP implements http.Handler.
func (d *door) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if d.slow.Load() {
		<-time.After(slowly)
	}
	if d.shut.Load() {
		http.Error(w, "out of order", http.StatusInternalServerError)
		return
	}
	d.Handler.ServeHTTP(w, r)
}

// TestCompanion: two people go the whole way of a wearer by the page, in each size, theme and language, though the gateway answers errors,
// is slow, or is started again.
func TestCompanion(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	defer cancel()
	file := filepath.Join(t.TempDir(), "rules.json")
	if err := os.WriteFile(file, bytes.Replace(rules.Default(), []byte(`"friends_per_background": 5`), []byte(`"friends_per_background": 1`), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	data, at := t.TempDir(), freeAddress(t)
	up := func() *world {
		return startUp(t, data, func(c *upCommand) { c.HTTP, c.GuestPins, c.Rules = at, 9, rulesFile(file) })
	}
	w := up()
	d := &door{Handler: &httputil.ReverseProxy{FlushInterval: -1, ErrorLog: stdlog.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = "http", at
	}}}
	pages := httptest.NewServer(d)
	t.Cleanup(pages.CloseClientConnections)
	ctx = startBrowser(ctx, t)
	for _, run := range []struct {
		look
		hurt, mend func()
	}{
		{look{"en", 390, "dark"}, func() { d.shut.Store(true) }, func() { d.shut.Store(false) }},
		{look{"ja", 1280, "light"}, func() { w.stop() }, func() { w = up() }},
		{look{"fr", 390, "light"}, func() { d.slow.Store(true) }, func() {}},
	} {
		host := pages.Listener.Addr().String()
		alice, bob := run.visit(ctx, t, host, w.pinLink(ctx, t)), run.visit(ctx, t, host, w.pinLink(ctx, t))
		for _, v := range []guest{alice, bob} { // only beside a face that it has seen is a friend new to a page
			v.sees("tap")
			v.until(`document.querySelector(".ways .bar")`)
		}
		run.hurt()
		alice.press("tap")
		alice.sees("held")
		bob.press("tap")
		if !d.slow.Load() {
			bob.sees("tapped")
			bob.sees("offline")
		}
		run.mend()
		alice.sees(`newFriend("1")`)
		bob.sees(`newFriend("1")`)
		alice.picture(alice.lang + "-tap")
		goOn(alice, bob, w.pinLink(ctx, t))
	}
}

// TestCompanionShares: the certificate of a medal goes to another app, as a link that the page for checking opens, unless a message would
// cut it off. And who was blocked can be let in again without loading the page anew.
func TestCompanionShares(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	at := freeAddress(t)
	w := startUp(t, t.TempDir(), func(c *upCommand) { c.HTTP = at })
	v := guest{visitor: wear(startBrowser(ctx, t), t, at, w.star(t, 51))}
	if _, err := chromedp.CallBrowser(v.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	v.press("views.me")
	v.sees("thisApp")
	v.press("views.friends")
	v.sees(`count("51")`)
	evaluate[bool](v.window, `document.querySelector(".friends details").open = true`)
	v.confirm("block")
	v.sees(`count("50")`)
	v.press("views.me")
	v.sees("unblock")

	evaluate[bool](v.window, `!!(navigator.share = async ({ url }) => { globalThis.shared = url; })`)
	press := func(all ...string) {
		for _, words := range all {
			v.visitor.press(v.text(words))
		}
	}
	press("views.awards", "certificate", "full")
	v.sees("check")
	if evaluate[bool](v.window, `!!document.querySelector(".medals + .status button")`) {
		t.Errorf("a link of %d characters is offered for sharing", evaluate[int](v.window, `document.querySelector(".medals + .status a").href.length`))
	}
	press("certificate", "short", "share")
	v.until("globalThis.shared")
	if err := chromedp.Do(v.ctx, chromedp.Navigate(evaluate[string](v.window, "globalThis.shared"))); err != nil {
		t.Fatal(err)
	}
	v.visitor.sees("bronze medal")
}

// goOn is the way of two friends. The first one loses the pin, and has a link to another one.
func goOn(alice, bob guest, link string) {
	alice.press("views.awards")
	bob.press("views.awards")
	for _, v := range []guest{alice, bob} {
		v.until(`document.querySelector(".gallery button")?.checkVisibility()`)
	}
	alice.picture(alice.lang + "-awards")
	background := evaluate[string](alice.window, `document.querySelector(".gallery button").innerText`)
	alice.visitor.press(background)
	alice.sees(fmt.Sprintf(`chosen(%q)`, background))
	alice.press("views.tap") // a view is drawn when it is seen
	alice.await(fmt.Sprintf(`document.querySelector("pinfold-face").shadowRoot.querySelector("canvas").ariaLabel.includes(%q)`, background))
	alice.press("views.steps")

	saved := func() {
		bob.sees("saved")
		bob.await(`!document.querySelector("[aria-disabled=true]")`)
	}
	bob.press("views.me")
	bob.sees("card")
	bob.write(bob.text("name"), "Bob <b>of</b> the Games")
	bob.sees("unsaved")
	bob.press("save")
	saved()
	bob.picture(bob.lang + "-me")
	alice.press("views.friends")
	alice.sees(`count("1", true)`)
	alice.visitor.sees("Bob <b>of</b> the Games")
	alice.picture(alice.lang + "-friends")
	bob.press("ghost")
	saved()
	alice.press("views.steps")
	alice.await(`!document.querySelector(".friends").checkVisibility()`)
	alice.press("views.friends") // without loading the page again
	alice.sees("unnamed")
	alice.open("#friends")
	alice.sees("unnamed")

	alice.press("views.me")
	alice.confirm("lost")
	alice.sees("lostNow")
	alice.picture(alice.lang + "-lost")
	alice.write(alice.text("code"), strings.TrimPrefix(link, "#pin="))
	alice.press("begin")
	alice.until(`!document.querySelector("header").hidden`)
	alice.press("views.friends")
	alice.sees("unnamed")
	alice.press("views.me")
	alice.sees("card")
	alice.confirm("erase") // the session of the lost pin is older
	alice.sees(`waits("|").split("|")[1]`)

	alice.press("views.friends")
	alice.press("unnamed")
	alice.confirm("unfriend")
	alice.sees("noFriends")
	bob.press("views.friends")
	bob.sees("noFriends")

	bob.press("views.me")
	bob.press("end")
	bob.sees("ended")
	bob.press("again")
	bob.sees("card")
	bob.confirm("erase")
	bob.sees("welcome")
}
