package picture

import (
	"encoding/binary"
	"image"
)

// Encode compresses an opaque image of [Size] x [Size] pixels to at most [MaxBytes]. The same image always gives the same bytes.
// Do not dither the image first, because the wearable does that.
func Encode(img *image.RGBA) []byte {
	all, p := quantise(img)
	data := marshal(p, all.parse(maxRun))
	if len(data) > MaxBytes { // without copies, a pixel takes at most 8 bits on average, which always fits
		data = marshal(p, all.parse(0))
	}
	return data
}

// parse returns the symbols of each band. No symbol copies more than longest pixels.
func (all *pixels) parse(longest int) (parsed [bands][]int) {
	var grids [bands]grid
	for x, y := range visible {
		grids[y/bandRows][cell(x, y)] = all[y][x].index
	}
	for y := range Size {
		band := y / bandRows
		for x, end := margin(y), Size-margin(y); x < end; {
			symbol := grids[band].bestSymbol(cell(x, y), min(longest, end-x))
			parsed[band] = append(parsed[band], symbol)
			x += runOf(symbol)
		}
	}
	return parsed
}

// bestSymbol returns the longest copy that starts at a pixel, or else the pixel's colour.
func (g *grid) bestSymbol(at, longest int) int {
	symbol, best := int(g[at]), 0
	for i, distance := range neighbours {
		run := 0
		for run < longest && g[at+run] == g[at+run-distance] {
			run++
		}
		if run > best {
			symbol, best = colours+i*maxRun+run-1, run
		}
	}
	return symbol
}

func marshal(p palette, parsed [bands][]int) []byte {
	var counts [symbols]int
	for _, band := range parsed {
		for _, symbol := range band {
			counts[symbol]++
		}
	}
	lengths := huffman(counts)
	words, _ := lengths.words() // a Huffman code is always valid

	data := make([]byte, headerSize)
	copy(data, magic)
	for i, c := range p {
		copy(data[paletteAt+3*i:], []byte{byte(c[0]), byte(c[1]), byte(c[2])})
	}
	for i := range symbols / 2 {
		data[lengthsAt+i] = lengths[2*i]<<4 | lengths[2*i+1]
	}
	binary.BigEndian.PutUint16(data[offsetsAt:], uint16(headerSize))
	for i, band := range parsed {
		free := 0 // bits in the last byte
		for _, symbol := range band {
			for bit := int(lengths[symbol]) - 1; bit >= 0; bit-- {
				if free == 0 {
					data, free = append(data, 0), 8
				}
				free--
				data[len(data)-1] |= byte(words[symbol]>>bit&1) << free
			}
		}
		binary.BigEndian.PutUint16(data[offsetsAt+2*(i+1):], uint16(len(data)))
	}
	return data
}
