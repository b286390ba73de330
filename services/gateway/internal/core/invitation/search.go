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
	rank Rank
	name string // in the form that is compared
}

// Search returns the matches and the near matches, best first. It decrypts every invitation. There is no index, because one would hold
// the details in plain text after their erasure.
func Search(v *vault.Vault, text string) (matches, near []Hit, err error) {
	q := parseQuery(text)
	var hits []Hit
	err = invitationstore.Each(v, func(i invitationstore.Invitation) {
		a := AttendeeOf(i)
		if r := q.rank(a); r != NoMatch {
			hits = append(hits, Hit{Invitation: i, rank: r, name: SortName(a.GetName())})
		}
	})
	slices.SortFunc(hits, func(a, b Hit) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), strings.Compare(a.name, b.name), slices.Compare(a.ID[:], b.ID[:]))
	})
	matches, near = SplitNear(hits, func(h Hit) Rank { return h.rank })
	return matches, near, err
}

// SplitNear divides results that are sorted by rank into the matches, and the near matches to offer with them.
func SplitNear[T any](sorted []T, rank func(T) Rank) (matches, near []T) {
	n := slices.IndexFunc(sorted, func(one T) bool { return rank(one) >= nearest })
	switch {
	case n < 0:
		return sorted, nil
	case n >= MaxNear:
		return sorted[:n], nil
	}
	return sorted[:n], sorted[n:min(len(sorted), n+MaxNear)]
}
