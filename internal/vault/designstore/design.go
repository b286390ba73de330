// Package designstore stores the design of each wearer's enamel pin in the vault. Each is an encrypted record named "design.<wearer>". The
// design is separate from the card, so that setting the card cannot clear it.
package designstore

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of designs.
const Prefix = "design."

// Changed means that a wearer's design was set or removed.
const Changed vault.ChangeKind = "design"

// maxDesign limits the content of a design, in bytes.
const maxDesign = 1 << 10

// Kind describes the records of enamel pin designs to the vault. Each design is encrypted and belongs to one wearer.
var Kind = &vault.Kind{
	Name:   "designs",
	Prefix: Prefix,
	Owner:  vault.WearerInKey(Prefix),
	Bind: func(key string) (vault.Binding, error) {
		b, _ := vault.BindKey(key) // never fails
		err := vault.ParseKey(b.Wearer[:], key, Prefix)
		return b, err
	},
	Changes: vault.Reports(Changed),
	Restore: vault.RestoreRules{
		KnownWearer: true,
		Counters:    func(r *vault.Restored) (restored, lost *int) { return &r.Designs, &r.DesignsLost },
	},
}

// Key returns the record key under which the vault stores the wearer's design.
func Key(w fact.WearerID) string { return Prefix + vault.Hex(w) }

// Get returns the wearer's design, or nil if they have none or were erased. It does no I/O. Call [vault.Vault.Ready] first. It may fail
// with [vault.ErrRetry].
func Get(v *vault.Vault, w fact.WearerID) ([]byte, error) {
	design, err := v.Decrypt(Key(w))
	if errors.Is(err, vault.ErrEnded) {
		return nil, nil
	}
	return design.Content, err
}

// Set replaces the wearer's design with content, which may be at most 1 KiB. It returns once the write is visible on this gateway. The last
// write wins. Set fails with [vault.ErrEnded] if the wearer was erased, and may fail with [vault.ErrRetry].
func Set(ctx context.Context, v *vault.Vault, w fact.WearerID, content []byte) error {
	if len(content) > maxDesign {
		return fmt.Errorf("vault: design: %d bytes: want at most %d", len(content), maxDesign)
	}
	_, err := v.PutEncrypted(ctx, vault.EncryptedWrite{Key: Key(w), Content: content, Overwrite: true})
	return err
}

// PrintOnBadge reports whether the wearer has chosen to have their pin printed on their badge. It does no I/O. Call [vault.Vault.Ready]
// first.
func PrintOnBadge(v *vault.Vault, w fact.WearerID) bool {
	r, err := vault.DecodeEncrypted(v.Get(Key(w)).Value)
	return err == nil && r.GetPrintOnBadge() && !v.Roster.Erased(w)
}

// SetPrintOnBadge stores the choice that [PrintOnBadge] reports. The choice is an unencrypted field of the design's record, which [Set]
// preserves. SetPrintOnBadge does not change the design, and fails like Set.
func SetPrintOnBadge(ctx context.Context, v *vault.Vault, w fact.WearerID, wanted bool) error {
	return vault.AtOnce.Do(ctx, Key(w), func() error {
		if err := v.CatchUp(ctx); err != nil || PrintOnBadge(v, w) == wanted {
			return err
		}
		design, err := v.Decrypt(Key(w)) // a corrupt design is dropped
		if errors.Is(err, vault.ErrRetry) || errors.Is(err, vault.ErrEnded) {
			return err
		}
		// A concurrent write of the same design also counts as success, so the next attempt reads the choice again.
		_, err = v.PutEncrypted(ctx, vault.EncryptedWrite{
			Key: Key(w), Content: design.Content, Replaces: design.Version, SetPlain: func(r *vaultv1.Card) { r.SetPrintOnBadge(wanted) },
		})
		return vault.Again(err)
	})
}
