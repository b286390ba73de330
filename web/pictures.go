package web

import (
	"bytes"
	"encoding/json"
	"image"
	"image/draw"
	"image/png"

	"pinfold/art"
)

// sport is a built-in background, compiled.
type sport struct {
	ID  string `json:"id"`
	Ops []byte `json:"ops"`
}

// pictures returns what lib/art.js draws with, as JSON.
func pictures() []byte {
	var all struct {
		Sports []sport  `json:"sports"` // and collectibles, as in the rules
		Medals [][]byte `json:"medals"`
		Scrim  []byte   `json:"scrim"`
		Glyphs [][]byte `json:"glyphs"`
	}
	for _, background := range art.Backgrounds() {
		all.Sports = append(all.Sports, sport{ID: background.Name, Ops: background.Ops})
	}
	for _, name := range []string{"none", "bronze", "silver", "gold"} {
		medal, _ := art.Medal(name)
		all.Medals = append(all.Medals, medal.Ops)
	}
	all.Scrim, all.Glyphs = art.Scrim().Ops, art.Glyphs()
	text, err := json.Marshal(all)
	if err != nil {
		panic(err) // bytes and strings do not fail
	}
	return text
}

// icon draws icon.art as a PNG, so many pixels wide, a multiple of four. The display that package art draws is round, and 240 pixels wide:
// a square of its middle is drawn again and again, each time with another part of the icon there.
func icon(size int) []byte {
	const square = 128
	source, _ := files.ReadFile("icon.art") // it is embedded, and a test draws it
	ops, _ := art.Compile(source)
	whole := image.NewNRGBA(image.Rect(0, 0, size, size))
	for y := 0; y < size; y += square {
		for x := 0; x < size; x += square {
			frame := art.NewFrame()
			frame.Draw(ops, art.Place{
				X: art.Middle + 4*(size/2-x-square/2), Y: art.Middle + 4*(size/2-y-square/2), Width: size * 15 / 4, // 1024 units are the whole icon
			})
			draw.Draw(whole, image.Rect(x, y, x+square, y+square), frame.Image(), image.Pt((art.Size-square)/2, (art.Size-square)/2), draw.Src)
		}
	}
	var b bytes.Buffer
	if err := png.Encode(&b, whole); err != nil {
		panic(err) // memory does not fail
	}
	return b.Bytes()
}
