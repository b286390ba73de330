package host

import (
	"fmt"
	"image"
	"image/color"
	"io"
	"slices"

	"pinfold/client/link"
)

// DisplaySize is the diameter of the round display, in pixels.
const DisplaySize = 240

// Display is an image of a pin's screen, assembled from the pixel stream that firmware/hal/mirror.h defines. It stores a square of RGB565
// pixels, of which only the inscribed circle is visible.
type Display struct {
	pixels [DisplaySize][DisplaySize]uint16
	drawn  [DisplaySize]int // of each line, how many pixels from the left came without a gap since the last begin of line 0
}

// draw takes one frame of the mirror.
func (d *Display) draw(frame []byte) error {
	if len(frame) < 5 || (len(frame)-2)%3 != 0 {
		return fmt.Errorf("mirror: frame has %d bytes: want a 2-byte header and one or more 3-byte runs", len(frame))
	}
	y, x := int(frame[0]), int(frame[1])
	if y >= DisplaySize {
		return fmt.Errorf("mirror: line %d: want less than %d", y, DisplaySize)
	}
	if y == 0 && x == 0 {
		d.drawn = [DisplaySize]int{}
	}
	begin := x
	for run := frame[2:]; len(run) > 0; run = run[3:] {
		n := int(run[0])
		if n == 0 || x+n > DisplaySize {
			return fmt.Errorf("mirror: run of %d pixels from (%d, %d): want at least 1, ending within the line", n, x, y)
		}
		for ; n > 0; n-- {
			d.pixels[y][x] = uint16(run[1])<<8 | uint16(run[2])
			x++
		}
	}
	if begin <= d.drawn[y] { // a board gives up frames that nobody takes in time
		d.drawn[y] = max(d.drawn[y], x)
	}
	return nil
}

// whole reports whether all lines have come since the last begin of line 0, which is so at the end of a redrawing.
func (d *Display) whole() bool { return slices.Min(d.drawn[:]) == DisplaySize }

// ReadDisplay reads a pin's pixel stream from r until it has received a complete image. The caller must send a [Redraw] command, which
// makes the pin transmit its whole screen. [Folder.Screenshot] sends the command and reads the image in one call.
func ReadDisplay(r io.Reader) (*Display, error) {
	d, in := &Display{}, link.NewReader(r, link.MaxDatagram)
	for !d.whole() {
		frame, err := in.Next()
		if err != nil {
			return nil, fmt.Errorf("mirror: incomplete image: %w", err)
		}
		if err := d.draw(frame); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// Image returns a copy of the screen's pixels. Pixels outside the round display are transparent.
func (d *Display) Image() *image.NRGBA {
	picture := image.NewNRGBA(image.Rect(0, 0, DisplaySize, DisplaySize))
	for y := range DisplaySize {
		for x := range DisplaySize {
			if seen(x, y) {
				picture.SetNRGBA(x, y, rgb(d.pixels[y][x]))
			}
		}
	}
	return picture
}

// seen reports whether the middle of the pixel lies in the circle. Twice the coordinates are whole numbers.
func seen(x, y int) bool {
	dx, dy := 2*x+1-DisplaySize, 2*y+1-DisplaySize
	return dx*dx+dy*dy <= DisplaySize*DisplaySize
}

// rgb spreads 5, 6 and 5 bits over 8, so that all ones are 255.
func rgb(p uint16) color.NRGBA {
	r, g, b := uint8(p>>11), uint8(p>>5&0x3F), uint8(p&0x1F)
	return color.NRGBA{R: r<<3 | r>>2, G: g<<2 | g>>4, B: b<<3 | b>>2, A: 255}
}
