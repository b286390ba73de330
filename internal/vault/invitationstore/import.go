package invitationstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// MaxInvitations is the largest number of invitations that a caller may pass to [Invite]. That many invitations and their join codes fit in
// one batch write.
const MaxInvitations = 200

// invitationCodeLife outlasts any event. The gateway refuses an invitation once the Games have closed.
const invitationCodeLife = 3650 * 24 * time.Hour

// NewInvitation describes an invitation for [Invite] to store.
type NewInvitation struct {
	// Identity is a text that identifies the attendee in an attendee list. Every import must use the same text for the same attendee,
	// because the invitation's id is an HMAC of the text.
	Identity string
	// Details holds the attendee's encoded details, such as their name. They are stored encrypted.
	Details []byte
	// Traces holds hashes of parts of the attendee's details, such as the ticket reference together with the name. They let a later import
	// recognise the attendee even after the invitation is removed. See [Recogniser.RemovedByTrace].
	Traces []string
	// Code is the text of the invitation's join code, which the caller chooses. It may be empty in a dry run.
	Code string
	// Movable lets the attendee also use the join code to move their new account to another browser. Set it only if the printed invitation
	// tells the attendee about that use.
	Movable bool
}

// InviteOutcome is what [Invite] did with one invitation.
type InviteOutcome int

// The outcomes of [Invite]. The join code that the caller passed is valid only if the outcome is InviteCreated or InviteUnchanged.
const (
	// InviteCreated means that Invite stored the invitation, or would have stored it in a dry run.
	InviteCreated InviteOutcome = iota + 1
	// InviteUnchanged means that the invitation already exists with the same join code.
	InviteUnchanged
	// InviteOtherCode means that the invitation already exists, but the join code that the caller passed is not valid for it. Either the
	// invitation has a different code, or the code was revoked.
	InviteOtherCode
	// InviteRemoved means that the invitation was revoked or its wearer was erased, so it cannot be created again. It may also mean that
	// the join code belongs to a deleted invitation.
	InviteRemoved
)

// InviteResult holds the id of one invitation that was passed to [Invite], and says whether Invite stored it.
type InviteResult struct {
	// ID identifies the invitation. It is zero if Outcome is InviteRemoved.
	ID vault.InvitationID
	// Outcome is what Invite did with the invitation.
	Outcome InviteOutcome
}

// InviteOptions holds the settings that apply to all invitations in one call of [Invite] or [Update].
type InviteOptions struct {
	// Operator is the name of the desk that issues the new join codes.
	Operator string
	// Token identifies the operator token that issues the new join codes.
	Token codestore.DeskToken
	// At is the current time, which is recorded in new invitations, codes and withdrawals.
	At fact.UnixMilli
	// DryRun makes Invite return its results without storing anything. Update ignores it.
	DryRun bool
}

func invitationCode(id vault.InvitationID, operator string, token codestore.DeskToken, at fact.UnixMilli) codestore.Code {
	return codestore.Code{
		Kind: codestore.CodeGuest, Operator: operator, Token: token, Made: at, Ends: at.Add(invitationCodeLife),
		Invited: true, Invitation: id,
	}
}

// Invite stores each invitation of the batch that does not exist yet, together with its join code. It returns one result for each
// invitation, in order. No two invitations in the batch may have the same Identity or the same Code. Invite is idempotent.
//
// Invite fails with [vault.ErrOther] if one of the codes already exists and does not belong to an invitation. It fails with
// [vault.ErrEnded] once [vault.Vault.Clear] has run, and may fail with [vault.ErrRetry].
//
// Invite repeatedly compares the batch with the vault and writes the missing records, until none is missing. That loop also recovers from
// lost responses, concurrent imports and a key rotation during the write.
func Invite(ctx context.Context, v *vault.Vault, batch []NewInvitation, o InviteOptions) ([]InviteResult, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	secret, err := invitationSecret(ctx, v, o.DryRun)
	if err != nil {
		return nil, err
	}
	results := make([]InviteResult, len(batch))
	err = vault.AtOnce.Do(ctx, "invitations", func() error {
		plan := invitePlan{Recogniser: Recogniser{v, secret}, InviteOptions: o}
		for n, one := range batch {
			id, _ := plan.ByIdentity(one.Identity)
			result, err := plan.add(id, one)
			if err != nil {
				return fmt.Errorf("vault: invitation %d: %w", n, err)
			}
			if result.Outcome != InviteUnchanged || results[n].Outcome != InviteCreated {
				results[n] = result
			}
		}
		if o.DryRun || len(plan.updates) == 0 {
			return nil
		}
		return vault.Again(v.PutAllAndAwait(ctx, plan.updates))
	})
	return results, err
}

// invitationSecret returns the key that turns identities into ids. The first import creates it. It is encrypted like a card, so
// a backup does not let anyone test who was invited, and Clear destroys it.
func invitationSecret(ctx context.Context, v *vault.Vault, dryRun bool) (secret []byte, err error) {
	err = vault.AtOnce.Do(ctx, secretKey, func() error {
		stored, err := v.Decrypt(secretKey)
		if secret = stored.Content; err != nil || len(secret) > 0 || dryRun {
			return err
		}
		_, err = v.PutEncrypted(ctx, vault.EncryptedWrite{Key: secretKey, Replaces: stored.Version, Content: []byte(rand.Text())})
		return vault.Again(err) // if it is stale, another import created the secret
	})
	return secret, err
}

