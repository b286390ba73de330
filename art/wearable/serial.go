package wearable

import (
	"image"
	"image/color"
	"math"

	"pinfold/art"
	"pinfold/art/internal/raster"
)

// The plate's dimensions, in pixels.
const (
	maxDigitHeight = 16
	minDigitHeight = 12
	maxTextWidth   = 112 // a wider text gets smaller digits
	cornerRadius   = 8
	plateMargin    = 2 // to the display's edge
)

// unitsPerPixel converts pixels to the units of package art.
const unitsPerPixel = art.Whole / art.Size

// The plate has the colours of .serial in web/companion/worn.css.
var (
	plateText     = art.RGB(0x1b2238)
	plateBorder   = color.NRGBA{R: 0x8a, G: 0x64, B: 0x20, A: 0xff}
	plateShadow   = color.NRGBA{A: 0x60}
	plateGradient = []raster.Stop{
		{Offset: 0, Colour: color.NRGBA{R: 0xff, G: 0xf2, B: 0xc0, A: 0xff}},
		{Offset: 1, Colour: color.NRGBA{R: 0xf4, G: 0xc9, B: 0x68, A: 0xff}},
	}
)

// drawSerial draws the number plate as low as it fits on the round display.
func drawSerial(img *image.RGBA, serial string) {
	height := maxDigitHeight
	for height > minDigitHeight && art.TextWidth(serial, height) > maxTextWidth {
		height--
	}
	const centre = art.Size / 2
	const reach = centre - cornerRadius - plateMargin
	halfWidth := min(art.TextWidth(serial, height)/2, reach)
	bottom := centre + int(math.Sqrt(float64(reach*reach-halfWidth*halfWidth)))
	top := bottom - height + 2

	// A wide stroke around the text's box forms the padding and the round corners.
	box := rectangle(image.Rect(centre-halfWidth, top, centre+halfWidth, bottom))
	gold := raster.Gradient(raster.Point{Y: float64(top - cornerRadius)}, raster.Point{Y: float64(bottom + cornerRadius)}, plateGradient)
	canvas := raster.NewCanvas(img)
	canvas.Stroke(box, 2*(cornerRadius+1), raster.Solid(plateShadow))
	canvas.Stroke(box, 2*cornerRadius, raster.Solid(plateBorder))
	canvas.Stroke(box, 2*(cornerRadius-1.5), gold)
	canvas.Fill(box, gold)

	style := art.Style{Height: height * unitsPerPixel, Weight: height * unitsPerPixel / 5, Ink: plateText}
	art.DrawRGBA(img, func(b *art.Band) { b.Text(serial, art.Middle, (top+bottom)*unitsPerPixel/2, style) })
}
