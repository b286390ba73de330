package invitationstore

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// A deletion is one atomic batch, which removes the invitation and revokes its code. A join writes both records too, so only one of the
// two can win. The code keeps a [codestore.DeletionMark], because of which the person's next invitation gets another id.

// Delete removes invitations that nobody has begun to use, together with their guest records, badges and recognition hashes. Unlike after
// [Revoke], the same people can be invited again. It returns whether each invitation is now deleted. The ids must be distinct.
//
// Delete is idempotent. It may fail with [vault.ErrRetry], and some of the invitations may then be deleted. Call [vault.Vault.CatchUp]
// first.
func Delete(ctx context.Context, v *vault.Vault, ids []vault.InvitationID, o InviteOptions) ([]bool, error) {
	for batch := range slices.Chunk(ids, MaxInvitations) {
		listed := map[string]bool{}
		attempt := func() error { return deleteBatch(ctx, v, batch, o, listed) }
		if err := (vault.Retry{Attempts: 2 * vault.Tries, Immediate: 2}).Do(ctx, "invitations", attempt); err != nil {
			return nil, err
		}
	}
	deleted, gone := make([]bool, len(ids)), map[vault.InvitationID]bool{}
	for n, id := range ids {
		deleted[n] = IsDeleted(v, id)
		gone[id] = deleted[n]
	}
	// The codes that the invitations had earlier are left.
	return deleted, dropRecognition(ctx, v, func(id vault.InvitationID, hash uint64) bool { return gone[id] && hash != codestore.DeletionMark(id) })
}

// deleteBatch makes one attempt. listed has the keys of the codes that earlier attempts have put on the withdrawals list.
func deleteBatch(ctx context.Context, v *vault.Vault, ids []vault.InvitationID, o InviteOptions, listed map[string]bool) error {
	var removals []vault.Removal
	var writes []vault.Write
	var revoked []vault.Withdrawal
	for _, id := range ids {
		key := codestore.InvitationKey(id)
		e := v.Get(key)
		i, _, err := codestore.DecodeClaim(key, e.Value)
		if err != nil || i.Wearer != (fact.WearerID{}) { // a missing or removed record does not decode
			continue
		}
		code, err := readCode(v, i.CodeKey)
		if err != nil {
			return err
		}
		if code.Use != (codestore.Use{}) {
			continue
		}
		if code.Revision == 0 { // an interrupted import has not stored it
			code.record = invitationCode(id, o.Operator, o.Token, o.At).Message()
		}
		code.record.SetInvitation(id[:])
		code.record.SetRevoked(true)
		code.record.SetCancelled(false)
		code.record.SetRecognition([]uint64{codestore.DeletionMark(id)})
		value, err := proto.Marshal(code.record)
		if err != nil {
			return err
		}
		removals = append(removals, vault.Removal{Key: key, Revision: e.Revision})
		writes = append(writes, vault.Write{Key: code.key, Value: value, Revision: code.Revision})
		if !listed[code.key] {
			listed[code.key], revoked = true, append(revoked, codestore.Revocation(v, code.key, value, o.At))
		}
	}
	if len(removals) == 0 {
		return nil
	}
	if err := v.Withdraw(ctx, revoked...); err != nil {
		return err
	}
	return v.RemoveAtomically(ctx, removals, writes)
}

// IsDeleted reports whether [Delete] has removed the invitation.
func IsDeleted(v *vault.Vault, id vault.InvitationID) (deleted bool) {
	v.Read(func(view vault.View) { deleted = isDeleted(view, id) })
	return deleted
}

func isDeleted(view vault.View, id vault.InvitationID) bool {
	return slices.Contains(codestore.Recognised(view)[codestore.DeletionMark(id)], id) && view.Get(codestore.InvitationKey(id)).Gone
}

// applyListedDeletions removes the invitations that were deleted since the backup. A deletion is listed before it is stored, so a listed
// one may have lost to a join or a revocation. It is then ignored.
func applyListedDeletions(r *vault.Restoring, codes map[string]*codestore.Restored) {
	deleted, lost := map[vault.InvitationID]bool{}, map[vault.InvitationID]bool{}
	for _, w := range r.Since.Withdrawals {
		if w.Kind == vault.InvitationRevoked {
			lost[w.Invitation] = true
		}
	}
	for _, c := range codes {
		marked := codestore.MarksDeletion(c.Code, c.Record)
		deleted[c.Invitation] = deleted[c.Invitation] || marked
		lost[c.Invitation] = lost[c.Invitation] || c.Use != (codestore.Use{}) && (marked || !c.Void && !c.Revoked || r.Erased(joinedWith(c)))
	}
	for _, c := range codes {
		id := c.Invitation
		if !deleted[id] {
			continue
		}
		c.Record.SetRecognition(slices.DeleteFunc(c.Record.GetRecognition(), func(hash uint64) bool {
			return (hash == codestore.DeletionMark(id)) == lost[id]
		}))
		if !lost[id] {
			r.Remove(codestore.InvitationKey(id))
		}
	}
}

func joinedWith(c *codestore.Restored) (w fact.WearerID) {
	copy(w[:], c.Record.GetJoined())
	return w
}
