// Package accountmove updates the vault when an attendee uses their invitation to move a new account to another browser. The package has no
// records of its own. A move is stored as a one-time code, called a move code. Finishing the move clears the data that the first browser
// stored.
package accountmove

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
)

// MovableSince returns the time at which the wearer joined, if their invitation allows moving the account to another browser. Otherwise it
// returns 0. An invitation allows a move if its join code has [codestore.Code.Movable] set, and neither that code nor the operator token
// that issued it was revoked. Call [vault.Vault.CatchUp] first.
func MovableSince(v *vault.Vault, wearer fact.WearerID) fact.UnixMilli {
	var key string
	v.Read(func(view vault.View) { key = invitationstore.KeyOf(view, wearer) })
	i, _, err := codestore.DecodeClaim(key, v.Get(key).Value)
	if err != nil {
		return 0
	}
	c, _, err := codestore.Decode(v.Get(i.CodeKey).Value)
	if err != nil || !c.Movable || c.Revoked {
		return 0
	}
	if denied, _ := codestore.Denials(v).Check(c.IssuedBy()); denied { // a lost device may still have the links that it imported
		return 0
	}
	return i.Claimed
}

// Moved returns the phone pin of the browser to which the wearer's account has moved, and the time of the move. Both are zero if no move
// has finished.
func Moved(v *vault.Vault, wearer fact.WearerID) (to fact.PinID, at fact.UnixMilli) {
	for _, c := range codestore.Of(v, wearer) {
		if c.Move.Finished != 0 {
			return c.Spender, c.Move.Finished
		}
	}
	return to, 0
}

// ClearCard empties the wearer's card, so that a move reveals nothing that was typed in the previous browser. The pin's design stays,
// because it is only a choice of catalogue parts. ClearCard does nothing if the move has already finished.
//
// Even a delayed call cannot clear data that the new browser wrote. That browser can write only after the move has finished. ClearCard
// first reads the record's version, then checks that the move is unfinished, and then overwrites only that version.
func ClearCard(ctx context.Context, v *vault.Vault, wearer fact.WearerID) error {
	key := cardstore.Key(wearer)
	return vault.AtOnce.Do(ctx, key, func() error {
		stored, err := vault.DecodeEncrypted(v.Get(key).Value)
		if _, finished := Moved(v, wearer); err != nil || finished != 0 {
			return err
		}
		if _, err := v.PutEncrypted(ctx, vault.EncryptedWrite{Key: key, Replaces: stored.GetVersion()}); err != nil {
			return vault.Again(err)
		}
		return nil
	})
}

// disableBadgesForMove disables the badges that the first browser may have created or claimed, unless a move has finished. As in
// ClearCard, it reads the badges before it checks that.
func disableBadgesForMove(ctx context.Context, v *vault.Vault, wearer fact.WearerID, at fact.UnixMilli) error {
	badges := badgestore.Of(v, wearer)
	if _, finished := Moved(v, wearer); finished != 0 {
		return nil
	}
	for _, b := range badges {
		if b.Invitation != (vault.InvitationID{}) {
			continue
		}
		if err := badgestore.Disable(ctx, v, b.ID, wearer, at); err != nil {
			return err
		}
	}
	return nil
}

// Finish completes the move of the wearer's account to the given phone pin, which belongs to the new browser. Call it after the move is in
// the log. It clears the card and the choice to print the pin, and disables the badges that the previous browser created or claimed. It
// also revokes the wearer's other move codes, so that a competing browser cannot use one to take over the account after a restore.
//
// Finish is idempotent, and must succeed before the new pin gets a session. It may fail with [vault.ErrRetry].
//
// If a restore has lost the move code, Finish changes nothing, because it cannot tell which browser wrote the card. It then fails with
// [vault.ErrEnded] if the wearer has a card, and succeeds otherwise.
func Finish(ctx context.Context, v *vault.Vault, wearer fact.WearerID, to fact.PinID, at fact.UnixMilli) error {
	if _, finished := Moved(v, wearer); finished != 0 {
		return nil
	}
	if err := v.CatchUp(ctx); err != nil {
		return err
	}
	key, found := moveCodeSpentBy(v, wearer, to)
	if !found { // a restore without the withdrawals list has lost it, so nothing shows who wrote the card
		if cardstore.Has(v, wearer) {
			return fmt.Errorf("vault: move code: %w", vault.ErrEnded)
		}
		return nil
	}
	if err := codestore.Revoke(ctx, v, wearer, at, func(c codestore.Code, _ uint64) bool {
		return c.IsMove() && c.Spender != to
	}); err != nil {
		return err
	}
	if err := ClearCard(ctx, v, wearer); err != nil {
		return err
	}
	if err := designstore.SetPrintOnBadge(ctx, v, wearer, false); err != nil {
		return err
	}
	if err := disableBadgesForMove(ctx, v, wearer, at); err != nil {
		return err
	}
	revision, err := v.Update(ctx, key, func(value []byte) ([]byte, error) {
		c, r, err := codestore.Decode(value)
		if err != nil || c.Move.Finished != 0 {
			return nil, err
		}
		r.GetMove().SetFinished(int64(at))
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

func moveCodeSpentBy(v *vault.Vault, wearer fact.WearerID, pin fact.PinID) (key string, found bool) {
	for key, e := range v.Of(wearer, codestore.Prefix) {
		if c, _, err := codestore.Decode(e.Value); err == nil && c.IsMove() && c.Spender == pin {
			return key, true
		}
	}
	return "", false
}
