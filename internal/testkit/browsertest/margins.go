//go:build browser || firmware

package browsertest

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"testing"
)

// CheckMargins fails the test if a page from [Rasterise] has ink within 6 mm of the paper's edge, which printers leave blank.
func CheckMargins(t testing.TB, name string, page []byte) {
	t.Helper()
	const pixel, margin = 25.4 / 150, 36 // the margin is 6 mm, rounded up to whole pixels
	img, err := png.Decode(bytes.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	printable := img.Bounds().Inset(margin)
	for y := range img.Bounds().Dy() {
		for x := range img.Bounds().Dx() {
			if image.Pt(x, y).In(printable) {
				continue
			}
			if grey, _ := color.GrayModel.Convert(img.At(x, y)).(color.Gray); grey.Y < 250 {
				t.Errorf("%s: the ink at %.1f, %.1f mm is within 6 mm of the paper's edge", name, float64(x)*pixel, float64(y)*pixel)
				return
			}
		}
	}
}
