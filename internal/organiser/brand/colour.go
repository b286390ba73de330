package brand

import (
	"encoding/hex"
	"fmt"
	"math"
	"strings"
)

// colour is red, green and blue in sRGB.
type colour [3]uint8

var (
	black, white  = colour{}, colour{0xff, 0xff, 0xff}
	defaultAccent = colour{0x0b, 0x63, 0xce}

	// The backgrounds in web/style.css that contrast least with an accent: --ground in the light theme and --raised in the dark theme.
	lightSurface, darkSurface = colour{0xfb, 0xfa, 0xf8}, colour{0x1a, 0x1f, 0x24}
)

// minContrast is WCAG's ratio for normal text at level AA.
const minContrast = 4.5

// parseColour reads three or six hexadecimal digits, with or without a leading "#".
func parseColour(text string) (colour, error) {
	digits := strings.TrimPrefix(text, "#")
	if len(digits) == 3 {
		digits = string([]byte{digits[0], digits[0], digits[1], digits[1], digits[2], digits[2]})
	}
	rgb, err := hex.DecodeString(digits)
	if err != nil || len(rgb) != len(colour{}) {
		return colour{}, fmt.Errorf("%.40q is not a colour: write it as #rrggbb or #rgb, such as #0b63ce", text)
	}
	return colour(rgb), nil
}

func (c colour) String() string { return "#" + hex.EncodeToString(c[:]) }

// luminance is WCAG's relative luminance, from 0 to 1.
func (c colour) luminance() (sum float64) {
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		if v := float64(c[i]) / 255; v <= 0.04045 {
			sum += weight * v / 12.92
		} else {
			sum += weight * math.Pow((v+0.055)/1.055, 2.4)
		}
	}
	return sum
}

func contrast(a, b colour) float64 {
	x, y := a.luminance()+0.05, b.luminance()+0.05
	return max(x, y) / min(x, y)
}

// text returns black or white, whichever contrasts more with c.
func (c colour) text() colour {
	if contrast(c, black) > contrast(c, white) {
		return black
	}
	return white
}

// readableOn mixes c with just enough black or white to be readable on the surface.
func (c colour) readableOn(surface colour) colour {
	target, mixed := surface.text(), c
	for percent := 1; contrast(mixed, surface) < minContrast; percent++ {
		for i := range mixed {
			mixed[i] = uint8((int(c[i])*(100-percent) + int(target[i])*percent) / 100)
		}
	}
	return mixed
}
