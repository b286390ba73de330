package letter_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/letter"
)

// FuzzParts checks that a form accepts only messages that can be sent.
func FuzzParts(f *testing.F) {
	for _, p := range []letter.Parts{letter.DefaultParts("ja", true), {"Subject: Hi\r\nBcc: x", "{name}\r\n"}, {"{link}", "x"}, {"Hi", "{nane}"}, {"\u3000", " "}} {
		f.Add(p.Subject, p.Text)
	}
	f.Fuzz(func(t *testing.T, subject, text string) {
		p := letter.Parts{Subject: subject, Text: text}.Tidy()
		subjectErr, textErr := p.Check()
		if _, err := letter.ParseMessage(p.String()); err != nil && subjectErr == nil && textErr == nil || strings.ContainsAny(p.Subject, "\r\n") {
			t.Errorf("%q: got %v", p, err)
		}
	})
}

// TestPreviewMatchesLetter compares the preview's text with the visible text of the HTML.
func TestPreviewMatchesLetter(t *testing.T) {
	const url = "https://pins.example.org"
	for _, language := range i18n.Languages() {
		parts := letter.DefaultParts(language, false)
		parts.Text += "\n<b>See</b> https://example.org/programme"
		message, err := letter.ParseMessage(parts.String())
		if err != nil {
			t.Fatal(err)
		}
		composer, err := letter.NewComposer(brand.Look{Name: "Harbour Days"}, language, message)
		if err != nil {
			t.Fatal(err)
		}
		sample, err := composer.Sample(url)
		if err != nil {
			t.Fatal(err)
		}
		p := composer.Preview(url)
		shown := p.GetEvent()
		for _, paragraph := range p.GetBefore() {
			for _, s := range paragraph.GetSpans() {
				shown += s.GetText()
			}
		}
		shown += p.GetName() + strings.Join(p.GetDetails(), "") + p.GetButton() + p.GetScan() + p.GetType() + p.GetAddress() + p.GetCode() + p.GetWarningTitle() + p.GetWarning()
		for _, paragraph := range p.GetAfter() {
			for _, s := range paragraph.GetSpans() {
				shown += s.GetText()
			}
		}
		visible := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(sample.HTML[strings.Index(sample.HTML, "<h1"):], ""))
		if got, want := strings.Join(strings.Fields(shown), ""), strings.Join(strings.Fields(visible), ""); got != want || !strings.HasSuffix(sample.Subject, "] "+p.GetSubject()) {
			t.Errorf("%s: got %q and\n%s, want\n%s", language, p.GetSubject(), got, want)
		}
	}
}
