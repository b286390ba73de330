// Package staffstore stores staff links and the enrolments that they create. A link and its enrolment are one record. The records are
// not encrypted, and outlive the event. They are never removed, because a record is what keeps its link spent or revoked.
package staffstore

import (
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Member is the record of a link or an enrolment. Records from a [List] are shared, and must not be modified.
type Member struct{ *vaultv1.Staff }

func tokenID(raw []byte) (id access.TokenID) {
	copy(id[:], raw)
	return id
}

// ID returns the id of the link and its enrolment.
func (m Member) ID() access.TokenID { return tokenID(m.GetId()) }

// Used reports whether a browser has used the link.
func (m Member) Used() bool { return len(m.GetKey()) > 0 }

// HasKey reports whether the browser with this key has used the link.
func (m Member) HasKey(key access.Thumbprint) bool { return string(m.GetKey()) == string(key[:]) }

// LinkEnds returns when the link expires if it is not used.
func (m Member) LinkEnds() fact.UnixMilli {
	ends := fact.UnixMilli(m.GetCreated()).Add(access.StaffLinkLife)
	if m.GetEnds() != 0 {
		return min(ends, fact.UnixMilli(m.GetEnds()))
	}
	return ends
}

// Roles returns the member's roles, without those that only a later release knows.
func (m Member) Roles() (roles []access.Role) {
	for _, name := range m.GetRoles() {
		if role, err := access.ParseRole(name); err == nil {
			roles = append(roles, role)
		}
	}
	return roles
}

// Operator returns the member as the holder of a token that expires at ends. Its id and issue time are the enrolment's, so they are the
// same after every renewal.
func (m Member) Operator(ends time.Time) access.Operator {
	return access.Operator{ID: m.ID(), Name: m.GetName(), Roles: m.Roles(), Organiser: m.GetOrganiser(), Issued: time.UnixMilli(m.GetCreated()), Ends: ends}
}

// Issuer returns the member as the deny list sees it.
func (m Member) Issuer() access.Issuer {
	return access.Issuer{Name: m.GetName(), Token: m.ID(), At: time.UnixMilli(m.GetCreated())}
}

// AddedBy returns who created the link. Its Token is zero if the operator key signed the link.
func (m Member) AddedBy() access.Issuer { return decodeIssuer(m.GetIssuer()) }

// IssuerOf returns the stored form of an operator token or an enrolment.
func IssuerOf(o access.Operator) *vaultv1.StaffIssuer {
	return vaultv1.StaffIssuer_builder{Id: o.ID[:], Name: o.Name, Issued: o.Issued.UnixMilli()}.Build()
}

func decodeIssuer(r *vaultv1.StaffIssuer) access.Issuer {
	return access.Issuer{Name: r.GetName(), Token: tokenID(r.GetId()), At: time.UnixMilli(r.GetIssued())}
}
