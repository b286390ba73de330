package letter_test

import (
	"strings"
	"testing"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
)

func TestEveryMailHasTheLinks(t *testing.T) {
	look := brand.Look{Links: []brand.Link{
		{Kind: "conduct", Label: "Code of conduct", URL: "https://example.org/conduct"},
		{Label: "Q&A <live>", URL: "https://example.org/?a=1&b=2"},
	}}
	check := func(c mailer.Content, err error) {
		t.Helper()
		const text = "\n\nVerhaltenskodex\nhttps://example.org/conduct\n\nQ&A <live>\nhttps://example.org/?a=1&b=2\n"
		if err != nil || !strings.HasSuffix(c.Text, text) || strings.HasSuffix(c.Text, "\n"+text) {
			t.Errorf("got the text %q, %v", c.Text, err)
		}
		for _, want := range []string{">Verhaltenskodex</a>", `href="https://example.org/?a=1&amp;b=2" rel="noreferrer"`, ">Q&amp;A &lt;live&gt;</a>"} {
			if !strings.Contains(c.HTML, want) {
				t.Errorf("the HTML lacks %s", want)
			}
		}
	}
	p, err := letter.NewPersonal(look)
	if err != nil {
		t.Fatal(err)
	}
	const url = "https://pins.example.org"
	announcement := letter.Announcement{Text: "Hallo", Language: "de", URL: url}
	check(compose(t, look, "de", letter.DefaultMessage("de", false), invitation("Ana")), nil)
	check(compose(t, look, "de", letter.DefaultMessage("de", true), invitation("Ana")), nil)
	check(p.Confirmation("de-AT", "123456"))
	check(p.SignIn("de", url, "testtesttesttest", ""))
	check(p.Requests("de", 1, url, url))
	check(p.Contacts("de", letter.ContactList{Friends: 1}, url))
	check(p.Announcement(announcement, url))
	if got := p.PreviewAnnouncement(announcement).String(); !strings.Contains(got, "Verhaltenskodex") {
		t.Errorf("got the preview %s", got)
	}
}
