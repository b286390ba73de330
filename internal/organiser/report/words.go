package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"pinfold/internal/i18n"
)

// Language is a language of the page. The zero value is English.
type Language string

// ParseLanguage accepts one of i18n.BoardLanguages. An empty tag means English.
func ParseLanguage(tag string) (Language, error) {
	if all := i18n.BoardLanguages(); tag != "" && !slices.Contains(all, tag) {
		return "", fmt.Errorf("%.80q: use one of %s", tag, strings.Join(all, ", "))
	}
	return Language(tag), nil
}

func (l Language) String() string { return cmp.Or(string(l), i18n.English) }

// section is the page's text in a language's catalogue.
const section = "board/report-page/"

// words formats text, numbers and dates in one language. The template calls its exported methods.
type words struct {
	Language Language
	printer  *message.Printer
}

func newWords(l Language) words { return words{l, message.NewPrinter(language.Make(l.String()))} }

// Say formats a message. See i18n.Format.
func (w words) Say(key string, pairs ...any) string {
	return i18n.Format(w.Language.String(), section+key, pairs...)
}

// Number formats a count with digit grouping.
func (w words) Number(n uint64) string { return w.printer.Sprintf("%d", n) }

// decimal formats a number with one decimal place, unless it is whole.
func (w words) decimal(x float64) string {
	if x == float64(uint64(x)) {
		return w.Number(uint64(x))
	}
	return w.printer.Sprintf("%.1f", x)
}

// percent rounds to the nearest percent, but reserves 0% and 100% for none and all.
func (w words) percent(part, whole uint64) string {
	n := (200*part + whole) / max(2*whole, 1)
	switch {
	case n == 0 && part > 0:
		return "<" + w.Say("percent", "n", 1)
	case n == 100 && part < whole:
		return ">" + w.Say("percent", "n", 99)
	}
	return w.Say("percent", "n", n)
}

// day formats a weekday and a date without its year.
func (w words) day(t time.Time) string { return w.calendar("day", t) }

// date formats a date with its year.
func (w words) date(t time.Time) string { return w.calendar("date", t) }

func (w words) calendar(key string, t time.Time) string {
	names := func(list string) []string { return i18n.Decode[[]string](w.Language.String(), section+list) }
	return w.Say(key, "weekday", names("weekdays")[t.Weekday()], "day", t.Day(), "month", names("months")[t.Month()-1], "year", strconv.Itoa(t.Year()))
}
