package fact

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"regexp"
)

// WearerID is a wearer's pseudonym: 16 opaque bytes that are never derived from a person's name. Its text form, which the APIs use, is 26
// lower-case base32 characters without padding.
type WearerID [16]byte

var wearerText = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// ParseWearerID parses a wearer id from 26 lower-case base32 characters. It accepts only the canonical form that [WearerID.String] returns.
func ParseWearerID(s string) (WearerID, error) {
	var id WearerID
	raw, err := wearerText.DecodeString(s)
	if err != nil || len(raw) != len(id) {
		return WearerID{}, fmt.Errorf("wearer %.80q: want 26 lower-case base32 characters (a-z, 2-7)", s)
	}
	copy(id[:], raw)
	if id.String() != s {
		return WearerID{}, fmt.Errorf("wearer %.80q: the unused bits of the last character are not zero", s)
	}
	return id, nil
}

// String returns the id as 26 lower-case base32 characters without padding.
func (id WearerID) String() string { return wearerText.EncodeToString(id[:]) }

// MarshalText implements [encoding.TextMarshaler]. It returns the same text as [WearerID.String].
func (id WearerID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. It accepts the same text as [ParseWearerID].
func (id *WearerID) UnmarshalText(text []byte) (err error) {
	*id, err = ParseWearerID(string(text))
	return err
}

// PinID identifies a pin. It is the first 8 bytes of the SHA-256 hash of the pin's public key. Its text form, which the APIs use, is 16
// lower-case hex digits.
type PinID [8]byte

// ParsePinID parses a pin id from 16 lower-case hex digits. It rejects upper-case digits, so that each id has exactly one text form.
func ParsePinID(s string) (PinID, error) {
	var id PinID
	raw, err := hex.DecodeString(s)
	if err != nil || len(raw) != len(id) || hex.EncodeToString(raw) != s {
		return PinID{}, fmt.Errorf("pin %.80q: want 16 lower-case hex digits", s)
	}
	copy(id[:], raw)
	return id, nil
}

// String returns the id as 16 lower-case hex digits.
func (id PinID) String() string { return hex.EncodeToString(id[:]) }

// MarshalText implements [encoding.TextMarshaler]. It returns the same text as [PinID.String].
func (id PinID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. It accepts the same text as [ParsePinID].
func (id *PinID) UnmarshalText(text []byte) (err error) {
	*id, err = ParsePinID(string(text))
	return err
}

// PublicKey is a pin's Ed25519 public key (RFC 8032).
type PublicKey [32]byte

// PinID returns the id of the pin with this public key: the first 8 bytes of the key's SHA-256 hash.
func (k PublicKey) PinID() PinID {
	sum := sha256.Sum256(k[:])
	return PinID(sum[:8])
}

// Signature is a pin's Ed25519 signature over an encoded statement.
type Signature [64]byte

// Nonce is a random value that a pin generates for each tap. Both halves of a tap contain the nonces of both pins, which prevents replay.
type Nonce [16]byte

// SessionID identifies a session, which is one app's login to a wearer's account. Its 16 bytes reveal nothing about the wearer.
type SessionID [16]byte

// ParseSessionID parses a session id from 32 lower-case hex digits. It returns an error for any other text.
func ParseSessionID(s string) (SessionID, error) {
	var id SessionID
	raw, err := hex.DecodeString(s)
	if err != nil || len(raw) != len(id) || hex.EncodeToString(raw) != s {
		return SessionID{}, fmt.Errorf("session %.80q: want 32 lower-case hex digits", s)
	}
	copy(id[:], raw)
	return id, nil
}

// String returns the id as 32 lower-case hex digits.
func (id SessionID) String() string { return hex.EncodeToString(id[:]) }

// MarshalText implements [encoding.TextMarshaler]. It returns the same text as [SessionID.String].
func (id SessionID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. It accepts the same text as [ParseSessionID].
func (id *SessionID) UnmarshalText(text []byte) (err error) {
	*id, err = ParseSessionID(string(text))
	return err
}

var operatorName = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

// CheckOperator returns an error unless name is a valid operator (desk) name, such as "desk-3". A valid name has 1 to 32 characters, each
// of which is a-z, 0-9 or a hyphen.
func CheckOperator(name string) error {
	if !operatorName.MatchString(name) {
		return fmt.Errorf("operator: %.80q: want 1 to 32 of a-z, 0-9 and -", name)
	}
	return nil
}

// TapID identifies a tap. It is a hash of the ids and nonces of the two pins, so both halves of a tap have the same TapID. Package
// statement computes it.
type TapID [16]byte

// String returns the id as 32 lower-case hex digits.
func (id TapID) String() string { return hex.EncodeToString(id[:]) }

// Challenge is the hash that a pin signs in a [Proof]. It binds the proof to one pairing or to the opening of one session. Package
// statement computes it.
type Challenge [32]byte
