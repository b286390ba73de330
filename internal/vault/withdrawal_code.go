package vault

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// CodePrefix is the prefix of the record keys of one-time codes.
const CodePrefix = "code."

// ListedCode is a copy of a one-time code's record in the withdrawals list. A restore uses the copy to recreate a code that is newer than
// the backup. The copy does not contain the code's text, so a reader of the list cannot redeem the code.
type ListedCode struct {
	// Key is the code's record key. The record key contains a hash of the code's text.
	Key string
	// Record is the value of the code's record, an encoded vaultv1.Code message.
	Record string
}

// Wearer returns the wearer whose account the code gives access to. It returns zero for a join code or a corrupt record.
func (c ListedCode) Wearer() (wearer fact.WearerID) {
	if r, err := DecodeCode([]byte(c.Record)); err == nil {
		copy(wearer[:], r.GetWearer())
	}
	return wearer
}

// MarshalText encodes c as the code's hash in hex, a colon, and the code's record in base64.
func (c ListedCode) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode([]byte(strings.TrimPrefix(c.Key, CodePrefix)+":"), []byte(c.Record)), nil
}

// UnmarshalText parses the format of [ListedCode.MarshalText]. It fails if the hash or the embedded record is invalid.
func (c *ListedCode) UnmarshalText(text []byte) error {
	hash, encoded, _ := strings.Cut(string(text), ":")
	if err := ParseKey(make([]byte, 16), CodePrefix+hash, CodePrefix); err != nil {
		return fmt.Errorf("code: %w", err)
	}
	record, err := base64.StdEncoding.DecodeString(encoded)
	if err == nil {
		_, err = DecodeCode(record)
	}
	if err != nil {
		return fmt.Errorf("code %s: %w", hash, err)
	}
	*c = ListedCode{Key: CodePrefix + hash, Record: string(record)}
	return nil
}

// DecodeCode parses and validates the record of a one-time code. It is in this package instead of codestore because [OpenWithdrawals] needs
// it to validate the copies of code records in the withdrawals list.
func DecodeCode(value []byte) (*vaultv1.Code, error) {
	r := &vaultv1.Code{}
	if err := proto.Unmarshal(value, r); err != nil {
		return nil, Unreadable(err)
	}
	var id [16]byte
	var pin fact.PinID
	if err := errors.Join(
		CopyOptionalField(id[:], r.GetWearer(), "wearer"), CopyOptionalField(id[:], r.GetUse(), "use"),
		CopyOptionalField(pin[:], r.GetIssuer(), "issuer"), CopyOptionalField(id[:], r.GetSession(), "session"),
		CopyOptionalField(id[:], r.GetInvitation(), "invitation"), CopyOptionalField(id[:], r.GetJoined(), "joined"),
		CopyOptionalField(id[:], r.GetLatest(), "latest"), CopyOptionalField(pin[:], r.GetSpender(), "spender"),
		CopyOptionalField(id[:], r.GetToken(), "token"),
	); err != nil {
		return r, err
	}
	if err := CheckCode(r); err != nil {
		return r, Unreadable(err)
	}
	return r, nil
}

// CheckCode returns an error unless the record of a one-time code has the fields that its kind requires.
func CheckCode(r *vaultv1.Code) error {
	nonzero := func(id []byte) bool { return slices.ContainsFunc(id, func(b byte) bool { return b != 0 }) }
	kind := r.GetKind()
	byWearer := kind == vaultv1.CodeKind_CODE_KIND_DEVICE || kind == vaultv1.CodeKind_CODE_KIND_RECOVERY
	var unknown error
	switch {
	case nonzero(r.GetWearer()) == (kind == vaultv1.CodeKind_CODE_KIND_GUEST):
		return errors.New("wearer: required for pairing codes, and not allowed for guest codes")
	case r.GetMade() <= 0 || r.GetEnds() <= r.GetMade():
		return errors.New("expiry: want a time after the creation time")
	case nonzero(r.GetIssuer()) != byWearer:
		return errors.New("issuer: required for device and recovery codes, and not allowed for others")
	case byWearer:
		return nil
	case kind != vaultv1.CodeKind_CODE_KIND_PAIR && kind != vaultv1.CodeKind_CODE_KIND_GUEST:
		unknown = fmt.Errorf("kind %d: want %d to %d", kind, vaultv1.CodeKind_CODE_KIND_PAIR, vaultv1.CodeKind_CODE_KIND_RECOVERY)
	}
	return errors.Join(fact.CheckOperator(r.GetOperator()), unknown)
}

// Join is the signed proof that a pin presented when it used a join code to create a wearer. The withdrawals list stores it so that a
// restore can repeat the pairing. The log holds the same values, and none of them is secret.
type Join struct {
	// Key is the public key of the pin that joined.
	Key fact.PublicKey
	// Signature is the pin's signature over Proof.
	Signature fact.Signature
	// Random is the random value from which the challenge in Proof was computed, together with the ids of the Games and the wearer.
	Random [16]byte
	// Proof is the statement that the pin signed in response to the gateway's challenge when it joined.
	Proof fact.Proof
}

// MarshalText encodes the concatenation of Key, Signature, Random and Proof in base64.
func (j Join) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, statement.AppendProof(slices.Concat(j.Key[:], j.Signature[:], j.Random[:]), j.Proof)), nil
}

// UnmarshalText parses the base64 text that [Join.MarshalText] produces. It does not verify the signature.
func (j *Join) UnmarshalText(text []byte) error {
	raw, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		for _, field := range [][]byte{j.Key[:], j.Signature[:], j.Random[:]} {
			raw = raw[copy(field, raw):]
		}
		j.Proof, err = statement.ParseProof(raw)
	}
	if err != nil {
		return fmt.Errorf("join: %w", err)
	}
	return nil
}

// JoinFacts rebuilds the PinRegistered and PinPaired facts of a wearer who joined with a join code, so that a restore can append them to
// the log again. The withdrawal must be of kind CodeSpent and have its Join field set. JoinFacts verifies the proof in w.Join. It fails
// unless the proof is signed by w.Pin and was made for w.Wearer in the given Games.
func (w Withdrawal) JoinFacts(games string) ([]fact.Fact, error) {
	code, err := DecodeCode([]byte(w.Code.Record))
	if err != nil {
		return nil, err
	}
	j := w.Join
	switch {
	case j.Proof.Challenge != statement.Challenge(games, w.Wearer, j.Random):
		return nil, fmt.Errorf("the proof is not for this wearer in the Games %s", games)
	case j.Key.PinID() != w.Pin || j.Proof.Pin != w.Pin || !statement.Verify(j.Key, statement.AppendProof(nil, j.Proof), j.Signature):
		return nil, errors.New("the proof is not signed by this pin")
	}
	by := fact.Order{Session: access.SessionOf(j.Proof.Challenge)}
	return []fact.Fact{
		fact.PinRegistered{Key: j.Key, Kind: fact.SoftwarePin, Order: fact.Order{Operator: code.GetOperator()}},
		fact.PinPaired{Wearer: w.Wearer, Proof: j.Proof, Signature: j.Signature, Random: j.Random, Order: by},
	}, nil
}
