// Package designstore stores the design of each wearer's enamel pin in the vault, as the encrypted record design.<wearer>. The design is
// separate from the card, so that setting the card cannot clear it.
package designstore

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

// Prefix starts the key of a design.
const Prefix = "design."

// Changed means that a wearer's design was set or removed.
const Changed vault.ChangeKind = "design"

// maxDesign limits the content of a design, in bytes.
const maxDesign = 1 << 10

// Kind registers designs with the vault.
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

// Key returns the key of the wearer's design.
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

// Set replaces the wearer's design, and returns once this gateway's reads include it. The content may be at most 1 KiB. The last write
// wins. Set fails with [vault.ErrEnded] if the wearer was erased, or with [vault.ErrRetry].
func Set(ctx context.Context, v *vault.Vault, w fact.WearerID, content []byte) error {
	if len(content) > maxDesign {
		return fmt.Errorf("vault: design: %d bytes: want at most %d", len(content), maxDesign)
	}
	_, err := v.PutEncrypted(ctx, vault.EncryptedWrite{Key: Key(w), Content: content, Overwrite: true})
	return err
}
