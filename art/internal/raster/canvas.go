package raster

import (
	"image"
	"image/color"
	"image/draw"
	"math"
	"slices"

	"golang.org/x/image/vector"
)

// Canvas draws paths, whose coordinates are in pixels, on an opaque image. It is not safe for concurrent use.
type Canvas struct {
	image      *image.RGBA
	clips      []*image.Alpha
	rasterizer *vector.Rasterizer
}

// NewCanvas returns a canvas that draws on img.
func NewCanvas(img *image.RGBA) Canvas {
	return Canvas{image: img, rasterizer: &vector.Rasterizer{}}
}

// Clipped returns a canvas that draws on the same image, but only inside the path.
func (c Canvas) Clipped(path Path) Canvas {
	c.clips = append(slices.Clip(c.clips), c.interior(path))
	return c
}

// Fill paints the inside of a path, by the nonzero winding rule.
func (c Canvas) Fill(path Path, paint Paint) { c.blend(c.interior(path), paint) }

// Stroke paints a line along a path, with round joins and caps.
func (c Canvas) Stroke(path Path, width float64, paint Paint) {
	mask := image.NewAlpha(c.bounds(path, width/2))
	for _, line := range path {
		for i := 1; i < len(line); i++ {
			c.addSegment(mask, line[i-1], line[i], width)
		}
	}
	c.blend(mask, paint)
}

// addSegment derives each pixel's coverage from its distance to a segment. That rounds the ends, so joins need no further work.
func (c Canvas) addSegment(mask *image.Alpha, from, to Point, width float64) {
	box := c.bounds(Path{{from, to}}, width/2)
	along := to.sub(from)
	projection := along.times(1 / max(along.dot(along), 1e-12))
	reach := width/2 + 0.5
	for y := box.Min.Y; y < box.Max.Y; y++ {
		row := mask.Pix[mask.PixOffset(box.Min.X, y):][:box.Dx()]
		for i, covered := range row {
			if covered == 0xff {
				continue
			}
			p := pixelCentre(box.Min.X+i, y).sub(from)
			gap := p.sub(along.times(clamp(p.dot(projection))))
			if gap.dot(gap) < reach*reach {
				coverage := min(reach-gap.length(), width, 1)
				row[i] = max(covered, uint8(coverage*0xff+0.5))
			}
		}
	}
}

// preciseWidth is the width from which package vector uses floating point. Its fixed-point arithmetic displaces long edges.
const preciseWidth = 513

func (c Canvas) interior(path Path) *image.Alpha {
	box := c.bounds(path, 0)
	if box.Empty() {
		return &image.Alpha{}
	}
	r := c.rasterizer
	r.Reset(max(box.Dx(), preciseWidth), box.Dy())
	for _, line := range path.Transformed(Transform{1, Point{-float64(box.Min.X), -float64(box.Min.Y)}}) {
		r.MoveTo(float32(line[0].X), float32(line[0].Y))
		for _, p := range line[1:] {
			r.LineTo(float32(p.X), float32(p.Y))
		}
		r.ClosePath()
	}
	mask := image.NewAlpha(r.Bounds())
	r.DrawOp = draw.Src
	r.Draw(mask, mask.Rect, image.Opaque, image.Point{})
	mask.Rect = box
	return mask
}

// bounds returns a rectangle of the image that contains every pixel within margin of the path.
func (c Canvas) bounds(path Path, margin float64) image.Rectangle {
	var box image.Rectangle
	for _, line := range path {
		for _, p := range line {
			left, top := int(math.Floor(p.X-margin)), int(math.Floor(p.Y-margin))
			box = box.Union(image.Rect(left, top, int(p.X+margin)+1, int(p.Y+margin)+1))
		}
	}
	return box.Intersect(c.image.Rect)
}

func (c Canvas) blend(mask *image.Alpha, paint Paint) {
	box := mask.Rect
	for y := box.Min.Y; y < box.Max.Y; y++ {
		for i, coverage := range mask.Pix[mask.PixOffset(box.Min.X, y):][:box.Dx()] {
			if coverage == 0 {
				continue
			}
			x := box.Min.X + i
			for _, clip := range c.clips {
				coverage = mix(0, coverage, clip.AlphaAt(x, y).A)
			}
			over(c.image.Pix[c.image.PixOffset(x, y):], paint(x, y), coverage)
		}
	}
}

// over composites a colour over an opaque pixel.
func over(pixel []uint8, c color.NRGBA, coverage uint8) {
	alpha := mix(0, c.A, coverage)
	pixel[0], pixel[1], pixel[2] = mix(pixel[0], c.R, alpha), mix(pixel[1], c.G, alpha), mix(pixel[2], c.B, alpha)
}

func pixelCentre(x, y int) Point { return Point{float64(x) + 0.5, float64(y) + 0.5} }
