package emailstore

import (
	"context"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// stateKey is the key of a record without a kind, which is not encrypted, backed up or cleared.
const stateKey = "attendee-mail"

func decodeState(e vault.Entry) *vaultv1.AttendeeMailState {
	s := &vaultv1.AttendeeMailState{}
	if proto.Unmarshal(e.Value, s) != nil {
		s.Reset()
	}
	return s
}

// State returns the state of the attendees' mail from this gateway's copy of the vault.
func State(v *vault.Vault) *vaultv1.AttendeeMailState { return decodeState(v.Get(stateKey)) }

// IsPaused reports whether nobody has resumed the attendees' mail since a restore, so that a rehearsal mails nobody.
func IsPaused(v *vault.Vault) bool { return v.Epoch > max(State(v).GetEpoch(), 1) }

// InUse reports whether any wearer has ever given an address.
func InUse(v *vault.Vault) (used bool) {
	v.Read(func(view vault.View) { used = view.LastRevision(Prefix) > 0 })
	return used
}

// UpdateState changes the state of the mail. It may fail with [vault.ErrRetry].
func UpdateState(ctx context.Context, v *vault.Vault, change func(*vaultv1.AttendeeMailState)) error {
	revision, err := v.Modify(ctx, vault.AtOnce, stateKey, func(e vault.Entry) ([]byte, error) {
		s := decodeState(e)
		change(s)
		return proto.Marshal(s)
	})
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}
