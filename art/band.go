package art

import "image"

// These constants give the dimensions of the round display. Coordinates and lengths in this package are in units of a quarter pixel, and y
// increases downwards.
const (
	Size   = 240       // width and height of the display, in pixels
	Whole  = 4 * Size  // width and height of the display, in quarter pixels
	Middle = Whole / 2 // x and y coordinate of the display's centre, in quarter pixels
)

// What descriptions and callers may say, in units. Anything else is malformed and not drawn.
const (
	minPlace  = -1024
	maxPlace  = 2047
	maxLength = 1023
)

// An Ink is a colour with an opacity.
type Ink struct {
	Colour uint16 // colour in RGB565 format
	Alpha  uint8  // opacity, from 0 (transparent) to 255 (opaque)
}

// RGB converts a 24-bit colour of the form 0xrrggbb to the nearest opaque [Ink].
func RGB(rgb uint32) Ink {
	r, g, b := rgb>>16&255, rgb>>8&255, rgb&255
	return Ink{Colour: uint16((r*31+127)/255<<11 | (g*63+127)/255<<5 | (b*31+127)/255), Alpha: 255}
}

// A Band is a pixel buffer for consecutive rows of the display. The firmware draws the display one band at a time. The resulting pixels do
// not depend on how the rows are divided into bands.
//
// The drawing methods take display coordinates in quarter pixels. Coordinates must be between -1024 and 2047, and lengths between 0 and
// 1023. A method draws nothing if an argument is out of range.
type Band struct {
	Pixels    []uint16 // RGB565 pixels in row-major order, Size per row
	Top, Rows int      // Top is the display row at which the band starts, and Rows is the band's height

	rgba *image.RGBA // replaces Pixels within DrawRGBA
}

// NewFrame returns a black [Band] that covers the whole display.
func NewFrame() *Band { return &Band{Pixels: make([]uint16, Size*Size), Rows: Size} }

// Clear sets every pixel of the band to black, including the corners outside the round display. No other method changes those corners.
func (b *Band) Clear() { clear(b.Pixels) }

// Rim anti-aliases the edge of the round display against black. Call it after all other drawing.
func (b *Band) Rim() {
	var s shape
	s.disc(modeAdd, 4*Middle, 4*Middle, 5*Middle, 4*Middle)
	b.fill(&s, Ink{Alpha: 255})
}

// Disc draws a filled circle centred on (x, y). The coordinates and the radius are in quarter pixels.
func (b *Band) Disc(x, y, radius int, ink Ink) {
	if placed(x, y) && measured(radius) {
		var s shape
		s.disc(modeAdd, 4*x, 4*y, 4*radius, -1)
		b.fill(&s, ink)
	}
}

// Arc draws part of a circle with the given radius, centred on (x, y). The stroke has the given width and round ends. Coordinates and
// lengths are in quarter pixels. The argument "from" is the start angle, clockwise from the top, and sweep is the angle that the arc
// covers. Both are in 1/65536 of a turn. A sweep of 65536 draws the whole circle, and a sweep of 0 draws a dot.
func (b *Band) Arc(x, y, radius, width, from, sweep int, ink Ink) {
	if placed(x, y) && measured(radius) && measured(width) && from >= 0 && from < turn && sweep >= 0 && sweep <= turn {
		var s shape
		if sweep == turn {
			s.disc(modeAdd, 4*x, 4*y, 4*radius+2*width, 4*radius-2*width)
		} else {
			s.arc(modeAdd, 4*x, 4*y, 4*radius, 2*width, from, sweep)
		}
		b.fill(&s, ink)
	}
}

// Box draws a filled rectangle with rounded corners, centred on (x, y). Coordinates and lengths are in quarter pixels. Box draws nothing if
// the corner radius exceeds half the width or half the height.
func (b *Band) Box(x, y, width, height, radius int, ink Ink) {
	if !placed(x, y) || !measured(width) || !measured(height) || radius < 0 || 2*radius > min(width, height) {
		return
	}
	x, y, width, height = 4*x, 4*y, 2*width, 2*height
	var s shape
	s.path(modeAdd, pathOf(kindRound), []vertex{
		{x: x - width, y: y - height}, {x: x + width, y: y - height}, {x: x + width, y: y + height}, {x: x - width, y: y + height},
	}, 0, 4*radius)
	b.fill(&s, ink)
}

func (b *Band) fill(s *shape, ink Ink) { b.paint(s, &paint{kind: paintPlain, ink: ink}) }

func placed(x, y int) bool { return minPlace <= min(x, y) && max(x, y) <= maxPlace }

func measured(length int) bool { return 0 <= length && length <= maxLength }
