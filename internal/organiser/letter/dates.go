package letter

import (
	"strconv"
	"strings"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/i18n"
)

// Dates says when an event takes place. A time is 0 if the rules set none.
type Dates struct {
	Opens, Closes fact.UnixMilli
	Zone          []fact.ZoneOffset
}

// In returns the event's days in a language, such as "1–3 June 2027". It returns "" if the event has no dates.
func (d Dates) In(language string) string {
	say := func(form string, pairs ...any) string {
		return i18n.Format(language, "invitation/dates/"+form, pairs...)
	}
	months := i18n.Decode[[]string](language, "invitation/dates/months")
	number := func(t time.Time) string {
		if t.Day() == 1 {
			return say("firstDay")
		}
		return strconv.Itoa(t.Day())
	}
	inMonth := func(form string, t time.Time, days ...any) string {
		return say(form, append(days, "month", months[t.Month()-1], "year", strconv.Itoa(t.Year()))...)
	}
	day := func(t time.Time) string { return inMonth("day", t, "day", number(t)) }
	first, last := rules.LocalTime(d.Zone, d.Opens), rules.LocalTime(d.Zone, d.Closes-1) // closing at midnight adds no day
	switch {
	case d.Opens == 0 && d.Closes == 0:
		return ""
	case d.Closes == 0:
		return say("from", "day", day(first))
	case d.Opens == 0:
		return say("until", "day", day(last))
	case first.Year() != last.Year() || first.Month() != last.Month():
		return say("range", "first", day(first), "last", day(last))
	case first.Day() != last.Day():
		return inMonth("sameMonth", first, "first", number(first), "last", number(last))
	}
	return day(first)
}

// FillDates replaces {dates} in a message for [ParseMessage]. If dates is empty, it removes the lines below the subject that have the
// placeholder. The result is the text to store and to digest, so new dates make a new version of the message.
func FillDates(text, dates string) string {
	var lines []string
	isBlank := func(line string) bool { return strings.TrimSpace(line) == "" }
	inBody, removed := false, false
	for line := range strings.Lines(text) {
		filled := special.ReplaceAllStringFunc(line, func(found string) string {
			if placeholderName(special.FindStringSubmatch(found)[1]) == "dates" {
				return dates
			}
			return found
		})
		switch {
		case inBody && dates == "" && filled != line:
			removed = true
		case removed && isBlank(line) && isBlank(lines[len(lines)-1]): // a whole paragraph has gone
		default:
			lines, removed = append(lines, filled), false
		}
		inBody = inBody || !isBlank(line)
	}
	return strings.Join(lines, "")
}
