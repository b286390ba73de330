package letter_test

import (
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/i18n"
	"pinfold/internal/organiser/letter"
)

func TestDates(t *testing.T) {
	tokyo := time.FixedZone("", 9*60*60)
	at := func(month time.Month, day, hour int) fact.UnixMilli {
		return fact.UnixMilli(time.Date(2027, month, day, hour, 0, 0, 0, tokyo).UnixMilli())
	}
	for _, c := range []struct {
		language      string
		opens, closes fact.UnixMilli
		want          string
	}{
		{"en", 0, 0, ""},
		{"en", at(6, 1, 0), at(6, 2, 0), "1 June 2027"},
		{"en", at(6, 1, 0), at(6, 4, 0), "1–3 June 2027"},
		{"en", at(6, 30, 8), at(7, 1, 8), "30 June 2027 – 1 July 2027"},
		{"en", at(6, 1, 0), at(18, 2, 0), "1 June 2027 – 1 June 2028"},
		{"en", at(6, 1, 0), 0, "from 1 June 2027"},
		{"de", 0, at(6, 1, 18), "bis 1. Juni 2027"},
		{"fr", at(6, 1, 0), at(6, 4, 0), "du 1er au 3 juin 2027"},
		{"ja", at(6, 1, 0), at(6, 4, 0), "2027年6月1日～3日"},
	} {
		if got := (letter.Dates{Opens: c.opens, Closes: c.closes, Zone: []fact.ZoneOffset{{Quarters: 36}}}).In(c.language); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestFillDates(t *testing.T) {
	const text = "Subject: Hi {dates}\n\nDear {name},\n\nWhen: ｛Dates｝\n\nWhere: here\nOn {dates}\n\nBye\n"
	for dates, want := range map[string]string{
		"":    "Subject: Hi \n\nDear {name},\n\nWhere: here\n\nBye\n",
		"May": "Subject: Hi May\n\nDear {name},\n\nWhen: May\n\nWhere: here\nOn May\n\nBye\n",
	} {
		if got := letter.FillDates(text, dates); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, language := range i18n.Languages() {
		dates := letter.Dates{Opens: 1}.In(language)
		if filled := letter.FillDates(letter.DefaultMessage(language, false), dates); !strings.Contains(dates, "1970") || !strings.Contains(filled, dates) {
			t.Errorf("%s: got %q", language, filled)
		}
	}
}

// FuzzFillDates checks that a message which a form accepts can be sent, with or without dates.
func FuzzFillDates(f *testing.F) {
	for _, p := range []letter.Parts{letter.DefaultParts("ar", true), {"{dates}", "x"}, {"Hi", "{dates}"}, {"On {dates}", "{dates} {link}\n\n\nx"}} {
		f.Add(p.Subject, p.Text)
	}
	f.Fuzz(func(t *testing.T, subject, text string) {
		p := letter.Parts{Subject: subject, Text: text}.Tidy()
		subjectErr, textErr := p.Check()
		for _, dates := range []string{"", "1 June"} {
			if _, err := letter.ParseMessage(letter.FillDates(p.String(), dates)); err != nil && subjectErr == nil && textErr == nil {
				t.Errorf("%q with %q: %v", p, dates, err)
			}
		}
	})
}
