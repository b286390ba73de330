package brand

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"math"

	"golang.org/x/image/draw"
)

const (
	logoSize    = 512 // pixels on the longer side, at most
	pictureSize = 480 // twice the display of a pin
	teamSize    = 320 // a phone loads hundreds of these
)

var errInvisible = errors.New("the image is completely transparent: export it again")

// makeLogo converts an image file to an opaque PNG. A logo with transparency is trimmed and put on a plain backdrop, so that it is
// visible in both themes and on paper.
func makeLogo(ctx context.Context, data []byte) ([]byte, error) {
	img, err := decode(ctx, data)
	if err != nil {
		return nil, err
	}
	content, backdrop := inspect(img)
	if content.Empty() {
		return nil, errInvisible
	}
	if !img.Opaque() {
		padded := filled(content.Inset(-min(content.Dx(), content.Dy())/8), backdrop)
		draw.Draw(padded, content, img, content.Min, draw.Over)
		img = padded
	}
	logo := filled(image.Rectangle{Max: shrunk(img.Rect.Size(), logoSize)}, backdrop)
	draw.CatmullRom.Scale(logo, logo.Rect, img, img.Rect, draw.Over, nil)
	return encodePNG(logo)
}

// makePicture converts an image file to a square JPEG, of which pages show the inscribed circle. A photo fills the square. A drawing
// with transparency fits completely into the circle.
func makePicture(ctx context.Context, data []byte) ([]byte, error) {
	return makeRound(ctx, data, pictureSize)
}

func makeRound(ctx context.Context, data []byte, pixels int) ([]byte, error) {
	img, err := decode(ctx, data)
	if err != nil {
		return nil, err
	}
	content, backdrop := inspect(img)
	if content.Empty() {
		return nil, errInvisible
	}
	picture := filled(image.Rect(0, 0, pixels, pixels), backdrop)
	if img.Opaque() {
		side := min(content.Dx(), content.Dy())
		draw.CatmullRom.Scale(picture, picture.Rect, img, centred(content, image.Pt(side, side)), draw.Src, nil)
	} else {
		size := scaled(content.Size(), float64(pixels)/diameter(img, content))
		draw.CatmullRom.Scale(picture, centred(picture.Rect, size), img, content, draw.Over, nil)
	}
	return encodeJPEG(picture)
}

// makeTeamPicture is like makePicture, but never crops, because the image is usually a logo or a flag.
func makeTeamPicture(ctx context.Context, data []byte) ([]byte, error) {
	const margin = 0.92
	img, err := decode(ctx, data)
	if err != nil {
		return nil, err
	}
	if plain := img.RGBAAt(0, 0); img.Opaque() { // a logo on a plain ground is trimmed, and the ground fills the circle
		if content := differing(img, plain); !content.Empty() && content.In(img.Rect.Inset(1)) {
			return fitted(img, content, plain, margin*teamSize/math.Hypot(float64(content.Dx()), float64(content.Dy())))
		}
	}
	content, backdrop := inspect(img)
	if content.Empty() {
		return nil, errInvisible
	}
	if img.Opaque() {
		backdrop = color.Gray{Y: 0xe8} // the white parts of a flag stay visible
	}
	return fitted(img, content, backdrop, margin*teamSize/diameter(img, content))
}

func fitted(img image.Image, content image.Rectangle, backdrop color.Color, factor float64) ([]byte, error) {
	picture := filled(image.Rect(0, 0, teamSize, teamSize), backdrop)
	draw.CatmullRom.Scale(picture, centred(picture.Rect, scaled(content.Size(), factor)), img, content, draw.Over, nil)
	return encodeJPEG(picture)
}

// similar allows for the noise of a JPEG.
func similar(a, b color.RGBA) bool {
	const tolerance = 24
	near := func(x, y uint8) bool { return max(x, y)-min(x, y) <= tolerance }
	return near(a.R, b.R) && near(a.G, b.G) && near(a.B, b.B)
}

// differing returns the bounds of the pixels that are unlike a colour.
func differing(img *image.RGBA, plain color.RGBA) (content image.Rectangle) {
	for y := range img.Rect.Dy() {
		for x := range img.Rect.Dx() {
			if !similar(img.RGBAAt(x, y), plain) {
				content = content.Union(image.Rect(x, y, x+1, y+1))
			}
		}
	}
	return content
}

