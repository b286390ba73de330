//go:build browser

package enamel_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/draw"
	"image/jpeg"
	"image/png"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/art"
	"pinfold/art/enamel"
	"pinfold/art/wearable"
	"pinfold/internal/testkit/browsertest"
	"pinfold/web"
)

// The largest allowed results of difference, out of 255.
const (
	pinTolerance        = 32
	backgroundTolerance = 10
)

func TestWearableMatchesApp(t *testing.T) {
	app := openApp(t)
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, enamel.Default("").RoundImage(480, nil), nil); err != nil {
		t.Fatal(err)
	}

	checkPin := func(name string, d enamel.Design, inset []byte) {
		got := wearable.Pin(d, inset, "")
		compare(t, "pin-"+name, got, app("pin", d, inset, d.Outline(), got.RGBAAt(0, 0)), pinTolerance)
	}
	designs := enamel.EveryPart()
	for _, d := range designs {
		checkPin(d.Motif, d, nil)
	}
	checkPin("upload", designs[4].Rare(), photo.Bytes())
	checkPin("background", enamel.Design{Background: "surfing"}.Complete(""), nil)

	checkBackground := func(id, name string, uploaded []byte) {
		compare(t, "background-"+id, wearable.Background(id, name, uploaded), app("background", id, name, uploaded), backgroundTolerance)
	}
	checkBackground("galaxy", "Galaxy", nil)
	checkBackground("judo", "Judo", photo.Bytes())
	checkBackground("no-name", "", nil)
	checkBackground("not-ascii", "Café", nil)
	checkBackground("long-name", strings.Repeat("a", 33), nil)
	for i := range 25 { // enough for every style and colour
		checkBackground(fmt.Sprint(i), fmt.Sprint("Track ", i), nil)
	}

	other := designs[0]
	other.Pattern = designs[1].Pattern
	if difference(wearable.Pin(designs[0], nil, ""), wearable.Pin(other, nil, "")) <= pinTolerance {
		t.Error("the comparison misses a wrong pattern")
	}
}

// openApp returns a function that calls testdata/wearable.js in a browser.
func openApp(t *testing.T) func(function string, args ...any) image.Image {
	mux := http.NewServeMux()
	web.Add(mux)
	mux.Handle("GET /testdata/", http.FileServer(http.Dir(".")))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	b := browsertest.Start(t, "chromium")
	b.Open(server.URL + "/testdata/")
	return func(function string, args ...any) image.Image {
		list, err := json.Marshal(args)
		if err != nil {
			t.Fatal(err)
		}
		var file []byte
		b.Eval(fmt.Sprintf(`import("/testdata/wearable.js").then(module => module.%s(...%s))`, function, list), &file)
		img, err := png.Decode(bytes.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		return img
	}
}

// compare checks Go's image against the app's. With -sheets, it also saves them side by side, Go's on the left.
func compare(t *testing.T, name string, got, want image.Image, tolerance float64) {
	t.Helper()
	if d := difference(got, want); d > tolerance {
		t.Errorf("%s differs from the app by %.0f, want at most %.0f", name, d, tolerance)
	}
	if *sheetsDir == "" {
		return
	}
	pair := image.NewRGBA(image.Rect(0, 0, 2*art.Size, art.Size))
	draw.Draw(pair, pair.Rect, got, image.Point{}, draw.Src)
	draw.Draw(pair, pair.Rect, want, image.Pt(-art.Size, 0), draw.Src)
	var file bytes.Buffer
	if err := png.Encode(&file, pair); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*sheetsDir, name+".png"), file.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// block is the side of the squares that difference averages, to even out anti-aliasing and dithering.
const block = 4

// difference returns the largest difference of a colour channel between blocks within the round display.
func difference(a, b image.Image) (worst float64) {
	const radius = art.Size / 2
	for y := 0; y < art.Size; y += block {
		for x := 0; x < art.Size; x += block {
			if math.Hypot(float64(x+block/2-radius), float64(y+block/2-radius)) > radius-block {
				continue
			}
			other := blockMean(b, x, y)
			for channel, mean := range blockMean(a, x, y) {
				worst = max(worst, math.Abs(mean-other[channel]))
			}
		}
	}
	return worst
}

func blockMean(img image.Image, x, y int) (mean [3]float64) {
	for i := range block * block {
		r, g, b, _ := img.At(x+i%block, y+i/block).RGBA()
		for channel, v := range []uint32{r, g, b} {
			mean[channel] += float64(v>>8) / (block * block)
		}
	}
	return mean
}
