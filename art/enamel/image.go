package enamel

import (
	"encoding/hex"
	"image"
	"image/color"
	"image/draw"
	"slices"
	"strings"

	"pinfold/art/internal/raster"
)

// RoundImage draws the pin for a round display that is size pixels wide. The pin is as large as fits in the circle, on an opaque, dark
// shade of its enamel. If picture is not nil, it replaces the motif. Missing parts are chosen as in [Design.SVG].
func (d Design) RoundImage(size int, picture image.Image) *image.RGBA {
	p := merge(d.stack(picture != nil))
	img := image.NewRGBA(image.Rect(0, 0, size, size))
	draw.Draw(img, img.Rect, image.NewUniform(backdrop(p.colour("$deep"))), image.Point{}, draw.Src)

	figures := p.figures()
	outline := enclosingCircle(figures)
	figures = slices.DeleteFunc(figures, func(f figure) bool { return f.glint && !outline.Contains(f.extent()) })
	radius := float64(size) / 2
	display := raster.Circle{Centre: raster.Point{X: radius, Y: radius}, Radius: radius}
	p.rasterise(img, figures, outline.Onto(display), picture)
	return img
}

// backdrop darkens a colour. RGB565 can represent the result, so a display needs no dithering for it.
func backdrop(c color.NRGBA) color.Color {
	const brightest, step = 3, 8
	peak := int(max(c.R, c.G, c.B, 1))
	darken := func(v uint8) uint8 { return uint8((int(v)*brightest + peak/2) / peak * step) }
	return color.RGBA{R: darken(c.R), G: darken(c.G), B: darken(c.B), A: 0xff}
}

// enclosingCircle returns the circle around the pin and its ribbon, without shadows and glints.
func enclosingCircle(figures []figure) raster.Circle {
	var extent []raster.Circle
	for _, f := range figures {
		shadow := strings.HasPrefix(f.fill, "#000000") || strings.HasPrefix(f.stroke, "#000000")
		if len(f.clips) == 0 && !shadow && !f.glint {
			extent = append(extent, f.extent()...)
		}
	}
	return raster.Enclose(extent, raster.Point{X: 50, Y: 50})
}

// rasterise draws the figures on an opaque image. The view maps the pin's square to pixels.
func (p part) rasterise(img *image.RGBA, figures []figure, view raster.Transform, picture image.Image) {
	whole := raster.NewCanvas(img)
	clipped := map[*raster.Path]raster.Canvas{}
	for _, f := range figures {
		canvas := whole
		for _, clip := range f.clips {
			if _, ok := clipped[clip]; !ok {
				clipped[clip] = canvas.Clipped(clip.Transformed(view))
			}
			canvas = clipped[clip]
		}
		at := f.at.Then(view)
		path := f.path.Transformed(at)
		if f.picture {
			canvas.Picture(path, picture)
			continue
		}
		if f.fill != "none" {
			canvas.Fill(path, p.rasterPaint(f.fill, at))
		}
		if f.stroke != "none" {
			canvas.Stroke(path, f.width*at.Scale, p.rasterPaint(f.stroke, at))
		}
	}
}

func (p part) rasterPaint(text string, at raster.Transform) raster.Paint {
	g, ok := parts().Gradients[text[1:]]
	if !ok {
		return raster.Solid(p.colour(text))
	}
	stops := make([]raster.Stop, len(g.Stops))
	for i, stop := range g.Stops {
		stops[i] = raster.Stop{Offset: stop.Offset, Colour: p.colour(stop.Colour)}
	}
	from, to := raster.Point{X: g.Line[0], Y: g.Line[1]}, raster.Point{X: g.Line[2], Y: g.Line[3]}
	return raster.Gradient(at.Apply(from), at.Apply(to), stops)
}

// colour parses #rrggbb, #rrggbbaa or the name of such a value.
func (p part) colour(text string) color.NRGBA {
	c := [4]byte{3: 0xff}
	_, _ = hex.Decode(c[:], []byte(strings.TrimPrefix(p.value(text), "#"))) // a test checks the catalogue's colours
	return color.NRGBA{R: c[0], G: c[1], B: c[2], A: c[3]}
}
