//go:build browser

package enamel_test

import (
	"bytes"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/art/enamel"
	"pinfold/internal/testkit/browsertest"
)

var sheetsDir = flag.String("sheets", "", "write contact sheets of the pins to this directory")

// A sheet is a page of pins. All of them are inline SVG, as on a page of printed badges.
type sheet struct {
	size, columns int
	dark          bool // repeats the pins on a dark page
	cells         []string
}

func (s *sheet) add(svg []byte, caption string) {
	s.cells = append(s.cells, fmt.Sprintf("<div>%s%s</div>", svg, caption))
}

func (s *sheet) html() string {
	cells := strings.Join(s.cells, "")
	page := fmt.Sprintf(`<!doctype html><meta charset="utf-8"><style>body { margin: 0 } main { display: flex; width: max-content } svg { display: block }
		section { display: grid; grid-template-columns: repeat(%d, %dpx); gap: 12px; padding: 16px; background: #f6f3ec; font: 12px sans-serif; text-align: center }
		section + section { background: #131a2b }</style><main><section>%s</section>`, s.columns, s.size, cells)
	if s.dark {
		page += "<section>" + cells + "</section>"
	}
	return page + "</main>"
}

// flagPicture returns a synthetic team picture.
func flagPicture(t *testing.T) []byte {
	t.Helper()
	picture := image.NewRGBA(image.Rect(0, 0, 90, 90))
	for i, c := range []color.RGBA{{20, 120, 160, 255}, {255, 255, 255, 255}, {240, 150, 30, 255}} {
		draw.Draw(picture, image.Rect(30*i, 0, 90, 90), image.NewUniform(c), image.Point{}, draw.Src)
	}
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// contactSheets returns the sheets by name, and the names of the numbered motifs in motifs-64.
func contactSheets(t *testing.T) (sheets map[string]*sheet, key string) {
	t.Helper()
	sheets = map[string]*sheet{
		"defaults":  {size: 80, columns: 10, dark: true},
		"motifs-64": {size: 64, columns: 6},
		"motifs":    {size: 190, columns: 8},
		"palettes":  {size: 52, columns: len(enamel.Palettes()) * 2},
		"shapes":    {size: 96, columns: len(enamel.Shapes()), dark: true},
		"teams":     {size: 140, columns: 5, dark: true},
		"ribbons":   {size: 140, columns: 4, dark: true},
	}
	for i := range 100 {
		sheets["defaults"].add(enamel.Default(fmt.Sprintf("%032x", i)).SVG(nil), "")
	}
	motifs := enamel.Motifs()
	for i, m := range rand.New(rand.NewPCG(1, 2)).Perm(len(motifs)) {
		sheets["motifs-64"].add(enamel.Design{Motif: motifs[m]}.Complete(fmt.Sprint(i)).SVG(nil), fmt.Sprint(i+1))
		key += fmt.Sprintln(i+1, motifs[m])
	}
	for i, motif := range motifs {
		sheets["motifs"].add(enamel.Design{Motif: motif}.Complete(motif).SVG(nil), motif)
		for _, palette := range enamel.Palettes() {
			sheets["palettes"].add(enamel.Design{Motif: motif, Palette: palette}.Complete(motif+palette).SVG(nil), "")
		}
		for _, shape := range enamel.Shapes() {
			if i%4 == 0 {
				sheets["shapes"].add(enamel.Design{Motif: motif, Shape: shape}.Complete(motif+shape).SVG(nil), "")
			}
		}
	}
	picture := flagPicture(t)
	for i, name := range []string{
		"Canada", "New Zealand", "Côte d’Ivoire", "BBC Sport", "ESPN", "日本代表", "株式会社さくら", "대한민국", "World Wide Widgets", "Україна",
		"مصر", "भारत", "ประเทศไทย", "Northwind", "Maple Works", "WWMW", "3M", "!!!",
	} {
		sheets["teams"].add(enamel.TeamSVG(name, name, nil), "")
		if i < 2 {
			sheets["teams"].add(enamel.TeamSVG(name, name, picture), "")
		}
	}
	for i := range 4 {
		for _, ribbon := range []string{"bronze", "silver", "gold"} {
			sheets["ribbons"].add(enamel.Design{Ribbon: ribbon}.Complete(fmt.Sprint(ribbon, i)).SVG(nil), "")
		}
		sheets["ribbons"].add(enamel.Design{Ribbon: []string{"", "gold"}[i%2]}.Complete(fmt.Sprint(i)).SVG(picture), "")
	}
	addTradingSheets(sheets, picture)
	return sheets, key
}

// addTradingSheets adds the default series, and each rare frame with a motif and with a picture.
func addTradingSheets(sheets map[string]*sheet, picture []byte) {
	large, small, rare := &sheet{size: 150, columns: 12}, &sheet{size: 48, columns: 12, dark: true}, &sheet{size: 400, columns: 2, dark: true}
	sheets["trading"], sheets["trading-48"], sheets["trading-rare"] = large, small, rare
	for i, d := range pacedDesigns(12) {
		small.add(d.SVG(nil), "")
		if i < 60 {
			large.add(d.SVG(nil), d.Motif)
		}
	}
	for _, d := range pacedDesigns(1)[9:] {
		rare.add(d.SVG(nil), "")
		rare.add(d.SVG(picture), "")
	}
}

// TestSheets writes the contact sheets that are used to review the artwork.
func TestSheets(t *testing.T) {
	if *sheetsDir == "" {
		t.Skip("set -sheets DIR to write the contact sheets")
	}
	if err := os.MkdirAll(*sheetsDir, 0o750); err != nil {
		t.Fatal(err)
	}
	write := func(name string, content []byte) {
		if err := os.WriteFile(filepath.Join(*sheetsDir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := chromedp.NewContext(t.Context(), browsertest.WithChromium())
	defer cancel()
	sheets, key := contactSheets(t)
	write("motifs-64.txt", []byte(key))
	for name, s := range sheets {
		t.Run(name, func(t *testing.T) {
			page := filepath.Join(t.TempDir(), "sheet.html")
			if err := os.WriteFile(page, []byte(s.html()), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := chromedp.Do(ctx, chromedp.Navigate("file://"+page)); err != nil {
				t.Fatal(err)
			}
			shot, err := chromedp.Run(ctx, chromedp.Screenshot(chromedp.CSS("main")))
			if err != nil {
				t.Fatal(err)
			}
			write(name+".png", shot)
		})
	}
}
