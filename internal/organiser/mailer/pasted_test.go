package mailer_test

import (
	"testing"

	"pinfold/internal/organiser/mailer"
)

var pastedServers = map[string]string{
	"\u200b SMTP.example.org. \n":   "smtp.example.org:587",
	"smtp://smtp.example.org:2525/": "smtp.example.org:2525",
	"smtp.example.org : 465":        "smtp.example.org:465",
	"smtp.example.org 25":           "smtp.example.org:25",
	"smtp.example.org, Port: 465":   "smtp.example.org:465",
	"smtp.example.org.:25":          "smtp.example.org:25",
	"ssl://smtp.example.org":        "smtp.example.org:465",
	"SSL://smtp.example.org:2465":   "smtps://smtp.example.org:2465",
	"starttls://smtp.example.org":   "smtp.example.org:587",
	"ｓｍｔｐ．example.org：４６５":          "smtp.example.org:465",
	"[::1]:25":                      "[::1]:25",

	"": "", "...": "", "%2525": "", "team@example.org": "", "https://example.org": "", "two words": "", "example.org:99999": "",
}

func TestParsePastedServer(t *testing.T) {
	for text, want := range pastedServers {
		if s, err := mailer.ParsePastedServer(text); (err == nil) != (want != "") || err == nil && s.Address() != want {
			t.Errorf("%q: got %q, %v", text, s.Address(), err)
		}
	}
}

func TestPastedPassword(t *testing.T) {
	for _, c := range [][3]string{
		{"smtp.gmail.com", " abcd efgh\u00a0ijkl mnop\n", "abcdefghijklmnop"},
		{"smtp.gmail.com", "correct horse", "correct horse"},
		{"smtp.example.org", "four word pass word ", "four word pass word"},
	} {
		if got := (mailer.Server{Host: c[0]}).PastedPassword(c[1]); got != c[2] {
			t.Errorf("%q: got %q", c, got)
		}
	}
}

// FuzzParsePastedServer checks that the stored form of a server means the same server.
func FuzzParsePastedServer(f *testing.F) {
	for text := range pastedServers {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := mailer.ParsePastedServer(text); err == nil {
			if again, err := mailer.ParseServer(s.Address()); err != nil || again != s {
				t.Errorf("%q: got %+v, and then %+v, %v", text, s, again, err)
			}
		}
	})
}
