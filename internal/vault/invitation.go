package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// An invitation is the record invitation.<id>. It holds the attendee's details, encrypted and rotated like a card, and names in
// plain text its current join code and the wearer who claimed it. Joining, reissuing and revoking all write this one record, so the
// bucket's order decides between them. A join code whose invitation is removed or names another code is void.

// InvitationID identifies an invitation. It is a keyed hash of the attendee's identity, so a tombstone stops a later import from
// inviting the same person again without revealing who they were.
type InvitationID [16]byte

func (id InvitationID) String() string { return idText(id) }

// MarshalText writes the id in hex.
func (id InvitationID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText reads an id in hex.
func (id *InvitationID) UnmarshalText(text []byte) error {
	if idOf(id[:], strings.ToLower(string(text)), "") != nil {
		return errors.New("want an invitation id of 32 hex digits")
	}
	return nil
}

func (id InvitationID) key() string { return invitationPrefix + idText(id) }

// Invitation is a stored invitation.
type Invitation struct {
	ID      InvitationID
	Details []byte // empty if the invitation is anonymous
	Made    fact.UnixMilli
	// Wearer has claimed the invitation, most recently at the time Claimed. The claim precedes the pairing, so the log may not
	// know the wearer.
	Wearer  fact.WearerID
	Claimed fact.UnixMilli
	// Cancelled is stored in the current join code, so a new code reinstates the invitation.
	Cancelled bool

	code     string // the key of the current join code
	revision uint64 // of the record
}

func decodeInvitation(key string, value []byte) (i Invitation, r *vaultv1.Card, err error) {
	if r, _, err = decodeCard(value); err != nil {
		return i, nil, err
	}
	state := r.GetInvitation()
	var hash [16]byte
	err = errors.Join(
		idOf(i.ID[:], key, invitationPrefix), sized(hash[:], state.GetCode(), "code"), sizedOrNone(i.Wearer[:], state.GetWearer(), "wearer"),
	)
	i.Made, i.Claimed, i.code = fact.UnixMilli(state.GetMade()), fact.UnixMilli(state.GetClaimed()), codePrefix+idText(hash)
	return i, r, err
}

// codeHash returns the hash in the valid key of a code.
func codeHash(key string) []byte {
	hash := make([]byte, 16)
	_ = idOf(hash, key, codePrefix)
	return hash
}

// storeState copies the unencrypted fields to the record.
func (i Invitation) storeState(r *vaultv1.Card) {
	if !r.HasInvitation() {
		r.SetInvitation(&vaultv1.Invitation{})
	}
	state := r.GetInvitation()
	state.SetCode(codeHash(i.code))
	state.SetMade(int64(i.Made))
	state.SetClaimed(int64(i.Claimed))
	state.SetWearer(nil)
	if i.Wearer != (fact.WearerID{}) {
		state.SetWearer(i.Wearer[:])
	}
}

// invitation decrypts the invitation with this key, as the watch has it.
func (v *Vault) invitation(key string) (Invitation, error) {
	e := v.held(key)
	if e.revision == 0 {
		return Invitation{}, fmt.Errorf("vault: invitation: %w", ErrNone)
	}
	details, err := v.decrypt(slot{name: key})
	if err != nil {
		return Invitation{}, err
	}
	i, _, err := decodeInvitation(key, e.value)
	i.Details, i.revision = details.Content, e.revision
	v.mu.RLock()
	defer v.mu.RUnlock()
	_, i.Cancelled = v.mem.cancelledCodes[i.code]
	return i, err
}

// CatchUp returns once this gateway is ready and has seen every write that was confirmed before the call. It may fail with ErrRetry.
func (v *Vault) CatchUp(ctx context.Context) error {
	if _, err := v.lookBehind(ctx, keysKey); err != nil {
		return err
	}
	if err := v.Roster.Wait(ctx, v.Need()); err != nil {
		return fmt.Errorf("%w: wait for the roster: %w", ErrRetry, err)
	}
	return v.Ready()
}

// Invitation returns an invitation. Call CatchUp first. It fails with ErrNone, with ErrEnded if the invitation was removed, or with
// ErrRetry.
func (v *Vault) Invitation(id InvitationID) (Invitation, error) { return v.invitation(id.key()) }

// InvitationOf returns the invitation that the wearer claimed. Call CatchUp first. Its errors are those of Invitation.
func (v *Vault) InvitationOf(wearer fact.WearerID) (Invitation, error) {
	key, _ := v.invitationKeyOf(wearer)
	return v.invitation(key)
}

func (v *Vault) invitationKeyOf(wearer fact.WearerID) (string, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	key, ok := v.mem.invitationOf[wearer]
	return key, ok
}

// EachInvitation decrypts every invitation and passes it to visit, in no particular order. Call CatchUp first.
func (v *Vault) EachInvitation(visit func(Invitation)) error {
	v.mu.RLock()
	keys := slices.Collect(maps.Keys(v.mem.invitations))
	v.mu.RUnlock()
	for _, key := range keys {
		switch i, err := v.invitation(key); {
		case err == nil:
			visit(i)
		case errors.Is(err, ErrRetry):
			return err
		}
	}
	return nil
}

// changeInvitation updates an invitation's unencrypted fields, and returns once this gateway shows the change.
func (v *Vault) changeInvitation(ctx context.Context, id InvitationID, update func(*Invitation) error) error {
	revision, err := v.change(ctx, id.key(), func(value []byte) ([]byte, error) {
		i, r, err := decodeInvitation(id.key(), value)
		if err == nil {
			err = update(&i)
		}
		if err != nil {
			return nil, err
		}
		i.storeState(r)
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.brought(ctx, revision)
}

// checkInvitation returns ErrEnded if the code belongs to an invitation that was removed or has another code now.
func (v *Vault) checkInvitation(ctx context.Context, codeKey string, c Code) error {
	if c.Invitation == (InvitationID{}) {
		return nil
	}
	key := c.Invitation.key()
	e, err := v.look(ctx, key)
	switch {
	case err != nil:
		return err
	case e.revision == 0:
		return fmt.Errorf("%w: %s", ErrNotThere, key)
	case !e.gone:
		if i, _, err := decodeInvitation(key, e.value); err != nil || i.code == codeKey {
			return err
		}
	}
	return fmt.Errorf("vault: %s: %w", key, ErrEnded)
}

// claimInvitation links the invitation of a code that has just been spent to the new wearer.
func (v *Vault) claimInvitation(ctx context.Context, codeKey string, c Code, at fact.UnixMilli) error {
	if c.Invitation == (InvitationID{}) {
		return nil
	}
	return v.changeInvitation(ctx, c.Invitation, func(i *Invitation) error {
		if i.code != codeKey {
			return ErrEnded
		}
		i.Wearer, i.Claimed = c.Joined, at
		return nil
	})
}

// ReissueInvitation gives the invitation a new join code, voids the old one and drops any claim or cancellation. It fails with ErrRetry if
// the invitation has changed since it was read.
func (v *Vault) ReissueInvitation(ctx context.Context, was Invitation, operator string, token DeskToken, at fact.UnixMilli) (text string, err error) {
	if err := v.listCodes(v.codeRevocation(was, at)...); err != nil {
		return "", err
	}
	code := invitationCode(was.ID, operator, token, at)
	code.Single = true
	if text, err = v.MakeCode(ctx, code); err != nil {
		return "", err
	}
	return text, v.changeInvitation(ctx, was.ID, func(i *Invitation) (err error) {
		if i.code != was.code || i.Claimed != was.Claimed {
			return fmt.Errorf("%w: the invitation has just been used or reissued", ErrRetry)
		}
		i.Wearer, i.Claimed = fact.WearerID{}, 0
		i.code, err = codeKey(text)
		return err
	})
}

// DropClaim forgets the wearer of a join that was abandoned. It fails with ErrRetry if the join has resumed since the invitation was read.
func (v *Vault) DropClaim(ctx context.Context, was Invitation) error {
	return v.changeInvitation(ctx, was.ID, func(i *Invitation) error {
		if i.Claimed != was.Claimed {
			return fmt.Errorf("%w: the invitation has just been used or reissued", ErrRetry)
		}
		i.Wearer, i.Claimed = fact.WearerID{}, 0
		return nil
	})
}

// codeRevocation returns the withdrawal of the invitation's current code, or none if that code was never stored.
func (v *Vault) codeRevocation(i Invitation, at fact.UnixMilli) []Withdrawal {
	code := v.held(i.code)
	if code.revision == 0 || code.gone {
		return nil
	}
	return []Withdrawal{{At: at, Epoch: v.Epoch, Kind: CodeRevoked, Code: ListedCode{key: i.code, record: string(code.value)}}}
}

// RevokeInvitation permanently removes an invitation. Its badges stay enabled only if the attendee has joined. Call CatchUp first.
// It fails with ErrNone or ErrRetry.
func (v *Vault) RevokeInvitation(ctx context.Context, id InvitationID, at fact.UnixMilli) (already bool, err error) {
	e := v.held(id.key())
	switch {
	case e.revision == 0:
		return false, fmt.Errorf("vault: invitation: %w", ErrNone)
	case e.gone:
		return true, nil
	}
	// The code is listed too, because a restore that loses the invitations' secret gives the same attendee another id.
	i, _, _ := decodeInvitation(id.key(), e.value) // a corrupt record names no code, and is removed all the same
	if err := v.handOverBadges(ctx, i, at); err != nil {
		return false, err
	}
	if err := v.listCodes(append(v.codeRevocation(i, at), Withdrawal{At: at, Epoch: v.Epoch, Kind: InvitationRevoked, Invitation: id})...); err != nil {
		return false, err
	}
	revision, err := v.bury(ctx, id.key())
	if err != nil {
		return false, err
	}
	return false, v.brought(ctx, revision)
}

// SpentInvitationCodes returns how many phone pins were created by invitations, including ones that were later removed. It takes no
// lock, so it is safe to call while reading the roster's view.
func (v *Vault) SpentInvitationCodes() int { return int(v.spentInvitationCodes.Load()) }

// InvitationCounts returns how many invitations exist without being cancelled, and how many of them are claimed. After Clear it returns
// the last counts.
func (v *Vault) InvitationCounts() (invited, joined int, err error) {
	if err := v.Ready(); err != nil {
		return 0, 0, err
	}
	counts, err := v.invitationCounts()
	return int(counts.GetInvited()), int(counts.GetJoined()), err
}

func (v *Vault) invitationCounts() (*vaultv1.InvitationCounts, error) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	counts := &vaultv1.InvitationCounts{}
	if e := v.mem.entries[invitationCountsKey]; e.revision != 0 {
		return counts, proto.Unmarshal(e.value, counts)
	}
	counts.SetInvited(uint32(v.mem.invited()))
	for key := range v.mem.invitations {
		if wearer, _, _ := concerns(key, v.mem.entries[key].value); wearer != (fact.WearerID{}) {
			counts.SetJoined(counts.GetJoined() + 1)
		}
	}
	return counts, nil
}

// invited returns the number of invitations that are neither removed nor cancelled.
func (m *memory) invited() int {
	n := len(m.invitations)
	for code, id := range m.cancelledCodes {
		if i, _, err := decodeInvitation(id.key(), m.entries[id.key()].value); err == nil && i.code == code {
			n--
		}
	}
	return n
}

// saveInvitationCounts stores the counts before the invitations are removed. If that is repeated, the first counts stay.
func (v *Vault) saveInvitationCounts(ctx context.Context) error {
	counts, err := v.invitationCounts()
	if err != nil || counts.GetInvited() == 0 {
		return err
	}
	value, err := proto.Marshal(counts)
	if err != nil {
		return err
	}
	if _, err := v.put(ctx, invitationCountsKey, value, 0); !errors.Is(err, errConflict) {
		return err
	}
	return nil
}
