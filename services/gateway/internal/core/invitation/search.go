package invitation

import (
	"cmp"
	"slices"
	"strings"

	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
)

// Hit is an invitation that a search has found.
type Hit struct {
	invitationstore.Invitation
	rank rank
	name string // in the form that is compared
}

// Search decrypts every invitation. There is no index, because one would hold the details in plain text after their erasure.
func Search(v *vault.Vault, text string) (matches []Hit, err error) {
	q := parseQuery(text)
	err = invitationstore.Each(v, func(i invitationstore.Invitation) {
		a := AttendeeOf(i)
		if r := q.rank(a); r != noMatch {
			matches = append(matches, Hit{Invitation: i, rank: r, name: strings.Join(terms(a.GetName()), " ")})
		}
	})
	slices.SortFunc(matches, func(a, b Hit) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), strings.Compare(a.name, b.name), slices.Compare(a.ID[:], b.ID[:]))
	})
	return matches, err
}
