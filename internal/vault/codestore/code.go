// Package codestore stores one-time codes in the vault, as the unencrypted records code.<hash>. A code lets a new pin join the Games or an
// existing account. The vault holds only a hash of the code's text.
//
// An invitation's record names its current join code. Spending that code claims the invitation, so this package also reads and updates
// the unencrypted part of invitations. See [Claim].
package codestore

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"regexp"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

var (
	// ErrNoCode means that a text does not have the format of a one-time code.
	ErrNoCode = errors.New("invalid code: want 16 characters from a-z and 2-7")
	// ErrExpired means that a code expired before it was spent.
	ErrExpired = errors.New("expired")
	// ErrCancelled means that an import has cancelled the invitation.
	ErrCancelled = errors.New("the invitation is cancelled")
)

// CodeKind is what a one-time code is good for.
type CodeKind int32

// The kinds of codes. Their numbers are those of the records.
const (
	CodePair  CodeKind = 1 // pairs a new pin with the wearer
	CodeGuest CodeKind = 2 // registers one software pin
	// A wearer issues these two. Each registers a phone pin and pairs it with that wearer.
	CodeDevice   CodeKind = 3
	CodeRecovery CodeKind = 4
)

// ByWearer reports whether a wearer issues this kind of code. An operator issues the others.
func (k CodeKind) ByWearer() bool { return k == CodeDevice || k == CodeRecovery }

// Code is a one-time code that an operator or a wearer gives out. Its text is known to nobody but who got it.
type Code struct {
	Kind       CodeKind
	Wearer     fact.WearerID // zero for CodeGuest
	Operator   string        // the desk that gave it out
	Token      DeskToken
	Made, Ends fact.UnixMilli
	Use        Use            // what used it up, zero = nothing
	Spender    fact.PinID     // the pin that spent it; zero if an earlier release recorded the use
	Issuer     fact.PinID     // the pin that issued it, if the wearer did; retiring that pin voids the code
	Session    fact.SessionID // the session that issued a CodeDevice
	Revoked    bool

	Invited    bool               // a CodeGuest that was issued with an invitation
	Invitation vault.InvitationID // that invitation; zero if a restore has lost it
	Single     bool               // it was reissued or is a walk-in's, and not imported from a list
	Joined     fact.WearerID      // the wearer that an invitation's code created
	Latest     [16]byte           // the hash of the lost invitation's last known code
	Cancelled  bool               // an import has cancelled the invitation

	Movable bool // an invitation's code that can move its new account
	Move    Move // zero except in a move code
}

// Use names what uses a code up, such as the session that is to be opened or the pin that is to be registered. Whoever
// brings a code again for the same is answered the same.
type Use [16]byte

// Spender is who spends a code.
type Spender struct {
	Use Use
	Pin fact.PinID // that the code registers or pairs

	// A join code that creates a wearer also needs these. A restore repeats the pairing from them.
	Wearer fact.WearerID
	Join   vault.Join
}

// codeTag keeps the hash of a code apart from every other hash of this system.
const codeTag = "PFO1"

var (
	codeText    = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	codePattern = regexp.MustCompile(`^[a-z2-7]{16}$`)
)

// Key names the record of the code, which cannot be guessed from it: a code has 80 random bits.
func Key(text string) (string, error) {
	if !codePattern.MatchString(text) {
		return "", fmt.Errorf("vault: code: %w", ErrNoCode)
	}
	sum := sha256.Sum256([]byte(codeTag + text))
	return Prefix + vault.Hex([16]byte(sum[:16])), nil
}

// Create makes a new code, and returns its text, which is not kept. ErrRetry: it may have been made, and nobody has it.
func Create(ctx context.Context, v *vault.Vault, c Code) (text string, err error) {
	var random [10]byte
	rand.Read(random[:])
	text = codeText.EncodeToString(random[:])
	if err := Store(ctx, v, text, c, Use{}); err != nil {
		return "", err
	}
	return text, nil
}

// Store stores a code whose text the caller chose. It is idempotent for the same issuing pin or moving wearer, and fails
// with ErrOther if another code has that text.
//
// A recovery code revokes the wearer's earlier recovery codes, except one that was spent by keep: that redemption may have to be
// repeated. Of two concurrent calls, the later write wins.
func Store(ctx context.Context, v *vault.Vault, text string, c Code, keep Use) error {
	c.Use, c.Revoked = Use{}, false
	record := c.Message()
	if err := vault.CheckCode(record); err != nil {
		return fmt.Errorf("vault: code: %w", err)
	}
	key, err := Key(text)
	if err != nil {
		return err
	}
	value, err := proto.Marshal(record)
	if err != nil {
		return err
	}
	if err := v.Admit(key, value); err != nil {
		return err
	}
	revision, err := v.Put(ctx, key, value, 0)
	if errors.Is(err, vault.ErrConflict) {
		revision, err = v.Update(ctx, key, func(value []byte) ([]byte, error) {
			stored, _, err := Decode(value)
			if err == nil && (!c.repeats(stored) || stored.Revoked) {
				err = vault.ErrOther
			}
			return nil, err
		})
	}
	if err != nil || !c.Kind.ByWearer() {
		return err
	}
	if err := v.Await(ctx, revision); err != nil || c.Kind != CodeRecovery { // so that Codes includes it
		return err
	}
	return Revoke(ctx, v, c.Wearer, c.Made, func(old Code, at uint64) bool {
		return old.Kind == CodeRecovery && at < revision && (keep == Use{} || old.Use != keep)
	})
}

