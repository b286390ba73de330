package wearable

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"math"
	"testing"

	"pinfold/art"
	"pinfold/art/enamel"
)

const centre = art.Size / 2

var red = color.RGBA{R: 0xff, A: 0xff}

// squarePNG returns a transparent picture whose central square has a colour.
func squarePNG(t testing.TB, width, height int, c color.Color) []byte {
	t.Helper()
	img, side := image.NewRGBA(image.Rect(0, 0, width, height)), min(width, height)
	square := image.Rect(0, 0, side, side).Add(image.Pt(width-side, height-side).Div(2))
	draw.Draw(img, square, image.NewUniform(c), image.Point{}, draw.Src)
	var file bytes.Buffer
	if err := png.Encode(&file, img); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestUploadIsCroppedToFill(t *testing.T) {
	want := bytes.Repeat([]byte{0xff, 0, 0, 0xff}, art.Size*art.Size)
	for _, size := range []image.Point{{1, 1}, {480, 480}, {maxSide, 30}, {30, 90}} {
		if !bytes.Equal(Background("judo", "", squarePNG(t, size.X, size.Y, red)).Pix, want) {
			t.Errorf("the centre of a picture of %v does not fill the display", size)
		}
	}
}

func TestTransparentInsetShowsWhite(t *testing.T) {
	img := Pin(enamel.Default(""), squarePNG(t, 8, 8, color.Transparent), "")
	if got := img.RGBAAt(centre, centre); got != (color.RGBA{0xff, 0xff, 0xff, 0xff}) {
		t.Errorf("got %v, want white", got)
	}
}

func TestUnusableUploadIsIgnored(t *testing.T) {
	for name, file := range map[string][]byte{
		"text":      []byte("<svg/>"),
		"truncated": squarePNG(t, 64, 64, red)[:60],
		"too large": squarePNG(t, maxSide+1, 1, red),
	} {
		if !bytes.Equal(Background("judo", "", file).Pix, Background("judo", "", nil).Pix) {
			t.Errorf("%s: the background is not the built-in one", name)
		}
		if !bytes.Equal(Pin(enamel.Design{Background: "judo"}, file, "").Pix, Pin(enamel.Design{}, nil, "").Pix) {
			t.Errorf("%s: the pin does not show its motif", name)
		}
	}
}

func TestBackgroundIsNotDithered(t *testing.T) {
	img := Background("golf", "", nil)
	for y := 4; y < 24; y++ { // the sky is a vertical gradient
		here, right, below := img.RGBAAt(centre, y), img.RGBAAt(centre+1, y), img.RGBAAt(centre, y+1)
		if here != right || below.R-here.R > 2 {
			t.Errorf("row %d: %v is next to %v and above %v", y, here, right, below)
		}
	}
}

func TestSerialFitsTheDisplay(t *testing.T) {
	plain := Pin(enamel.Default(""), nil, "")
	for _, serial := range []string{"#1", "17/40", "#1234567", "1234567/9999999"} {
		img, reach := Pin(enamel.Default(""), nil, serial), 0.0
		for y := range art.Size {
			for x := range art.Size {
				if img.RGBAAt(x, y) != plain.RGBAAt(x, y) {
					reach = max(reach, math.Hypot(float64(x)+0.5-centre, float64(y)+0.5-centre))
				}
			}
		}
		if reach > centre || reach < centre-4 {
			t.Errorf("the plate of %s reaches %.1f pixels from the centre, want just under %d", serial, reach, centre)
		}
		if other := serial[:len(serial)-1] + "8"; bytes.Equal(img.Pix, Pin(enamel.Default(""), nil, other).Pix) {
			t.Errorf("%s looks like %s", serial, other)
		}
	}
}

func FuzzDraw(f *testing.F) {
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 3, 2)), nil); err != nil {
		f.Fatal(err)
	}
	f.Add(photo.Bytes(), "17/40")
	f.Add(squarePNG(f, 2, 4, color.Alpha{A: 99}), "")
	f.Add([]byte{}, "a text that is much too long for the plate, 日本")
	f.Fuzz(func(t *testing.T, file []byte, text string) {
		for _, img := range []*image.RGBA{Pin(enamel.Default(text), file, text), Background(text, text, file)} {
			if img.Rect != image.Rect(0, 0, art.Size, art.Size) || !img.Opaque() {
				t.Error("the image does not cover the display")
			}
		}
	})
}

func BenchmarkPin(b *testing.B) {
	run := func(name string, finish func(enamel.Design) enamel.Design, inset []byte) {
		b.Run(name, func(b *testing.B) {
			for i := uint32(0); b.Loop(); i++ {
				Pin(finish(enamel.ForPacedEdition(101+i%12)), inset, "17/40")
			}
		})
	}
	run("common", enamel.Design.Common, nil)
	run("rare", enamel.Design.Rare, nil)
	run("inset", enamel.Design.Rare, squarePNG(b, 480, 480, red))
}
