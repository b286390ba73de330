package invitationstore

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// Recognition is what [Update] adds to an invitation, so that later imports recognise it. See [InvitationUpdate].
type Recognition struct{ Identities, Traces []string }

// Forget stops imports from recognising invitations by some identities and traces. It is idempotent, and fails like [NewRecogniser].
func Forget(ctx context.Context, v *vault.Vault, all map[vault.InvitationID]Recognition) error {
	if len(all) == 0 {
		return nil
	}
	r, err := NewRecogniser(ctx, v)
	if err != nil {
		return err
	}
	hashes := map[vault.InvitationID][]uint64{}
	for id, one := range all {
		hashes[id] = r.traceHashes(one.Traces)
		for _, identity := range one.Identities {
			hashes[id] = append(hashes[id], shortHash(r.idOf(identity)))
		}
	}
	return dropRecognition(ctx, v, func(id vault.InvitationID, hash uint64) bool { return slices.Contains(hashes[id], hash) })
}

// dropRecognition deletes the matching hashes from all codes, including replaced ones.
func dropRecognition(ctx context.Context, v *vault.Vault, matches func(vault.InvitationID, uint64) bool) error {
	return vault.AtOnce.Do(ctx, "codes", func() error {
		var writes []vault.Write
		for key, e := range v.All(codestore.Prefix) {
			c, r, err := codestore.Decode(e.Value)
			if err != nil {
				continue
			}
			had := r.GetRecognition()
			if r.SetRecognition(slices.DeleteFunc(had, func(hash uint64) bool { return matches(c.Invitation, hash) })); len(r.GetRecognition()) == len(had) {
				continue
			}
			value, err := proto.Marshal(r)
			if err != nil {
				return err
			}
			writes = append(writes, vault.Write{Key: key, Value: value, Revision: e.Revision})
		}
		for batch := range slices.Chunk(writes, 2*MaxInvitations) {
			if err := v.PutAllAndAwait(ctx, batch); err != nil {
				return err
			}
		}
		if len(writes) == 0 {
			return nil
		}
		return vault.ErrConflict // a write may have been skipped
	})
}