// repeats reports whether storing c repeats the call that stored the other code.
func (c Code) repeats(stored Code) bool {
	if c.IsMove() {
		return stored.IsMove() && stored.Wearer == c.Wearer
	}
	return c.Kind.ByWearer() && stored.Kind == c.Kind && stored.Issuer == c.Issuer
}

// RevokeAll revokes every code that the wearer has issued, and every desk code for them that another than keep has spent. A
// spent code never expires for its use, so an abandoned redemption could otherwise resume at any time. Codes that keep's pin has
// issued stay valid: they exist if it repeats its recovery after a restore.
func RevokeAll(ctx context.Context, v *vault.Vault, wearer fact.WearerID, keep Spender, at fact.UnixMilli) error {
	if err := v.Sync(ctx); err != nil { // catches up with codes issued at other gateways
		return err
	}
	return Revoke(ctx, v, wearer, at, func(c Code, _ uint64) bool {
		if c.Kind.ByWearer() {
			return c.Issuer != keep.Pin
		}
		return c.Use != Use{} && c.Use != keep.Use
	})
}

// Revoke adds the wearer's matching codes to the withdrawals list, and then revokes them.
func Revoke(ctx context.Context, v *vault.Vault, wearer fact.WearerID, at fact.UnixMilli, matches func(c Code, revision uint64) bool) error {
	var revoked []vault.Withdrawal
	for key, e := range v.Of(wearer, Prefix) {
		if c, _, err := Decode(e.Value); err == nil && !c.Revoked && matches(c, e.Revision) {
			revoked = append(revoked, Revocation(v, key, e.Value, at))
		}
	}
	return revokeListed(ctx, v, revoked)
}

// Revocation returns the entry for the withdrawals list that revokes the code with this key and record.
func Revocation(v *vault.Vault, key string, record []byte, at fact.UnixMilli) vault.Withdrawal {
	return vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.CodeRevoked, Code: vault.ListedCode{Key: key, Record: string(record)}}
}

// revokeListed appends the entries to the withdrawals list, and then revokes their codes.
func revokeListed(ctx context.Context, v *vault.Vault, revoked []vault.Withdrawal) error {
	if len(revoked) == 0 {
		return nil
	}
	if err := v.Withdraw(revoked...); err != nil {
		return err
	}
	var last uint64
	for _, w := range revoked {
		revision, err := v.Update(ctx, w.Code.Key, func(value []byte) ([]byte, error) {
			_, r, err := Decode(value)
			if err != nil {
				return nil, err
			}
			r.SetRevoked(true)
			return proto.Marshal(r)
		})
		if err != nil {
			return err
		}
		last = max(last, revision)
	}
	return v.Await(ctx, last)
}

// Of returns the wearer's codes that this gateway has seen, including spent, expired and revoked ones.
func Of(v *vault.Vault, wearer fact.WearerID) (codes []Code) {
	for _, e := range v.Of(wearer, Prefix) {
		if c, _, err := Decode(e.Value); err == nil {
			codes = append(codes, c)
		}
	}
	return codes
}

// Knows reports whether this gateway has seen the code. It does no I/O.
func Knows(v *vault.Vault, text string) bool {
	key, err := Key(text)
	return err == nil && v.Get(key).Revision != 0
}

// Find returns a code without spending it, even if it is spent or expired. It fails with ErrNoCode if the text is malformed,
// ErrNone if no such code exists, ErrEnded if the code is void, or ErrRetry.
func Find(ctx context.Context, v *vault.Vault, text string) (Code, error) {
	key, err := Key(text)
	if err != nil {
		return Code{}, err
	}
	if err := v.Ready(); err != nil {
		return Code{}, err
	}
	e, err := v.Fetch(ctx, key)
	if err == nil && e.Revision == 0 {
		err = v.Sync(ctx)
		e = v.Get(key)
	}
	switch {
	case err != nil:
		return Code{}, err
	case e.Revision == 0:
		return Code{}, fmt.Errorf("vault: %s: %w", key, vault.ErrNone)
	case e.Gone:
		return Code{}, fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
	}
	c, _, err := Decode(e.Value)
	if err == nil && Void(v, c) {
		return Code{}, fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
	}
	if err == nil {
		err = checkInvitation(ctx, v, key, c)
	}
	return c, err
}

// Void reports whether the code was revoked, its wearer erased, its issuing pin retired or its issuing token denied.
func Void(v *vault.Vault, c Code) bool {
	if c.Kind.ByWearer() {
		if _, retired := v.Roster.Retired(c.Issuer); retired {
			return true
		}
	}
	return c.Revoked || Denied(v, c) || c.Wearer != fact.WearerID{} && v.Roster.Erased(c.Wearer)
}

// Move is the state of a move code: a CodePair with which an invitation moves a new account to another browser.
type Move struct {
	Epoch    uint32         // in which the code was created
	Finished fact.UnixMilli // when FinishMove completed; 0 until then
}

// IsMove reports whether the code is a move code.
func (c Code) IsMove() bool { return c.Move.Epoch != 0 }
