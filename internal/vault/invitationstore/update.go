package invitationstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A join first spends the code and then claims the invitation. An update races with it on the same two records:
//
//   - Cancelling writes the code, so either the join or the cancellation wins, and a refused code is not spent.
//   - New details and a new code are one write of the invitation, so they apply together or not at all.
//
// A change that needs both cancels first and reinstates last. Nobody can then join between its writes.

// InvitationUpdate describes the changes that [Update] makes to one invitation. Fields with zero values change nothing.
type InvitationUpdate struct {
	// ID identifies the invitation to change.
	ID vault.InvitationID
	// SetDetails makes the update replace the attendee's stored details with Details.
	SetDetails bool
	// Details holds the attendee's new encoded details. It is ignored unless SetDetails is true.
	Details []byte
	// Traces holds hashes of parts of the new details, such as the ticket reference together with the name. A later import uses them to
	// recognise the attendee. See [Recogniser.RemovedByTrace].
	Traces []string
	// StopMoving clears [codestore.Code.Movable] on the current join code, so that the code cannot move the account to another browser. Set
	// it if someone other than the attendee may have received the code.
	StopMoving bool
	// Identity, if not empty, is a further text that identifies the attendee in attendee lists (see [NewInvitation.Identity]). Later
	// imports find the invitation by this text as well as by the original one.
	Identity string

	// Cancel cancels the invitation, so that its join code cannot be spent. Reinstate undoes a cancellation.
	Cancel, Reinstate bool
	// Code is the text of the invitation's current join code. It is required if Cancel or NewCode is set.
	Code string
	// CodeKey is the record key of the current join code. A caller that may change any invitation can set it instead of Code.
	CodeKey string
	// NewCode is the text of a join code that replaces the current one.
	NewCode string
	// Movable lets the attendee also use NewCode to move their new account to another browser.
	Movable bool
}

// UpdateOutcome is what [Update] did with one invitation.
type UpdateOutcome int

// The outcomes of [Update].
const (
	// UpdateApplied means that the invitation now has the requested changes.
	UpdateApplied UpdateOutcome = iota + 1
	// UpdateJoined means that the update was refused because the attendee has already used the invitation to join.
	UpdateJoined
	// UpdateOtherCode means that the update was refused because InvitationUpdate.Code is not the invitation's current join code.
	UpdateOtherCode
	// UpdateRemoved means that the update was refused because the invitation was revoked or its wearer was erased.
	UpdateRemoved
	// UpdateUnknown means that the invitation does not exist. A cancellation also gets this outcome if the invitation's join code is
	// missing because an import was interrupted.
	UpdateUnknown
)

// Update applies a batch of changes to invitations, and returns one outcome for each update, in order. No two updates in the batch may have
// the same ID or the same NewCode. Only unclaimed invitations can be changed, with one exception: [InvitationUpdate.Identity] is stored
// even if the invitation is claimed or removed.
//
// Update is idempotent. Like [Invite], it repeatedly compares the batch with the vault until nothing is left to write. It fails with
// [vault.ErrOther] if a new code is already in use, and with [vault.ErrEnded] once [vault.Vault.Clear] has run. It may also fail with
// [vault.ErrRetry].
func Update(ctx context.Context, v *vault.Vault, batch []InvitationUpdate, o InviteOptions) ([]UpdateOutcome, error) {
	recogniser, err := NewRecogniser(ctx, v)
	if err != nil {
		return nil, err
	}
	outcomes := make([]UpdateOutcome, len(batch))
	p := updatePlan{Recogniser: recogniser, InviteOptions: o, listed: map[string]bool{}}
	err = vault.Retry{Attempts: 2 * vault.Tries, Immediate: 2 * vault.Tries}.Do(ctx, "invitations", func() (err error) {
		p.updates, p.revoked = nil, nil
		for n, one := range batch {
			if outcomes[n], err = p.add(one, outcomes[n] == UpdateApplied); err != nil {
				return fmt.Errorf("vault: invitation %d: %w", n, err)
			}
		}
		if len(p.updates) == 0 {
			return nil
		}
		return vault.Again(p.write(ctx))
	})
	return outcomes, err
}

// updatePlan collects the writes of one round.
type updatePlan struct {
	Recogniser
	InviteOptions
	updates []vault.Write
	revoked []vault.Withdrawal
	listed  map[string]bool // the keys of the codes that any round has revoked
}

func (p *updatePlan) write(ctx context.Context) error {
	if len(p.revoked) > 0 {
		if err := p.v.Withdraw(ctx, p.revoked...); err != nil {
			return err
		}
	}
	return p.v.PutAllAndAwait(ctx, p.updates)
}

func (p *updatePlan) put(key string, record proto.Message, revision uint64) error {
	value, err := proto.Marshal(record)
	p.updates = append(p.updates, vault.Write{Key: key, Value: value, Revision: revision})
	return err
}

