package codestore

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// InvitationPrefix is the prefix of the record keys of invitations.
const InvitationPrefix = "invitation."

// InvitationKey returns the record key under which the vault stores the invitation.
func InvitationKey(id vault.InvitationID) string { return InvitationPrefix + vault.Hex(id) }

// Claim is the unencrypted part of an invitation. It identifies the current join code and the wearer who joined with the invitation.
//
// Joining, reissuing the code and revoking the invitation all write the invitation's record. If they race, the order of those writes
// decides which one wins. A join code is invalid if its invitation was removed or has another code now.
type Claim struct {
	// ID identifies the invitation.
	ID vault.InvitationID
	// Made is when the invitation was created.
	Made fact.UnixMilli
	// CodeKey is the record key of the invitation's current join code.
	CodeKey string
	// Wearer is the wearer who claimed the invitation by spending its join code, or zero if nobody has. This field is written before the
	// wearer's pin is paired, so the wearer may not appear in the log.
	Wearer fact.WearerID
	// Claimed is when the wearer last tried to join with the invitation, or 0 if it is unclaimed.
	Claimed fact.UnixMilli
}

// DecodeClaim parses the unencrypted part of an invitation's record. It also returns the whole protobuf message, which the caller can
// update with [Claim.StoreIn].
func DecodeClaim(key string, value []byte) (c Claim, r *vaultv1.Card, err error) {
	if r, err = vault.DecodeEncrypted(value); err != nil {
		return c, nil, err
	}
	state := r.GetInvitation()
	var hash [16]byte
	err = errors.Join(
		vault.ParseKey(c.ID[:], key, InvitationPrefix), vault.CopyField(hash[:], state.GetCode(), "code"),
		vault.CopyOptionalField(c.Wearer[:], state.GetWearer(), "wearer"),
	)
	c.Made, c.Claimed, c.CodeKey = fact.UnixMilli(state.GetMade()), fact.UnixMilli(state.GetClaimed()), Prefix+vault.Hex(hash)
	return c, r, err
}

// ClaimOf returns the unencrypted part of an invitation from the view. It fails if the invitation is missing, removed or corrupt.
func ClaimOf(view vault.View, id vault.InvitationID) (Claim, error) {
	key := InvitationKey(id)
	c, _, err := DecodeClaim(key, view.Get(key).Value)
	return c, err
}

// StoreIn copies c into the unencrypted fields of r, which is the protobuf message of an invitation's record. It does not write to the
// vault.
func (c Claim) StoreIn(r *vaultv1.Card) {
	if !r.HasInvitation() {
		r.SetInvitation(&vaultv1.Invitation{})
	}
	state := r.GetInvitation()
	state.SetCode(Hash(c.CodeKey))
	state.SetMade(int64(c.Made))
	state.SetClaimed(int64(c.Claimed))
	state.SetWearer(nil)
	if c.Wearer != (fact.WearerID{}) {
		state.SetWearer(c.Wearer[:])
	}
}

// UpdateClaim changes the unencrypted part of an invitation. It calls the update function to modify the stored [Claim], writes the result,
// and returns once the write is visible on this gateway. After a write conflict it calls the function again. It returns any error from that
// function or from [vault.Vault.Update].
func UpdateClaim(ctx context.Context, v *vault.Vault, id vault.InvitationID, update func(*Claim) error) error {
	key := InvitationKey(id)
	revision, err := v.Update(ctx, key, func(value []byte) ([]byte, error) {
		c, r, err := DecodeClaim(key, value)
		if err == nil {
			err = update(&c)
		}
		if err != nil {
			return nil, err
		}
		c.StoreIn(r)
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

// checkInvitation returns ErrEnded if the code belongs to an invitation that was removed or has another code now.
func checkInvitation(ctx context.Context, v *vault.Vault, codeKey string, c Code) error {
	if c.Invitation == (vault.InvitationID{}) {
		return nil
	}
	key := InvitationKey(c.Invitation)
	e, err := v.Fetch(ctx, key)
	switch {
	case err != nil:
		return err
	case e.Revision == 0:
		return fmt.Errorf("%w: %s", vault.ErrNotThere, key)
	case !e.Gone:
		if i, _, err := DecodeClaim(key, e.Value); err != nil || i.CodeKey == codeKey {
			return err
		}
	}
	return fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
}

// claimInvitation links the invitation of a code that has just been spent to the new wearer.
func claimInvitation(ctx context.Context, v *vault.Vault, codeKey string, c Code, at fact.UnixMilli) error {
	if c.Invitation == (vault.InvitationID{}) {
		return nil
	}
	return UpdateClaim(ctx, v, c.Invitation, func(i *Claim) error {
		if i.CodeKey != codeKey {
			return vault.ErrEnded
		}
		i.Wearer, i.Claimed = c.Joined, at
		return nil
	})
}
