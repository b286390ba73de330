//go:build browser

package web_test

import (
	"bytes"
	"compress/zlib"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/testkit/browsertest"
)

// startGateway serves the pages, and states the key as a gateway does, unless that is "".
func startGateway(t *testing.T, key string) string {
	return startPages(t, func(mux *http.ServeMux) {
		mux.HandleFunc("POST /pinfold.gateway.v1.GatewayService/GetGames", func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(map[string]any{"games": "another-event", "name": "Another event"})
		})
		mux.HandleFunc("POST /pinfold.gateway.v1.AuditService/ListCheckpointKeys", func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(map[string]any{"keys": []map[string]any{
				{"publicKey": key}, {"publicKey": "what an operator removed is not even read", "removed": true},
			}})
		})
	})
}

// wait returns once the program, of the page that is open, comes to something that is true.
func wait(ctx context.Context, t *testing.T, program string) {
	t.Helper()
	if err := browsertest.Poll(ctx, program, chromedp.WithPollingTimeout(patience)); err != nil {
		said, _ := chromedp.Run(ctx, chromedp.Evaluate[string](`document.body.innerText`))
		t.Fatalf("%s: %v; the page says\n%s", program, err, said)
	}
}

// verdictIs waits for a verdict of that kind, under that title.
func verdictIs(ctx context.Context, t *testing.T, kind, title string) {
	t.Helper()
	wait(ctx, t, fmt.Sprintf(`document.querySelector("#verdict[class='%s']:not([hidden]) h2")?.textContent === %q`, kind, title))
	evaluate[bool](ctx, t, `new Promise(seen => requestAnimationFrame(() => setTimeout(seen, 0, true)))`) // only what was drawn can move
}

// enter pastes a text into a field. It first opens the section that hides the field, if there is one.
func enter(ctx context.Context, t *testing.T, selector, text string) {
	t.Helper()
	page := browsertest.Attach(ctx, t)
	field := fmt.Sprintf("document.querySelector(%q)", selector)
	page.ClickUnless(field+`.closest("details:not([open])")?.querySelector("summary")`, field+".checkVisibility()")
	page.Fill(field, text)
}

// TestCheckPage has a certificate held against the gateway's own word, then against a key that one brings; then a forged one.
func TestCheckPage(t *testing.T) {
	key, full := strings.TrimSpace(readData(t, "golden-1.pub")), readData(t, "golden-1-full.json")
	address := startGateway(t, key)
	file, err := filepath.Abs(filepath.Join(evidenceData, "golden-1-full.json"))
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	console := chromedp.Console(ctx)
	for _, size := range [][2]int64{{390, 844}, {1440, 900}} {
		for _, tt := range []struct{ lang, word, holds, broken, award, friends string }{
			{"en", "Confirmed by this site", "This certificate is valid", "This certificate is not valid", "Silver medal", "3 friends"},
			{"ja", "このサイトで確認できました", "この証明書は有効です", "この証明書は無効です", "銀メダル", "友だち3人"},
			{"fr", "Confirmé par ce site", "Ce certificat est valide", "Ce certificat n’est pas valide", "Médaille d’argent", "3 amis"},
		} {
			if err := chromedp.Do(ctx, chromedp.EmulateViewport(size[0], size[1])); err != nil {
				t.Fatal(err)
			}
			open(ctx, t, address+"/check?lang="+tt.lang)
			wait(ctx, t, `!document.querySelector("main").hidden`)
			if err := chromedp.Do(ctx, chromedp.SetUploadFiles("#file", []string{file})); err != nil {
				t.Fatal(err)
			}
			verdictIs(ctx, t, "word", tt.word)
			enter(ctx, t, "#key", key)
			verdictIs(ctx, t, "holds", tt.holds)
			if got := evaluate[string](ctx, t, `document.querySelector("#verdict header").innerText`); !strings.HasPrefix(got, tt.award) || !strings.Contains(got, tt.friends) {
				t.Errorf("%s: got %q, want %q for %q", tt.lang, got, tt.award, tt.friends)
			}
			counted := evaluate[[]int](ctx, t, `[".proven li", ".open li", "#details ol li"].map(items => document.querySelectorAll(items).length)`)
			if fmt.Sprint(counted) != "[5 5 3]" {
				t.Errorf("%s: got %v, want 5 things proven, 5 that are not, and 3 friends", tt.lang, counted)
			}
			browsertest.Attach(ctx, t).DropFile(`document.querySelector("h1")`, "medal.json", strings.Replace(full, `"award":30`, `"award":29`, 1))
			verdictIs(ctx, t, "broken", tt.broken)
			checkManners(ctx, t, fmt.Sprintf("%s, %d wide", tt.lang, size[0]))
		}
	}
	checkSilent(ctx, t, console)
}

