// Package picture encodes and decodes the pictures that a phone sends to a wearable.
//
// A picture has a palette of 256 colours and a Huffman code. The firmware decodes it straight from flash, one band of rows at a time.
// docs/reference/formats/picture.md specifies the format.
package picture

import (
	"crypto/sha256"
	"encoding/binary"
)

const (
	// Format is the version of the format that this package reads and writes.
	Format = 1
	// Size is the width and height of a picture, in pixels. Only the pixels of the round display are stored.
	Size = 240
	// MaxBytes is the size limit of an encoded picture.
	MaxBytes = 48_000
)

const (
	magic    = "PFI1"
	bandRows = 20
	bands    = Size / bandRows

	// The first symbols are colours. Each of the others copies 1 to maxRun pixels from one of the neighbours.
	colours = 256
	maxRun  = 16
	symbols = colours + len(neighbours)*maxRun
	maxBits = 15

	paletteAt  = len(magic)
	lengthsAt  = paletteAt + 3*colours
	offsetsAt  = lengthsAt + symbols/2
	headerSize = offsetsAt + 2*(bands+1)
)

// A grid holds one value for each pixel of a band. It has a border above, left and right, so that every pixel has all its neighbours.
type grid [(bandRows + 1) * stride]uint8

const stride = Size + 2

// neighbours are the distances in a grid to the pixels on the left, above left, above and above right.
var neighbours = [...]int{1, stride + 1, stride, stride - 1}

// cell returns the position of a pixel in its band's grid.
func cell(x, y int) int { return (y%bandRows+1)*stride + x + 1 }

// margin returns the number of pixels at each end of a row that lie completely outside the round display.
func margin(y int) int {
	const radius = Size / 2
	dy, half := max(y-radius, radius-1-y), radius
	for (half-1)*(half-1)+dy*dy >= radius*radius {
		half--
	}
	return radius - half
}

// bandOffset returns the position of a band's data. The position of the band after the last is the picture's size.
func bandOffset(data []byte, band int) int {
	return int(binary.BigEndian.Uint16(data[offsetsAt+2*band:]))
}

// ID returns the id of an encoded picture: the first 8 bytes of its SHA-256.
func ID(data []byte) [8]byte {
	sum := sha256.Sum256(data)
	return [8]byte(sum[:])
}
