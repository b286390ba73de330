// Package typed leniently parses values that people type or paste: numbers, ids, durations, times and time zones.
package typed

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// clean narrows full-width characters, removes invisible ones, and leaves single spaces between words.
func clean(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, width.Fold.String(s))
	return strings.Join(strings.Fields(s), " ")
}

var (
	grouped      = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}([, ']\d{3})+$`)
	leadingZeros = regexp.MustCompile(`^([-+]?)[0_]+(\d[\d_]*)$`)
)

// Integer returns a whole number without leading zeros and thousands separators, so that no parser reads 0600 as octal.
// It leaves other text for the parser to refuse.
func Integer(s string) string {
	if s = clean(s); grouped.MatchString(s) {
		return strings.NewReplacer(",", "", " ", "", "'", "").Replace(s)
	}
	return leadingZeros.ReplaceAllString(s, "$1$2")
}

// ID returns an id or key in lower case, without the spaces, colons and hyphens that group it.
func ID(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" :−ー", r) || unicode.Is(unicode.Pd, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, clean(s))
}
