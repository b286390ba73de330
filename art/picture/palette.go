package picture

import (
	"cmp"
	"slices"
)

// refinements is the number of k-means iterations for a palette.
const refinements = 2

type colour [3]int32

const green = 1

// sensitivity weights errors in red, green and blue by their visibility.
var sensitivity = colour{2, 4, 1}

func (c *colour) distance(other *colour) int32 {
	r, g, b := c[0]-other[0], c[1]-other[1], c[2]-other[2]
	return sensitivity[0]*r*r + sensitivity[1]*g*g + sensitivity[2]*b*b
}

// A sample is a colour in the image, weighted by how much it matters.
type sample struct {
	colour colour
	weight int64
}

// A palette is sorted by green. All arithmetic is in integers, so that every gateway chooses the same one.
type palette []colour

// newPalette repeatedly splits the cluster of samples that has the largest error, and then refines the result with k-means.
func newPalette(samples []sample) palette {
	clusters := []*cluster{newCluster(samples)}
	for len(clusters) < colours {
		worst := slices.MaxFunc(clusters, func(a, b *cluster) int { return cmp.Compare(a.spread, b.spread) })
		if worst.spread == 0 {
			break
		}
		low, high := worst.split()
		*worst = *low
		clusters = append(clusters, high)
	}
	totals := make([]total, len(clusters))
	for i, c := range clusters {
		totals[i] = c.total
	}
	p := means(totals)
	for range refinements {
		clear(totals)
		for _, s := range samples {
			totals[p.nearest(&s.colour)].add(s)
		}
		p = means(totals)
	}
	return p
}

func means(totals []total) palette {
	var p palette
	for _, t := range totals {
		if t.weight > 0 {
			p = append(p, t.mean())
		}
	}
	slices.SortStableFunc(p, func(a, b colour) int { return cmp.Compare(a[green], b[green]) })
	return p
}

// nearest returns the index of the closest colour. It searches outwards until green alone differs too much.
func (p palette) nearest(c *colour) int {
	start, _ := slices.BinarySearchFunc(p[:len(p)-1], c[green], func(c colour, g int32) int { return cmp.Compare(c[green], g) })
	best, least := start, c.distance(&p[start])
	for _, step := range [...]int{-1, 1} {
		for i := start + step; i >= 0 && i < len(p); i += step {
			if g := p[i][green] - c[green]; sensitivity[green]*g*g >= least {
				break
			}
			if d := c.distance(&p[i]); d < least {
				best, least = i, d
			}
		}
	}
	return best
}

// A total is a weighted sum of colours.
type total struct {
	sum    [3]int64
	weight int64
}

func (t *total) add(s sample) {
	t.weight += s.weight
	for i, value := range s.colour {
		t.sum[i] += int64(value) * s.weight
	}
}

func (t *total) mean() (c colour) {
	for i, sum := range t.sum {
		c[i] = int32((sum + t.weight/2) / t.weight)
	}
	return c
}

// A cluster holds the samples that share one colour of the palette.
type cluster struct {
	total
	samples []sample
	channel int   // the channel with the largest error
	spread  int64 // that error
}

func newCluster(samples []sample) *cluster {
	c := &cluster{samples: samples}
	for _, s := range samples {
		c.add(s)
	}
	for channel, mean := range c.mean() {
		var spread int64
		for i := range samples {
			d := samples[i].colour[channel] - mean
			spread += samples[i].weight * int64(sensitivity[channel]*d*d)
		}
		if spread > c.spread {
			c.channel, c.spread = channel, spread
		}
	}
	return c
}

// split divides the samples at their mean.
func (c *cluster) split() (low, high *cluster) {
	n := 0
	for i, s := range c.samples {
		if int64(s.colour[c.channel])*c.weight < c.sum[c.channel] {
			c.samples[i], c.samples[n] = c.samples[n], s
			n++
		}
	}
	return newCluster(c.samples[:n]), newCluster(c.samples[n:])
}
