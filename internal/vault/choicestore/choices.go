// Package choicestore stores which trading pin each wearer wears, and which ones they have marked as for trade. Both choices are in an
// encrypted record named "choices.<wearer>".
package choicestore

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const prefix = "choices."

// Changed means that a wearer's choices were set or removed.
const Changed vault.ChangeKind = "choices"

// Kind describes the records to the vault. Backups omit them, so a restore cannot show a pin that was taken off. Releases without this
// kind can therefore still restore the backups.
var Kind = &vault.Kind{
	Name:    "choices of trading pins",
	Prefix:  prefix,
	Owner:   vault.WearerInKey(prefix),
	Bind:    vault.BindKey,
	Changes: vault.Reports(Changed),
	Backup:  vault.BackupRules{Skip: true},
}

func key(w fact.WearerID) string { return prefix + vault.Hex(w) }

// Revision returns a number that changes with every record. It is 0 until someone has made a choice.
func Revision(v *vault.Vault) (revision uint64) {
	v.Read(func(view vault.View) { revision = view.LastRevision(prefix) })
	return revision
}

// Wearers returns everyone who has a record, in no particular order.
func Wearers(v *vault.Vault) (wearers []fact.WearerID) {
	v.Read(func(view vault.View) {
		for key := range view.All(prefix) {
			wearers = append(wearers, Kind.Owner(key, nil).Wearer)
		}
	})
	return wearers
}

// Get returns the wearer's choices, or nil if they have none or the record is corrupt. It does no I/O. Call [vault.Vault.Ready] first. It
// fails only with [vault.ErrRetry].
func Get(v *vault.Vault, w fact.WearerID) (*vaultv1.CopyChoices, error) {
	choices, _, err := read(v, w)
	return choices, err
}

func read(v *vault.Vault, w fact.WearerID) (choices *vaultv1.CopyChoices, version uint64, err error) {
	stored, err := v.Decrypt(key(w))
	if errors.Is(err, vault.ErrRetry) {
		return nil, 0, err
	}
	if len(stored.Content) > 0 {
		if decoded := (&vaultv1.CopyChoices{}); proto.Unmarshal(stored.Content, decoded) == nil {
			choices = decoded
		}
	}
	return choices, stored.Version, nil
}

// Update passes the wearer's latest choices to change, and stores them if it reports a change. After a concurrent write, it calls change
// again. Update fails with the error of change, or like [vault.Vault.PutEncrypted].
func Update(ctx context.Context, v *vault.Vault, w fact.WearerID, change func(*vaultv1.CopyChoices) (changed bool, err error)) error {
	return vault.AtOnce.Do(ctx, key(w), func() error {
		if err := v.Refresh(ctx, key(w)); err != nil {
			return err
		}
		choices, version, err := read(v, w)
		if err != nil {
			return err
		}
		if choices == nil {
			choices = &vaultv1.CopyChoices{}
		}
		if changed, err := change(choices); err != nil || !changed {
			return err
		}
		content, err := proto.Marshal(choices)
		if err != nil {
			return err
		}
		if _, err = v.PutEncrypted(ctx, vault.EncryptedWrite{Key: key(w), Content: content, Replaces: version}); err != nil {
			return vault.Again(err)
		}
		return nil
	})
}
