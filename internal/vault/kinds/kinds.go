// Package kinds lists every kind of record in the vault. To add a kind, declare it in a package of its own and add it to [All]. Rotation,
// backup, restore, erasure and the wind-down then cover it.
package kinds

import (
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/complaintstore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/notestore"
	"pinfold/internal/vault/phonestore"
	"pinfold/internal/vault/restrictionstore"
	"pinfold/internal/vault/sessionstore"
)

// All is the list to pass to [vault.Open] and the other functions that take kinds. A restore handles the kinds in this order, and
// [vault.Vault.Clear] in reverse. Do not modify it.
var All = []*vault.Kind{
	restrictionstore.Kind, // Clear must remove a card before the restriction that hides it
	cardstore.Kind,
	notestore.Kind,
	invitationstore.Kind,
	invitationstore.SecretKind,
	invitationstore.CountsKind,
	codestore.Kind,
	badgestore.Kind,
	phonestore.Kind,
	designstore.Kind,
	sessionstore.Kind,
	actstore.Kind,
	complaintstore.Kind,
}
