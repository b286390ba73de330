//go:build browser

package web_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"github.com/makiuchi-d/gozxing/qrcode/encoder"

	"pinfold/internal/testkit/qrtest"
	"pinfold/internal/testkit/testseed"
)

const maxQRBytes = 213

func TestQR(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")

	t.Run("every length", func(t *testing.T) {
		random := rand.New(rand.NewPCG(testseed.Default(), 0))
		texts := []string{"ピン é 🏅"}
		for length := 1; length <= maxQRBytes; length++ {
			text := []byte{'h'} // a lower-case letter makes gozxing choose byte mode too
			for len(text) < length {
				text = append(text, byte(' '+random.IntN(95)))
			}
			texts = append(texts, string(text))
		}
		for i, rows := range evaluate[[][]string](ctx, t, script(t, "qr.js", "modules", texts)) {
			checkQR(t, texts[i], rows)
		}
	})

	t.Run("too long", func(t *testing.T) {
		got := evaluate[string](ctx, t, fmt.Sprintf(`import("/web/lib/qr.js").then(qr => qr.qrCode("x".repeat(%d), "")).then(() => "", String)`, maxQRBytes+1))
		if !strings.Contains(got, "too long") {
			t.Errorf("got error %q, want one that says the text is too long", got)
		}
	})

	t.Run("on a black page", func(t *testing.T) {
		const link = "https://pins.example/#pin=abcdefghijklmnop"
		if err := chromedp.Do(ctx, chromedp.EmulateViewport(390, 844)); err != nil {
			t.Fatal(err)
		}
		got := evaluate[string](ctx, t, script(t, "qr.js", "showOnBlack", link))
		if got != "Join" {
			t.Errorf("got label %q, want Join", got)
		}
		shot, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := qrtest.Decode(shot); err != nil || got != link {
			t.Errorf("got %q, %v, want %q", got, err, link)
		}
	})
}

// checkQR decodes the rows. Error correction would hide wrong modules, so it also compares them with gozxing's encoding.
func checkQR(t *testing.T, text string, rows []string) {
	t.Helper()
	const quiet = 4
	var modules [][]bool
	for _, row := range rows[quiet : len(rows)-quiet] {
		var line []bool
		for _, module := range row[quiet : len(row)-quiet] {
			line = append(line, module == '1')
		}
		modules = append(modules, line)
	}
	if got, err := decoder.NewDecoder().DecodeBoolMapWithoutHint(modules); err != nil || got.GetText() != text {
		t.Fatalf("%q: decoded %v, %v", text, got, err)
	}
	code, err := encoder.Encoder_encodeWithoutHint(text, decoder.ErrorCorrectionLevel_M)
	if err != nil {
		t.Fatal(err)
	}
	want := code.GetMatrix()
	size := want.GetWidth()
	if len(modules) != size {
		t.Fatalf("%q: got %d modules per side, want %d", text, len(modules), size)
	}
	for y := -quiet; y < size+quiet; y++ {
		for x := -quiet; x < size+quiet; x++ {
			dark := min(x, y) >= 0 && max(x, y) < size && want.Get(x, y) == 1
			if (rows[y+quiet][x+quiet] == '1') != dark {
				t.Errorf("%q: module %d,%d differs from gozxing's with mask %d", text, x, y, code.GetMaskPattern())
				return
			}
		}
	}
}
