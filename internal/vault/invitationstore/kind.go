// Package invitationstore stores invitations in the vault, and imports and updates them in batches.
//
// Each invitation is a record named "invitation.<id>". The attendee's details are encrypted. The reference to the current join code and the
// id of the wearer who claimed the invitation are unencrypted: see [codestore.Claim].
package invitationstore

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// Prefix is the prefix of the record keys of invitations.
const Prefix = codestore.InvitationPrefix

const (
	secretKey = "invitation-secret"
	countsKey = "invitation-counts"
)

// Changed is the kind of [vault.Change] that is reported when a wearer's invitation changes. It follows a [vault.AccountChanged]
// notification for the same write.
const Changed vault.ChangeKind = "invitation"

// Kind describes invitation records to the vault. It must come before [codestore.Kind] in the list that is passed to [vault.Open], because
// restoring an invitation changes the invitation's join codes.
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

// SecretKind describes a single encrypted vault record, which holds a secret HMAC key. An invitation's id is the HMAC of
// [NewInvitation.Identity] under that key.
var SecretKind = &vault.Kind{Name: "invitation secrets", Prefix: secretKey, Bind: vault.BindKey}

// CountsKind describes a single vault record, which holds the numbers of invited and joined attendees. The record is written when the Games
// end, so that [Counts] still works after the invitations are removed.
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

// KeyOf returns the record key of the invitation that the wearer claimed, or "" if there is none.
func KeyOf(view vault.View, w fact.WearerID) string { return vault.IndexOf[index](view, Prefix)[w] }
