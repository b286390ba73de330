package vault

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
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

func (k CodeKind) check() error {
	if k < CodePair || k > CodeRecovery {
		return fmt.Errorf("kind %d: want %d to %d", k, CodePair, CodeRecovery)
	}
	return nil
}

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

	Invited    bool          // a CodeGuest that was issued with an invitation
	Invitation InvitationID  // that invitation; zero if a restore has lost it
	Single     bool          // it was reissued or is a walk-in's, and not imported from a list
	Joined     fact.WearerID // the wearer that an invitation's code created
	latest     [16]byte      // the hash of the lost invitation's last known code
	Cancelled  bool          // an import has cancelled the invitation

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
	Join   Join
}

// codeTag keeps the hash of a code apart from every other hash of this system.
const codeTag = "PFO1"

var (
	codeText    = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	codePattern = regexp.MustCompile(`^[a-z2-7]{16}$`)
)

// codeKey names the record of the code, which cannot be guessed from it: a code has 80 random bits.
func codeKey(text string) (string, error) {
	if !codePattern.MatchString(text) {
		return "", fmt.Errorf("vault: code: %w", ErrNoCode)
	}
	sum := sha256.Sum256([]byte(codeTag + text))
	return codePrefix + idText([16]byte(sum[:16])), nil
}

// MakeCode makes a new code, and returns its text, which is not kept. ErrRetry: it may have been made, and nobody has it.
func (v *Vault) MakeCode(ctx context.Context, c Code) (text string, err error) {
	var random [10]byte
	rand.Read(random[:])
	text = codeText.EncodeToString(random[:])
	if err := v.StoreCode(ctx, text, c, Use{}); err != nil {
		return "", err
	}
	return text, nil
}

