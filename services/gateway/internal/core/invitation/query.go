package invitation

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Rank orders matches, best first.
type Rank int

const (
	wholeField Rank = iota // the query is one whole field
	partial                // each word of the query occurs in some field
	nearest                // the name nearly matches. Its distance is added

	// NoMatch is the rank of details that a search omits.
	NoMatch = nearest + maxDistance + 1
)

// plainLetters replaces letters that Unicode does not decompose, and variants that keyboards disagree on. The companion's search of
// friends (web/lib/search.js) uses the same ones.
var plainLetters = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ħ': "h", 'ı': "i", 'ς': "σ", 'ی': "ي", 'ک': "ك", '\u0640': "",
}

const brailleBlank = '\u2800'

// terms returns the words of a text without case, accents, width, punctuation or invisible characters.
func terms(text string) []string {
	var b strings.Builder
	for _, c := range strings.ToLower(norm.NFKD.String(text)) {
		switch plain, replaced := plainLetters[c]; {
		case replaced:
			b.WriteString(plain)
		case 'ァ' <= c && c <= 'ヶ':
			b.WriteRune(c - 'ァ' + 'ぁ')
		case c <= unicode.MaxASCII || c != brailleBlank && !unicode.In(c, unicode.M, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point):
			b.WriteRune(c)
		}
	}
	return strings.FieldsFunc(b.String(), func(c rune) bool { return unicode.IsSpace(c) || unicode.IsPunct(c) || strings.ContainsRune("+<>", c) })
}

// query is the words that the help desk typed.
type query struct {
	words  []string
	joined string
}

func parseQuery(text string) query {
	words := skeletons(strings.TrimPrefix(text, "mailto:"))
	return query{words: words, joined: strings.Join(words, "")}
}

func (q query) rank(a *gatewayv1.Attendee) Rank {
	if a == nil || len(q.words) == 0 {
		return NoMatch
	}
	fields := searchFields(a)
	if slices.Contains(fields, q.joined) {
		return wholeField
	}
	searched := strings.Join(fields, "\n")
	if q.matches(searched) {
		return partial
	}
	if distance, near := q.distance(searched); near {
		return nearest + Rank(distance)
	}
	return NoMatch
}

// searchFields returns the details in the form that is searched. The first two fields are the name in both orders, for queries typed without
// spaces. The last is the name with its spaces, for near matches.
func searchFields(a *gatewayv1.Attendee) []string {
	fields, spaced := make([]string, 0, 6), ""
	for _, reading := range readings(a.GetName()) {
		name := skeletons(reading)
		if spaced == "" {
			spaced = strings.Join(name, " ")
		}
		fields = append(fields, strings.Join(name, ""))
		slices.Reverse(name)
		fields = append(fields, strings.Join(name, ""))
	}
	for _, text := range []string{a.GetEmail(), a.GetTicket(), a.GetOrganisation()} {
		for _, reading := range readings(text) {
			fields = append(fields, strings.Join(skeletons(reading), ""))
		}
	}
	return append(fields, spaced)
}

// SearchText returns the details in the form that a [Matcher] and a [NearMatcher] search.
func SearchText(a *gatewayv1.Attendee) string { return strings.Join(searchFields(a), "\n") }

// Matcher returns a function that reports whether a query matches a [SearchText].
func Matcher(query string) func(searched string) bool { return parseQuery(query).matches }

func (q query) matches(searched string) bool {
	return len(q.words) > 0 && !slices.ContainsFunc(q.words, func(word string) bool { return !strings.Contains(searched, word) })
}
