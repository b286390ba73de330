package initcmd

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// days are the first and the last day of an event, as midnight in UTC. The zero value means no limit.
type days struct{ first, last time.Time }

const noLimit = "no limit"

func (d days) String() string {
	const layout = "Mon 2 January 2006"
	switch {
	case d.first.IsZero():
		return noLimit
	case d.first.Equal(d.last):
		return d.first.Format(layout)
	}
	return d.first.Format(layout) + " to " + d.last.Format(layout)
}

// today returns the day that a clock shows, as midnight in UTC.
func today(now time.Time) time.Time { return date{now.Year(), int(now.Month()), now.Day()}.midnight() }

var (
	// rangeMark matches what can separate two dates. A hyphen can also be part of a date, so parseDays tries each match.
	rangeMark = regexp.MustCompile(`[-–—−~〜/]|\.\.|から|\b(to|until|till|through|thru|and|au|et)\b`)
	shortYear = regexp.MustCompile(`^\d+-[a-z]+-\d\d$`) // 1-Jun-27, as spreadsheets write it, is no range
	dateToken = regexp.MustCompile(`\d+月?|[a-z]+|[^\s,./\-年日()]`)
	dateNoise = regexp.MustCompile(`^(st|nd|rd|th|er|of|the|from|on|du|le|(mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?|sun)(day)?)$`)

	monthNames = [][]string{
		strings.Fields("january february march april may june july august september october november december"),
		strings.Fields("janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre"), //nolint:misspell // French
	}

	errDayOrMonth = errors.New("the day and the month could be swapped: write the year first, as in 2027-06-01, or the month as a word")
)

// parseDays reads one day or a range. A date without a year means its next occurrence. An answer with two readings is an error.
func parseDays(s string, today time.Time) (days, error) {
	text := fold(s)
	if slices.Contains([]string{noLimit, "none", "no", "always", "open", "-"}, text) {
		return days{}, nil
	}
	sides := [][2]string{{text, text}}
	for _, mark := range rangeMark.FindAllStringIndex(text, 8) {
		if text[mark[0]] != '/' || strings.Count(text, "/") == 1 && strings.Count(text, "-") == 4 { // only as in ISO 8601: 2027-06-01/2027-06-03
			sides = append(sides, [2]string{text[:mark[0]], text[mark[1]:]})
		}
	}
	var readings []days
	problem := errors.New("want a day or a range, such as 2027-06-01 to 2027-06-03 or 1-3 June 2027; you can add hours in rules.json later")
	for _, side := range sides {
		first, firstErr := parseDate(side[0], today)
		last, lastErr := parseDate(side[1], today)
		if err := errors.Join(firstErr, lastErr); errors.Is(err, errDayOrMonth) {
			problem = errDayOrMonth
		} else if d, ok := complete(first, last, today); err == nil && ok && !slices.Contains(readings, d) {
			readings = append(readings, d)
		}
	}
	switch {
	case len(readings) != 1, shortYear.MatchString(text):
	case readings[0].last.Before(readings[0].first):
		problem = errors.New("the last day is before the first day")
	case readings[0].last.Before(today):
		problem = fmt.Errorf("%v is in the past, so the event would already be closed", readings[0])
	default:
		return readings[0], nil
	}
	return days{}, fmt.Errorf("%.80q: %w", s, problem)
}

// date is a day as it was written. The year and the month are 0 if they were left out.
type date struct{ year, month, day int }

func (d date) midnight() time.Time {
	return time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC)
}

// valid reports whether the day exists, and is within the years that the rules allow.
func (d date) valid() bool {
	t := d.midnight()
	return t.Day() == d.day && int(t.Month()) == d.month && d.year > 1970 && d.year < 2099
}

var errNoDate = errors.New("not a date")

func parseDate(text string, today time.Time) (d date, err error) {
	if offset := slices.Index([]string{"today", "tomorrow"}, strings.TrimPrefix(strings.TrimSpace(text), "from ")); offset >= 0 {
		t := today.AddDate(0, 0, offset)
		return date{t.Year(), int(t.Month()), t.Day()}, nil
	}
	var numbers []int // other than the year
	yearFirst := false
	for _, token := range dateToken.FindAllString(text, -1) {
		number, notNumber := strconv.Atoi(token)
		switch month := monthOf(token); {
		case month != 0 && d.month == 0:
			d.month = month
		case notNumber == nil && len(token) == 4 && d.year == 0:
			d.year, yearFirst = number, len(numbers) == 0
		case notNumber == nil && len(token) <= 2:
			numbers = append(numbers, number)
		case !dateNoise.MatchString(token):
			return d, errNoDate
		}
	}
	switch {
	case len(numbers) == 1 && (d.month != 0 || d.year == 0 || !yearFirst && !strings.Contains(strings.TrimSpace(text), "-")):
		d.day = numbers[0]
	case len(numbers) != 2 || d.month != 0 || d.year == 0:
		return d, errNoDate
	case yearFirst || numbers[1] > 12:
		d.month, d.day = numbers[0], numbers[1]
	case numbers[0] > 12 || numbers[0] == numbers[1] || strings.Contains(text, "."): // no country writes the month first with dots
		d.day, d.month = numbers[0], numbers[1]
	default:
		return d, errDayOrMonth
	}
	return d, nil
}

// monthOf returns the month that a word names or abbreviates, or 0.
func monthOf(word string) int {
	if number, japanese := strings.CutSuffix(word, "月"); japanese {
		month, _ := strconv.Atoi(number)
		return month
	}
	for _, names := range monthNames {
		if i := slices.IndexFunc(names, func(name string) bool { return strings.HasPrefix(name, word) }); i >= 0 && len(word) >= 3 && word != "jui" {
			return i + 1
		}
	}
	return 0
}

// complete fills in the month and year that each end of a range leaves out, as in "1-3 June" and "30 Dec to 2 Jan 2028".
func complete(first, last date, today time.Time) (_ days, ok bool) {
	first.month, last.month = cmp.Or(first.month, last.month), cmp.Or(last.month, first.month)
	newYears := 0
	if last.month < first.month {
		newYears = 1
	}
	if first.year == 0 && last.year == 0 {
		if last.year = today.Year(); last.midnight().Before(today) {
			last.year++
		}
	}
	first.year = cmp.Or(first.year, last.year-newYears)
	last.year = cmp.Or(last.year, first.year+newYears)
	return days{first.midnight(), last.midnight()}, first.valid() && last.valid()
}