// StoreCode stores a code whose text the caller chose. It is idempotent for the same issuing pin or moving wearer, and fails
// with ErrOther if another code has that text.
//
// A recovery code revokes the wearer's earlier recovery codes, except one that was spent by keep: that redemption may have to be
// repeated. Of two concurrent calls, the later write wins.
func (v *Vault) StoreCode(ctx context.Context, text string, c Code, keep Use) error {
	c.Use, c.Revoked = Use{}, false
	if err := c.check(); err != nil {
		return fmt.Errorf("vault: code: %w", err)
	}
	key, err := codeKey(text)
	if err != nil {
		return err
	}
	value, err := proto.Marshal(c.message())
	if err != nil {
		return err
	}
	if err := v.admit(key, value); err != nil {
		return err
	}
	revision, err := v.put(ctx, key, value, 0)
	if errors.Is(err, errConflict) {
		revision, err = v.change(ctx, key, func(value []byte) ([]byte, error) {
			stored, _, err := decodeCode(value)
			if err == nil && (!c.repeats(stored) || stored.Revoked) {
				err = ErrOther
			}
			return nil, err
		})
	}
	if err != nil || !c.Kind.ByWearer() {
		return err
	}
	if err := v.brought(ctx, revision); err != nil || c.Kind != CodeRecovery { // so that Codes includes it
		return err
	}
	return v.revokeCodes(ctx, c.Wearer, c.Made, func(old Code, at uint64) bool {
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

// RevokeCodes revokes every code that the wearer has issued, and every desk code for them that another than keep has spent. A
// spent code never expires for its use, so an abandoned redemption could otherwise resume at any time. Codes that keep's pin has
// issued stay valid: they exist if it repeats its recovery after a restore.
func (v *Vault) RevokeCodes(ctx context.Context, wearer fact.WearerID, keep Spender, at fact.UnixMilli) error {
	if _, err := v.lookBehind(ctx, cardKey(wearer)); err != nil { // catches up with codes issued at other gateways
		return err
	}
	return v.revokeCodes(ctx, wearer, at, func(c Code, _ uint64) bool {
		if c.Kind.ByWearer() {
			return c.Issuer != keep.Pin
		}
		return c.Use != Use{} && c.Use != keep.Use
	})
}

// revokeCodes adds the wearer's matching codes to the withdrawals list, and then revokes them.
func (v *Vault) revokeCodes(ctx context.Context, wearer fact.WearerID, at fact.UnixMilli, matches func(c Code, revision uint64) bool) error {
	var revoked []Withdrawal
	for key, e := range v.heldOf(wearer) {
		if !strings.HasPrefix(key, codePrefix) {
			continue
		}
		if c, _, err := decodeCode(e.value); err == nil && !c.Revoked && matches(c, e.revision) {
			revoked = append(revoked, Withdrawal{At: at, Epoch: v.Epoch, Kind: CodeRevoked, Code: ListedCode{key: key, record: string(e.value)}})
		}
	}
	return v.revokeListed(ctx, revoked)
}

// revokeListed appends the entries to the withdrawals list, and then revokes their codes.
func (v *Vault) revokeListed(ctx context.Context, revoked []Withdrawal) error {
	if len(revoked) == 0 {
		return nil
	}
	if err := v.listCodes(revoked...); err != nil {
		return err
	}
	var last uint64
	for _, w := range revoked {
		revision, err := v.change(ctx, w.Code.key, func(value []byte) ([]byte, error) {
			_, r, err := decodeCode(value)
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
	return v.brought(ctx, last)
}

// Codes returns the wearer's codes that this gateway has seen, including spent, expired and revoked ones.
func (v *Vault) Codes(wearer fact.WearerID) (codes []Code) {
	for key, e := range v.heldOf(wearer) {
		if !strings.HasPrefix(key, codePrefix) {
			continue
		}
		if c, _, err := decodeCode(e.value); err == nil {
			codes = append(codes, c)
		}
	}
	return codes
}

// KnowsCode reports whether this gateway has seen the code. It does no I/O.
func (v *Vault) KnowsCode(text string) bool {
	key, err := codeKey(text)
	return err == nil && v.held(key).revision != 0
}

// FindCode returns a code without spending it, even if it is spent or expired. It fails with ErrNoCode if the text is malformed,
// ErrNone if no such code exists, ErrEnded if the code is void, or ErrRetry.
func (v *Vault) FindCode(ctx context.Context, text string) (Code, error) {
	key, err := codeKey(text)
	if err != nil {
		return Code{}, err
	}
	if err := v.Ready(); err != nil {
		return Code{}, err
	}
	e, err := v.look(ctx, key)
	if err == nil && e.revision == 0 {
		e, err = v.lookBehind(ctx, key)
	}
	switch {
	case err != nil:
		return Code{}, err
	case e.revision == 0:
		return Code{}, fmt.Errorf("vault: %s: %w", key, ErrNone)
	case e.gone:
		return Code{}, fmt.Errorf("vault: %s: %w", key, ErrEnded)
	}
	c, _, err := decodeCode(e.value)
	if err == nil && v.Void(c) {
		return Code{}, fmt.Errorf("vault: %s: %w", key, ErrEnded)
	}
	if err == nil {
		err = v.checkInvitation(ctx, key, c)
	}
	return c, err
}

// Void reports whether the code was revoked, its wearer erased, its issuing pin retired or its issuing token denied.
func (v *Vault) Void(c Code) bool {
	if c.Kind.ByWearer() {
		if _, retired := v.Roster.Retired(c.Issuer); retired {
			return true
		}
	}
	return c.Revoked || v.Denied(c) || c.Wearer != fact.WearerID{} && v.Roster.Erased(c.Wearer)
}

// UseCode uses the code up for one use, which may be done then, and returns it. The order of the bucket decides between
// two uses. When it returns nil, the use is in the withdrawals list.
//
// ErrOther: it was used for something else, or is of another kind. ErrExpired. ErrEnded: it is void. ErrNotThere:
// nobody knows of it, or not yet. ErrRetry: it may have been used up, and the same use goes on.
func (v *Vault) UseCode(ctx context.Context, text string, kind CodeKind, by Spender, at fact.UnixMilli) (Code, error) {
	use := by.Use
	if use == (Use{}) || by.Pin == (fact.PinID{}) {
		return Code{}, errors.New("vault: code: want a nonzero use and pin")
	}
	key, err := codeKey(text)
	if err != nil {
		return Code{}, err
	}
	if err := v.Ready(); err != nil {
		return Code{}, err
	}
	var c Code
	var record []byte
	expired := false
	_, err = v.change(ctx, key, func(value []byte) (_ []byte, err error) {
		record, expired = value, false
		var r *vaultv1.Code
		if c, r, err = decodeCode(value); err != nil {
			return nil, err
		}
		switch {
		case v.Void(c):
			return nil, ErrEnded
		case c.Kind != kind, c.Use != use && c.Use != Use{}, c.Invited && by.Wearer == fact.WearerID{}:
			return nil, ErrOther
		case c.Cancelled:
			return nil, ErrCancelled
		case c.Use == use:
			return nil, nil
		case c.Ends <= at: // which is final, so a write must show that it was not used meanwhile
			expired = true
			return value, nil
		}
		c.Use, c.Spender = use, by.Pin
		r.SetUse(use[:])
		r.SetSpender(by.Pin[:])
		if c.Invited {
			c.Joined = by.Wearer
			r.SetJoined(by.Wearer[:])
		}
		record, err = proto.Marshal(r)
		return record, err
	})
	switch {
	case err != nil:
	case expired:
		err = fmt.Errorf("vault: %s: %w", key, ErrExpired)
	case v.Void(c): // folded meanwhile
		err = fmt.Errorf("vault: %s: %w", key, ErrEnded)
	default:
		if err = v.claimInvitation(ctx, key, c, at); err == nil {
			err = v.listSpend(key, record, by, at)
		}
	}
	if err != nil {
		return Code{}, err
	}
	return c, nil
}

func (c Code) check() error {
	switch {
	case (c.Wearer == fact.WearerID{}) != (c.Kind == CodeGuest):
		return errors.New("wearer: required for pairing codes, and not allowed for guest codes")
	case c.Made <= 0 || c.Ends <= c.Made:
		return errors.New("expiry: want a time after the creation time")
	case (c.Issuer != fact.PinID{}) != c.Kind.ByWearer():
		return errors.New("issuer: required for device and recovery codes, and not allowed for others")
	case c.Kind.ByWearer():
		return nil
	}
	return errors.Join(fact.CheckOperator(c.Operator), c.Kind.check())
}

func (c Code) message() *vaultv1.Code {
	b := vaultv1.Code_builder{
		Kind: vaultv1.CodeKind(c.Kind), Operator: c.Operator, Made: int64(c.Made), Ends: int64(c.Ends), Invited: c.Invited,
		Movable: c.Movable, Single: c.Single,
	}
	if c.Token.ID != (access.TokenID{}) {
		b.Token, b.TokenIssued = c.Token.ID[:], int64(c.Token.Issued)
	}
	if c.IsMove() { // Invited stops an earlier release from spending it as a desk code
		b.Move, b.Invited = vaultv1.Move_builder{Epoch: c.Move.Epoch}.Build(), true
	}
	if c.Invitation != (InvitationID{}) {
		b.Invitation = c.Invitation[:]
	}
	if c.Wearer != (fact.WearerID{}) {
		b.Wearer = c.Wearer[:]
	}
	if c.Kind.ByWearer() {
		b.Issuer = c.Issuer[:]
	}
	if c.Session != (fact.SessionID{}) {
		b.Session = c.Session[:]
	}
	return b.Build()
}

func decodeCode(value []byte) (Code, *vaultv1.Code, error) {
	r := &vaultv1.Code{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Code{}, nil, unreadable(err)
	}
	c := Code{
		Kind: CodeKind(r.GetKind()), Operator: strings.Clone(r.GetOperator()), Made: fact.UnixMilli(r.GetMade()), Ends: fact.UnixMilli(r.GetEnds()),
		Revoked: r.GetRevoked(), Invited: r.GetInvited() && !r.HasMove(), Movable: r.GetMovable(),
		Single: r.GetSingle(), Token: DeskToken{Issued: fact.UnixMilli(r.GetTokenIssued())},
		Move: Move{Epoch: r.GetMove().GetEpoch(), Finished: fact.UnixMilli(r.GetMove().GetFinished())},
	}
	c.Cancelled = r.GetCancelled() && len(r.GetUse()) == 0
	err := errors.Join(
		sizedOrNone(c.Wearer[:], r.GetWearer(), "wearer"), sizedOrNone(c.Use[:], r.GetUse(), "use"),
		sizedOrNone(c.Issuer[:], r.GetIssuer(), "issuer"), sizedOrNone(c.Session[:], r.GetSession(), "session"),
		sizedOrNone(c.Invitation[:], r.GetInvitation(), "invitation"), sizedOrNone(c.Joined[:], r.GetJoined(), "joined"),
		sizedOrNone(c.latest[:], r.GetLatest(), "latest"), sizedOrNone(c.Spender[:], r.GetSpender(), "spender"),
		sizedOrNone(c.Token.ID[:], r.GetToken(), "token"),
	)
	if err == nil {
		if err = c.check(); err != nil {
			err = unreadable(err)
		}
	}
	return c, r, err
}
