package letter

import (
	"encoding/json"
	"html"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/organiser/brand"
)

func TestMailLinksTheSameAddressesAsTheApp(t *testing.T) {
	file, err := os.ReadFile("../../../web/tests/linked.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases map[string][]string
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}
	personal, err := NewPersonal(brand.Look{Name: "GopherConf"})
	if err != nil {
		t.Fatal(err)
	}
	link := regexp.MustCompile(`href="(.*?)"`)
	for text, want := range cases {
		mail, err := personal.Announcement(Announcement{Text: text}, "")
		var got []string
		for _, match := range link.FindAllStringSubmatch(mail.HTML, -1) {
			href, _ := url.PathUnescape(html.UnescapeString(match[1]))
			got = append(got, href)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("the announcement %q links %q, %v", text, got, err)
		}
		spans, err := parseLine(text)
		if links := slices.DeleteFunc(spans, func(s span) bool { return !s.IsURL }); err != nil || len(links) != len(want) {
			t.Errorf("the invitation %q links %#v, %v", text, links, err)
		}
	}
}

func FuzzWebAddress(f *testing.F) {
	f.Add("See (www.example.org/a_(b)), or http://example.org。")
	f.Fuzz(func(t *testing.T, text string) {
		spans := plainLine(text)
		notWeb := func(s span) bool { return s.IsURL && !strings.HasPrefix(strings.ToLower(s.Href()), "http") }
		if spans.String() != text || slices.ContainsFunc(spans, notWeb) {
			t.Errorf("got %#v", spans)
		}
	})
}
