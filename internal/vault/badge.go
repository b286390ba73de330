package vault

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A badge is the record badge.<id>. It is not encrypted, so printed badges still work after a restore without the vault key.
//
// A badge that was printed for an invitation names only the invitation, so joining writes no badge. It gets a wearer of its own if the
// invitation is revoked or lost later. A disabled badge keeps its record. Erasure and the end of the Games leave a tombstone.

// Badge is an enabled badge.
type Badge struct {
	ID         badge.ID
	Invitation InvitationID // for which it was printed, if any
	// Wearer is the owner, directly or through the invitation. The log may not know the wearer: see Invitation.Wearer.
	Wearer fact.WearerID
	Made   fact.UnixMilli // when it was created or claimed

	secret [16]byte
}

// Blank reports whether the badge can be claimed.
func (b Badge) Blank() bool { return b.Invitation == InvitationID{} && b.Wearer == fact.WearerID{} }

// Nonce returns the peer nonce with which the scanner asks the badge's owner for a friendship. It changes only if a restore has to
// recreate the badge.
func (b Badge) Nonce(scanner fact.WearerID) fact.Nonce {
	mac := hmac.New(sha256.New, b.secret[:])
	mac.Write(b.ID[:])
	mac.Write(scanner[:])
	return fact.Nonce(mac.Sum(nil))
}

// storedBadge is a badge's record. Its Wearer is zero if the invitation names the owner.
type storedBadge struct {
	Badge
	disabled bool
	record   *vaultv1.Badge // keeps the fields of newer releases
}

func badgeKey(id badge.ID) string { return badgePrefix + id.String() }

func newBadge(id badge.ID, invitation InvitationID, w fact.WearerID, at fact.UnixMilli) storedBadge {
	b := storedBadge{Badge: Badge{ID: id, Invitation: invitation, Wearer: w, Made: at}, record: &vaultv1.Badge{}}
	_, _ = rand.Read(b.secret[:]) // never fails
	return b
}

// decodeBadge fails for a tombstone, a missing record and the key of any other record.
func decodeBadge(key string, value []byte) (storedBadge, error) {
	r := &vaultv1.Badge{}
	if err := proto.Unmarshal(value, r); err != nil {
		return storedBadge{}, unreadable(err)
	}
	b := storedBadge{Badge: Badge{Made: fact.UnixMilli(r.GetMade())}, disabled: r.GetDisabled(), record: r}
	return b, errors.Join(
		idOf(b.ID[:], key, badgePrefix), sized(b.secret[:], r.GetSecret(), "secret"),
		sizedOrNone(b.Invitation[:], r.GetInvitation(), "invitation"), sizedOrNone(b.Wearer[:], r.GetWearer(), "wearer"),
	)
}

func (b storedBadge) encode() ([]byte, error) {
	b.record.SetInvitation(bytesOrNone(b.Invitation))
	b.record.SetWearer(bytesOrNone(b.Wearer))
	b.record.SetMade(int64(b.Made))
	b.record.SetSecret(b.secret[:])
	b.record.SetDisabled(b.disabled)
	return proto.Marshal(b.record)
}

func bytesOrNone(id [16]byte) []byte {
	if id == [16]byte{} {
		return nil
	}
	return id[:]
}

// indexBadge adds a badge to the list of its invitation, or removes it.
func (m *memory) indexBadge(key string, value []byte, there bool) {
	if !strings.HasPrefix(key, badgePrefix) {
		return
	}
	b, err := decodeBadge(key, value)
	if err != nil || b.Invitation == (InvitationID{}) {
		return
	}
	invitation := b.Invitation.key()
	if there {
		m.badgesOf[invitation] = append(m.badgesOf[invitation], key)
		return
	}
	m.badgesOf[invitation] = slices.DeleteFunc(m.badgesOf[invitation], func(k string) bool { return k == key })
	if len(m.badgesOf[invitation]) == 0 {
		delete(m.badgesOf, invitation)
	}
}

