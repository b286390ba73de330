//go:build browser

package browser

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	stdlog "log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/brand"
	cardv1 "pinfold/proto/pinfold/card/v1"
	"pinfold/web"
)

//go:embed scripts/recap-spy.js
var recapSpy string

func decodeRecap(t testing.TB, encoded string) (image.Image, []byte) {
	t.Helper()
	file, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		t.Fatal(err)
	}
	picture, err := jpeg.Decode(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	if size := picture.Bounds().Size(); size != image.Pt(1080, 1350) {
		t.Errorf("got a picture of %v, want 1080 x 1350", size)
	}
	return picture, file
}

// hasColour reports whether a row of a JPEG has a pixel close to a colour.
func hasColour(picture image.Image, y int, want color.RGBA) bool {
	near := func(got uint32, want uint8) bool { return max(int(got>>8)-int(want), int(want)-int(got>>8)) < 12 }
	for x := range picture.Bounds().Dx() {
		if r, g, b, _ := picture.At(x, y).RGBA(); near(r, want.R) && near(g, want.G) && near(b, want.B) {
			return true
		}
	}
	return false
}

// showsRecap waits for a picture with this alternative text, and checks all the text in it.
func (v visitor) showsRecap(alt string, text ...string) {
	v.Helper()
	v.until(fmt.Sprintf(`(img => img?.checkVisibility() && img.naturalWidth && img.alt === %q)(document.querySelector(".recap img"))`, alt))
	if got := evaluate[[]string](v.window, `drawn.map(line => line.text)`); !slices.Equal(got, text) {
		v.Errorf("the recap says %q, want %q", got, text)
	}
}

// sentRecap waits until a picture has been saved or shared.
func (v visitor) sentRecap(how string) image.Image {
	v.Helper()
	encoded := poll[string](v, fmt.Sprintf(`window.sent?.how === %q && sent.file.bytes().then(bytes => bytes.toBase64())`, how))
	picture, _ := decodeRecap(v.TB, encoded)
	return picture
}

