//go:build browser

package web_test

import (
	"bytes"
	"encoding/base64"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/art"
	"pinfold/art/enamel"
	"pinfold/internal/testkit/browsertest"
	"pinfold/web"
)

var enamelEngine = flag.String("enamel-engine", "chromium", "the browser for TestEnamel: chromium, firefox or webkit")

func plainPNG(t *testing.T, c color.RGBA) []byte {
	t.Helper()
	picture := image.NewRGBA(image.Rect(0, 0, 60, 40))
	draw.Draw(picture, picture.Bounds(), image.NewUniform(c), image.Point{}, draw.Src)
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func pngURL(picture []byte) string {
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture)
}

// enamelServer serves the pages, with a catalogue that can fail and a brand that the test can replace.
type enamelServer struct {
	url     string
	failing atomic.Bool
	refused atomic.Int32
	brand   atomic.Value // JSON text
}

func startEnamelServer(t testing.TB) *enamelServer {
	t.Helper()
	s, mux := &enamelServer{}, http.NewServeMux()
	web.Add(mux)
	addTestFiles(mux)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch look, replaced := s.brand.Load().(string); {
		case r.URL.Path == "/worker.js": // the worker would hide the failures
			http.NotFound(w, r)
		case r.URL.Path == "/web/pins.json" && s.failing.Load():
			http.Error(w, "unavailable", http.StatusBadGateway)
			s.refused.Add(1)
		case r.URL.Path == "/web/brand.json" && replaced:
			_, _ = w.Write([]byte(look))
		default:
			mux.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func (s *enamelServer) open(t *testing.T, b *browsertest.Browser) {
	b.Open(s.url + "/check")
	b.Wait(`!document.querySelector("main[hidden], #loading")`)
	b.Eval(script(t, "enamel.js", "setUp"), nil)
}

// TestEnamel runs its steps in one page, under the pages' content security policy.
func TestEnamel(t *testing.T) {
	server := startEnamelServer(t)
	b := browsertest.Start(t, browsertest.Engine(*enamelEngine))
	server.failing.Store(true)
	server.open(t, b)

	checkEnamelRecovers(t, b, server)
	checkEnamelDefaults(t, b)
	checkEnamelRare(t, b)
	checkEnamelMatchesGo(t, b)
	checkEnamelBrand(t, b, server)
	checkEnamelBoard(t, b)

	var problems []string
	if b.Eval("problems", &problems); len(problems) > 0 {
		t.Errorf("the page reported %q", problems)
	}
}

// checkEnamelRecovers checks that a pin has its size without the catalogue, and draws itself when the catalogue becomes available.
func checkEnamelRecovers(t *testing.T, b *browsertest.Browser, server *enamelServer) {
	t.Helper()
	const box = `JSON.stringify(first.getBoundingClientRect())`
	var before, after string
	b.Eval(script(t, "enamel.js", "boxWithoutParts"), &before)
	if server.refused.Load() == 0 {
		t.Error("the catalogue was not requested")
	}
	server.failing.Store(false)
	b.Wait(`middle(first).endsWith(",255")`)
	if b.Eval(box, &after); before != after || !strings.Contains(after, `"width":96,"height":96`) {
		t.Errorf("the pin's box was %s and is %s, want the same square of 96 px", before, after)
	}
}

func checkEnamelDefaults(t *testing.T, b *browsertest.Browser) {
	t.Helper()
	seeds := []string{"", "Chloé", "太郎", "🙂"}
	for i := range 500 {
		seeds = append(seeds, fmt.Sprintf("%032x", i*7919))
	}
	var got []enamel.Design
	b.Eval(script(t, "enamel.js", "completeDesigns", seeds), &got)
	var want []enamel.Design
	for _, seed := range seeds {
		want = append(want, enamel.Default(seed))
	}
	want = append(want, enamel.Design{Shape: "constructor", Motif: "fox", Background: "judo", Ribbon: "tin"}.Complete("a"), got[len(got)-1].Complete(""))
	if !slices.Equal(got, want) {
		t.Errorf("JavaScript and Go complete designs differently:\ngot  %v\nwant %v", got, want)
	}
}

// checkEnamelRare checks that the board's previews match the designs that the gateway stores, and that the editor drops rare parts.
func checkEnamelRare(t *testing.T, b *browsertest.Browser) {
	t.Helper()
	for id := uint32(101); id <= 112; id++ {
		d := enamel.ForPacedEdition(id)
		design := fmt.Sprintf("{ shape: %q, metal: %q, palette: %q, pattern: %q, motif: %q }", d.Shape, d.Metal, d.Palette, d.Pattern, d.Motif)
		var got []enamel.Design
		b.Eval(fmt.Sprintf(`loadParts().then(parts => [rareDesign(%[1]s), commonDesign(%[1]s), completeDesign(parts, %[1]s)])`, design), &got)
		if want := []enamel.Design{d.Rare(), d.Common(), d.Complete("")}; !slices.Equal(got, want) {
			t.Errorf("edition %d: got %v, want %v", id, got, want)
		}
	}
}

type enamelCase struct {
	Pin map[string]any `json:"pin"`
	SVG []byte         `json:"svg"`
}

// enamelCases returns pins that use every part, with their SVG from Go.
func enamelCases(t *testing.T) (cases []enamelCase) {
	t.Helper()
	add := func(d enamel.Design, picture []byte) {
		design := map[string]string{
			"shape": d.Shape, "metal": d.Metal, "palette": d.Palette, "pattern": d.Pattern, "motif": d.Motif, "background": d.Background, "ribbon": d.Ribbon,
		}
		cases = append(cases, enamelCase{map[string]any{"design": design, "wearer": "a"}, d.CompleteEdition("a").SVG(picture)})
	}
	for i, motif := range enamel.Motifs() {
		at := func(list ...string) string { return list[i%len(list)] }
		add(enamel.Design{
			Shape: at(enamel.Shapes()...), Metal: at(enamel.Metals()...), Palette: at(enamel.Palettes()...), Pattern: at(enamel.Patterns()...),
			Motif: motif, Ribbon: at("", "bronze", "", "silver", "gold"),
		}, nil)
	}
	add(enamel.Design{Shape: "unknown", Motif: "unknown", Ribbon: "unknown"}, nil)
	surfing, _ := art.BackgroundPNG("surfing")
	add(enamel.Design{Background: "surfing"}, surfing)
	add(enamel.Design{Background: "surfing", Ribbon: "gold"}.Rare(), surfing)
	for i := range uint32(60) {
		if d := enamel.ForPacedEdition(100*(i/12+1) + i%12 + 1); d.Validate() != nil {
			add(d, nil)
		}
	}
	for _, name := range []string{
		"Canada", "Côte d’Ivoire", "BBC Sport", "UNICEF", "acme corp", "日本代表", "株式会社さくら", "NHK放送", "भारत", "E\u0301cole", "<&>", "World Wide Widget Works",
	} {
		cases = append(cases, enamelCase{map[string]any{"team": map[string]string{"id": name, "name": name}}, enamel.TeamSVG(name, name, nil)})
	}
	picture := plainPNG(t, color.RGBA{0, 90, 200, 255})
	team := map[string]string{"id": "blue", "name": "Blue", "picture": pngURL(picture)}
	return append(cases, enamelCase{map[string]any{"team": team}, enamel.TeamSVG("blue", "Blue", picture)})
}

// checkEnamelMatchesGo compares drawPin with the SVG in blocks of 4 × 4 pixels, which evens out antialiasing. Reading the pixels also
// proves that the canvas is not tainted.
func checkEnamelMatchesGo(t *testing.T, b *browsertest.Browser) {
	t.Helper()
	cases := enamelCases(t)
	mismatch := enamelCase{cases[0].Pin, bytes.Replace(cases[0].SVG, []byte("#fffaf0"), []byte("#22232e"), 1)}
	var worst []float64
	b.Eval(script(t, "enamel.js", "differences", append(cases, mismatch)), &worst)
	const tolerance = 48 // of 255
	for i, c := range cases {
		if worst[i] > tolerance {
			t.Errorf("%.150v: the canvas differs from the SVG by %.0f", fmt.Sprint(c.Pin), worst[i])
		}
	}
	if worst[len(cases)] <= tolerance {
		t.Error("the comparison misses a cell in the wrong colour")
	}
	t.Logf("the largest difference is %.0f", slices.Max(worst[:len(cases)]))
}

// checkEnamelBrand checks that pins follow the organiser's pictures, and that a picture that cannot be loaded leaves a pin.
func checkEnamelBrand(t *testing.T, b *browsertest.Browser, server *enamelServer) {
	t.Helper()
	b.Eval(`document.body.replaceChildren(
		enamelPin({ design: { background: "judo" }, wearer: "a" }), enamelPin({ team: { id: "t", name: "T", picture: "/web/brand/missing.jpg" } }))`, nil)
	b.Wait(`[...document.body.children].every(pin => middle(pin).endsWith(",255"))`)
	// The gloss lightens the colours a little.
	for channel, c := range []color.RGBA{{255, 0, 0, 255}, {0, 255, 0, 255}} {
		server.brand.Store(fmt.Sprintf(`{"name": "", "collectibles": [{"id": "judo", "picture": %[1]q}], "teams": [{"id": "t", "name": "T", "picture": %[1]q}]}`,
			pngURL(plainPNG(t, c))))
		b.Eval(`import("/web/lib/brand.js").then(({ refreshBrand }) => refreshBrand())`, nil)
		b.Wait(fmt.Sprintf(`[...document.body.children].every(pin => middle(pin).split(",").slice(0, 3).every((v, i) => i === %d ? v > 240 : v < 40))`, channel))
	}
}

// checkEnamelBoard checks that only pins near the viewport have a canvas, and that it has one pixel for each device pixel.
func checkEnamelBoard(t *testing.T, b *browsertest.Browser) {
	t.Helper()
	const few = `document.querySelectorAll("canvas").length < 60`
	b.Eval(`void (globalThis.pins = board(1000))`, nil)
	b.Wait(`middle(pins.firstChild) && !middle(pins.lastChild) && ` + few)
	b.Eval(`pins.lastChild.scrollIntoView()`, nil)
	b.Wait(`!middle(pins.firstChild) && middle(pins.lastChild) && ` + few)
	b.Eval(`(globalThis.devicePixelRatio = 3, dispatchEvent(new Event("resize")))`, nil)
	b.Wait(`pins.lastChild.firstChild.width === 288`)
	b.Eval(`pins.lastChild.style.width = "50px"`, nil)
	b.Wait(`pins.lastChild.firstChild.width === 150`)
	var kept int
	if b.Eval(`(pins.remove(), pins.querySelectorAll("canvas").length)`, &kept); kept != 0 {
		t.Errorf("a removed board keeps %d canvases", kept)
	}
	b.Eval(`(document.body.append(pins), pins.firstChild.scrollIntoView())`, nil)
	b.Wait(`middle(pins.firstChild)`)
}

// BenchmarkEnamelBoard opens a board of 1,000 different pins on a phone's screen, and scrolls it by 40 px per frame.
func BenchmarkEnamelBoard(b *testing.B) {
	ctx := startBrowser(b)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(3))); err != nil {
		b.Fatal(err)
	}
	address := startEnamelServer(b).url
	for b.Loop() {
		open(ctx, b, address+"/check")
		got := evaluate[struct{ Open, FPS, Draw float64 }](ctx, b, script(b, "enamel.js", "timeBoard"))
		b.ReportMetric(got.Open, "ms/open")
		b.ReportMetric(got.FPS, "frames/s")
		b.ReportMetric(got.Draw, "ms/pin")
	}
}
