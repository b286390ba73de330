//go:build browser

package web_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/testseed"
)

// TestParseBadge checks links as apps and people change them, and compares random text with the Go parser.
func TestParseBadge(t *testing.T) {
	t.Parallel()
	id := client.NewBadgeID()
	link := id.Link("https://pins.example.org")
	want := map[string]string{}
	for _, text := range []string{
		link, strings.ToUpper(link), " " + id.String() + "\n", "Scan (" + link + ").", link + "。", link + "%29", link + "&utm_source=mail",
		strings.Replace(link, "=", "%3D", 1), strings.NewReplacer("#", "%23", "=", "%3d").Replace(link),
		link[:len(link)-4] + "\u200b" + link[len(link)-4:], "https://pins.example.org/#pin=abcdefghijklmnop&badge=" + id.String(),
	} {
		want[text] = id.String()
	}
	rng, parts := rand.New(rand.NewPCG(testseed.Default(), 0)), []string{"#badge=", "%23BADGE%3D", "#", "badge", "=", "%", ".", " ", "g", "0", "山", id.String(), id.String()[1:]}
	for range 2000 {
		var text strings.Builder
		for range rng.IntN(6) {
			text.WriteString(parts[rng.IntN(len(parts))])
		}
		want[text.String()] = ""
		if parsed, err := client.ParseBadge(text.String()); err == nil {
			want[text.String()] = parsed.String()
		}
	}
	cases, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/blank")
	const differences = `import("/web/lib/badge.js").then(({ parseBadge }) => Object.entries(%s).filter(([text, id]) => (parseBadge(text) ?? "") !== id))`
	for _, wrong := range evaluate[[][]string](ctx, t, fmt.Sprintf(differences, cases)) {
		t.Errorf("%q is not parsed as %q", wrong[0], wrong[1])
	}
}