// TestCompanionRecap opens the recap from the closing notice, shares and saves it, and opens it offline after the wind-down.
func TestCompanionRecap(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	dir, at := t.TempDir(), harness.FreeAddress(t)
	accent, logo := color.RGBA{R: 0xff, G: 0xcc, A: 0xff}, color.RGBA{G: 0x80, B: 0xff, A: 0xff}
	writeFiles(t, dir, map[string]string{
		"rules.json": strings.Replace(lisbonRules, "{", fmt.Sprintf(`{"closes": %q,`, time.Now().Add(5*time.Hour).UTC().Format(time.RFC3339)), 1),
		"accent.txt": "fc0", "logo.png": plainPNG(logo),
	})
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
		c.HTTP, c.Rules, c.Branding = at, cmdutil.RulesFile(filepath.Join(dir, "rules.json")), dir
	})
	ana, ben := harness.NewPerson(0), harness.NewPerson(1)
	w.Enrol(t, ana, ben)
	name := func(text string) *cardv1.Field {
		return cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
	}
	w.SetCard(t, ana, cardv1.Card_builder{Name: name("Ana Sousa")})
	w.SetCard(t, ben, cardv1.Card_builder{Name: name("Ben Okafor"), Organisation: name("Northwind")})
	w.Befriend(t, ana, ben)

	var offline atomic.Bool
	gateway := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: at})
	gateway.ErrorLog = stdlog.New(io.Discard, "", 0)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if offline.Load() {
			panic(http.ErrAbortHandler)
		}
		gateway.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	t.Cleanup(proxy.CloseClientConnections)
	v := wear(startBrowser(ctx, t), t, proxy.Listener.Addr().String(), ana)
	v.until(`navigator.serviceWorker.controller?.state === "activated"`)
	if _, err := chromedp.Call(v.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: recapSpy}); err != nil {
		t.Fatal(err)
	}
	v.browse(v.address)
	v.click(usable(`.closing a[href="#recap"]`, "true"))

	const facts = " recap of GopherConf Lisbon: 1 friend, 2 of 3 backgrounds."
	anonymous := []string{"GopherConf Lisbon", "friend", "1", "backgrounds", "2", "/3"}
	v.showsRecap("Ana Sousa’s"+facts, slices.Insert(slices.Clone(anonymous), 1, "Ana Sousa")...)
	v.checkView("recap")
	v.picture("recap")
	v.press("Save picture")
	if saved := v.sentRecap("saved"); !hasColour(saved, 2, accent) || !hasColour(saved, 88, logo) {
		t.Error("the saved picture lacks the event's colour or logo")
	}

	// Share is pressed before the picture without the name is ready.
	v.until(holdLogo)
	v.click(usable(".recap input", "true"))
	v.until("window.logoIsHeld")
	v.click(usable(".recap .act", "true"))
	v.until(`!releaseLogo()`)
	v.sentRecap("shared gopherconf-lisbon-recap.jpg")
	if got := evaluate[[]string](v.window, `sent.text`); !slices.Equal(got, anonymous) {
		t.Errorf("the shared picture says %q, want %q", got, anonymous)
	}
	evaluate[string](v.window, `window.shareError = "NotAllowedError"`)
	v.click(usable(".recap .act", "true"))
	v.sentRecap("saved")

	t.Log("An iPhone saves through the share sheet, or downloads if that fails")
	v.until(asIPhone + `&& !(window.shareError = "")`)
	v.press("Save picture")
	v.sentRecap("shared gopherconf-lisbon-recap.jpg")
	v.sees("Save Image")
	evaluate[string](v.window, `window.shareError = "NotAllowedError"`)
	v.press("Save picture")
	v.sentRecap("saved")

	w.SetCard(t, ana, cardv1.Card_builder{Name: name("Ana Sousa"), Ghost: true})
	v.until(`!document.querySelector(".recap label").checkVisibility()`)
	writeFiles(t, dir, map[string]string{"token": w.OperatorToken(t, "direct")})
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", w.At.Gateway, "--token", filepath.Join(dir, "token"))
	v.browse(v.address)
	guest{visitor: v}.sees("closed")
	offline.Store(true)
	v.browse(v.address + "#recap")
	v.showsRecap("My"+facts, anonymous...)
	encoded, ok := strings.CutPrefix(evaluate[string](v.window, `document.querySelector(".recap img").src`), "data:image/jpeg;base64,")
	if !ok {
		t.Fatal("in-app browsers cannot save the picture with a long press, because it has no data URL")
	}
	if shown, _ := decodeRecap(t, encoded); !hasColour(shown, 88, logo) {
		t.Error("the offline picture lacks the logo")
	}
}

//go:embed scripts/draw-recap.js
var drawRecap string

// misplacedPins lists the counts at which a pin is missing, leaves the box, or covers another.
const misplacedPins = `import("/web/companion/view/recap-layout.js").then(({ arrangePins }) => [716, 1024].flatMap(height =>
	Array.from({ length: 151 }, (_, count) => count).filter(count => count < 40 || count % 10 === 0).filter(count => {
		const width = 1032, { own, others } = arrangePins(count, width, height), all = [own, ...others];
		return others.length !== count || all.some(a => a.size < 40 || Math.abs(a.x) + a.size / 2 > width / 2 + 1 || Math.abs(a.y) + a.size / 2 > height / 2 + 1 ||
			all.some(b => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < 0.95 * (a.size + b.size) / 2));
	})))`

