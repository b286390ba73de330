// Package qrtest reads QR codes from screenshots, as a camera app would. Only tests import it.
package qrtest

import (
	"bytes"
	"fmt"
	"image"
	_ "image/png" // the format of screenshots

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
	"github.com/makiuchi-d/gozxing/qrcode/decoder"
)

var hints = map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true, gozxing.DecodeHintType_CHARACTER_SET: "UTF-8"}

// Decode returns the text of a QR code anywhere in a PNG image.
func Decode(png []byte) (string, error) {
	bitmap, err := read(png)
	if err != nil {
		return "", err
	}
	result, err := qrcode.NewQRCodeReader().Decode(bitmap, hints)
	if err == nil {
		return result.GetText(), nil
	}
	// gozxing's detector misses some valid codes.
	if texts, _ := decodeUpright(bitmap); len(texts) > 0 {
		return texts[0], nil
	}
	return "", fmt.Errorf("no readable QR code in the screenshot: %w", err)
}

// DecodeAll returns the texts of all upright QR codes in a PNG image, such as a printed page, row by row.
func DecodeAll(png []byte) ([]string, error) {
	bitmap, err := read(png)
	if err != nil {
		return nil, err
	}
	return decodeUpright(bitmap)
}

func read(png []byte) (*gozxing.BinaryBitmap, error) {
	img, _, err := image.Decode(bytes.NewReader(png))
	if err != nil {
		return nil, fmt.Errorf("read screenshot: %w", err)
	}
	return gozxing.NewBinaryBitmapFromImage(img)
}

// decodeUpright samples each code's grid directly, which works because a screenshot has no perspective.
func decodeUpright(bitmap *gozxing.BinaryBitmap) ([]string, error) {
	pixels, err := bitmap.GetBlackMatrix()
	if err != nil {
		return nil, fmt.Errorf("read screenshot: %w", err)
	}
	var texts []string
	for _, area := range candidates(pixels) {
		for size := 21; size <= min(177, area.Dx()); size += 4 {
			if result, err := decoder.NewDecoder().DecodeBoolMap(sample(pixels, area, size), hints); err == nil {
				texts = append(texts, result.GetText())
				break
			}
		}
	}
	return texts, nil
}

// candidates returns the areas that have similar dark squares in the top left, top right and bottom left corners.
func candidates(pixels *gozxing.BitMatrix) []image.Rectangle {
	var areas []image.Rectangle
	found := squares(pixels)
	for _, corner := range found {
		for _, right := range found {
			if right.Min.X <= corner.Max.X || !aligned(right.Min.Y, corner.Min.Y) || !aligned(right.Max.Y, corner.Max.Y) {
				continue
			}
			for _, below := range found {
				area := corner.Union(right).Union(below)
				if aligned(below.Min.X, corner.Min.X) && aligned(below.Max.X, corner.Max.X) && isSquare(area) {
					areas = append(areas, area)
				}
			}
		}
	}
	return areas
}

// aligned allows for a grey edge pixel, which counts as dark or light depending on its surroundings.
func aligned(a, b int) bool { return max(a-b, b-a) <= 1 }

// isSquare allows for edges that were rounded to whole pixels.
func isSquare(r image.Rectangle) bool { return max(r.Dx()-r.Dy(), r.Dy()-r.Dx()) <= 2 }

// squares returns the bounds of the connected dark shapes that could be the outer ring of a finder pattern.
func squares(pixels *gozxing.BitMatrix) []image.Rectangle {
	var found []image.Rectangle
	whole := image.Rect(0, 0, pixels.GetWidth(), pixels.GetHeight())
	seen := make([]bool, whole.Dx()*whole.Dy())
	for i := range seen {
		var bounds image.Rectangle
		for stack := []image.Point{{i % whole.Dx(), i / whole.Dx()}}; len(stack) > 0; {
			p := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if !p.In(whole) || seen[p.Y*whole.Dx()+p.X] || !pixels.Get(p.X, p.Y) {
				continue
			}
			seen[p.Y*whole.Dx()+p.X] = true
			bounds = bounds.Union(image.Rect(p.X, p.Y, p.X+1, p.Y+1))
			stack = append(stack, image.Pt(p.X-1, p.Y), image.Pt(p.X+1, p.Y), image.Pt(p.X, p.Y-1), image.Pt(p.X, p.Y+1))
		}
		if bounds.Dx() >= 14 && isSquare(bounds) {
			found = append(found, bounds)
		}
	}
	return found
}

// sample reads the centre of each cell of a size by size grid over the area.
func sample(pixels *gozxing.BitMatrix, area image.Rectangle, size int) [][]bool {
	rows := make([][]bool, size)
	for y := range rows {
		rows[y] = make([]bool, size)
		for x := range size {
			rows[y][x] = pixels.Get(area.Min.X+(2*x+1)*area.Dx()/(2*size), area.Min.Y+(2*y+1)*area.Dy()/(2*size))
		}
	}
	return rows
}
