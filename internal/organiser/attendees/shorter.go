package attendees

import "strings"

// ShorterIdentities returns the identities that a row without a ticket id has if its name is missing, or lacks its last words.
func ShorterIdentities(d Details) (identities []string) {
	const mostWords = 4
	words := strings.Fields(d.Name)
	for n := range min(len(words), mostWords) {
		person := identity("person", referenceKey(d.Ticket), Fold(strings.Join(words[:n], " ")), Fold(d.Email))
		identities = append(identities, identity("row", person, "1"))
	}
	return identities
}
