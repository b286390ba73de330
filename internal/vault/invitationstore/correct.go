package invitationstore

import (
	"context"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// Correct changes the details of an invitation, even if it is claimed. Its code, claim and badges stay. The function change gets the stored
// details, and runs again after a conflicting write. Correct fails like [Get]. Call [vault.Vault.CatchUp] first.
func Correct(ctx context.Context, v *vault.Vault, id vault.InvitationID, change func(details []byte) ([]byte, error)) error {
	if _, err := Get(v, id); err != nil { // an update would create a missing record
		return err
	}
	return v.UpdateEncrypted(ctx, []string{codestore.InvitationKey(id)}, func(_ int, details []byte) ([]byte, error) { return change(details) })
}
