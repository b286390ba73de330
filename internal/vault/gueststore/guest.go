// Package gueststore stores the organiser's guest list in the vault: each invitation's lists, link and mail record, the named lists, and
// the latest mailing.
//
// A guest is an encrypted record named "guest.<invitation id>", which is removed with its invitation. The invitation alone decides which
// code is valid. A stored link counts only while the invitation names its hash, so the two records need no common transaction.
package gueststore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of guests.
const Prefix = "guest."

// Kind describes guest records to the vault. It must come after [invitationstore.Kind] in the list that is passed to [vault.Open].
var Kind = &vault.Kind{
	Name:   "guests",
	Prefix: Prefix,
	Owner:  func(key string, _ []byte) vault.Owner { return vault.Owner{Parent: parentOf(key)} },
	Bind:   vault.BindKey,
	Restore: vault.RestoreRules{Revise: func(r *vault.Restoring, one vault.Record) ([]byte, error) {
		if !r.Has(parentOf(one.Key)) {
			return nil, nil
		}
		return one.Value, nil
	}},
}

// Key returns the record key of an invitation's guest record.
func Key(id vault.InvitationID) string { return Prefix + vault.Hex(id) }

func parentOf(key string) string { return invitationstore.Prefix + strings.TrimPrefix(key, Prefix) }

// Guest is an invitation together with its current code and its guest record.
type Guest struct {
	invitationstore.Invitation
	// Record is empty if nothing is stored.
	Record *vaultv1.Guest
	// Joined is true once someone has begun to join.
	Joined bool
	// Void is true if the current code is unused and does not work, for example because the token that issued it was revoked.
	Void bool
	// Movable is true if the current code can move the account after joining.
	Movable bool
}

// Get returns a guest from this gateway's in-memory copy of the vault. It fails like [invitationstore.Get].
func Get(v *vault.Vault, id vault.InvitationID) (Guest, error) {
	stored, err := v.Decrypt(Key(id))
	if err != nil {
		return Guest{}, err
	}
	return decode(v, id, stored.Content)
}

// decode returns a Record even if the invitation does not exist.
func decode(v *vault.Vault, id vault.InvitationID, content []byte) (g Guest, err error) {
	g.Record = &vaultv1.Guest{}
	if err := proto.Unmarshal(content, g.Record); err != nil {
		return g, vault.Unreadable(err)
	}
	if g.Invitation, err = invitationstore.Get(v, id); err != nil {
		return g, err
	}
	code, _, err := codestore.Decode(v.Get(g.CodeKey).Value) // an interrupted import may not have stored the code
	g.Joined, g.Movable = g.Wearer != fact.WearerID{} || code.Use != codestore.Use{}, code.Movable
	g.Void = !g.Joined && (err != nil || codestore.Void(v, code))
	return g, nil
}

// Link returns the stored link of the current code, or nil.
func (g Guest) Link() *vaultv1.Link { return g.linkWith(g.CodeKey) }

func (g Guest) linkWith(codeKey string) *vaultv1.Link {
	hash := codestore.Hash(codeKey)
	for _, l := range g.Record.GetLinks() {
		if bytes.Equal(l.GetHash(), hash) {
			return l
		}
	}
	return nil
}

// Code returns the current code if it is stored, unused and not void. It may be cancelled or withheld.
func (g Guest) Code() string {
	if g.Joined || g.Void {
		return ""
	}
	return g.Link().GetCode()
}

// IsCurrent reports whether a code is the invitation's current one.
func (g Guest) IsCurrent(code string) bool {
	key, err := codestore.Key(code)
	return err == nil && key == g.CodeKey
}

// AddLink returns the link of a well-formed code, and reports whether it had to add the link to the record. A link may be stored before
// its code, so that a crash between the two writes loses no link.
func (g Guest) AddLink(code string, at fact.UnixMilli, epoch uint32) (l *vaultv1.Link, added bool) {
	const maxLinks = 4 // concurrent imports each add one
	key, _ := codestore.Key(code)
	if l = g.linkWith(key); l != nil {
		return l, false
	}
	links, current := g.Record.GetLinks(), g.Link()
	if len(links) >= maxLinks {
		oldest := slices.IndexFunc(links, func(l *vaultv1.Link) bool { return l != current })
		links = slices.Delete(links, oldest, oldest+1)
	}
	l = vaultv1.Link_builder{Hash: codestore.Hash(key), Code: code, Stored: int64(at), Epoch: epoch}.Build()
	g.Record.SetLinks(append(links, l))
	return l, true
}

// Release records the address to which a link may be mailed.
func Release(l *vaultv1.Link, address string) { l.SetAddress(addressHash(l, address)) }

