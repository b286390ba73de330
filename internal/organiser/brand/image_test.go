package brand

import (
	"image"
	"image/color"
	"testing"
)

func TestEveryPartOfALogoShowsOnItsBackdrop(t *testing.T) {
	navy, silver, yellow := colour{0x15, 0x1f, 0x3d}, colour{0xcc, 0xcc, 0xcc}, colour{0xff, 0xd7, 0}
	for _, inks := range [][]colour{{navy}, {white}, {navy, white}, {silver}, {yellow}} {
		img := plain(100, 20, color.Transparent)
		for i, ink := range inks {
			paint(img, image.Rect(50*i, 0, 50*i+40, 20), opaque(ink[0], ink[1], ink[2]))
		}
		logo, err := makeLogo(t.Context(), asPNG(img))
		if err != nil {
			t.Fatal(err)
		}
		r, g, b, _ := decoded(t, logo).At(0, 0).RGBA()
		for _, ink := range inks {
			if backdrop := (colour{uint8(r), uint8(g), uint8(b)}); contrast(ink, backdrop) < 3 {
				t.Errorf("%v of the logo %v is on %v", ink, inks, backdrop)
			}
		}
	}
}