// packed returns what stands behind the # of a link.
func packed(t *testing.T, certificate []byte) string {
	t.Helper()
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	if _, err := w.Write(certificate); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// TestCheckLink opens links at a gateway that states no key.
func TestCheckLink(t *testing.T) {
	key, short := strings.TrimSpace(readData(t, "golden-1.pub")), []byte(readData(t, "golden-1-short.json"))
	address := startPages(t, nil) + "/check?lang=en#"
	ctx := startBrowser(t)
	open(ctx, t, address+packed(t, short))
	verdictIs(ctx, t, "", "Not confirmed")
	wait(ctx, t, `document.querySelector("#verdict .medal.unearned")`)
	enter(ctx, t, "#key", "pinfold")
	wait(ctx, t, `document.querySelector("#wrong").textContent !== "" && document.querySelector("#key").ariaInvalid === "true"`)
	enter(ctx, t, "#key", key)
	verdictIs(ctx, t, "holds", "This certificate is valid")
	own := evaluate[string](ctx, t, `document.querySelector("#details a").hash.slice(1)`)
	// In the page that is open, which keeps the key. Each verdict is another one than that before.
	for _, tt := range []struct{ link, kind string }{
		{packed(t, make([]byte, 9<<20)), "broken"},
		{own, "holds"},
		{own[:len(own)/2], "broken"},
		{base64.RawURLEncoding.EncodeToString(short), "holds"},
		{"%", "broken"},
		{packed(t, short), "holds"},
	} {
		evaluate[string](ctx, t, fmt.Sprintf(`location.hash = %q`, tt.link))
		wait(ctx, t, fmt.Sprintf(`document.querySelector("#verdict").className === %q`, tt.kind))
	}
}

// TestCheckShared opens a shared link as its recipient does, at the event's gateway and at another one.
func TestCheckShared(t *testing.T) {
	link := "/check?lang=en#" + packed(t, []byte(readData(t, "golden-1-short.json")))
	ctx := startBrowser(t)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(320, 640)); err != nil {
		t.Fatal(err)
	}
	open(ctx, t, startGateway(t, strings.TrimSpace(readData(t, "golden-1.pub")))+link)
	verdictIs(ctx, t, "word", "Confirmed by this site")
	wait(ctx, t, `[".medal:not(.unearned)", ".award", ".event", "#verdict h2"].map(part => document.querySelector(part).getBoundingClientRect())
		.every(box => box.height > 0 && box.top >= 0 && box.bottom <= innerHeight)`)
	seen := evaluate[string](ctx, t, `document.body.innerText`)
	for text, want := range map[string]bool{
		"Silver medal": true, "tokyo2020": true, "Not checked:": true, "QR code": false, "Attendee ID": false, "Or paste it": false,
	} {
		if strings.Contains(seen, text) != want {
			t.Errorf("%q is visible: %t, want %t, in\n%s", text, !want, want, seen)
		}
	}
	checkManners(ctx, t, "a shared link")

	_, other, err := note.GenerateKey(rand.Reader, "pinfold/tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	open(ctx, t, startGateway(t, other)+link)
	verdictIs(ctx, t, "", "Not confirmed")
	wait(ctx, t, `document.body.innerText.includes("another event") && !document.querySelector(".medal")`)
	enter(ctx, t, "#key", other)
	verdictIs(ctx, t, "broken", "This certificate is not valid")
}

// TestCheckQRTaps: the verdict says that QR taps prove consent, not a meeting, without the details being opened.
func TestCheckQRTaps(t *testing.T) {
	address := startGateway(t, strings.TrimSpace(readData(t, "qr.pub")))
	ctx := startBrowser(t)
	open(ctx, t, address+"/check?lang=en#"+packed(t, []byte(readData(t, "qr-full.json"))))
	verdictIs(ctx, t, "word", "Confirmed by this site")
	wait(ctx, t, `/\d friendships? \w+ made by QR code.*not that they were in the same place/.test(document.querySelector("#verdict header").innerText)`)
	wait(ctx, t, `document.querySelector("#details ol").textContent.includes("QR code")`)
}

// checkManners: a page asks no other host for anything, fits the screen, does not move by itself, and is in one language.
func checkManners(ctx context.Context, t *testing.T, where string) {
	t.Helper()
	got := evaluate[string](ctx, t, script(t, "page.js", "faults"))
	if got != "" {
		t.Errorf("%s: %s", where, got)
	}
}

// checkSilent fails where a page had anything to say on the console.
func checkSilent(ctx context.Context, t *testing.T, console func(func(chromedp.ConsoleMessage, error) bool)) {
	t.Helper()
	evaluate[bool](ctx, t, `console.log("the end") ?? true`)
	for message, err := range console {
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(fmt.Sprint(message), "the end") {
			return
		}
		t.Errorf("console: %v", message)
	}
}
