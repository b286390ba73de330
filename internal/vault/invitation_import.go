package vault

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// MaxInvitations is the largest batch for Invite. With their codes, so many fit in one write.
const MaxInvitations = 200

// invitationCodeLife outlasts any event. The gateway refuses an invitation once the Games have closed.
const invitationCodeLife = 3650 * 24 * time.Hour

// NewInvitation is an invitation to store.
type NewInvitation struct {
	Identity string // the same attendee has the same identity in every import
	Details  []byte
	Traces   []string // see Recogniser.RemovedByTrace
	Code     string   // may be empty in a dry run
	Movable  bool     // the slip says that the code can move the new account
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
	Token    DeskToken
	At       fact.UnixMilli
	DryRun   bool
}

func invitationCode(id InvitationID, operator string, token DeskToken, at fact.UnixMilli) Code {
	return Code{Kind: CodeGuest, Operator: operator, Token: token, Made: at, Ends: at.Add(invitationCodeLife), Invited: true, Invitation: id}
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
		plan := invitePlan{Recogniser: Recogniser{v, secret}, InviteOptions: o}
		for n, one := range batch {
			id, _ := plan.ByIdentity(one.Identity)
			result, err := plan.add(id, one)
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
	Recogniser
	updates []update
}

// storedCode is a join code and its record, if it has one.
type storedCode struct {
	Code
	key    string
	record *vaultv1.Code
	entry
}

// add plans the writes for one invitation. The invitation comes before its code, so that a code always finds its invitation.
func (p *invitePlan) add(id InvitationID, one NewInvitation) (InviteResult, error) {
	given, code, err := p.codes(one.Code)
	if err != nil {
		return InviteResult{}, err
	}
	if code.Invitation != (InvitationID{}) {
		id = code.Invitation
	}
	result := InviteResult{ID: id, Outcome: InviteUnchanged}
	i, err := p.v.invitation(id.key())
	switch missing := errors.Is(err, ErrNone); {
	case errors.Is(err, ErrEnded), missing && code.Joined != fact.WearerID{} && p.v.Roster.Erased(code.Joined):
		return InviteResult{Outcome: InviteRemoved}, nil
	case missing:
		i, result.Outcome = Invitation{ID: id, Made: p.At, code: code.key}, InviteCreated
	case err != nil:
		return result, err
	case i.code != code.key:
		return InviteResult{ID: id, Outcome: InviteOtherCode}, nil
	}
	if given != code.key || (code.Revoked || p.v.Denied(code.Code)) && code.Use == (Use{}) {
		result.Outcome = InviteOtherCode
	}
	// A caller that has the code and omits Movable may print a slip without the warning. The reverse never makes a stored code movable.
	movable := one.Movable && (code.Movable || code.revision == 0 && given == code.key)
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
	if given, err = codeKey(text); err != nil {
		return "", code, err
	}
	if code, err = p.v.storedCode(given); err == nil && code.latest != [16]byte{} {
		code, err = p.v.storedCode(codePrefix + idText(code.latest))
	}
	return given, code, err
}

// storedCode fails with ErrOther if the code exists and is no invitation's.
func (v *Vault) storedCode(key string) (c storedCode, err error) {
	if c = (storedCode{key: key, entry: v.held(key)}); c.revision == 0 {
		return c, nil
	}
	if c.Code, c.record, err = decodeCode(c.value); err != nil || !c.Invited {
		err = fmt.Errorf("code: %w", ErrOther)
	}
	return c, err
}

// attach plans a new code for the invitation, or updates a stored one, which a restore may have detached.
func (p *invitePlan) attach(code storedCode, id InvitationID, movable bool, one NewInvitation) error {
	r := invitationCode(id, p.Operator, p.Token, p.At).message()
	r.SetSingle(strings.HasPrefix(one.Identity, walkInPrefix))
	if code.revision != 0 {
		r = code.record
		r.SetInvitation(id[:])
		r.SetLatest(nil)
	}
	r.SetMovable(movable)
	addRecognition(r, p.traceHashes(one.Traces))
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, update{key: code.key, value: value, revision: code.revision})
	return err
}

// store plans a write unless the invitation is already stored with its wearer and under the current key. It uses the given details only
// for a new invitation, or one whose key is gone.
func (p *invitePlan) store(i Invitation, details []byte) error {
	at := slot{name: i.ID.key()}
	e := p.v.held(at.key())
	if e.revision != i.revision {
		return fmt.Errorf("%w: the invitation has just changed", ErrRetry)
	}
	r, under, err := decodeCard(e.value)
	if err != nil {
		return err
	}
	day, err := p.v.sealing(under)
	if stored, _, _ := concerns(at.key(), e.value); err != nil || day.keyID == under && stored == i.Wearer {
		return err
	}
	if e.revision != 0 && !p.v.dead(under) {
		details = i.Details
	}
	i.storeState(r)
	p.v.sealCard(at, r, r.GetVersion()+1, details, day)
	value, err := proto.Marshal(r)
	p.updates = append(p.updates, update{key: at.key(), value: value, revision: e.revision})
	return err
}
