package announcementstore

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Move changes the time of a scheduled announcement. It does nothing if either time has passed, or if the announcement is withdrawn or
// has another time. Move is idempotent, and may fail with [vault.ErrRetry].
func Move(ctx context.Context, v *vault.Vault, id string, from, to, now fact.UnixMilli) error {
	if min(from, to) <= now {
		return nil
	}
	stored, err := v.Decrypt(Prefix + id)
	if errors.Is(err, vault.ErrRetry) {
		return err
	}
	r := &vaultv1.Announcement{}
	if readable := err == nil && proto.Unmarshal(stored.Content, r) == nil; !readable {
		return nil
	}
	w := vault.EncryptedWrite{Key: Prefix + id, Replaces: stored.Version}
	switch fact.UnixMilli(r.GetDue()) {
	case from:
		r.SetDue(int64(to))
	case to: // a repeated write waits until a key rotation cannot lose the record
		w.Replaces--
	default:
		return nil
	}
	if w.Content, err = proto.Marshal(r); err != nil {
		return err
	}
	if _, err := v.PutEncrypted(ctx, w); !errors.Is(err, vault.ErrEnded) {
		return err
	}
	return nil
}
