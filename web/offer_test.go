//go:build browser

package web_test

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/testseed"
)

func TestNameInLink(t *testing.T) {
	t.Parallel()
	const family = "👩\u200d👩\u200d👧"
	rng := rand.New(rand.NewPCG(testseed.Default(), 0))
	random := func(most int, parts ...string) string {
		var text strings.Builder
		for range rng.IntN(most) {
			text.WriteString(parts[rng.IntN(len(parts))])
		}
		return text.String()
	}
	offer := client.Offer{Pin: client.PinID{1, 2, 3}, Nonce: client.Nonce{255, 254}}
	names := []string{"", "Dr. Ana O'Neil (she)!", "ليلى حسن", "דנה כהן", "山田 大地", family, "#tap=R&D 100%", strings.Repeat("a", 80)}
	fitting := len(names)
	names = append(names, strings.Repeat("山", 80), strings.Repeat(family, 9))
	var hostile []string
	for range 1000 {
		names = append(names, random(25, "a", "b c", "e\u0301", "山", "ل", family, "🇯🇵", ".", ")", "&", "+", "%26", "#", "=", `"`))
		hostile = append(hostile, offer.Link("")+"&n="+random(200, "a", "bcd", "%", "%0A", "%E2%80%AE", "%CC%81%CC%81", "%ED%A0%80", "%F0%9F", "+", "%25", "\u2066", "😀"))
	}

	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/blank")
	for i, result := range evaluate[[][]string](ctx, t, script(t, "offer.js", "namedLinks", offer.Link(""), names)) {
		link := result[0]
		if got, err := client.ParseOffer(link); err != nil || got != offer || len(link) > 213 {
			t.Fatalf("%s has %d bytes and parses as %v, %v", link, len(link), got, err)
		}
		_, encoded, _ := strings.Cut(link, "&n=")
		written, err := url.QueryUnescape(encoded)
		start, shortened := strings.CutSuffix(written, "…")
		wholeEmoji := !strings.Contains(strings.ReplaceAll(start, family, ""), "👩")
		if err != nil || written != names[i] && (i < fitting || !shortened || !wholeEmoji || !strings.HasPrefix(names[i], start)) {
			t.Fatalf("%q is written as %q, %v", names[i], written, err)
		}
		for form, got := range result[1:] {
			if got != written {
				t.Fatalf("form %d of %s: got %q, want %q", form, link, got, written)
			}
		}
	}
	if bad := evaluate[[]string](ctx, t, script(t, "offer.js", "hostileNames", hostile)); len(bad) > 0 {
		t.Errorf("%d links give an unsafe name, such as %s", len(bad), bad[0])
	}
}
