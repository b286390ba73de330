// Package wearable draws what a wearable's round display shows: an enamel pin or a background.
//
// The images are opaque, [art.Size] pixels wide and high, and not dithered. The functions are safe for concurrent use, and the same
// arguments give the same pixels on one processor architecture.
package wearable

import (
	"bytes"
	"image"
	"image/draw"
	_ "image/jpeg" // the formats that decode accepts
	_ "image/png"
	"slices"

	"pinfold/art"
	"pinfold/art/enamel"
	"pinfold/art/internal/raster"
)

// maxSide bounds the memory for decoding. The gateway stores an organiser's pictures upright and at less than half of this size.
const maxSide = 1024

// Pin draws a complete design as large as the display allows. A serial, such as "17/40" or "#17", appears on a plate at the bottom.
//
// The inset, a PNG or JPEG, replaces the motif, unless it is corrupt or has a side of more than 1,024 pixels. If there is no inset and
// d.Background is set, Background(d.Background, "", nil) replaces the motif.
func Pin(d enamel.Design, inset []byte, serial string) *image.RGBA {
	picture := decode(inset)
	if len(inset) == 0 && d.Background != "" {
		picture = Background(d.Background, "", nil)
	}
	img := d.RoundImage(art.Size, picture)
	if serial != "" {
		drawSerial(img, serial)
	}
	return img
}

// Background fills the display with the central square of the uploaded picture, which has the same limits as the inset of [Pin].
// Without a usable picture, it draws the built-in background with this id, or else a pattern generated from the name.
func Background(id, englishName string, uploaded []byte) *image.RGBA {
	img := image.NewRGBA(image.Rect(0, 0, art.Size, art.Size))
	draw.Draw(img, img.Rect, image.Black, image.Point{}, draw.Src)
	if picture := decode(uploaded); picture != nil {
		raster.NewCanvas(img).Picture(rectangle(img.Rect), picture)
		return img
	}
	art.DrawRGBA(img, func(b *art.Band) {
		builtIn := art.Backgrounds()
		if i := slices.IndexFunc(builtIn, func(p art.Picture) bool { return p.Name == id }); i >= 0 {
			b.Draw(builtIn[i].Ops, art.Everywhere)
		} else {
			drawPattern(b, id, englishName)
		}
	})
	return img
}

// decode returns nil unless data is a valid PNG or JPEG within maxSide.
func decode(data []byte) image.Image {
	config, format, err := image.DecodeConfig(bytes.NewReader(data))
	if err != nil || format != "png" && format != "jpeg" || max(config.Width, config.Height) > maxSide {
		return nil
	}
	img, _, err := image.Decode(bytes.NewReader(data))
	if err != nil || img.Bounds().Empty() {
		return nil
	}
	return img
}

func rectangle(r image.Rectangle) raster.Path {
	point := func(x, y int) raster.Point { return raster.Point{X: float64(x), Y: float64(y)} }
	start := point(r.Min.X, r.Min.Y)
	return raster.Path{{start, point(r.Max.X, r.Min.Y), point(r.Max.X, r.Max.Y), point(r.Min.X, r.Max.Y), start}}
}
