package picture

import (
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
)

// Decode returns the pixels that a wearable displays for a picture: dithered to RGB565, and black outside the round display.
func Decode(data []byte) (*image.RGBA, error) {
	if len(data) < headerSize || len(data) > MaxBytes {
		return nil, fmt.Errorf("decode picture: %d bytes: want %d to %d", len(data), headerSize, MaxBytes)
	}
	if string(data[:len(magic)]) != magic {
		return nil, fmt.Errorf("decode picture: starts with %q: want %q", data[:len(magic)], magic)
	}
	if bandOffset(data, 0) != headerSize || bandOffset(data, bands) != len(data) {
		return nil, errors.New("decode picture: the header does not match the size: the picture may be truncated")
	}
	var lengths codeLengths
	for i, pair := range data[lengthsAt:offsetsAt] {
		lengths[2*i], lengths[2*i+1] = pair>>4, pair&15
	}
	words, ok := lengths.words()
	if !ok {
		return nil, errors.New("decode picture: invalid code lengths")
	}
	d := decoder{data: data, symbols: map[word]int{}, image: image.NewRGBA(image.Rect(0, 0, Size, Size))}
	for symbol, w := range words {
		d.symbols[w] = symbol
	}
	draw.Draw(d.image, d.image.Rect, image.Black, image.Point{}, draw.Src)
	for band := range bands {
		if !d.band(band) {
			return nil, fmt.Errorf("decode picture: band %d is corrupt", band)
		}
	}
	return d.image, nil
}

type decoder struct {
	data     []byte
	symbols  map[word]int
	image    *image.RGBA
	bit, end int // the unread bits of the current band
}

func (d *decoder) band(band int) bool {
	d.bit, d.end = 8*bandOffset(d.data, band), 8*bandOffset(d.data, band+1)
	if d.end > 8*len(d.data) {
		return false
	}
	var indices grid
	for y := band * bandRows; y < (band+1)*bandRows; y++ {
		left := margin(y)
		if !d.row(&indices, cell(left, y), cell(Size-left, y)) {
			return false
		}
		for x := left; x < Size-left; x++ {
			d.image.SetRGBA(x, y, dither(d.data[paletteAt+3*int(indices[cell(x, y)]):], x, y))
		}
	}
	return d.end-d.bit < 8
}

func (d *decoder) row(indices *grid, at, end int) bool {
	for at < end {
		symbol, ok := d.symbol()
		if !ok || at+runOf(symbol) > end {
			return false
		}
		at = indices.apply(at, symbol)
	}
	return true
}

func (d *decoder) symbol() (int, bool) {
	for w := word(1); w < 1<<maxBits && d.bit < d.end; {
		w = w<<1 | word(d.data[d.bit/8]>>(7-d.bit%8)&1)
		d.bit++
		if symbol, ok := d.symbols[w]; ok {
			return symbol, true
		}
	}
	return 0, false
}

// runOf returns the number of pixels that a symbol sets.
func runOf(symbol int) int { return max(symbol-colours, 0)%maxRun + 1 }

// apply sets a symbol's pixels, and returns the position after them.
func (g *grid) apply(at, symbol int) int {
	if symbol < colours {
		g[at] = uint8(symbol)
		return at + 1
	}
	for range runOf(symbol) {
		g[at] = g[at-neighbours[(symbol-colours)/maxRun]]
		at++
	}
	return at
}

var bayer = [4][4]int{{0, 8, 2, 10}, {12, 4, 14, 6}, {3, 11, 1, 9}, {15, 7, 13, 5}}

// dither rounds a colour to RGB565 with a threshold that depends on the position, which hides the steps in gradients.
func dither(rgb []byte, x, y int) color.RGBA {
	channel := func(value byte, bits int) uint8 {
		sixteenths := int(value-value>>bits) << (bits - 4) // whole levels for the colours that RGB565 has
		level := (sixteenths + bayer[y%4][x%4]) / 16
		return uint8(level<<(8-bits) | level>>(2*bits-8))
	}
	return color.RGBA{channel(rgb[0], 5), channel(rgb[1], 6), channel(rgb[2], 5), 255}
}
