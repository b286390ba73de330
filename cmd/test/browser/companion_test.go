//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	stdlog "log"
	"maps"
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
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/i18n"
	"pinfold/internal/testkit/browsertest"
)

var shots = flag.String("shots", "", "folder for pictures of each view of the companion page")

// visitor is a person with the companion page open.
type visitor struct{ *window }

// visit opens the page at the link of a new pin.
func visit(ctx context.Context, t *testing.T, gateway, fragment string) visitor {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t)
	t.Cleanup(cancel)
	v := visitor{&window{TB: t, ctx: ctx, address: "http://" + gateway + "/?lang=en"}}
	if err := chromedp.Do(ctx, chromedp.Navigate(v.address+fragment)); err != nil {
		t.Fatal(err)
	}
	return v
}

// pageTimeout ends a wait for something that a page never shows.
const pageTimeout = 40 * time.Second

// poll waits until an expression is truthy and returns its value, though the page may load again in the meantime.
func poll[T any](v visitor, expression string) T {
	v.Helper()
	for deadline := time.Now().Add(pageTimeout); ; {
		got, err := chromedp.Run(v.ctx, chromedp.Poll[T](expression, chromedp.WithPollingInterval(20*time.Millisecond), chromedp.WithPollingTimeout(pageTimeout)))
		if err == nil {
			return got
		}
		if time.Now().After(deadline) || v.ctx.Err() != nil {
			// The expression comes last, because a truncated log keeps the end.
			v.Fatalf("the page says:\n%s\n\nwaiting for %.1000s: %v", evaluate[string](v.window, `document.body?.innerText ?? ""`), expression, err)
		}
	}
}

// sees waits until the page shows the text.
func (v visitor) sees(text string) {
	v.Helper()
	poll[bool](v, fmt.Sprintf(`!!document.body?.innerText.includes(%q)`, text))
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
	before := evaluate[[]int64](v.window, `[innerWidth, innerHeight]`)
	defer func() {
		if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(before[0], before[1])); err != nil {
			v.Error(err)
		}
	}()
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

// guest is a visitor of a page in any language: what they see and press is called as in the catalogues of package i18n.
type guest struct {
	visitor
	look
}

// visit opens the page in a new browser profile, which shares no storage with others. When the test ends, no page must have written an error, or asked another host for anything.
func (l look) visit(ctx context.Context, t testing.TB, gateway, fragment string) guest {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t, chromedp.WithNewBrowserContext())
	t.Cleanup(cancel)
	protocol := "http://"
	if host, secure := strings.CutPrefix(gateway, "https://"); secure {
		protocol, gateway = "https://", host
	}
	v := guest{visitor{&window{TB: t, ctx: ctx, address: protocol + gateway + "/?lang=" + l.lang}}, l}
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
	v.awaitHistory()
	if err := chromedp.Do(v.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(v.address+fragment)); err != nil {
		v.Fatal(err)
	}
}

// text returns words of the page, in its language, by their keys in the catalogue. It reads the sources, because the page may be offline.
func (v guest) text(words string) string {
	v.Helper()
	return v.textIn(words, "awards", "friends", "meeting", "browsers", "design", "badge", "waiting", "email", "companion")
}

// plainTexts caches the texts that take no arguments, because each lookup sends whole sections to the browser.
var plainTexts sync.Map

// textIn is like text for the given sections. Later sections override earlier ones.
func (v guest) textIn(words string, sections ...string) string {
	v.Helper()
	text, language := map[string]any{}, i18n.Match(v.lang)
	key := fmt.Sprint(language, sections, words)
	if cached, ok := plainTexts.Load(key); ok {
		return cached.(string)
	}
	for _, section := range sections {
		maps.Copy(text, i18n.Decode[map[string]any](language, section))
	}
	encoded, err := json.Marshal(text)
	if err != nil {
		v.Fatal(err)
	}
	source := strings.ReplaceAll(harness.ReadText(v.TB, "../../../web/lib/message.js"), "\nexport ", "\n")
	result := poll[string](v.visitor, fmt.Sprintf(`(() => { %s; return compile(%s, %q, %q).%s; })()`, source, encoded, language, i18n.Direction(language), words))
	if !strings.ContainsAny(words, "([") {
		plainTexts.Store(key, result)
	}
	return result
}

func (v guest) sees(words string) {
	v.Helper()
	v.visitor.sees(v.text(words))
}

// press clicks the control with that name, using the mouse.
func (v guest) press(words string) {
	v.Helper()
	name, among := v.text(words), "button, a, summary, .box"
	if strings.HasPrefix(words, "views.") { // a friend may be called alike
		among = "nav a"
	}
	v.mouseClick(usable(among, fmt.Sprintf(`e.innerText.trim().startsWith(%q)`, name)))
}

