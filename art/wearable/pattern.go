package wearable

import (
	"hash/crc32"
	"regexp"
	"strings"

	"pinfold/art"
)

const fullTurn = 1 << 16

// drawableName matches the names that the firmware accepts.
var drawableName = regexp.MustCompile(`^[ -~]{1,32}$`)

var patternColours = [...]struct{ ground, figure uint32 }{
	{0x1D8A86, 0x8FF0DC},
	{0x2458B8, 0x8FBCFF},
	{0xA82C48, 0xFFA0A0},
	{0x6A44B0, 0xC8B0FF},
	{0x2F8444, 0xAEEA98},
	{0xBC5A1C, 0xFFD08A},
	{0xA03488, 0xFFB0E8},
	{0x7A5438, 0xE8C49A},
	{0x486A80, 0xB8DCF0},
	{0x78801E, 0xECEE90},
	{0x3C46B4, 0xB4BCFF},
	{0xB83A34, 0xFFC0A0},
	{0x1C86A8, 0x9AE8FF},
}

var patternStyles = [...]func(pattern){pattern.rings, pattern.balls, pattern.scales, pattern.lanes, pattern.spots, pattern.sun}

// drawPattern draws the background of an id without artwork. It must match web/lib/title.js and firmware/core/title.c.
func drawPattern(b *art.Band, id, name string) {
	if !drawableName.MatchString(name) {
		name = strings.ReplaceAll(id, "-", " ")
	}
	hash := crc32.ChecksumIEEE([]byte(name))
	colours := patternColours[hash%uint32(len(patternColours))]
	rest := int(hash / uint32(len(patternColours)))
	b.Disc(art.Middle, art.Middle, art.Whole, art.RGB(colours.ground))
	style := patternStyles[rest%len(patternStyles)]
	style(pattern{Band: b, colour: art.RGB(colours.figure).Colour, seed: rest / len(patternStyles)})
}

// A pattern draws translucent figures in one colour. The seed varies their sizes and positions.
type pattern struct {
	*art.Band
	colour uint16
	seed   int
}

func (p pattern) ink(alpha int) art.Ink { return art.Ink{Colour: p.colour, Alpha: uint8(alpha)} }

func (p pattern) rings() {
	centres := []struct{ x, y int }{{130, 130}, {830, 130}, {870, 560}, {760, 830}, {200, 830}, {90, 560}}
	centre := centres[p.seed%6]
	gap := 96 + p.seed/6%4*14
	for radius := 60; radius < 820; radius += gap {
		p.Arc(centre.x, centre.y, radius, gap/2, 0, fullTurn, p.ink(110-radius/10))
	}
}

func (p pattern) balls() {
	random := uint32(p.seed)
	for range 14 {
		random = random*1664525 + 1013904223
		x, y := int(random>>22)-32, int(random>>12&1023)-32
		p.Disc(x, y, 40+int(random&127), p.ink(36+int(random>>4&31)))
	}
}

func (p pattern) scales() {
	const from, sweep = fullTurn * 5 / 6, fullTurn / 3
	radius := 128 + p.seed%4*16
	for row, y := 0, 0; y < art.Whole+radius; row, y = row+1, y+radius/2 {
		for x := row % 2 * radius; x < art.Whole+radius; x += 2 * radius {
			p.Arc(x, y, radius, 16, from, sweep, p.ink(100))
			p.Arc(x, y, radius*5/8, 16, from, sweep, p.ink(60))
		}
	}
}

func (p pattern) lanes() {
	pitch := 104 + p.seed%5*16
	for x := p.seed / 5 % 4 * 20; x < art.Whole+pitch; x += pitch {
		p.Box(x, art.Middle, pitch/2, art.Whole, 0, p.ink(60))
		p.Box(x, art.Middle, 8, art.Whole, 0, p.ink(110))
	}
}

func (p pattern) spots() {
	pitch := 120 + p.seed%4*12
	radius := pitch/5 + p.seed/4%3*6
	for row, y := 0, 0; y < art.Whole; row, y = row+1, y+pitch/2 {
		for x := row % 2 * pitch / 2; x < art.Whole; x += pitch {
			p.Disc(x, y, radius, p.ink(84))
		}
	}
}

func (p pattern) sun() {
	x, y := 180+p.seed%7*100, 360+p.seed/7%4*40
	p.Disc(x, y, 230, p.ink(80))
	p.Disc(x, y, 330, p.ink(40))
	for height, top := 12, y+60; top < art.Whole; height, top = height+8, top+64 {
		p.Box(art.Middle, top, art.Whole, height, 0, p.ink(70))
	}
}
