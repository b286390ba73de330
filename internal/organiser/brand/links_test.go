package brand

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestLinkAddresses(t *testing.T) {
	for _, c := range [][2]string{
		{"example.org/privacy", "https://example.org/privacy"},
		{" \u200bHTTPS://Example.ORG/Privacy\u00a0\r\n", "https://example.org/Privacy"},
		{"<https:// www.example.org>", "https://www.example.org"},
		{"example.org:8443/Our notice.pdf?a=b c&d=%2F#e", "https://example.org:8443/Our%20notice.pdf?a=b%20c&d=%2F#e"},
		{"BÜCHER.example/ü", "https://xn--bcher-kva.example/%C3%BC"},
		{"straße.example", "https://xn--strae-oqa.example"},
		{"例え。テスト", "https://xn--r8jz45g.xn--zckzah"},
		{"ｈｔｔｐｓ：／／ｅｘａｍｐｌｅ．ｏｒｇ／ａ", "https://example.org/a"},
		{"example.org/@ana?to=http://example.net", "https://example.org/@ana?to=http://example.net"},
	} {
		if got, err := parseAddress(c[0]); got != c[1] || err != nil {
			t.Errorf("%q: got %q, %v, want %q", c[0], got, err, c[1])
		}
	}
	for want, all := range map[error][]string{
		errNotHTTPS:    {"http://example.org", " JavaScript:alert(1)", "mailto:ana@example.org", `C:\privacy.pdf`},
		errCredentials: {"https://ana:secret@example.org", "ana@example.org"},
		errAddress:     {"", "/privacy", "see example.org", "https://https://example.org", "example.org:99999", "example.org/a https://example.net"},
		errLongAddress: {"example.org/" + strings.Repeat("é", 400)},
	} {
		for _, typed := range all {
			if got, err := parseAddress(typed); !errors.Is(err, want) {
				t.Errorf("%.50q: got %q, %v, want %v", typed, got, err, want)
			}
		}
	}
}

func TestInvalidLinks(t *testing.T) {
	const own, privacy = `{"label": "Map", "url": "example.org"}`, `{"kind": "privacy", "url": "example.org"}`
	for _, c := range [][]string{
		{"too_many", own, own, own, own, own},
		{"kind", privacy, privacy},
		{"kind", `{"kind": "map"}`},
		{"label", own, `{"label": " \u202e"}`},
		{"label", `{"label": "` + strings.Repeat("é", maxLabel+1) + `"}`},
		{"address", `{"label": "` + strings.Repeat("é", maxLabel) + `"}`},
	} {
		problem, links := c[0], c[1:]
		_, err := Links.Convert(t.Context(), strings.NewReader("["+strings.Join(links, ",")+"]"), false)
		if got, _ := errors.AsType[LinkError](err); got.Problem != problem || got.Index != len(links)-1 {
			t.Errorf("%s: got %v, want %s for the last link", links, err, problem)
		}
	}
}

func TestLinksFromFileAndBoard(t *testing.T) {
	f := newFixture(t, map[string][]byte{
		"links.txt":        []byte("Budget = example.org/private"),
		"Public Links.txt": []byte("\ufeff# a comment\r\nPrivacy = example.org/p?a=b\r\n\r\nVenue  map=example.org/map"),
	})
	store := f.withStore()
	want := []Link{{"privacy", "Privacy notice", "https://example.org/p?a=b"}, {"", "Venue map", "https://example.org/map"}}
	if e := f.load(); !slices.Equal(e.Links, want) || !e.HasPrivacyNotice() {
		t.Errorf("got %v, want %v", e.Links, want)
	}
	f.write("Public Links.txt", []byte("\nconduct = http://example.org"))
	if err := f.Refresh(); !errors.Is(err, errNotHTTPS) || !strings.Contains(err.Error(), "Links.txt: line 2") || !slices.Equal(f.Look().Links, want) {
		t.Errorf("after a mistake, got %v and %v", err, f.Look().Links)
	}
	store.put(Links, true, mustConvert(t, Links, []byte(`[{"label": "Privacy notice", "url": "example.net"}]`), false))
	if e := f.load(); len(e.Links) != 1 || e.HasPrivacyNotice() {
		t.Errorf("got %v, want only the saved link, without a kind", e.Links)
	}
	if d := f.Describe(); len(d.GetItems()) != 0 || d.GetLinksItem().GetVersion() != 1 {
		t.Errorf("got %v, but a released board removes all that is in items when it loads a set-up", d)
	}
}

// FuzzLinks checks that accepted links are safe, and that a set-up file carries them unchanged.
func FuzzLinks(f *testing.F) {
	f.Add([]byte("privacy = Bücher.example:1/a b?c#d\nMap = <https://example.org>"))
	f.Fuzz(func(t *testing.T, data []byte) {
		stored, err := convertLinksFile(t.Context(), data)
		if err != nil {
			return
		}
		for _, l := range decodeLinks(stored) {
			if !strings.HasPrefix(l.URL, "https://") || needsEscape.MatchString(l.URL) {
				t.Errorf("accepted %q", l.URL)
			}
		}
		if again, err := convertSavedLinks(stored); err != nil || !bytes.Equal(again, stored) {
			t.Errorf("%s became %s, %v", stored, again, err)
		}
	})
}