// Confirm releases a link for an address that the link's holder or an organiser has given. The link may be nil.
func (g Guest) Confirm(l *vaultv1.Link, address string) {
	if g.Record.SetUnconfirmed(false); l != nil {
		Release(l, address)
	}
}

// IsConfirmed reports whether the guest's current link, or a new one, may be mailed to an address.
func (g Guest) IsConfirmed(address string) bool {
	if l := g.Link(); l != nil {
		return IsReleased(l, address)
	}
	return !g.Record.GetUnconfirmed()
}

// IsWithheld reports whether the guest's ticket is cancelled or transferred, so that nothing may be mailed or printed for it.
func (g Guest) IsWithheld() bool { return g.Record.GetWithheld() && !g.Joined }

// IsReleased reports whether a link may be mailed to an address.
func IsReleased(l *vaultv1.Link, address string) bool {
	return bytes.Equal(l.GetAddress(), addressHash(l, address))
}

func addressHash(l *vaultv1.Link, address string) []byte {
	sum := sha256.Sum256([]byte(l.GetCode() + "\x00" + strings.ToLower(address)))
	return sum[:16]
}

// Update changes the records of some guests, as [vault.Vault.UpdateEncrypted] does. The function change gets the index of an id, and
// modifies the guest's Record. If the invitation does not exist yet, the guest's ID is zero. Removed invitations are skipped.
func Update(ctx context.Context, v *vault.Vault, ids []vault.InvitationID, change func(n int, g Guest)) error {
	keys := make([]string, len(ids))
	for n, id := range ids {
		keys[n] = Key(id)
	}
	return v.UpdateEncrypted(ctx, keys, func(n int, content []byte) ([]byte, error) {
		g, err := decode(v, ids[n], content)
		if errors.Is(err, vault.ErrEnded) {
			return content, nil
		} else if err != nil && !errors.Is(err, vault.ErrNone) {
			return nil, err
		}
		change(n, g)
		g.dropDeadLinks(v)
		g.Record.SetCancelledByHand(g.Record.GetCancelledByHand() && g.Cancelled)
		return proto.Marshal(g.Record)
	})
}

// dropDeadLinks deletes used and replaced codes. The current link keeps its mail record.
func (g Guest) dropDeadLinks(v *vault.Vault) {
	current := g.Link()
	g.Record.SetLinks(slices.DeleteFunc(g.Record.GetLinks(), func(l *vaultv1.Link) bool {
		if l == current || g.ID == (vault.InvitationID{}) {
			return false
		}
		var hash [16]byte
		copy(hash[:], l.GetHash())
		return g.Joined || v.Get(codestore.Prefix+vault.Hex(hash)).Revision != 0
	}))
	if g.Joined && current != nil {
		current.SetCode("")
	}
}

// DeleteDeadLinks deletes the used and replaced codes of the guests whose invitation or record has changed after a revision. It also
// deletes the earlier details that no undo needs any more. It returns the revision for the next call.
func DeleteDeadLinks(ctx context.Context, v *vault.Vault, after uint64) (next uint64, err error) {
	var guests, invitations uint64
	v.Read(func(view vault.View) {
		guests, invitations = view.LastRevision(Prefix), view.LastRevision(invitationstore.Prefix)
	})
	imported := v.Get(importKey).Revision
	if next = max(guests, invitations, imported); next <= after {
		return after, nil
	}
	latest, err := LatestImport(v)
	if err != nil && !errors.Is(err, vault.ErrEnded) {
		return after, err
	}
	var ids []vault.InvitationID
	for key, e := range v.All(Prefix) {
		var id vault.InvitationID
		if max(e.Revision, v.Get(parentOf(key)).Revision, imported) > after && vault.ParseKey(id[:], key, Prefix) == nil {
			ids = append(ids, id)
		}
	}
	if err := Update(ctx, v, ids, func(_ int, g Guest) { g.dropOutdatedUndo(latest) }); err != nil {
		return after, err
	}
	return next, nil
}

// AllIDs returns the ids of all guest records.
func AllIDs(v *vault.Vault) []vault.InvitationID {
	return IDs(v, vault.InvitationID{}, len(v.SortedKeys(Prefix)))
}

// IDs returns up to limit ids of guest records in ascending order, starting after the given id.
func IDs(v *vault.Vault, after vault.InvitationID, limit int) (ids []vault.InvitationID) {
	keys := v.SortedKeys(Prefix)
	first, found := slices.BinarySearch(keys, Key(after))
	if found {
		first++
	}
	for _, key := range keys[first:min(first+limit, len(keys))] {
		var id vault.InvitationID
		if vault.ParseKey(id[:], key, Prefix) == nil {
			ids = append(ids, id)
		}
	}
	return ids
}
