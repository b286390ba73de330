package vault

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/fact"
)

// MaxInvitations is the largest batch for Invite. With their codes, so many fit in one write.
const MaxInvitations = 200

// invitationCodeLife outlasts any event. The gateway refuses an invitation once the Games have closed.
const invitationCodeLife = 3650 * 24 * time.Hour

// NewInvitation is an invitation to store.
type NewInvitation struct {
	Identity string // the same attendee has the same identity in every import
	Details  []byte
	Code     string // may be empty in a dry run
}

// InviteOutcome says what Invite did with an invitation.
type InviteOutcome int

// The outcomes. Only after InviteCreated and InviteUnchanged is the caller's code valid.
const (
	InviteCreated InviteOutcome = iota + 1
	InviteUnchanged
	InviteOtherCode
	InviteRemoved
)

// InviteResult is the result for one invitation.
type InviteResult struct {
	ID      InvitationID
	Outcome InviteOutcome
}

// InviteOptions applies to a whole batch.
type InviteOptions struct {
	Operator string
	At       fact.UnixMilli
	DryRun   bool
}

func invitationCode(id InvitationID, operator string, at fact.UnixMilli) Code {
	return Code{Kind: CodeGuest, Operator: operator, Made: at, Ends: at.Add(invitationCodeLife), Invited: true, Invitation: id}
}

// Invite stores the invitations that do not exist yet. Their identities and codes must be distinct. It is idempotent. It fails with
// ErrOther if a code already exists and is no invitation's, with ErrEnded after Clear, or with ErrRetry.
//
// Each round compares the batch with the vault and writes what is missing, until a round finds nothing to write. The same loop
// therefore resolves lost responses, concurrent imports and a key rotation during the write.
func (v *Vault) Invite(ctx context.Context, batch []NewInvitation, o InviteOptions) ([]InviteResult, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	secret, err := v.invitationSecret(ctx, o.DryRun)
	if err != nil {
		return nil, err
	}
	results := make([]InviteResult, len(batch))
	for range tries {
		plan := invitePlan{v: v, InviteOptions: o}
		for n, one := range batch {
			mac := hmac.New(sha256.New, secret)
			mac.Write([]byte(one.Identity))
			result, err := plan.add(InvitationID(mac.Sum(nil)), one)
			if err != nil {
				return nil, fmt.Errorf("vault: invitation %d: %w", n, err)
			}
			if result.Outcome != InviteUnchanged || results[n].Outcome != InviteCreated {
				results[n] = result
			}
		}
		if o.DryRun || len(plan.updates) == 0 {
			return results, nil
		}
		revision, err := v.putAll(ctx, plan.updates)
		if err == nil {
			err = v.brought(ctx, revision)
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: invitations: too many write conflicts", ErrRetry)
}

// invitationSecret returns the key that turns identities into ids. The first import creates it. It is encrypted like a card, so
// a backup does not let anyone test who was invited, and Clear destroys it.
func (v *Vault) invitationSecret(ctx context.Context, dryRun bool) ([]byte, error) {
	at := slot{name: invitationSecretKey}
	for range tries {
		stored, err := v.decrypt(at)
		if err != nil || len(stored.Content) > 0 || dryRun {
			return stored.Content, err
		}
		s := setting{v: v, slot: at, key: at.key(), version: stored.Version + 1, content: []byte(rand.Text())}
		if _, err := s.run(ctx); err != nil && !errors.As(err, new(*StaleError)) { // stale: another import created it
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, invitationSecretKey)
}

// invitePlan collects the writes of one round.
type invitePlan struct {
	InviteOptions
	v       *Vault
	updates []update
}

// add plans the writes for one invitation. The invitation comes before its code, so that a code always finds its invitation.
func (p *invitePlan) add(id InvitationID, one NewInvitation) (InviteResult, error) {
	key, stored, code, err := p.storedCode(one.Code)
	if err != nil {
		return InviteResult{}, err
	}
	if code.Invitation != (InvitationID{}) {
		id = code.Invitation
	}
	void := code.Revoked || code.Joined != fact.WearerID{} && p.v.Roster.Erased(code.Joined)
	result := InviteResult{ID: id, Outcome: InviteUnchanged}
	switch existing, err := p.v.invitation(id.key()); {
	case errors.Is(err, ErrEnded), errors.Is(err, ErrNone) && void:
		return InviteResult{Outcome: InviteRemoved}, nil
	case errors.Is(err, ErrNone):
		result.Outcome = InviteCreated
		err = p.encrypt(Invitation{ID: id, Details: one.Details, Made: p.At, Wearer: code.Joined, code: key})
		if err != nil {
			return result, err
		}
	case err != nil:
		return result, err
	case existing.code != key || void:
		return InviteResult{ID: id, Outcome: InviteOtherCode}, nil
	default:
		existing.Details = one.Details
		if err := p.encrypt(existing); err != nil {
			return result, err
		}
	}
	if code.Invitation == id {
		return result, nil
	}
	return result, p.attachCode(key, stored, id)
}

// attachCode plans a new code for the invitation, or links one that a restore has detached.
func (p *invitePlan) attachCode(key string, stored entry, id InvitationID) (err error) {
	r := invitationCode(id, p.Operator, p.At).message()
	if stored.revision != 0 {
		if _, r, err = decodeCode(stored.value); err != nil {
			return err
		}
		r.SetInvitation(id[:])
	}
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, update{key: key, value: value, revision: stored.revision})
	return err
}

// storedCode returns the key of the code, and its record if it has one.
func (p *invitePlan) storedCode(text string) (key string, e entry, c Code, err error) {
	if text == "" && p.DryRun {
		return "", e, c, nil
	}
	if key, err = codeKey(text); err != nil {
		return "", e, c, err
	}
	if e = p.v.held(key); e.revision == 0 {
		return key, e, c, nil
	}
	if c, _, err = decodeCode(e.value); err != nil || !c.Invited {
		err = fmt.Errorf("code: %w", ErrOther)
	}
	return key, e, c, err
}

// encrypt plans a write unless the invitation is already stored under the current key. Details that are stored and can still be
// decrypted take precedence over those in i.
func (p *invitePlan) encrypt(i Invitation) error {
	at := slot{name: i.ID.key()}
	e := p.v.held(at.key())
	if e.gone {
		return fmt.Errorf("%w: the invitation has just been removed", ErrRetry)
	}
	r, under, err := decodeCard(e.value)
	if err != nil {
		return err
	}
	day, err := p.v.sealing(under)
	if err != nil || day.keyID == under {
		return err
	}
	if e.revision == 0 {
		i.storeState(r)
	} else if !p.v.dead(under) {
		old, err := p.v.dayKey(under)
		if err != nil {
			return err
		}
		if i.Details, err = p.v.openCard(at, r, old); err != nil {
			return err
		}
	}
	p.v.sealCard(at, r, r.GetVersion()+1, i.Details, day)
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, update{key: at.key(), value: value, revision: e.revision})
	return err
}
