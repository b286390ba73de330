package enamel_test

import (
	"math"
	"testing"

	"pinfold/art/enamel"
)

func TestRoundImageFillsTheCircle(t *testing.T) {
	const size, radius = 120, 60
	for _, d := range enamel.EveryPart() {
		img := d.RoundImage(size, nil)
		ground, reach := img.RGBAAt(0, 0), 0.0
		for y := range size {
			for x := range size {
				// Shadows are darker than the ground, and may be cut off.
				if c := img.RGBAAt(x, y); c.R > ground.R || c.G > ground.G || c.B > ground.B {
					reach = max(reach, math.Hypot(float64(x)+0.5-radius, float64(y)+0.5-radius))
				}
			}
		}
		if math.Abs(reach-radius) > 1 {
			t.Errorf("%v reaches %.1f pixels from the centre, want %d", d, reach, radius)
		}
	}
}
