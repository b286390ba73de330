// Package settingstore stores the settings that organisers save on the board, such as the logo. They are not encrypted, and they outlive
// the event. A value that does not fit into one record is stored in chunks.
package settingstore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const prefix = "setting."

// Kind describes the settings to the vault.
var Kind = &vault.Kind{Name: "settings", Prefix: prefix, Restore: vault.RestoreRules{Revise: reviseSigns}, Clear: vault.ClearRules{Keep: true}}

// MaxTotal limits the bytes of all values together, because every gateway holds the whole vault in memory.
const MaxTotal = 32 << 20

// alwaysFits is the size in bytes up to which a value is exempt from MaxTotal, so that pictures cannot crowd out the record of the finish.
const alwaysFits = 48

// The reasons why a setting was not stored.
var (
	ErrStale = errors.New("someone else has changed the setting")
	ErrFull  = fmt.Errorf("the saved settings and pictures would exceed %d MiB: remove some pictures", MaxTotal>>20)
)

// Setting is one named item.
type Setting struct {
	Name    string
	Version uint64 // 0 if the item was never saved
	Saved   bool   // false if the item was never saved, or was reset
	Value   []byte
	By      string // the operator's name
	At      fact.UnixMilli
}

func key(name string) string {
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s%x", prefix, sum[:16])
}

func decode(view vault.View, value []byte) (Setting, *vaultv1.Setting, error) {
	r := &vaultv1.Setting{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Setting{}, nil, fmt.Errorf("decode a setting: %w", err)
	}
	s := Setting{
		Name: r.GetName(), Version: r.GetVersion(), Saved: r.GetVersion() > 0 && !r.GetWasReset(), Value: r.GetValue(),
		By: r.GetOperator(), At: fact.UnixMilli(r.GetSaved()),
	}
	for _, chunk := range r.GetChunks() {
		e := view.Get(chunk)
		if !e.Exists() { // the caller sees the item as reset, and can save it again
			s.Saved, s.Value = false, nil
			break
		}
		s.Value = append(s.Value, e.Value...)
	}
	return s, r, nil
}

// Get returns a setting from this gateway's copy of the vault.
func Get(v *vault.Vault, name string) (s Setting, err error) {
	v.Read(func(view vault.View) { s, _, err = decode(view, view.Get(key(name)).Value) })
	s.Name = name
	return s, err
}

// All returns every setting that was ever saved, ordered by name. It copies all values, so call it only when [Revision] has changed.
func All(v *vault.Vault) (all []Setting, err error) {
	v.Read(func(view vault.View) {
		for _, e := range view.All(prefix) {
			var s Setting
			if s, _, err = decode(view, e.Value); err != nil {
				return
			}
			all = append(all, s)
		}
	})
	slices.SortFunc(all, func(a, b Setting) int { return strings.Compare(a.Name, b.Name) })
	return all, err
}

// Revision returns a number that changes whenever a setting does. That includes the arrival of a chunk after its setting, as in a restore.
func Revision(v *vault.Vault) (revision uint64) {
	v.Read(func(view vault.View) { revision = max(view.LastRevision(prefix), view.LastRevision(chunkPrefix)) })
	return revision
}

// Put saves or resets a setting, and returns it with its new version once it is visible on this gateway. s.Version is the version to
// replace. If the setting has another version, Put returns the stored setting and ErrStale, unless that has the same value. Put is
// therefore idempotent. It may also fail with ErrFull or [vault.ErrRetry].
func Put(ctx context.Context, v *vault.Vault, s Setting) (Setting, error) {
	if !s.Saved {
		s.Value = nil
	}
	if err := v.CatchUp(ctx); err != nil {
		return Setting{}, err
	}
	var (
		stored Setting
		record *vaultv1.Setting
		e      vault.Entry
		total  int
		err    error
	)
	v.Read(func(view vault.View) {
		e, total = view.Get(key(s.Name)), size(view)
		stored, record, err = decode(view, e.Value)
	})
	stored.Name = s.Name
	switch {
	case err != nil, stored.Saved == s.Saved && bytes.Equal(stored.Value, s.Value):
		return stored, err
	case stored.Version != s.Version:
		return stored, ErrStale
	case len(s.Value) > max(len(stored.Value), alwaysFits) && total-len(stored.Value)+len(s.Value) > MaxTotal:
		return stored, ErrFull
	}
	s.Version++
	if err := write(ctx, v, s, e.Revision); errors.Is(err, vault.ErrConflict) {
		s.Version--
		return Put(ctx, v, s) // the versions now differ, so this ends
	} else if err != nil {
		return Setting{}, err
	}
	removeUnused(ctx, v, record.GetChunks(), s.At)
	return s, nil
}

func write(ctx context.Context, v *vault.Vault, s Setting, revision uint64) (err error) {
	r := vaultv1.Setting_builder{Name: s.Name, Version: s.Version, WasReset: !s.Saved, Value: s.Value, Operator: s.By, Saved: int64(s.At)}
	if len(s.Value) > chunkSize {
		if r.Chunks, err = putChunks(ctx, v, s.Value, s.At); err != nil {
			return err
		}
		r.Value = nil
	}
	value, err := proto.Marshal(r.Build())
	if err != nil {
		return err
	}
	if revision, err = v.Put(ctx, key(s.Name), value, revision); errors.Is(err, vault.ErrConflict) {
		removeUnused(ctx, v, r.Chunks, s.At)
	}
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

func size(view vault.View) (total int) {
	for _, kind := range []string{prefix, chunkPrefix} {
		for _, e := range view.All(kind) {
			total += len(e.Value)
		}
	}
	return total
}
