//go:build browser

package web_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/testseed"
)

// namedLinks returns each name's link, and the name as read directly, from a chat message, after a mail program's rewriting and
// from the address bar.
const namedLinks = `(async (text, names) => {
	const { formatOffer, nameInLink, offerLink, parseOffer } = await import("/web/lib/offer.js");
	const { takeOffer } = await import("/web/companion/model/address.js");
	return names.map((name, i) => {
		const link = offerLink(parseOffer(text), name), [page, fragment] = link.split("#");
		const forms = [link, "Scan (" + link + ").", page + "#" + encodeURIComponent(fragment)];
		if (i < 50) { // browsers limit changes of the address
			sessionStorage.clear();
			history.replaceState(null, "", link);
			forms.push(takeOffer(), takeOffer());
		}
		return [link, ...forms.map(form => text.endsWith(formatOffer(parseOffer(form))) ? nameInLink(form) : "another offer")];
	});
})(%q, %s)`

// hostileNames returns the texts from which nameInLink reads an overlong name or control characters.
const hostileNames = `import("/web/lib/offer.js").then(({ nameInLink, parseOffer }) => %s.filter(text => {
	parseOffer(text);
	const name = nameInLink(text);
	return !name.isWellFormed() || /[\p{Cc}\p{Bidi_Control}]|\p{M}{5}/u.test(name) || [...new Intl.Segmenter().segment(name)].length > 80;
}))`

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
	asJSON := func(texts []string) []byte {
		encoded, err := json.Marshal(texts)
		if err != nil {
			t.Fatal(err)
		}
		return encoded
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
	open(ctx, t, startPages(t, addBlankPage)+"/blank")
	for i, result := range evaluate[[][]string](ctx, t, fmt.Sprintf(namedLinks, offer.Link(""), asJSON(names))) {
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
	if bad := evaluate[[]string](ctx, t, fmt.Sprintf(hostileNames, asJSON(hostile))); len(bad) > 0 {
		t.Errorf("%d links give an unsafe name, such as %s", len(bad), bad[0])
	}
}
