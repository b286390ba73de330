// Package cardstore stores each wearer's contact card in the vault. Each is an encrypted record named "card.<wearer>".
package cardstore

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/restrictionstore"
)

// Prefix is the prefix of the record keys of cards.
const Prefix = vault.MarkerPrefix

// Changed means that a wearer's card was set or removed.
const Changed vault.ChangeKind = "card"

// Kind describes card records to the vault. Cards are encrypted, and a restored card is hidden until its owner saves it again.
var Kind = &vault.Kind{
	Name:   "cards",
	Prefix: Prefix,
	Owner:  vault.WearerInKey(Prefix),
	Bind: func(key string) (b vault.Binding, err error) {
		err = vault.ParseKey(b.Wearer[:], key, Prefix)
		return b, err
	},
	Changes: vault.Reports(Changed),
	Restore: vault.RestoreRules{
		KnownWearer: true,
		Revise:      hide,
		Counters:    func(r *vault.Restored) (restored, lost *int) { return &r.Cards, &r.Lost },
	},
}

// hide marks a restored card as hidden, because its owner may have withdrawn fields since the backup.
func hide(_ *vault.Restoring, one vault.Record) ([]byte, error) {
	card, err := vault.DecodeEncrypted(one.Value)
	if err != nil {
		return nil, err
	}
	card.SetHidden(true)
	return proto.Marshal(card)
}

// Key returns the record key under which the vault stores the wearer's card.
func Key(w fact.WearerID) string { return vault.ErasureMarker(w) }

// Get returns the wearer's card, which is zero if they have none. It does no I/O. Call [vault.Vault.Ready] before showing the card to
// others. Get fails with [vault.ErrEnded] if the wearer was erased, and may fail with [vault.ErrRetry].
func Get(v *vault.Vault, w fact.WearerID) (vault.Plaintext, error) { return v.Decrypt(Key(w)) }

// Set stores content as the wearer's card, and returns the card's new version once the write is visible on this gateway. The argument
// replaces is the version that the stored card must have, or 0 to create the card. Repeating a successful call is not an error.
//
// Set fails with a [*vault.StaleError] if the stored card has another version, and with [vault.ErrEnded] if the wearer was erased. It may
// also fail with [vault.ErrRetry].
func Set(ctx context.Context, v *vault.Vault, w fact.WearerID, replaces uint64, content []byte) (version uint64, err error) {
	if len(content) > vault.MaxContent {
		return 0, fmt.Errorf("vault: card: %d bytes: want at most %d", len(content), vault.MaxContent)
	}
	return v.PutEncrypted(ctx, vault.EncryptedWrite{Key: Key(w), Content: content, Replaces: replaces})
}

// Has reports whether this gateway has seen a card of the wearer, even if it cannot decrypt the card now.
func Has(v *vault.Vault, w fact.WearerID) bool { return v.Get(Key(w)).Exists() }

// Revisions returns a number for each wearer who has a card. The number changes whenever a record changes that determines how others see
// the wearer: their card, restriction, design or invitation.
//
// The second result is the latest revision of any such record. A caller that polls can pass it as the seen argument of the next call. That
// call returns a nil map if no such record has changed in between.
func Revisions(v *vault.Vault, seen uint64) (revisions map[fact.WearerID]uint64, last uint64) {
	v.Read(func(view vault.View) {
		for _, prefix := range []string{Prefix, restrictionstore.Prefix, designstore.Prefix, invitationstore.Prefix} {
			last = max(last, view.LastRevision(prefix))
		}
		if last == seen {
			return
		}
		revisions = make(map[fact.WearerID]uint64, view.Len(Prefix))
		for key, e := range view.All(Prefix) {
			var w fact.WearerID
			if vault.ParseKey(w[:], key, Prefix) == nil { // a sum also changes when an older record disappears
				revisions[w] = e.Revision + view.Get(restrictionstore.Key(w)).Revision + view.Get(designstore.Key(w)).Revision +
					view.Get(invitationstore.KeyOf(view, w)).Revision
			}
		}
	})
	return revisions, last
}
