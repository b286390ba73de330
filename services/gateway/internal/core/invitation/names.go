package invitation

import (
	"strings"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// NameMatcher returns a function that compares a name and an organisation with the text, as the search of invitations does. A text that
// has only punctuation must occur literally. An empty text matches everyone equally.
func NameMatcher(text string) func(name, organisation string) Rank {
	q := parseQuery(text)
	return func(name, organisation string) Rank {
		switch {
		case len(q.words) > 0:
			return q.rank(gatewayv1.Attendee_builder{Name: name, Organisation: organisation}.Build())
		case text != "" && name == text:
			return wholeField
		case strings.Contains(name, text) || strings.Contains(organisation, text):
			return partial
		}
		return NoMatch
	}
}

// SortName returns the form of a name by which search results are ordered.
func SortName(name string) string { return strings.Join(terms(name), " ") }
