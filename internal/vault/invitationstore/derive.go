package invitationstore

import (
	"crypto/hmac"
	"crypto/sha256"

	"pinfold/internal/vault"
)

// DeriveKey returns a secret key for one purpose, which is nil before the first invitation. The key survives a restore together with the
// invitations. DeriveKey does no I/O, and fails as [vault.Vault.Decrypt] does.
func DeriveKey(v *vault.Vault, purpose string) ([]byte, error) {
	stored, err := v.Decrypt(secretKey)
	if err != nil || len(stored.Content) == 0 {
		return nil, err
	}
	mac := hmac.New(sha256.New, stored.Content)
	mac.Write([]byte("\xfe" + purpose)) // no identity or trace starts with this byte
	return mac.Sum(nil), nil
}
