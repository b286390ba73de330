// Package invitationstore stores invitations in the vault, and imports and updates them in batches.
//
// An invitation is the record invitation.<id>. The attendee's details are encrypted. The current join code and the wearer who claimed the
// invitation are not: see [codestore.Claim].
package invitationstore

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// Prefix starts the key of an invitation.
const Prefix = codestore.InvitationPrefix

const (
	secretKey = "invitation-secret"
	countsKey = "invitation-counts"
)

// Changed means that a wearer's invitation changed. It is reported right after [vault.AccountChanged].
const Changed vault.ChangeKind = "invitation"

// Kind registers invitations with the vault. In the list of kinds it must come before [codestore.Kind], because restoring an invitation
// changes its codes.
var Kind = &vault.Kind{
	Name:     "invitations",
	Prefix:   Prefix,
	Owner:    func(key string, value []byte) vault.Owner { return vault.Owner{Wearer: wearerIn(key, value)} },
	Bind:     vault.BindKey,
	NewIndex: func() vault.Index { return index{} },
	Changes:  vault.Reports(vault.AccountChanged, Changed),
	Backup:   vault.BackupRules{Tombstones: true},
	Restore: vault.RestoreRules{
		RemovedBy: func(w vault.Withdrawal) string {
			if w.Kind != vault.InvitationRevoked {
				return ""
			}
			return codestore.InvitationKey(w.Invitation)
		},
		All: restore,
	},
	Clear: vault.ClearRules{Before: saveCounts},
}

// SecretKind registers the single record that holds the key with which identities are hashed into invitation ids.
var SecretKind = &vault.Kind{Name: "invitation secrets", Prefix: secretKey, Bind: vault.BindKey}

// CountsKind registers the single record that preserves the result of [Counts] after the invitations are removed.
var CountsKind = &vault.Kind{Name: "invitation counts", Prefix: countsKey, Clear: vault.ClearRules{Keep: true}}

// wearerIn returns the wearer who claimed an invitation, or zero if there is none or the record is corrupt.
func wearerIn(key string, value []byte) fact.WearerID {
	c, _, err := codestore.DecodeClaim(key, value)
	if err != nil {
		return fact.WearerID{}
	}
	return c.Wearer
}

// index maps each wearer to the key of the invitation that they claimed.
type index map[fact.WearerID]string

func (x index) Add(key string, value []byte) {
	if w := wearerIn(key, value); w != (fact.WearerID{}) {
		x[w] = key
	}
}

func (x index) Remove(key string, value []byte) { delete(x, wearerIn(key, value)) }

// KeyOf returns the key of the invitation that the wearer claimed, or "" if there is none.
func KeyOf(view vault.View, w fact.WearerID) string { return vault.IndexOf[index](view, Prefix)[w] }
