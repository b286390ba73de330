package qrtest_test

import (
	"bytes"
	"flag"
	"image"
	"image/color"
	"image/png"
	"math/rand/v2"
	"testing"

	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"github.com/makiuchi-d/gozxing/qrcode/encoder"

	"pinfold/internal/testkit/qrtest"
	"pinfold/internal/testkit/testseed"
)

var screenshots = flag.Int("screenshots", 30, "number of random screenshots to decode")

// screenshot draws a phone page with a random background, and the modules at a random position and fractional size.
func screenshot(t *testing.T, random *rand.Rand, scale int, modules *encoder.ByteMatrix) []byte {
	t.Helper()
	const quiet = 4
	size, side := modules.GetWidth(), float64(scale)*(220+60*random.Float64())
	left, top := float64(scale)*100*random.Float64(), float64(scale)*500*random.Float64()
	page := image.NewGray(image.Rect(0, 0, 390*scale, 844*scale))
	background := []uint8{0x12, 0xfa}[random.IntN(2)]
	for py := range page.Rect.Dy() {
		for px := range page.Rect.Dx() {
			shade := background
			if u, v := (float64(px)-left)/side, (float64(py)-top)/side; min(u, v) >= 0 && max(u, v) < 1 {
				shade = 0xff
				x, y := int(u*float64(size+2*quiet))-quiet, int(v*float64(size+2*quiet))-quiet
				if min(x, y) >= 0 && max(x, y) < size && modules.Get(x, y) == 1 {
					shade = 0
				}
			}
			page.SetGray(px, py, color.Gray{Y: shade})
		}
	}
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&out, page); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestDecode(t *testing.T) {
	random := rand.New(rand.NewPCG(testseed.Default(), 0))
	for i := range *screenshots {
		link := []byte("https://pins.example/#tap=")
		for range 16 + random.IntN(100) {
			link = append(link, byte('a'+random.IntN(26)))
		}
		code, err := encoder.Encoder_encodeWithoutHint(string(link), decoder.ErrorCorrectionLevel_M)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := qrtest.Decode(screenshot(t, random, 1+i%2, code.GetMatrix())); err != nil || got != string(link) {
			t.Errorf("screenshot %d: got %q, %v, want %s", i, got, err, link)
		}
	}
}

func TestDecodeWithoutCode(t *testing.T) {
	blank := screenshot(t, rand.New(rand.NewPCG(testseed.Default(), 0)), 1, encoder.NewByteMatrix(21, 21))
	for name, data := range map[string][]byte{"a blank page": blank, "a truncated image": blank[:100]} {
		if got, err := qrtest.Decode(data); err == nil {
			t.Errorf("%s: got %q, want an error", name, got)
		}
	}
}
