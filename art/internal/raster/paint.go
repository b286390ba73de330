package raster

import (
	"image"
	"image/color"

	"golang.org/x/image/draw"
)

// Paint returns the colour of a pixel.
type Paint func(x, y int) color.NRGBA

// Solid returns a paint of one colour.
func Solid(c color.NRGBA) Paint { return func(int, int) color.NRGBA { return c } }

// Stop is a gradient's colour at an offset from 0 to 1.
type Stop struct {
	Offset float64
	Colour color.NRGBA
}

// Gradient returns a linear gradient between two different points. It needs at least two stops, with increasing offsets.
func Gradient(from, to Point, stops []Stop) Paint {
	along := to.sub(from)
	projection := along.times(1 / along.dot(along))
	return func(x, y int) color.NRGBA {
		offset := pixelCentre(x, y).sub(from).dot(projection)
		i := 1
		for i < len(stops)-1 && stops[i].Offset < offset {
			i++
		}
		share := clamp((offset - stops[i-1].Offset) / (stops[i].Offset - stops[i-1].Offset))
		a, b, weight := stops[i-1].Colour, stops[i].Colour, uint8(share*0xff+0.5)
		return color.NRGBA{R: mix(a.R, b.R, weight), G: mix(a.G, b.G, weight), B: mix(a.B, b.B, weight), A: mix(a.A, b.A, weight)}
	}
}

// Picture draws the central square of a picture, scaled to the pixels that the path's bounding box touches.
func (c Canvas) Picture(path Path, picture image.Image) {
	size := picture.Bounds().Size()
	side := min(size.X, size.Y)
	square := image.Rect(0, 0, side, side)
	square = square.Add(picture.Bounds().Min).Add(size.Sub(square.Max).Div(2))
	scaled := image.NewRGBA(c.bounds(path, 0))
	draw.CatmullRom.Scale(scaled, scaled.Rect, picture, square, draw.Src, nil)
	straight := image.NewNRGBA(scaled.Rect)
	draw.Draw(straight, straight.Rect, scaled, scaled.Rect.Min, draw.Src)
	c.Fill(path, straight.NRGBAAt)
}

// mix interpolates from a, at weight 0, to b, at weight 255.
func mix(a, b, weight uint8) uint8 {
	return uint8((uint32(a)*uint32(0xff-weight) + uint32(b)*uint32(weight) + 0x7f) / 0xff)
}

// clamp limits v to the range from 0 to 1.
func clamp(v float64) float64 {
	switch {
	case v < 0:
		return 0
	case v > 1:
		return 1
	}
	return v
}
