package attendees

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// code matches a value that may be a ticket's secret, a barcode or a link.
	code = regexp.MustCompile(`\d[!-~]{5}|[!-~]{5}\d|[!-~]{24}|\d[A-Za-z]+\d|[A-Za-z]\d+[A-Za-z]{2}|(\d{3,}[ -]){2}\d|://|www\.|\w\.[a-z]{2,}/`)
	// harmless matches a whole date, price or email address.
	harmless = regexp.MustCompile(`^(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.](\d\d|\d{4}))([ T,]+\d\d?:\d\d[\d:.+ Z-]{0,18}([A-Z]{2,4})?)?$|` +
		`^\D{0,4}\d{1,4}[.,]\d\d\D{0,4}$|^[^\s/:?=@]+@[^\s/:?=@]+$`)
	// token matches a short code, which only its column tells from a word. capitalised matches a word that is no code.
	token, capitalised = regexp.MustCompile(`^[!-~]{4,}$`), regexp.MustCompile(`^([A-Z][a-z]+[-']?)+$`)
	// accessHeader matches more headers than isSecret does. Their columns may be chosen, but are not shown unasked.
	accessHeader = regexp.MustCompile(`(?i)secret|token|passw|passcode|(\b|_)(qr|pin)(\b|_)|` +
		`(access|ticket|entry|admission|check.?in|confirmation|invit\w*|login|join|zugangs).?(code|key|link|url)`)
)

// looksSecret reports whether a value may admit its holder to the event.
func looksSecret(value string) bool { return code.MatchString(value) && !harmless.MatchString(value) }

// hasSecrets reports whether a column's label or first values suggest that none of its values should be shown.
func hasSecrets(label string, values []string) bool {
	if isSecret(label) || isBarcode(label) || accessHeader.MatchString(label) {
		return true
	}
	values = slices.DeleteFunc(slices.Clone(values), func(value string) bool { return value == "" })
	codes, tokens := 0, map[string]bool{}
	for _, value := range values {
		switch {
		case looksSecret(value):
			codes++
		case token.MatchString(value) && !capitalised.MatchString(value) && !harmless.MatchString(value) &&
			statusMeaning(strings.ToLower(value)) == unclear:
			tokens[value] = true
		}
	}
	// Random codes lack a digit now and then, and short ones differ from words in that they never repeat.
	return 2*codes > len(values) || len(values) > 0 && 10*(codes+len(tokens)) > 9*len(values)
}

var upperCaseWord, consonants = regexp.MustCompile(`^[A-Z][A-Z.&'-]*$`), regexp.MustCompile(`[B-DF-HJ-NP-TV-XZ]{3}`)

// areWords tells a column of upper-case names or acronyms from one of codes. Codes have nearly all one length, and some cannot be
// pronounced. If the header suggests words, it is enough that the values have no other characters.
func areWords(values []string, suggested bool) bool {
	lengths, all, most, unpronounceable := map[int]int{}, 0, 0, false
	for _, value := range values {
		switch {
		case looksSecret(value):
			return false
		case upperCaseWord.MatchString(value):
			lengths[len(value)]++
			all, most, unpronounceable = all+1, max(most, lengths[len(value)]), unpronounceable || consonants.MatchString(value)
		case token.MatchString(value) && !capitalised.MatchString(value):
			return false
		}
	}
	return suggested || !unpronounceable || 3*most <= 2*all
}
