// Package codestore stores one-time codes in the vault. Each is an unencrypted record named "code.<hash>". A code lets a new pin join the
// Games or an existing account. The vault holds only a hash of the code's text.
//
// Each invitation's record refers to the invitation's current join code. When an attendee redeems (spends) that code, the new wearer's id
// is stored in the invitation. This package therefore also reads and updates the unencrypted part of invitations: see [Claim].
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
	// ErrCancelled means that an import of the attendee list has cancelled the invitation, so its join code cannot be spent.
	ErrCancelled = errors.New("the invitation is cancelled")
)

// CodeKind is the purpose of a one-time code.
type CodeKind int32

// The kinds of one-time codes. The numbers are stored in the records and must not change.
const (
	// CodePair is a desk code or a move code. It pairs a new pin with an existing wearer.
	CodePair CodeKind = 1
	// CodeGuest is a join code. It registers one software pin for a new wearer.
	CodeGuest CodeKind = 2
	// CodeDevice is a device code, which a wearer issues. It registers a phone pin and pairs it with that wearer.
	CodeDevice CodeKind = 3
	// CodeRecovery is a long-lived recovery code, which a wearer issues. It registers a phone pin and pairs it with that wearer.
	CodeRecovery CodeKind = 4
)

// ByWearer reports whether k is CodeDevice or CodeRecovery, the kinds of code that wearers issue for themselves.
func (k CodeKind) ByWearer() bool { return k == CodeDevice || k == CodeRecovery }

// Code is the stored state of a one-time code that an operator or a wearer issued. It does not include the code's text, which only the
// recipient has.
type Code struct {
	// Kind is the purpose of the code.
	Kind CodeKind
	// Wearer is the wearer whose account the code gives access to. It is zero for a join code.
	Wearer fact.WearerID
	// Operator is the name of the desk that issued the code. It is empty if a wearer issued the code.
	Operator string
	// Token identifies the operator token that issued the code, if an operator did.
	Token DeskToken
	// Made is when the code was issued, and Ends is when it expires unless it has been spent.
	Made, Ends fact.UnixMilli
	// Use identifies the request that spent the code. It is zero if the code is unused.
	Use Use
	// Spender is the pin that spent the code. It is zero if the code is unused, or was spent under an earlier release that did not record
	// the pin.
	Spender fact.PinID
	// Issuer is the pin with which a wearer issued a device code or a recovery code. Retiring that pin invalidates the code.
	Issuer fact.PinID
	// Session is the session that issued a device code. It is zero for other codes.
	Session fact.SessionID
	// Mailbox is the id of the address to which a device code was mailed. It is zero for other codes.
	Mailbox vault.Grant
	// Revoked is true if the code was permanently revoked.
	Revoked bool

	// Invited is true for a join code that was issued as part of an invitation.
	Invited bool
	// Invitation is the invitation to which a join code belongs. It is zero if there is none, or if a restore has lost the invitation.
	Invitation vault.InvitationID
	// Single is true if a desk issued this join code individually, to replace an invitation's code or to invite a walk-in attendee. It is
	// false for a code that came from importing an attendee list.
	Single bool
	// Joined is the wearer who was created with an invitation's join code. It is zero until the code is spent.
	Joined fact.WearerID
	// Latest is zero unless a restore has lost the invitation that this code belongs to. It is then the hash of that invitation's last
	// known join code, which may be this code or another one.
	Latest [16]byte
	// Cancelled is true if the code is unused and an import of the attendee list has cancelled its invitation.
	Cancelled bool

	// Movable is true if the attendee can also use the invitation's join code to move their new account to another browser.
	Movable bool
	// Move is the state of a move code. It is zero for all other codes.
	Move Move

	// Poster is true for the join code of a [Poster], which has no record. Redeeming it takes a [Place] and does not spend it.
	Poster bool
}

// Use identifies the request that spends a one-time code. The caller derives it from values that are the same in every retry, such as the
// public key of the pin to register. Spending a code again with the same Use gives the same result, so a client can retry.
type Use [16]byte

// Spender describes the request and the pin that spend a one-time code.
type Spender struct {
	// Use identifies the request, so that a retry can spend the same code again. It must not be zero.
	Use Use
	// Pin is the pin that the code registers or pairs. It must not be zero.
	Pin fact.PinID

	// Wearer is the new wearer if a join code creates one, and is zero otherwise.
	Wearer fact.WearerID
	// Join is the pin's signed proof if a join code creates a wearer. A restore repeats the pairing from Wearer and Join.
	Join vault.Join
}

// codeTag keeps the hash of a code apart from every other hash of this system.
const codeTag = "PFO1"

var (
	codeText    = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	codePattern = regexp.MustCompile(`^[a-z2-7]{16}$`)
)

// Key returns the record key of the one-time code with the given text, or [ErrNoCode] if the text is malformed. The record key contains
// only a hash of the text. A code has 80 random bits, so nobody can guess the text from the hash.
func Key(text string) (string, error) {
	if !codePattern.MatchString(text) {
		return "", fmt.Errorf("vault: code: %w", ErrNoCode)
	}
	sum := sha256.Sum256([]byte(codeTag + text))
	return Prefix + vault.Hex([16]byte(sum[:16])), nil
}

// Create generates a random one-time code, stores c as its state and returns the code's text. The vault does not store the text. In all
// other respects Create behaves like [Store] and returns the same errors. A failed call may still have stored the code, which is harmless
// because nobody knows its text.
func Create(ctx context.Context, v *vault.Vault, c Code) (text string, err error) {
	text = NewText()
	if err := Store(ctx, v, text, c, Use{}); err != nil {
		return "", err
	}
	return text, nil
}

