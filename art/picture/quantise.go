package picture

import "image"

const (
	// A pixel is on an edge if it differs by more than this from the mean of two opposite neighbours. One grey level is a distance of 7.
	edgeLimit = 250
	// Errors show most between edges, so the palette favours those pixels by this factor.
	smoothWeight = 4
)

type pixel struct {
	colour colour
	edge   bool
	index  uint8 // in the palette
}

type pixels [Size][Size]pixel

// quantise chooses a palette, and an index for each pixel.
func quantise(img *image.RGBA) (*pixels, palette) {
	all := new(pixels)
	for y := range Size {
		for x := range Size {
			c := img.RGBAAt(img.Rect.Min.X+x, img.Rect.Min.Y+y)
			all[y][x].colour = colour{int32(c.R), int32(c.G), int32(c.B)}
		}
	}
	all.findEdges()
	p := newPalette(all.samples())
	all.assign(p)
	return all, p
}

// visible iterates over the x and y of each pixel of the round display.
func visible(yield func(x, y int) bool) {
	for y := range Size {
		for x, end := margin(y), Size-margin(y); x < end; x++ {
			if !yield(x, y) {
				return
			}
		}
	}
}

func (all *pixels) findEdges() {
	for x, y := range visible {
		px := &all[y][x]
		differs := func(a, b *colour) bool {
			return px.colour.distance(&colour{(a[0] + b[0]) / 2, (a[1] + b[1]) / 2, (a[2] + b[2]) / 2}) > edgeLimit
		}
		px.edge = differs(&all[y][max(x-1, 0)].colour, &all[y][min(x+1, Size-1)].colour) ||
			differs(&all[max(y-1, 0)][x].colour, &all[min(y+1, Size-1)][x].colour)
	}
}

// samples returns each distinct colour once.
func (all *pixels) samples() []sample {
	var samples []sample
	positions := map[colour]int{}
	for x, y := range visible {
		px := &all[y][x]
		i, ok := positions[px.colour]
		if !ok {
			i = len(samples)
			positions[px.colour] = i
			samples = append(samples, sample{colour: px.colour})
		}
		if px.edge {
			samples[i].weight++
		} else {
			samples[i].weight += smoothWeight
		}
	}
	return samples
}

// assign sets each pixel's index. Between edges, it diffuses the errors, which would otherwise show as bands.
func (all *pixels) assign(p palette) {
	// The errors that each pixel has received, in sixteenths. Columns start at 1.
	received := new([Size + 1][Size + 2]colour)
	for x, y := range visible {
		px := &all[y][x]
		if px.edge {
			px.index = uint8(p.nearest(&px.colour))
			continue
		}
		var want colour
		for i, e := range received[y][x+1] {
			want[i] = min(max(px.colour[i]+e/16, 0), 255)
		}
		px.index = uint8(p.nearest(&want))
		for i, value := range want { // Floyd-Steinberg, damped so that no stray colours appear
			e := value - p[px.index][i]
			received[y][x+2][i] += 6 * e
			received[y+1][x][i] += 3 * e
			received[y+1][x+1][i] += 5 * e
		}
	}
}
