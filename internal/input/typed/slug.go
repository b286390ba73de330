package typed

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Fold lowers the case of a text, narrows full-width characters, and removes accents and invisible characters.
func Fold(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Mn, unicode.Cf) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(s))
}

var (
	notInID = regexp.MustCompile(`[^a-z0-9]+`)
	// idLetters are the Latin letters that do not decompose into a base letter and an accent.
	idLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i", "'", "", "’", "")
)

// Slug returns at most n bytes of a name's Latin letters and digits, in lower case and with hyphens between words. It may be empty.
func Slug(name string, n int) string {
	id := strings.Trim(notInID.ReplaceAllString(idLetters.Replace(Fold(name)), "-"), "-")
	return strings.TrimRight(id[:min(len(id), n)], "-")
}
