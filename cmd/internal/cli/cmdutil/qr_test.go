package cmdutil_test

import (
	"bufio"
	"bytes"
	"image"
	"image/color"
	"image/png"
	"strings"
	"testing"

	"github.com/creack/pty"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/testkit/qrtest"
)

// TestShowQR decodes what an 80-column terminal shows for a link as long as a desk's.
func TestShowQR(t *testing.T) {
	terminal, screen, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	if err := pty.Setsize(terminal, &pty.Winsize{Cols: 80, Rows: 50}); err != nil {
		t.Fatal(err)
	}
	link := "https://pins.example.org/board#token=" + strings.Repeat("aZ0_-", 84)
	go func() {
		defer screen.Close()
		(&cmdutil.Env{Screen: screen}).ShowQR(link)
	}()
	const scale = 4
	picture := image.NewPaletted(image.Rect(0, 0, 80*scale, 80*scale), color.Palette{color.White, color.Black})
	for row, lines := 0, bufio.NewScanner(terminal); lines.Scan(); row++ {
		cells := []rune(strings.NewReplacer("\x1b[30;107m", "", "\x1b[0m", "").Replace(lines.Text()))
		for x := range len(cells) * scale {
			for y := range 2 * scale {
				if cell := cells[x/scale]; cell == '█' || cell == []rune("▀▄")[y/scale] {
					picture.SetColorIndex(x, 2*row*scale+y, 1)
				}
			}
		}
	}
	var encoded bytes.Buffer
	if err := png.Encode(&encoded, picture); err != nil {
		t.Fatal(err)
	}
	if got, err := qrtest.Decode(encoded.Bytes()); got != link {
		t.Errorf("decoded %q, %v", got, err)
	}
}