// add plans the next writes for one invitation. begun is true if an earlier round found the invitation unclaimed.
func (p *updatePlan) add(one InvitationUpdate, begun bool) (UpdateOutcome, error) {
	given, _ := codestore.Key(one.Code) // empty if there is no code
	given = cmp.Or(given, one.CodeKey)
	next, _ := codestore.Key(one.NewCode)
	i, err := decrypt(p.v, codestore.InvitationKey(one.ID))
	switch {
	case errors.Is(err, vault.ErrNone):
		return UpdateUnknown, nil
	case errors.Is(err, vault.ErrEnded):
		return UpdateRemoved, p.recordIdentity(one, given)
	case err != nil:
		return 0, err
	}
	code, err := readCode(p.v, i.CodeKey)
	if err != nil {
		return 0, err
	}
	replace := next != "" && next != i.CodeKey
	rewrite := replace || one.SetDetails && !bytes.Equal(one.Details, i.Details)
	switch joined := i.Wearer != (fact.WearerID{}) || code.Use != (codestore.Use{}); {
	case joined && !rewrite && !one.Cancel && (begun || next != ""): // the join came after the change
		return UpdateApplied, p.recordIdentity(one, i.CodeKey)
	case joined && rewrite && !replace && !one.Cancel && given == i.CodeKey && len(i.Details) == 0 && len(code.record.GetReplaces()) > 0:
		// A restore has dropped the details; see applyListedReplacements.
		return UpdateApplied, cmp.Or(p.updateCode(code, p.traceHashes(one.Traces), code.Cancelled), p.rewrite(i, one))
	case joined:
		return UpdateJoined, p.recordIdentity(one, i.CodeKey)
	case (given != "" || replace || one.Cancel) && i.CodeKey != given && i.CodeKey != next:
		return UpdateOtherCode, nil
	case code.Revision == 0 && one.Cancel: // an interrupted import has not stored the code
		return UpdateUnknown, nil
	}

	cancelled := one.Cancel || code.Cancelled && !one.Reinstate
	hashes := append(p.traceHashes(one.Traces), p.identityHashes(one)...)
	if one.StopMoving && code.Movable {
		code.record.SetMovable(false)
	}
	if err := p.updateCode(code, hashes, cancelled || code.Cancelled && rewrite); err != nil || !rewrite || cancelled && !code.Cancelled {
		return UpdateApplied, err
	}
	if replace {
		fresh := invitationCode(i.ID, p.Operator, p.Token, p.At).Message()
		fresh.SetSingle(code.Single) // a desk must not turn a reissued code into one that survives its denial
		fresh.SetMovable(one.Movable)
		fresh.SetCancelled(cancelled)
		codestore.AddRecognition(fresh, hashes)
		if err := p.replaceCode(code, next, fresh); err != nil {
			return 0, err
		}
		i.CodeKey = next
	}
	return UpdateApplied, p.rewrite(i, one)
}

// identityHashes returns the hash of the change's identity, unless that already identifies an invitation.
func (p *updatePlan) identityHashes(one InvitationUpdate) []uint64 {
	if id, found := p.ByIdentity(one.Identity); !found && one.Identity != "" {
		return []uint64{shortHash(id)}
	}
	return nil
}

// recordIdentity adds only the identity to one of the invitation's codes.
func (p *updatePlan) recordIdentity(one InvitationUpdate, key string) error {
	code, err := readCode(p.v, key)
	if err != nil || code.Invitation != one.ID {
		return nil //nolint:nilerr // another code cannot hold this invitation's identity
	}
	return p.updateCode(code, p.identityHashes(one), code.Cancelled)
}

// updateCode plans a write if the code changes.
func (p *updatePlan) updateCode(code storedCode, hashes []uint64, cancelled bool) error {
	if code.Revision == 0 ||
		!codestore.AddRecognition(code.record, hashes) && cancelled == code.Cancelled && code.record.GetMovable() == code.Movable {
		return nil
	}
	code.record.SetCancelled(cancelled)
	return p.put(code.key, code.record, code.Revision)
}

// replaceCode plans a new code, which is void until the invitation names it, and the withdrawal of the old one.
func (p *updatePlan) replaceCode(old storedCode, key string, fresh *vaultv1.Code) error {
	stored, err := readCode(p.v, key)
	if err != nil {
		return err
	}
	// Only an interrupted attempt at this replacement may have stored the code. Any other may be a link that was withdrawn.
	if stored.Revision != 0 && (stored.Revoked || !bytes.Equal(stored.record.GetReplaces(), codestore.Hash(old.key))) {
		return fmt.Errorf("code: %w", vault.ErrOther)
	}
	if old.Revision != 0 && !p.listed[old.key] {
		old.record.SetReplacement(codestore.Hash(key))
		record, err := proto.Marshal(old.record)
		if err != nil {
			return err
		}
		p.listed[old.key] = true
		p.revoked = append(p.revoked, codestore.Revocation(p.v, old.key, record, p.At))
	}
	if stored.Revision != 0 {
		return nil
	}
	fresh.SetReplaces(codestore.Hash(old.key))
	return p.put(key, fresh, 0)
}

// rewrite plans the write of the invitation. It names the revision that was read, so it loses to a claim and to a key rotation.
func (p *updatePlan) rewrite(i Invitation, one InvitationUpdate) error {
	key := codestore.InvitationKey(i.ID)
	r, err := vault.DecodeEncrypted(p.v.Get(key).Value)
	if err != nil {
		return err
	}
	if one.SetDetails {
		if err := p.v.Encrypt(key, r, one.Details); err != nil {
			return err
		}
	}
	i.StoreIn(r)
	return p.put(key, r, i.revision)
}
