package invitation

import (
	"strings"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// NameMatcher returns a function that compares a name and an organisation with the text, as the search of invitations does. A text that
// has only punctuation must occur literally. exact reports that the text is one whole field.
func NameMatcher(text string) func(name, organisation string) (matches, exact bool) {
	q := parseQuery(text)
	return func(name, organisation string) (matches, exact bool) {
		if len(q.words) == 0 {
			return strings.Contains(name, text) || strings.Contains(organisation, text), name == text
		}
		r := q.rank(gatewayv1.Attendee_builder{Name: name, Organisation: organisation}.Build())
		return r != noMatch, r == wholeField
	}
}

// SortName returns the form of a name by which search results are ordered.
func SortName(name string) string { return strings.Join(terms(name), " ") }