func encodeJPEG(img image.Image) ([]byte, error) {
	var b bytes.Buffer
	err := jpeg.Encode(&b, img, &jpeg.Options{Quality: 82})
	return b.Bytes(), err
}

// Icon returns the logo as a square, opaque PNG for a home screen. It fails if the Look has no logo.
func (l Look) Icon(size int) ([]byte, error) {
	const safeZone = 0.8 // the diameter that every launcher's mask leaves visible
	logo, err := png.Decode(bytes.NewReader(l.Logo))
	if err != nil {
		return nil, err
	}
	from := logo.Bounds()
	icon := filled(image.Rect(0, 0, size, size), logo.At(0, 0))
	factor := safeZone * float64(size) / math.Hypot(float64(from.Dx()), float64(from.Dy()))
	draw.CatmullRom.Scale(icon, centred(icon.Rect, scaled(from.Size(), factor)), logo, from, draw.Over, nil)
	return encodePNG(icon)
}

// visibleAlpha is the opacity from which a pixel counts as content.
const visibleAlpha = 16

// inspect returns the bounds of the visible pixels, and a backdrop for them: white, unless much of the outline would vanish on white.
func inspect(img *image.RGBA) (content image.Rectangle, backdrop color.Color) {
	const paleLevel, lightLevel, darkLevel = 220, 190, 60
	var outline, pale, area, light, dark int
	solid := func(x, y int) bool { return img.RGBAAt(x, y).A >= 128 }
	for y := range img.Rect.Dy() {
		for x := range img.Rect.Dx() {
			pixel := img.RGBAAt(x, y)
			if pixel.A >= visibleAlpha {
				content = content.Union(image.Rect(x, y, x+1, y+1))
			}
			if !solid(x, y) {
				continue
			}
			area++
			grey := (3*int(pixel.R) + 6*int(pixel.G) + int(pixel.B)) / 10 * 255 / int(pixel.A)
			if grey >= lightLevel {
				light++
			} else if grey <= darkLevel {
				dark++
			}
			if !solid(x-1, y) || !solid(x+1, y) || !solid(x, y-1) || !solid(x, y+1) {
				outline++
				if grey >= paleLevel {
					pale++
				}
			}
		}
	}
	switch paleOutline := 3*pale > outline; {
	case paleOutline && 3*dark > area: // both white and black show on this grey
		return content, color.Gray{Y: 0x90}
	case paleOutline, 10*light > 9*area && dark == 0:
		return content, color.RGBA{R: darkSurface[0], G: darkSurface[1], B: darkSurface[2], A: 0xff}
	}
	return content, color.White
}

// diameter returns the size of the smallest circle around the centre of content that contains every visible pixel.
func diameter(img *image.RGBA, content image.Rectangle) float64 {
	twiceCentre, squared := content.Min.Add(content.Max), 0
	for y := content.Min.Y; y < content.Max.Y; y++ {
		for x := content.Min.X; x < content.Max.X; x++ {
			if dx, dy := 2*x+1-twiceCentre.X, 2*y+1-twiceCentre.Y; img.RGBAAt(x, y).A >= visibleAlpha {
				squared = max(squared, dx*dx+dy*dy)
			}
		}
	}
	return math.Sqrt(float64(squared)) + 1
}

func filled(bounds image.Rectangle, c color.Color) *image.RGBA {
	img := image.NewRGBA(bounds)
	draw.Draw(img, bounds, image.NewUniform(c), image.Point{}, draw.Src)
	return img
}

func scaled(size image.Point, factor float64) image.Point {
	side := func(n int) int { return max(1, int(math.Round(float64(n)*factor))) }
	return image.Pt(side(size.X), side(size.Y))
}

// shrunk scales a size down, if necessary, so that neither side exceeds the limit.
func shrunk(size image.Point, limit float64) image.Point {
	return scaled(size, min(1, limit/float64(max(size.X, size.Y))))
}

func centred(within image.Rectangle, size image.Point) image.Rectangle {
	return image.Rectangle{Max: size}.Add(within.Min.Add(within.Size().Sub(size).Div(2)))
}

func encodePNG(img image.Image) ([]byte, error) {
	var b bytes.Buffer
	err := png.Encode(&b, img)
	return b.Bytes(), err
}
