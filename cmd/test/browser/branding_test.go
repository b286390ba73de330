//go:build browser

package browser

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

const lisbonRules = `{
	"name": "GopherConf Lisbon",
	"sports": [
		{"id": "pastel-de-nata", "english": "Pastel de Belém"}, {"id": "gopher", "english": "Gopher"}, {"id": "tram-28", "english": "Elétrico 28"}
	],
	"friends_per_background": 1, "starter_backgrounds": 1, "medals": {"bronze": 10, "silver": 20, "gold": 40}, "qr_taps": true,
	"time_zone": "Europe/Lisbon", "step_goal": 8000, "pending_for": "48h", "upload_grace": "24h"
}`

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func plainPNG(c color.Color) string {
	img := image.NewRGBA(image.Rect(0, 0, 64, 64))
	draw.Draw(img, img.Rect, image.NewUniform(c), image.Point{}, draw.Src)
	var b bytes.Buffer
	_ = png.Encode(&b, img) // writing to a buffer does not fail
	return b.String()
}

// showsBrand waits for the event's name, title, logo and accent colour.
func (v visitor) showsBrand(name, accent string) {
	v.Helper()
	v.until(fmt.Sprintf(`document.querySelector(".brand")?.innerText === %[1]q && document.title.endsWith(%[1]q) &&
		document.querySelector(".brand img").naturalWidth === 64 && getComputedStyle(document.body).getPropertyValue("--fill") === %q`, name, accent))
	v.until(`getComputedStyle(document.querySelector(".brand img")).outline === "rgb(255, 255, 255) solid 2px"`) // the logo is black
}

// showsGallery waits for these names in the gallery, and for the gopher's picture.
func (v visitor) showsGallery(names ...string) {
	v.Helper()
	v.until(fmt.Sprintf(`[...document.querySelectorAll(".gallery li")].map(e => e.innerText.trim()).join() === %q`, strings.Join(names, ",")))
	v.showsGopher(`document.querySelector(".gallery [sport=gopher]").shadowRoot.querySelector("canvas")`)
}

// showsGopher waits until a canvas has the pure red of the gopher's picture.
func (v visitor) showsGopher(canvas string) {
	v.Helper()
	v.until(`(canvas => canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data
		.some((red, i, bytes) => i % 4 === 0 && red > 240 && bytes[i + 1] + bytes[i + 2] < 20))(` + canvas + `)`)
}

// TestCompanionBranding visits the pages of a branded event, then changes its rules and files, and finally goes offline.
func TestCompanionBranding(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	dir, at := t.TempDir(), harness.FreeAddress(t)
	// A starter background arrives before its owner's consent, so the wall would delay it and their next awards by 90 seconds.
	rules := strings.Replace(lisbonRules, `"starter_backgrounds": 1`, `"starter_backgrounds": 0`, 1)
	writeFiles(t, dir, map[string]string{
		"rules.json": rules, "accent.txt": "fc0", "Logo.PNG": plainPNG(color.Black), "gopher.png": plainPNG(color.RGBA{R: 255, A: 255}),
	})
	rulesFile := filepath.Join(dir, "rules.json")
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Rules, c.Branding = at, cmdutil.RulesFile(rulesFile), dir })
	if look, err := client.New(w.Desk).Look(ctx); err != nil || look.GetName() != "GopherConf Lisbon" || look.GetAccent() != "#ffcc00" || look.GetLogo() == nil {
		t.Errorf("GetLook: got %v, %v", look, err)
	}
	ana, ben, cleo := harness.NewPerson(0), harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, ana, ben, cleo)
	for name, p := range map[string]*harness.Person{"Ana": ana, "Ben": ben, "Cleo": cleo} { // a hidden friend would also delay an award
		w.SetCard(t, p, cardv1.Card_builder{OnWall: true, Name: cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()})
	}
	t.Run("the wall has their consent", func(t *testing.T) { // the watch must end before the server stops
		eventtest.AwaitScreens(t, []<-chan string{eventtest.LookAt(t, w.GRPC)}, "after consent", "Ana Ben Cleo", "-")
	})
	w.Befriend(t, ana, cleo)
	eventtest.Await(t, "the first background", func() bool {
		awards, _ := gatewayv1.NewGatewayServiceClient(ana.Session).GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: ana.Wearer.String()}.Build())
		return len(awards.GetBackgrounds()) == 1
	})
	v := wear(startBrowser(ctx, t), t, at, ana)
	v.awaitAwardsBaseline(ana)
	v.holdBanner()
	w.Befriend(t, ana, ben)
	v.celebrates("Gopher")
	v.press("Use it")
	v.until(`document.querySelector(".celebration").innerText.includes("In use")`)
	v.press("Collection")
	v.sees("2 / 3")
	v.showsBrand("GopherConf Lisbon", "#ffcc00")
	v.showsGallery("Pastel de Belém", "Gopher", "Elétrico 28")
	v.until(`fetch("/web/manifest.json").then(r => r.json()).then(m => m.name === "GopherConf Lisbon")`)

	short, _ := certificate(t, w, ana, gatewayv1.GetCertificateRequest_builder{Background: new("pastel-de-nata"), ShortForm: true}.Build())
	v.browse("http://" + at + "/wall?lang=en")
	v.showsBrand("GopherConf Lisbon", "#ffcc00")
	v.showsGopher(`document.querySelector("canvas")`)
	for _, page := range []string{"/board", "/check"} {
		v.browse("http://" + at + page + "?lang=en")
		v.showsBrand("GopherConf Lisbon", "#ffcc00")
	}
	v.paste(`document.querySelector("#text")`, short)
	v.sees("Background: Pastel de Belém")

	directorToken := filepath.Join(t.TempDir(), "token")
	writeFiles(t, filepath.Dir(directorToken), map[string]string{"token": w.OperatorToken(t, "direct")})
	writeFiles(t, dir, map[string]string{
		"accent.txt": "#800080", "rules.json": strings.NewReplacer("Conf Lisbon", "Conf </b>", "pastel-de-nata", "fish", "Pastel de Belém", "Sardinha").Replace(rules),
	})
	harness.MustRun(t, "admin", "rules", rulesFile, "--yes", "--gateway", w.At.Gateway, "--token", directorToken)
	v.browse("about:blank", "http://"+at+"/?lang=en#awards")
	v.showsGallery("Sardinha", "Gopher", "Elétrico 28")
	v.sees("1 / 3")

	v.until(`caches.open("pages").then(async cache => {
		const copies = await cache.matchAll("/web/brand.json", { ignoreSearch: true });
		return copies.length === 1 && (await copies[0].text()).includes("Sardinha");
	})`)
	w.Stop()
	v.browse("about:blank", "http://"+at+"/?lang=en#awards")
	v.showsBrand("GopherConf </b>", "#800080")
	v.showsGallery("Sardinha", "Gopher", "Elétrico 28")
}