// badgeOwner returns the badge's own wearer, or else its invitation's.
func (m *memory) badgeOwner(key string, value []byte) fact.WearerID {
	b, err := decodeBadge(key, value)
	if err != nil {
		return fact.WearerID{}
	}
	if b.Wearer != (fact.WearerID{}) {
		return b.Wearer
	}
	wearer, _, _ := concerns(b.Invitation.key(), m.entries[b.Invitation.key()].value)
	return wearer
}

// stranded reports whether the record is a badge whose invitation was removed before it got a wearer of its own. Such a badge is dead,
// and the gateways remove it.
func (m *memory) stranded(key string) bool {
	if !strings.HasPrefix(key, badgePrefix) {
		return false
	}
	b, err := decodeBadge(key, m.entries[key].value)
	return err == nil && b.Wearer == fact.WearerID{} && m.entries[b.Invitation.key()].gone
}

// badgeKeys returns the keys of the badges that name the invitation with this key.
func (v *Vault) badgeKeys(invitation string) []string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.Clone(v.mem.badgesOf[invitation])
}

// heldBadge returns a badge with its owner filled in, even if it is disabled. It fails with ErrNone, or with ErrEnded if the badge was
// removed or is about to be.
func (v *Vault) heldBadge(key string) (storedBadge, error) {
	v.mu.RLock()
	e := v.mem.entries[key]
	owner, stranded := v.mem.badgeOwner(key, e.value), v.mem.stranded(key)
	v.mu.RUnlock()
	switch {
	case e.revision == 0:
		return storedBadge{}, fmt.Errorf("vault: badge: %w", ErrNone)
	case e.gone, stranded, owner != fact.WearerID{} && v.Roster.Erased(owner):
		return storedBadge{}, fmt.Errorf("vault: badge: %w", ErrEnded)
	}
	b, err := decodeBadge(key, e.value)
	b.Wearer = owner
	return b, err
}

// findBadge is heldBadge, but also finds a badge that another gateway has just created.
func (v *Vault) findBadge(ctx context.Context, id badge.ID) (storedBadge, error) {
	if err := v.Ready(); err != nil {
		return storedBadge{}, err
	}
	key := badgeKey(id)
	if v.held(key).revision == 0 {
		if err := v.catchUp(ctx, key); err != nil {
			return storedBadge{}, err
		}
	}
	return v.heldBadge(key)
}

// FindBadge returns an enabled badge. It fails with ErrNone if the id is unknown, with ErrEnded if the badge was disabled or removed, or
// with ErrRetry.
func (v *Vault) FindBadge(ctx context.Context, id badge.ID) (Badge, error) {
	b, err := v.findBadge(ctx, id)
	if err == nil && b.disabled {
		return Badge{}, fmt.Errorf("vault: badge: %w", ErrEnded)
	}
	return b.Badge, err
}

// Badges returns the wearer's enabled badges, oldest first. It does no I/O. Call Ready first.
func (v *Vault) Badges(w fact.WearerID) []Badge { return v.enabledBadges(v.wearerBadgeKeys(w)) }

// InvitationBadges returns the invitation's enabled badges, oldest first. disabled reports that it has badges and none is enabled.
func (v *Vault) InvitationBadges(id InvitationID) (enabled []Badge, disabled bool) {
	keys := v.badgeKeys(id.key())
	enabled = v.enabledBadges(keys)
	return enabled, len(keys) > 0 && len(enabled) == 0
}

// wearerBadgeKeys returns the keys of the wearer's badges, including disabled ones.
func (v *Vault) wearerBadgeKeys(w fact.WearerID) (keys []string) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	for key := range v.mem.of[w] {
		if strings.HasPrefix(key, badgePrefix) {
			keys = append(keys, key)
		}
	}
	for _, key := range v.mem.badgesOf[v.mem.invitationOf[w]] {
		if own, _, _ := concerns(key, v.mem.entries[key].value); own == (fact.WearerID{}) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (v *Vault) enabledBadges(keys []string) (enabled []Badge) {
	for _, key := range keys {
		if b, err := v.heldBadge(key); err == nil && !b.disabled {
			enabled = append(enabled, b.Badge)
		}
	}
	slices.SortFunc(enabled, func(a, b Badge) int { return cmp.Or(cmp.Compare(a.Made, b.Made), bytes.Compare(a.ID[:], b.ID[:])) })
	return enabled
}
