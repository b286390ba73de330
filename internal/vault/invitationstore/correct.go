package invitationstore

import (
	"context"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// Correct changes the details of an invitation, even if it is claimed. Its code, claim and badges stay. The function change gets the stored
// details, and runs again after a conflicting write. traces are those of the new details, as in [InvitationUpdate]. Correct fails like [Get].
func Correct(ctx context.Context, v *vault.Vault, id vault.InvitationID, traces []string, change func(details []byte) ([]byte, error)) error {
	recogniser, err := NewRecogniser(ctx, v)
	if err != nil {
		return err
	}
	if _, err := Get(v, id); err != nil { // an update would create a missing record
		return err
	}
	keys := []string{codestore.InvitationKey(id)}
	if err := v.UpdateEncrypted(ctx, keys, func(_ int, details []byte) ([]byte, error) { return change(details) }); err != nil {
		return err
	}
	return vault.AtOnce.Do(ctx, "code", func() error {
		i, err := Get(v, id)
		if err != nil {
			return err
		}
		code, err := readCode(v, i.CodeKey)
		if err != nil {
			return err
		}
		p := updatePlan{Recogniser: recogniser}
		if err := p.updateCode(code, p.traceHashes(traces), code.Cancelled); err != nil || len(p.updates) == 0 {
			return err
		}
		return vault.Again(p.write(ctx))
	})
}
