package picture

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"image"
	"image/color"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
)

func paint(at func(x, y int) (r, g, b int)) *image.RGBA {
	img := image.NewRGBA(image.Rect(0, 0, Size, Size))
	for y := range Size {
		for x := range Size {
			r, g, b := at(x, y)
			img.SetRGBA(x, y, color.RGBA{uint8(r), uint8(g), uint8(b), 255})
		}
	}
	return img
}

func sky(x, y int) (r, g, b int) { return 40 + x/3, 90 + y/2, 255 - (x+y)/4 }

func mustDecode(t *testing.T, data []byte) *image.RGBA {
	t.Helper()
	img, err := Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return img
}

func TestDisplayColoursAreExact(t *testing.T) {
	for name, img := range map[string]*image.RGBA{
		"black":   paint(func(_, _ int) (r, g, b int) { return 0, 0, 0 }),
		"plum":    paint(func(_, _ int) (r, g, b int) { return 24, 8, 16 }),
		"white":   paint(func(_, _ int) (r, g, b int) { return 255, 255, 255 }),
		"stripes": paint(func(x, y int) (r, g, b int) { return (x + y) / 7 % 2 * 255, x / 31 % 2 * 255, x * y / 99 % 2 * 255 }),
	} {
		got := mustDecode(t, Encode(img))
		for x, y := range visible {
			if got.At(x, y) != img.At(x, y) {
				t.Fatalf("%s: pixel %d, %d is %v, want %v", name, x, y, got.At(x, y), img.At(x, y))
			}
		}
		if corner := got.RGBAAt(0, 0); corner != (color.RGBA{A: 255}) {
			t.Errorf("%s: the corner is %v, want black", name, corner)
		}
	}
}

// The eye averages nearby pixels, so a band shows as an error in the mean of a small block. One step of RGB565 is up to 8 levels.
func TestGradientsHaveNoBands(t *testing.T) {
	for name, img := range map[string]*image.RGBA{
		"sky":  paint(sky),
		"dusk": paint(func(_, y int) (r, g, b int) { return 10 + y/20, 20 + y/15, 40 + y/10 }),
	} {
		got, worst := mustDecode(t, Encode(img)), 0.0
		for y := 40; y < 200; y += 4 {
			for x := 40; x < 200; x += 4 {
				for channel := range 3 {
					sum := 0.0
					for i := range 16 {
						at := img.PixOffset(x+i%4, y+i/4) + channel
						sum += float64(got.Pix[at]) - float64(img.Pix[at])
					}
					worst = max(worst, math.Abs(sum/16))
				}
			}
		}
		if worst > 3.5 {
			t.Errorf("%s: a block is off by %.1f levels", name, worst)
		}
	}
}

func TestNoiseFits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	img := paint(func(_, _ int) (r, g, b int) { return random.Int(), random.Int(), random.Int() })
	data := Encode(img)
	if !bytes.Equal(data, Encode(img)) {
		t.Error("the same image was encoded differently")
	}
	all, p := quantise(img)
	if !bytes.Equal(mustDecode(t, data).Pix, mustDecode(t, marshal(p, all.parse(0))).Pix) {
		t.Error("the encoding without copies has other pixels")
	}
}

func TestCodeWordsStayShort(t *testing.T) {
	var counts [symbols]int
	for i := range 20 {
		counts[i] = 1 << i
	}
	lengths := huffman(counts)
	if _, ok := lengths.words(); !ok || slices.Max(lengths[:]) > maxBits || slices.Contains(lengths[:20], 0) {
		t.Errorf("invalid code lengths %v", lengths[:20])
	}
}

// Pins keep pictures in flash, so this file must always decode to the same pixels.
func TestStoredPicture(t *testing.T) {
	data, err := os.ReadFile("testdata/format1.bin")
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%.8x", sha256.Sum256(mustDecode(t, data).Pix)); got != "4010ae77a205db18" {
		t.Errorf("the pixels have the hash %s", got)
	}
}

func TestMalformedPicturesAreRefused(t *testing.T) {
	good := Encode(paint(sky))
	patch := func(at int, with ...byte) []byte { return slices.Concat(good[:at], with, good[at+len(with):]) }
	for name, data := range map[string][]byte{
		"empty":             nil,
		"truncated":         good[:len(good)-1],
		"extended":          slices.Concat(good, []byte{0}),
		"another format":    patch(3, '2'),
		"too many words":    patch(lengthsAt, 0x11),
		"no words":          patch(lengthsAt, make([]byte, symbols/2)...),
		"band past the end": patch(offsetsAt+2, 0xFF),
		"band in header":    patch(offsetsAt+2, 0),
	} {
		if _, err := Decode(data); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(Encode(paint(func(x, y int) (r, g, b int) { return x / 80 * 99, y / 80 * 99, 0 })))
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, err := Decode(data); err != nil {
			return
		}
		if _, err := Decode(data[:len(data)-1]); err == nil {
			t.Error("a truncated picture was accepted")
		}
	})
}

func BenchmarkEncode(b *testing.B) {
	img := paint(sky)
	for b.Loop() {
		Encode(img)
	}
}