// NewText generates the text of a code from 80 random bits.
func NewText() string {
	var random [10]byte
	rand.Read(random[:])
	return codeText.EncodeToString(random[:])
}

// Store stores c as the state of an unused one-time code whose text the caller chose. It fails with [ErrNoCode] if the text is malformed,
// and with [vault.ErrEnded] if the wearer was erased. It may also fail with [vault.ErrRetry].
//
// If a code with that text exists, Store fails with [vault.ErrOther], unless the call is a retry and the stored code is not revoked. For a
// device code or a recovery code, the call counts as a retry if c has the stored code's Kind and Issuer. For a move code, it counts as a
// retry if c has the stored code's Wearer.
//
// Storing a recovery code revokes the wearer's earlier recovery codes. If two are stored concurrently, the later write wins. If keep is not
// zero, Store does not revoke the code whose Use equals keep. That lets a request spend a recovery code, store its replacement and still be
// retried.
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
	if err := v.Await(ctx, revision); err != nil || c.Kind != CodeRecovery { // so that Of includes it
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

// RevokeAll revokes a wearer's one-time codes when their account is recovered. The argument keep identifies the recovery request and its
// new pin. RevokeAll may fail with [vault.ErrRetry].
//
// Device codes and recovery codes are revoked unless keep.Pin issued them. That pin can have issued codes if it recovered the account
// earlier and a restore has undone that recovery.
//
// Desk codes and move codes that were already redeemed are revoked too, except the one that this recovery redeemed. A request can redeem
// its code again at any time, so someone could otherwise retry an old, unfinished recovery and take over the account.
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

// Revoke revokes some of the wearer's codes. It calls the function matches with each code and the revision of the code's record, and
// revokes the code if the result is true. Revoke considers only the codes that this gateway has seen. It appends the revocations to the
// withdrawals list before it updates the records. It may fail with [vault.ErrRetry].
func Revoke(
	ctx context.Context, v *vault.Vault, wearer fact.WearerID, at fact.UnixMilli, matches func(c Code, revision uint64) bool,
) error {
	var revoked []vault.Withdrawal
	for key, e := range v.Of(wearer, Prefix) {
		if c, _, err := Decode(e.Value); err == nil && !c.Revoked && matches(c, e.Revision) {
			revoked = append(revoked, Revocation(v, key, e.Value, at))
		}
	}
	return revokeListed(ctx, v, revoked)
}

// Revocation returns a withdrawals list entry that revokes a one-time code. The arguments key and record are the code's record key and
// stored value. Revocation does not append the entry.
func Revocation(v *vault.Vault, key string, record []byte, at fact.UnixMilli) vault.Withdrawal {
	return vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.CodeRevoked, Code: vault.ListedCode{Key: key, Record: string(record)}}
}

// revokeListed appends the entries to the withdrawals list, and then revokes their codes.
func revokeListed(ctx context.Context, v *vault.Vault, revoked []vault.Withdrawal) error {
	if len(revoked) == 0 {
		return nil
	}
	if err := v.Withdraw(ctx, revoked...); err != nil {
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

// Knows reports whether this gateway's in-memory copy of the vault has a one-time code with the given text, valid or not. It does no I/O.
func Knows(v *vault.Vault, text string) bool {
	key, err := Key(text)
	return err == nil && v.Get(key).Revision != 0
}

// Find returns the code with the given text, even if the code is spent or expired. It does not spend the code.
//
// Find fails with [ErrNoCode] if the text is malformed, and with [vault.ErrNone] if no such code exists. It fails with [vault.ErrEnded] if
// the code was removed or is invalid according to [Void]. It also fails with that error if the code's invitation was removed or has another
// code now. It may fail with [vault.ErrRetry].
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
	c, r, err := Decode(e.Value)
	if err == nil && MarksDeletion(c, r) {
		return Code{}, fmt.Errorf("vault: %s: %w: %w", key, vault.ErrEnded, ErrCancelled)
	}
	if err == nil && Void(v, c) {
		return Code{}, fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
	}
	if err == nil {
		err = checkInvitation(ctx, v, key, c)
	}
	return c, err
}

// Void reports whether the code has been invalidated. That is the case if the code was revoked, the code's wearer was erased, the issuing
// pin was retired, or the issuing operator token was revoked (see [Denied]). Void does not check whether the code has expired.
func Void(v *vault.Vault, c Code) bool {
	if c.Kind.ByWearer() {
		if _, retired := v.Roster.Retired(c.Issuer); retired {
			return true
		}
	}
	return c.Revoked || Denied(v, c) || c.Wearer != fact.WearerID{} && v.Roster.Erased(c.Wearer)
}

// Move holds the fields of a [Code] that only move codes have. A move code lets an attendee who joined with an invitation move their new
// account to another browser. Its kind is [CodePair].
type Move struct {
	// Epoch is the log's epoch at the time when the move code was created.
	Epoch uint32
	// Finished is when accountmove.Finish completed the move. It is 0 until then.
	Finished fact.UnixMilli
}

// IsEmailed reports whether the code is a sign-in code, which anyone can ask the gateway to mail to the wearer.
func (c Code) IsEmailed() bool { return c.Mailbox != vault.Grant{} }

// IsMove reports whether the code is a move code.
func (c Code) IsMove() bool { return c.Move.Epoch != 0 }
