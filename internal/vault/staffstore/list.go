package staffstore

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// State says whether a link or its enrolment is valid.
type State int

// The states.
const (
	Invited State = iota + 1 // the link is unused and valid
	Active
	SignedOut
	Expired
	Lapsed // after a new operator key, or a restore that may have lost a revocation
	Revoked
)

// snapshot is an immutable copy of all records.
type snapshot struct {
	byID      map[access.TokenID]Member
	ordered   []Member
	rooted    []Member // the members who descend from an operator token
	denials   access.Denials
	notBefore int64 // the time of the last restore. Earlier signed links without a record have lapsed
}

// index holds the readable records. The member of a corrupt record is unknown, and so has no access.
type index map[string]Member

func (x index) Add(key string, value []byte) {
	if r, err := vault.DecodeStaff(value); err == nil && key == keyOf(tokenID(r.GetId())) {
		x[key] = Member{r}
	}
}

func (x index) Remove(key string, _ []byte) { delete(x, key) }

func (x index) Summary() any {
	s := &snapshot{byID: map[access.TokenID]Member{}}
	for _, m := range slices.SortedFunc(maps.Values(x), func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.GetCreated(), b.GetCreated()), bytes.Compare(a.GetId(), b.GetId()))
	}) {
		if m.ID() == (access.TokenID{}) {
			s.notBefore = m.GetCreated()
			continue
		}
		s.byID[m.ID()], s.ordered = m, append(s.ordered, m)
		if m.HasRoot() && m.Used() {
			s.rooted = append(s.rooted, m)
		}
		if m.GetRevocations() > 0 && m.Used() {
			d := access.Denial{Token: m.ID()}
			if m.GetVoidImports() {
				d.Imports = access.VoidImports
			}
			s.denials = append(s.denials, d)
		}
	}
	return s
}

// Denials returns a denial for each revoked member, then those that members inherit from the deny list, and then that list. Later choices
// about imports prevail. The caller must not change the result. It takes no lock.
func Denials(v *vault.Vault, listed access.Denials) access.Denials {
	s := v.Summary(prefix).(*snapshot)
	if len(s.denials)+len(s.rooted) == 0 {
		return listed
	}
	return slices.Concat(s.denials, s.Inherited(listed), listed)
}

// Inherited returns a denial for each member who descends from a denied operator token, with that token's choice about imports.
func (s *snapshot) Inherited(listed access.Denials) (inherited access.Denials) {
	for _, d := range listed {
		for _, m := range s.rooted {
			if d.Covers(decodeIssuer(m.GetRoot())) {
				inherited = append(inherited, access.Denial{Token: m.ID(), Imports: d.Imports})
			}
		}
	}
	return inherited
}

// voidsImports reports whether the deny list voids the invitations that a member imported.
func (s *snapshot) voidsImports(m Member, listed access.Denials) bool {
	_, void := append(s.Inherited(listed), listed...).Check(m.Issuer())
	return void
}

// List is the staff at one moment.
type List struct {
	*snapshot
	keys access.OperatorKeys
	now  fact.UnixMilli
}

// Read returns the staff according to this gateway's copy of the vault, the operator keys and their deny list. It takes no lock.
func Read(v *vault.Vault, keys access.OperatorKeys, now fact.UnixMilli) List {
	return List{v.Summary(prefix).(*snapshot), keys, now}
}

// Get returns the link or member with the id.
func (l List) Get(id access.TokenID) (m Member, found bool) {
	m, found = l.byID[id]
	return m, found
}

// All returns every link and member, oldest first. The caller must not change the result.
func (l List) All() []Member { return l.ordered }

// State returns the state of a link or member, which need not be stored yet.
func (l List) State(m Member) State {
	unused := !m.Used()
	_, stored := l.byID[m.ID()]
	switch {
	case l.revoked(m, l.keys.Denials()):
		return Revoked
	case m.GetSignedOut():
		return SignedOut
	case m.GetLapsed(), !bytes.Equal(m.GetOperatorKeys(), l.keys.Fingerprint()), !stored && !m.HasIssuer() && m.GetCreated() < l.notBefore:
		return Lapsed
	case m.GetEnds() != 0 && m.GetEnds() <= int64(l.now), unused && m.LinkEnds() <= l.now, unused && m.GetFirst() && l.superseded(m):
		return Expired
	case unused:
		return Invited
	}
	return Active
}

// IsRevoked reports whether an operator token or an enrolment is denied or revoked. Signing out and expiry do not count.
func (l List) IsRevoked(issuer *vaultv1.StaffIssuer) bool {
	i := decodeIssuer(issuer)
	m, found := l.Get(i.Token)
	return l.denied(i, l.keys.Denials()) || found && l.State(m) == Revoked
}

func (s *snapshot) revoked(m Member, listed access.Denials) bool {
	return m.GetRevocations() > 0 || s.denied(m.Issuer(), listed) || s.denied(decodeIssuer(m.GetRoot()), listed) || !m.Used() && s.denied(m.AddedBy(), listed)
}

func (s *snapshot) denied(i access.Issuer, listed access.Denials) bool {
	denied, _ := listed.Check(i)
	revoked, _ := s.denials.Check(i)
	return denied || revoked
}

// superseded reports whether an organiser is enrolled, or has enrolled since the link was created.
func (l List) superseded(link Member) bool {
	return slices.ContainsFunc(l.ordered, func(m Member) bool {
		return m.GetOrganiser() && m.Used() && (m.GetEnrolled() >= link.GetCreated() || l.State(m) == Active)
	})
}

// EnrolledBy returns the active members whom the denied operators enrolled, directly or through others.
func (l List) EnrolledBy(denials access.Denials) (enrolled []Member) {
	for _, m := range l.ordered {
		if l.State(m) == Active && l.descends(m, denials) {
			enrolled = append(enrolled, m)
		}
	}
	return enrolled
}

func (l List) descends(m Member, denials access.Denials) bool {
	for range l.ordered { // no chain is longer
		denied, _ := denials.Check(m.AddedBy())
		parent, found := l.Get(m.AddedBy().Token)
		if denied || !found {
			return denied
		}
		m = parent
	}
	return false
}
