package art

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"io"
	"slices"
	"sync"
)

// Image returns a copy of the band's pixels as an image. Pixels outside the round display are transparent.
func (b *Band) Image() image.Image {
	img := image.NewNRGBA(image.Rect(0, 0, Size, b.Rows))
	for row := range b.Rows {
		left, right := round(b.Top + row)
		for column := left; column < right; column++ {
			img.SetNRGBA(column, row, colour(b.Pixels[row*Size+column]))
		}
	}
	return img
}

func colour(pixel uint16) color.NRGBA {
	r, g, b := uint(pixel>>11), uint(pixel>>5&63), uint(pixel&31)
	return color.NRGBA{R: uint8(r<<3 | r>>2), G: uint8(g<<2 | g>>4), B: uint8(b<<3 | b>>2), A: 255}
}

// WritePNG writes the band's pixels to w as a PNG. Pixels outside the round display are transparent.
func (b *Band) WritePNG(w io.Writer) error { return png.Encode(w, b.Image()) }

// backgroundPNGs maps the id of each built-in background to a function that draws it once.
var backgroundPNGs = sync.OnceValue(func() map[string]func() []byte {
	pngs := map[string]func() []byte{}
	for _, picture := range Backgrounds() {
		pngs[picture.Name] = sync.OnceValue(func() []byte {
			frame := NewFrame()
			frame.Draw(picture.Ops, Everywhere)
			var encoded bytes.Buffer
			if err := frame.WritePNG(&encoded); err != nil {
				panic(err) // writing to memory cannot fail
			}
			return encoded.Bytes()
		})
	}
	return pngs
})

// BackgroundPNG returns the built-in background with the given id, such as "tennis" or "leaf", as a PNG. The image is [Size] by [Size]
// pixels and is transparent outside the round display. The result ok is false if id is unknown. Each picture is rendered once and then
// cached. BackgroundPNG is safe for concurrent use.
func BackgroundPNG(id string) (picture []byte, ok bool) {
	draw, ok := backgroundPNGs()[id]
	if !ok {
		return nil, false
	}
	return slices.Clone(draw()), true
}
