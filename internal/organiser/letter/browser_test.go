//go:build browser

package letter_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
)

var keep = flag.String("keep", "", "directory in which to keep the screenshots")

// overflowing lists the text that is cut off.
const overflowing = `[...document.querySelectorAll("html, td, p, h1")].filter(e => e.scrollWidth > e.clientWidth + 1).map(e => e.innerText)`

func TestLettersFitAndScan(t *testing.T) {
	b := browsertest.Start(t, browsertest.Chromium)
	for _, c := range []struct {
		language, name string
		look           brand.Look
	}{
		{"en", "Ana Silva", branded(t, "Harbour Days 2027")},
		{"ja", "山田 太郎", brand.Look{Name: "港まつり2027"}},
		{"ar", "أمل حداد", branded(t, "Harbour Days 2027")},
		{"fr", strings.Repeat("Wolfeschlegelstein", 3), brand.Look{Name: "41e Congrès international des ports et voies navigables", Accent: "#ffd400"}},
	} {
		c.look.Links = []brand.Link{{Kind: "privacy", URL: link}, {Kind: "conduct", URL: link}, {Label: strings.Repeat("W", 40), URL: link}}
		html := letter.Standalone(compose(t, c.look, c.language, letter.DefaultMessage(c.language, false), invitation(c.name)))
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, html) }))
		t.Cleanup(server.Close)
		for _, width := range []int64{320, 390, 1024} {
			name := fmt.Sprintf("%s-%d.png", c.language, width)
			b.Resize(width, 1200)
			b.Open(server.URL)
			var cut []string
			if b.Eval(overflowing, &cut); len(cut) > 0 {
				t.Errorf("%s: these do not fit: %q", name, cut)
			}
			screenshot := b.Screenshot()
			if got, err := qrtest.Decode(screenshot); got != link {
				t.Errorf("%s: the QR code has %q, %v", name, got, err)
			}
			if *keep != "" {
				if err := os.WriteFile(filepath.Join(*keep, name), screenshot, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}
