// Package smtpstore stores the SMTP settings that an organiser has saved. They include a password, so they are encrypted, and finishing
// the event destroys them.
package smtpstore

import (
	"context"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const key = "smtp"

// Kind describes the single record to the vault.
var Kind = &vault.Kind{Name: "SMTP settings", Prefix: key, Bind: vault.BindKey}

// Get returns the settings, which are empty if none were ever saved. It may fail with [vault.ErrRetry], and fails with [vault.ErrEnded]
// if finishing the event has destroyed them.
func Get(v *vault.Vault) (*vaultv1.SMTPSettings, error) {
	s := &vaultv1.SMTPSettings{}
	stored, err := v.Decrypt(key)
	if err != nil {
		return s, err
	}
	return s, proto.Unmarshal(stored.Content, s)
}

// Update changes the settings, as [vault.Vault.UpdateEncrypted] does. It returns any error from the function change.
func Update(ctx context.Context, v *vault.Vault, change func(*vaultv1.SMTPSettings) error) error {
	return v.UpdateEncrypted(ctx, []string{key}, func(_ int, content []byte) ([]byte, error) {
		s := &vaultv1.SMTPSettings{}
		if err := proto.Unmarshal(content, s); err != nil {
			return nil, vault.Unreadable(err)
		}
		if err := change(s); err != nil {
			return nil, err
		}
		return proto.Marshal(s)
	})
}
