package vault

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
)

// Move is the state of a move code: a CodePair with which an invitation moves a new account to another browser.
type Move struct {
	Epoch    uint32         // in which the code was created
	Finished fact.UnixMilli // when FinishMove completed; 0 until then
}

// IsMove reports whether the code is a move code.
func (c Code) IsMove() bool { return c.Move.Epoch != 0 }

// MovableSince returns when the wearer joined, or 0 unless their invitation is still movable. Call CatchUp first.
func (v *Vault) MovableSince(wearer fact.WearerID) fact.UnixMilli {
	key, _ := v.invitationKeyOf(wearer)
	i, _, err := decodeInvitation(key, v.held(key).value)
	if err != nil {
		return 0
	}
	c, _, err := decodeCode(v.held(i.code).value)
	if err != nil || !c.Movable || c.Revoked {
		return 0
	}
	if denied, _ := v.denials().Check(c.IssuedBy()); denied { // a lost device may still have the links that it imported
		return 0
	}
	return i.Claimed
}

// Moved returns the pin to which the wearer's account has moved, and when. Both are zero if no move has finished.
func (v *Vault) Moved(wearer fact.WearerID) (to fact.PinID, at fact.UnixMilli) {
	for _, c := range v.Codes(wearer) {
		if c.Move.Finished != 0 {
			return c.Spender, c.Move.Finished
		}
	}
	return to, 0
}

// ClearCardForMove empties the wearer's card and design, unless a move has finished. It never clears what the new pin wrote: that pin has
// no session until the move finishes, and the record's version is read before that is checked.
func (v *Vault) ClearCardForMove(ctx context.Context, wearer fact.WearerID) error {
	if design := designSlot(wearer); v.held(design.key()).exists() {
		if err := v.clearForMove(ctx, design); err != nil {
			return err
		}
	}
	return v.clearForMove(ctx, slot{wearer: wearer})
}

func (v *Vault) clearForMove(ctx context.Context, at slot) error {
	for range tries {
		stored, _, err := decodeCard(v.held(at.key()).value)
		if _, finished := v.Moved(at.wearer); err != nil || finished != 0 {
			return err
		}
		s := setting{v: v, slot: at, key: at.key(), version: stored.GetVersion() + 1}
		if _, err := s.run(ctx); !errors.As(err, new(*StaleError)) {
			return err
		}
	}
	return fmt.Errorf("%w: clear %s: too many write conflicts", ErrRetry, at.key())
}

// disableBadgesForMove disables the badges that the first browser may have created or claimed, unless a move has finished. As in
// ClearCardForMove, it reads the badges before it checks that.
func (v *Vault) disableBadgesForMove(ctx context.Context, wearer fact.WearerID, at fact.UnixMilli) error {
	badges := v.Badges(wearer)
	if _, finished := v.Moved(wearer); finished != 0 {
		return nil
	}
	for _, b := range badges {
		if b.Invitation != (InvitationID{}) {
			continue
		}
		if err := v.DisableBadge(ctx, b.ID, wearer, at); err != nil {
			return err
		}
	}
	return nil
}

// FinishMove completes a move that is in the log. It is idempotent, and must succeed before the pin gets a session. It clears the card,
// disables the first browser's badges, and revokes the other move codes so that the loser of a race cannot win it after a restore.
func (v *Vault) FinishMove(ctx context.Context, wearer fact.WearerID, to fact.PinID, at fact.UnixMilli) error {
	if _, finished := v.Moved(wearer); finished != 0 {
		return nil
	}
	if err := v.CatchUp(ctx); err != nil {
		return err
	}
	key, found := v.moveCodeSpentBy(wearer, to)
	if !found { // a restore without the withdrawals list has lost it, so nothing shows who wrote the card
		if v.HasCard(wearer) {
			return fmt.Errorf("vault: move code: %w", ErrEnded)
		}
		return nil
	}
	if err := v.revokeCodes(ctx, wearer, at, func(c Code, _ uint64) bool { return c.IsMove() && c.Spender != to }); err != nil {
		return err
	}
	if err := v.ClearCardForMove(ctx, wearer); err != nil {
		return err
	}
	if err := v.disableBadgesForMove(ctx, wearer, at); err != nil {
		return err
	}
	revision, err := v.change(ctx, key, func(value []byte) ([]byte, error) {
		c, r, err := decodeCode(value)
		if err != nil || c.Move.Finished != 0 {
			return nil, err
		}
		r.GetMove().SetFinished(int64(at))
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.brought(ctx, revision)
}

func (v *Vault) moveCodeSpentBy(wearer fact.WearerID, pin fact.PinID) (key string, found bool) {
	for key, e := range v.heldOf(wearer) {
		if !strings.HasPrefix(key, codePrefix) {
			continue
		}
		if c, _, err := decodeCode(e.value); err == nil && c.IsMove() && c.Spender == pin {
			return key, true
		}
	}
	return "", false
}
