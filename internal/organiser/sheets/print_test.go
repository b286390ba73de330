//go:build browser

package sheets_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

var keep = flag.String("keep", "", "directory in which to keep the printed badges")

// outside lists the lines of text that leave their space: a button's safe area, or the part of a name badge beside the QR code.
const outside = `[...document.querySelectorAll(".item text")].filter(text => {
	const { x, width } = text.getBBox(), reach = Math.max(-x, x + width);
	return document.querySelector("#arc") ? Math.hypot(reach, text.y.baseVal[0].value) > 26 : x < 2.5 || x + width > 56.5;
}).map(text => text.textContent)`

func TestPrintedBadgesScan(t *testing.T) {
	b := browsertest.Start(t, browsertest.Chromium)
	dir := *keep
	if dir == "" {
		dir = t.TempDir()
	}
	const (
		address  = "https://pins.example.org"
		longName = "The 41st International Conference on Harbours, Rivers and Inland Waterways"
		marks    = 2 * 5.5 // crop marks on both sides
		bleed    = 2
	)
	longAddress := "https://" + strings.Repeat("conference.", 4) + "example.org:8443"
	for _, c := range []struct {
		sheets.Options
		address       string
		perPage       int
		width, height float64
	}{
		{sheets.Options{Look: lookWithLogo(t, "Harbour Days 2027", "#12407a"), Kind: sheets.NameBadges, Paper: slips.A4, Language: "en"}, address, 8, 2*90 + marks, 4*60 + marks},
		{sheets.Options{Look: lookWithLogo(t, longName, "#ffd23f"), Kind: sheets.NameBadges, Paper: slips.Letter, Language: "fr"}, longAddress, 6, 8 * 25.4, 9*25.4 + marks},
		{sheets.Options{Look: lookWithLogo(t, "Harbour Days 2027", "#c2185b"), Kind: sheets.Buttons, Paper: slips.A4, Language: "ja"}, address, 6, 80 + 70 + bleed, 160 + 70 + bleed},
		{sheets.Options{Look: brand.Look{Name: longName}, Kind: sheets.Buttons, Paper: slips.Letter, Language: "en"}, longAddress, 6, 80 + 70 + bleed, 160 + 70 + bleed},
	} {
		c.Artwork = artwork(t)
		list, name := withPins(badges(c.address, len(people))), c.FileName(0, len(people))
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(write(t, c.Options, list)), 0o600); err != nil {
			t.Fatal(err)
		}
		pdf := b.PrintFile(path)
		if err := os.WriteFile(strings.TrimSuffix(path, "html")+"pdf", pdf, 0o600); err != nil {
			t.Fatal(err)
		}
		var cut []string
		if b.Eval(outside, &cut); len(cut) > 0 {
			t.Errorf("%s: these do not fit: %q", name, cut)
		}
		pages, want := browsertest.Rasterise(t, pdf, 5), slices.Collect(slices.Chunk(list, c.perPage))
		if len(pages) != len(want) {
			t.Fatalf("%s: got %d pages, want %d", name, len(pages), len(want))
		}
		if width, height := browsertest.InkedSize(t, pages[0]); math.Abs(width-c.width) > 0.5 || math.Abs(height-c.height) > 0.5 {
			t.Errorf("%s: the print measures %.1f × %.1f mm, want %.1f × %.1f mm", name, width, height, c.width, c.height)
		}
		for i, page := range pages {
			browsertest.CheckMargins(t, name, page)
			got, err := qrtest.DecodeAll(page)
			if err != nil || !slices.EqualFunc(got, want[i], func(link string, b sheets.Badge) bool { return link == b.Link }) {
				t.Errorf("%s, page %d: got %q, %v, want the links of %v", name, i+1, got, err, want[i])
			}
		}
	}
}

// TestPinsLookLikeTheOriginals compares the shared definitions with the images that they were made from.
func TestPinsLookLikeTheOriginals(t *testing.T) {
	b, o := browsertest.Start(t, browsertest.Chromium), sheets.Options{Artwork: artwork(t), Kind: sheets.NameBadges, Paper: slips.A4, Language: "en"}
	var list []sheets.Badge
	var originals []string
	for i, motif := range enamel.Motifs() {
		d := enamel.Design{Motif: motif, Ribbon: []string{"", "silver"}[i%2], Background: map[int]string{3: "harbour"}[i]}.Complete(motif)
		list = append(list, sheets.Badge{Link: "https://pins.example.org", Design: cardv1.Design_builder{
			Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif, Background: d.Background, Ribbon: d.Ribbon,
		}.Build()})
		originals = append(originals, string(d.SVG(o.Pictures[d.Background])))
	}
	for _, team := range o.Teams {
		list = append(list, sheets.Badge{Link: "https://pins.example.org", Team: team.ID})
		originals = append(originals, string(enamel.TeamSVG(team.ID, team.Name, team.Picture)))
	}
	path := filepath.Join(t.TempDir(), "badges.html")
	if err := os.WriteFile(path, []byte(write(t, o, list)), 0o600); err != nil {
		t.Fatal(err)
	}
	b.PrintFile(path)
	encoded, err := json.Marshal(originals)
	if err != nil {
		t.Fatal(err)
	}
	var different []int
	if b.Eval(fmt.Sprintf(differentPins, encoded), &different); len(different) > 0 {
		t.Errorf("these pins differ from their originals: %v", different)
	}
}

// differentPins takes an SVG image for each badge, and lists the badges whose pin has other pixels.
const differentPins = `(async originals => {
	/** Draws SVG elements of 100 by 100 units below each other. */
	async function pixels(definitions, pins) {
		const height = 100 * pins.length, column = pins.map((pin, i) => '<svg width="100" height="100" y="' + 100 * i + '">' + pin + "</svg>").join("");
		const svg = '<svg xmlns="http://www.w3.org/2000/svg" width="100" height="' + height + '">' + definitions + column + "</svg>";
		const image = Object.assign(new Image(), { src: "data:image/svg+xml," + encodeURIComponent(svg) });
		await image.decode();
		const context = new OffscreenCanvas(100, height).getContext("2d", { willReadFrequently: true });
		context.drawImage(image, 0, 0);
		return pins.map((_, i) => context.getImageData(0, 100 * i, 100, 100).data);
	}
	const uses = Array.from(document.querySelectorAll(".item > use[transform]"), use => '<use href="' + use.getAttribute("href") + '"/>');
	const got = await pixels(new XMLSerializer().serializeToString(document.querySelector("defs")), uses), want = await pixels("", originals);
	return want.flatMap((pin, i) => !pin.some(Boolean) || pin.some((value, n) => Math.abs(value - got[i][n]) > 2) ? [i] : []);
})(%s)`
