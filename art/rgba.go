package art

import (
	"image"
	"image/color"
)

// DrawRGBA calls draw with a band that paints on img, with 8 bits per channel and no dithering. The image must be opaque and [Size] by
// [Size] pixels. The band has no Pixels, so use only its methods Draw, Disc, Arc, Box, Text and Rim.
func DrawRGBA(img *image.RGBA, draw func(*Band)) { draw(&Band{Rows: Size, rgba: img}) }

// blendRGBA is like blend, but for 8 bits per channel.
func (p *paint) blendRGBA(pixel color.RGBA, column, row, cover int) color.RGBA {
	const full = 32 * 255 * 256 // the weight of an opaque ink that covers the whole pixel
	share := int64(p.share(column, row))
	between := func(from, to uint8) int64 { return int64(from)*(256-share) + int64(to)*share }
	weight := int64(cover) * between(p.ink.Alpha, p.other.Alpha)
	channel := func(old, from, to uint8) uint8 {
		return uint8((int64(old)*(full-weight) + between(from, to)*weight/256 + full/2) / full)
	}
	from, to := colour(p.ink.Colour), colour(p.other.Colour)
	return color.RGBA{R: channel(pixel.R, from.R, to.R), G: channel(pixel.G, from.G, to.G), B: channel(pixel.B, from.B, to.B), A: 255}
}
