package badge_test

import (
	"strings"
	"testing"

	"pinfold/internal/social/badge"
)

func TestParseID(t *testing.T) {
	id := badge.NewID()
	link := id.Link("https://pins.example.org/")
	if want := "https://pins.example.org/#badge=" + id.String(); link != want {
		t.Fatalf("link = %s, want %s", link, want)
	}
	for _, text := range []string{
		id.String(), " " + id.String() + "\r\n", `"` + id.String() + `"`, link, strings.ToUpper(link),
		"My badge: <" + link + ">.", strings.NewReplacer("#", "%23", "=", "%3D").Replace(link),
	} {
		if got, err := badge.ParseID(text); err != nil || got != id {
			t.Errorf("ParseID(%q) = %v, %v; want %v", text, got, err, id)
		}
	}
	for _, text := range []string{"", link[:len(link)-1], link + "00", "https://pins.example.org/#pin=ABCDEFGHJKMNPQRS"} {
		if got, err := badge.ParseID(text); err == nil {
			t.Errorf("ParseID(%q) = %v, want an error", text, got)
		}
	}
}

func FuzzParseID(f *testing.F) {
	f.Add(badge.ID{1}.Link("https://pins.example.org"))
	f.Fuzz(func(t *testing.T, text string) {
		if id, err := badge.ParseID(text); err == nil && !strings.Contains(strings.ToLower(text), id.String()) {
			t.Errorf("ParseID(%q) = %v, which is not in the text", text, id)
		}
	})
}