// invitePlan collects the writes of one round.
type invitePlan struct {
	InviteOptions
	Recogniser
	updates []vault.Write
}

// storedCode is a join code and its record, if it has one.
type storedCode struct {
	codestore.Code
	key    string
	record *vaultv1.Code
	vault.Entry
}

// add plans the writes for one invitation. The invitation comes before its code, so that a code always finds its invitation.
func (p *invitePlan) add(id vault.InvitationID, one NewInvitation) (InviteResult, error) {
	given, code, err := p.codes(one.Code)
	if err != nil {
		return InviteResult{}, err
	}
	if code.Invitation != (vault.InvitationID{}) {
		id = code.Invitation
	}
	result := InviteResult{ID: id, Outcome: InviteUnchanged}
	i, err := decrypt(p.v, codestore.InvitationKey(id))
	switch missing := errors.Is(err, vault.ErrNone); {
	case errors.Is(err, vault.ErrEnded), missing && code.Joined != fact.WearerID{} && p.v.Roster.Erased(code.Joined):
		return InviteResult{Outcome: InviteRemoved}, nil
	case missing:
		i, result.Outcome = Invitation{Claim: codestore.Claim{ID: id, Made: p.At, CodeKey: code.key}}, InviteCreated
	case err != nil:
		return result, err
	case i.CodeKey != code.key:
		return InviteResult{ID: id, Outcome: InviteOtherCode}, nil
	}
	if given != code.key || (code.Revoked || codestore.Denied(p.v, code.Code)) && code.Use == (codestore.Use{}) {
		result.Outcome = InviteOtherCode
	}
	// A caller that has the code and omits Movable may print a slip without the warning. The reverse never makes a stored code movable.
	movable := one.Movable && (code.Movable || code.Revision == 0 && given == code.key)
	if code.Invitation == id && movable == code.Movable {
		return result, p.store(i, one.Details)
	}
	if code.Invitation != id {
		i.Wearer = code.Joined // spending a detached code claims no invitation
	}
	if err := p.store(i, one.Details); err != nil {
		return result, err
	}
	return result, p.attach(code, id, movable, one)
}

// codes returns the key of the given code, and the code that its invitation should have. They differ only if the given code was
// replaced and a restore then lost the invitation.
func (p *invitePlan) codes(text string) (given string, code storedCode, err error) {
	if text == "" && p.DryRun {
		return "", code, nil
	}
	if given, err = codestore.Key(text); err != nil {
		return "", code, err
	}
	if code, err = readCode(p.v, given); err == nil && code.Latest != [16]byte{} {
		code, err = readCode(p.v, codestore.Prefix+vault.Hex(code.Latest))
	}
	return given, code, err
}

// readCode fails with ErrOther if the code exists and is no invitation's.
func readCode(v *vault.Vault, key string) (c storedCode, err error) {
	if c = (storedCode{key: key, Entry: v.Get(key)}); c.Revision == 0 {
		return c, nil
	}
	if c.Code, c.record, err = codestore.Decode(c.Value); err != nil || !c.Invited {
		err = fmt.Errorf("code: %w", vault.ErrOther)
	}
	return c, err
}

// attach plans a new code for the invitation, or updates a stored one, which a restore may have detached.
func (p *invitePlan) attach(code storedCode, id vault.InvitationID, movable bool, one NewInvitation) error {
	r := invitationCode(id, p.Operator, p.Token, p.At).Message()
	r.SetSingle(strings.HasPrefix(one.Identity, walkInPrefix))
	if code.Revision != 0 {
		r = code.record
		r.SetInvitation(id[:])
		r.SetLatest(nil)
	}
	r.SetMovable(movable)
	codestore.AddRecognition(r, p.traceHashes(one.Traces))
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, vault.Write{Key: code.key, Value: value, Revision: code.Revision})
	return err
}

// store plans a write unless the invitation is already stored with its wearer and under the current key. It uses the given details only
// for a new invitation, or one whose key is gone.
func (p *invitePlan) store(i Invitation, details []byte) error {
	key := codestore.InvitationKey(i.ID)
	e := p.v.Get(key)
	if e.Revision != i.revision {
		return fmt.Errorf("%w: the invitation has just changed", vault.ErrRetry)
	}
	r, err := vault.DecodeEncrypted(e.Value)
	if err != nil {
		return err
	}
	state, err := p.v.KeyState(r)
	if err != nil || state == vault.KeyCurrent && wearerIn(key, e.Value) == i.Wearer {
		return err
	}
	if e.Revision != 0 && state != vault.KeyLost {
		details = i.Details
	}
	i.StoreIn(r)
	if err := p.v.Encrypt(key, r, details); err != nil {
		return err
	}
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, vault.Write{Key: key, Value: value, Revision: e.Revision})
	return err
}

// walkInPrefix begins the identity of an invitation that the board creates for one person at the desk.
const walkInPrefix = "walk-in "