// TestCompanionRecapPictures draws collections of every size, in three languages, with long and right-to-left names.
func TestCompanionRecapPictures(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	mux := http.NewServeMux()
	web.Add(mux)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	v := visit(startBrowser(ctx, t), t, server.Listener.Addr().String(), "")
	colours := func(accent string) string {
		look := brand.Look{Accent: accent}
		return fmt.Sprintf(`colours: { "--fill": %q, "--on-fill": %q }`, look.Fill(), look.TextOnFill())
	}
	const arabic = "عبد الرحمن بن محمد بن خلدون الحضرمي (ابن خلدون) التونسي الإشبيلي"
	for _, tt := range []struct{ sample, lang, wearer, alt, rightToLeft string }{
		{"0", "en", `friends: 0, name: "Mei", event: "Harbour Meetup", collectibles: 1`, "Mei’s recap of Harbour Meetup: 0 friends, 1 of 12 backgrounds.", ""},
		{"1", "en", `friends: 1, name: "", event: "DevDays", ` + colours("#0a8f7a"), "My recap of DevDays: 1 friend.", ""},
		{
			"7", "ja", `friends: 7, name: "山田 太郎", event: "東京デザイン会議", teams: 2, collectibles: 3, ` + colours("#d6204b"),
			"東京デザイン会議での山田 太郎さんの思い出：友だち 7、チーム 24個中2個、背景 12個中3個。", "",
		},
		{
			"24", "en", `friends: 24, name: "Ben Okafor", event: "Lisbon Summit", teams: 7, medals: 2, collectibles: 8`,
			"Ben Okafor’s recap of Lisbon Summit: 24 friends, 7 of 24 teams, Silver medal, 8 of 12 backgrounds.", "",
		},
		{
			"60", "en", `friends: 60, name: "` + arabic + `", event: "GopherConf", medals: 3, collectibles: 12, steps: [9000, 3500], ` + colours("#ffcc00"),
			arabic + "’s recap of GopherConf: 60 friends, Gold medal, 12 of 12 backgrounds, 12,500 steps.", arabic,
		},
		{
			"1000", "fr", `friends: 1000, name: "Marie-Charlotte de La Rochefoucauld-Montmorency d’Estaing", teams: 24, traded: 40, medals: 3, collectibles: 12,
				event: "Rencontres internationales des métiers du numérique et de la création", steps: Array(14).fill(20000), moreDays: "next", ` + colours("#6a2fd0"),
			"Rencontres internationales des métiers du numérique et de la création, le récap de Marie-Charlotte de La Rochefoucauld-Montmorency d’Estaing\u00a0: " +
				"1\u202f000 amis, 24 sur 24 équipes, 40 pin’s à échanger, Médaille d’or, 12 sur 12 fonds, 280\u202f000 pas en 14 jours.", "",
		},
	} {
		if address := server.URL + "/check?lang=" + tt.lang; address != v.address {
			v.address = address
			v.browse(address)
			evaluate[bool](v.window, recapSpy+"; true")
		}
		got := evaluate[struct {
			Alt, JPEG, RightToLeft string
			Leaks                  bool
			Misplaced              []string
		}](v.window, fmt.Sprintf(`(%s)({ %s })`, drawRecap, tt.wearer))
		_, file := decodeRecap(t, got.JPEG)
		if got.JPEG = ""; got.Alt != tt.alt || got.RightToLeft != tt.rightToLeft || got.Leaks || len(got.Misplaced) > 0 {
			t.Errorf("%s friends: got %+v, want the alternative text %q", tt.sample, got, tt.alt)
		}
		if *shots != "" {
			writeFiles(t, *shots, map[string]string{"recap-" + tt.sample + ".jpg": string(file)})
		}
	}
	if counts := evaluate[[]int](v.window, misplacedPins); len(counts) > 0 {
		t.Errorf("pins are misplaced for these counts: %v", counts)
	}
}

// holdLogo keeps the next picture waiting for its logo until releaseLogo is called.
const holdLogo = `(() => {
	const released = new Promise(resolve => { window.releaseLogo = resolve; });
	return !!Object.defineProperty(HTMLImageElement.prototype, "onload", {
		set(loaded) {
			window.logoIsHeld = true;
			this.addEventListener("load", event => released.then(() => loaded(event)));
		},
	});
})()`
