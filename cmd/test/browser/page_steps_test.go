//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	requests "github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/i18n"
	"pinfold/internal/testkit/browsertest"
)

// This file has the steps that open and read a page.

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

// until waits until the condition is truthy in the page. If it is a promise, its result counts.
func (v visitor) until(condition string) {
	v.Helper()
	poll[bool](v, "Promise.resolve("+condition+").then(Boolean)")
}

// sees waits until the page shows the text.
func (v visitor) sees(text string) {
	v.Helper()
	poll[bool](v, fmt.Sprintf(`!!document.body?.innerText.includes(%q)`, text))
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

// plainTexts caches the texts that take no arguments, because each lookup decodes whole sections.
var plainTexts sync.Map

var firstKey = regexp.MustCompile(`^\w+`)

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
	root := firstKey.FindString(words)
	encoded, err := json.Marshal(text[root])
	if err != nil {
		v.Fatal(err)
	}
	source := strings.ReplaceAll(harness.ReadText(v.TB, "../../../web/lib/message.js"), "\nexport ", "\n")
	result := poll[string](v.visitor, fmt.Sprintf(`(() => { %s; return compile(%s, %q, %q)%s; })()`, source, encoded, language, i18n.Direction(language), words[len(root):]))
	if !strings.ContainsAny(words, "([") {
		plainTexts.Store(key, result)
	}
	return result
}

func (v guest) sees(words string) {
	v.Helper()
	v.visitor.sees(v.text(words))
}