// mouseClick waits for the element and clicks it with the mouse. Unlike click, it counts as user input.
//
// The element may move between finding and clicking it. The page then does not get the click, and mouseClick tries again.
func (v guest) mouseClick(found string) {
	v.Helper()
	for range 10 {
		at := poll[[]float64](v.visitor, fmt.Sprintf(`(found => {
			if (!found) return false;
			found.scrollIntoView({ block: "center" });
			const { x, y, width, height } = found.getBoundingClientRect(), centre = [x + width / 2, y + height / 2];
			if (!found.contains(document.elementFromPoint(...centre))) return false;
			window.clickMissed = () => !found.isConnected; // a redraw between press and release causes no click event
			window.clickGuard = event => {
				if (!event.isTrusted) return;
				removeEventListener("click", clickGuard, true);
				const hit = event.composedPath().includes(found);
				window.clickMissed = () => !hit;
				if (hit) return;
				event.preventDefault();
				event.stopImmediatePropagation();
			};
			addEventListener("click", clickGuard, true);
			return centre;
		})(%s)`, found))
		if err := chromedp.Do(v.ctx, chromedp.MouseClickXY(at[0], at[1])); err != nil {
			v.Fatal(err)
		}
		// An error means that the click has unloaded the page.
		missed, err := chromedp.Run(v.ctx, chromedp.Evaluate[bool](`(removeEventListener("click", window.clickGuard, true), !!window.clickMissed?.())`))
		if err != nil || !missed {
			return
		}
		v.Log("a click missed its element")
	}
	v.Fatalf("%.300s keeps moving", found)
}

// confirm presses a button, and then the one in the dialog that asks for confirmation.
func (v guest) confirm(words string) {
	v.Helper()
	v.press(words)
	v.click(usable("dialog[open] .danger", "true"))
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
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	file := qrRules(t, "")
	data, at := t.TempDir(), harness.FreeAddress(t)
	up := func() *harness.Fixture {
		return harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Rules = at, 9, cmdutil.RulesFile(file) })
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
		{look{"ja", 1280, "light"}, func() { w.Stop() }, func() { w = up() }},
		{look{"fr", 390, "light"}, func() { d.slow.Store(true) }, func() {}},
	} {
		host := pages.Listener.Addr().String()
		alice, bob := run.visit(ctx, t, host, pinLink(ctx, w, t)), run.visit(ctx, t, host, pinLink(ctx, w, t))
		for _, v := range []guest{alice, bob} {
			v.join("", "")
		}
		bob.follow(alice.scan())
		bob.sees("connectMeans")
		run.hurt()
		bob.press("connect")
		if !d.slow.Load() {
			bob.sees("sent")
			bob.sees("offline")
		}
		run.mend()
		alice.sees("newFriend")
		bob.sees("newFriend")
		alice.picture(alice.lang + "-tap")
		goOn(alice, bob, pinLink(ctx, w, t))
	}
}

// TestCompanionShares: a certificate is not offered as a link that a message would truncate. A blocked friend can be unblocked
// without reloading the page.
func TestCompanionShares(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	v := guest{visitor: wear(startBrowser(ctx, t), t, at, star(t, w, 51))}
	if _, err := chromedp.CallBrowser(v.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	v.openMe("devices")
	v.sees("thisApp")
	v.partFrom("Aiko Kim", "block")
	v.openMe("people")
	v.press("unblock")
	v.sees("nobodyBlocked")

	for _, words := range []string{"views.awards", "certificate", "full"} {
		v.visitor.press(v.text(words))
	}
	v.sees("check")
	if evaluate[bool](v.window, `!!document.querySelector(".medals + .status button")`) {
		t.Errorf("a link of %d characters is offered for sharing", evaluate[int](v.window, `document.querySelector(".medals + .status a").href.length`))
	}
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
	alice.sees(fmt.Sprintf(`chosen({ name: %q })`, background))
	alice.press("views.tap") // a view is drawn when it is seen
	alice.showsPin(".my-pin", `{ background: document.querySelector(".gallery button").value }`)

	saved := func() {
		bob.sees("saved")
		bob.await(`!document.querySelector("[aria-disabled=true]")`)
	}
	bob.openMe("card")
	bob.sees("card")
	bob.write(bob.text("name"), "Bob <b>of</b> the Games")
	bob.sees("unsaved")
	bob.click(usable("form.card .act", "true"))
	saved()
	bob.picture(bob.lang + "-me")
	alice.press("views.friends")
	alice.sees(`count({ n: 1 })`)
	alice.visitor.sees("Bob <b>of</b> the Games")
	alice.picture(alice.lang + "-friends")
	bob.press("ghost")
	saved()
	alice.sees("unnamed") // on the open screen
	alice.open("#friends")
	alice.sees("unnamed")

	alice.press("views.me")
	alice.reportOwnPinLost()
	alice.picture(alice.lang + "-lost")
	alice.typeCode(strings.TrimPrefix(link, "#pin="))
	alice.press("redeem.CODE_KIND_DEVICE.action")
	alice.until(`!document.querySelector("header").hidden`)
	alice.press("views.friends")
	alice.sees("unnamed")
	alice.openMe("data")
	alice.confirm("erase") // the session of the lost pin is older
	alice.sees(`waits({ date: "|" }).split("|")[1]`)

	alice.press("views.friends")
	alice.click(usable(".pinboard button", "true"))
	alice.confirm("unfriend")
	alice.sees("noFriends")
	bob.press("views.friends")
	bob.sees("noFriends")

	bob.openMe("devices")
	bob.press("end")
	bob.sees("ended")
	bob.press("signIn")
	bob.sees("sessions")
	bob.openMe("data")
	bob.confirm("erase")
	bob.sees("erased")
	bob.press("proceed")
	bob.sees("welcome")
}
