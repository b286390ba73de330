// Package client is the Go client for a Pinfold gateway. Use it to write apps for wearers and tools for operators. It also creates and
// verifies the statements that pins sign.
//
// Most apps start with [Join], which turns an invitation link into an [Attendee]. An Attendee stores its keys in a directory, renews its
// session and retries transient errors. If the server loses taps because it is restored from a backup, the Attendee sends them again. The
// program in examples/friend is a complete app, and docs/guides/apps.md explains how it works.
//
// The lower-level API starts with [Dial], which returns a [Gateway]. Its main types are:
//
//   - [Gateway] makes the calls that need no authentication. It opens sessions with [Gateway.Redeem], [Gateway.Enter], or [Gateway.Begin]
//     followed by [Gateway.Open].
//   - [Session] makes calls on behalf of one wearer, such as delivering statements and reading friends and cards.
//   - [Operator] makes calls on behalf of event staff.
//   - [Pin] is a software pin, which signs halves, step reports and proofs.
//
// The program in examples/tap uses these types. [pinfold/client/link] communicates with a hardware pin, and [pinfold/client/phone]
// implements everything that a phone does for such a pin.
//
// # Responses and errors
//
// Methods return the protobuf messages of pinfold/proto/pinfold/gateway/v1 and its sibling packages. docs/reference/api.md describes each
// call.
//
// A failed call returns an [*Error]. [ReasonOf] returns the error's reason code, which this documentation writes in upper case, such as
// STALE. [Passes] reports whether an error is transient, and [Persist] retries a call after such errors. [TradeRefusalOf] returns
// why a trading command was refused.
//
// # Reading your own writes
//
// Reads are eventually consistent. A method with a minSeq parameter waits until its response reflects the log up to that sequence,
// including the facts derived from that part of the log. Pass the seq of an earlier response, or 0 to read without waiting.
package client

import (
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
)

// These types are aliases for the ids, keys and other basic values that all Pinfold packages share. Each id type has a String method that
// returns the id's text form.
type (
	// WearerID identifies a wearer. It consists of 16 random bytes, and its text form is 26 lower-case base32 characters.
	WearerID = fact.WearerID
	// PinID identifies a pin. It is the first 8 bytes of the SHA-256 of the pin's public key, and its text form is 16 lower-case hex
	// digits.
	PinID = fact.PinID
	// SessionID identifies a session. Its 16 bytes reveal nothing about the wearer, and its text form is 32 lower-case hex digits.
	SessionID = fact.SessionID
	// PublicKey is a pin's 32-byte Ed25519 public key (RFC 8032). Its PinID method returns the pin's id.
	PublicKey = fact.PublicKey
	// Signature is a 64-byte Ed25519 signature over the bytes of a statement.
	Signature = fact.Signature
	// Nonce is a 16-byte value that a pin generates for each tap.
	Nonce = fact.Nonce
	// Challenge is a 32-byte value from a gateway. A pin signs it to pair with a wearer or to open a session.
	Challenge = fact.Challenge
	// Counter is the number that a pin puts in each half and step report. The pin increments it for each of these statements.
	Counter = fact.Counter
	// UnixMilli is a time in milliseconds since the Unix epoch. In a statement, 0 means that the pin's clock was never set.
	UnixMilli = fact.UnixMilli
	// Slot identifies a quarter hour by the number of whole quarter hours since the Unix epoch.
	Slot = fact.Slot
)

// ParseWearerID parses the text form of a wearer id. It accepts only the canonical form, which the id's String method returns.
func ParseWearerID(text string) (WearerID, error) { return fact.ParseWearerID(text) }

// ParsePinID parses a pin id from 16 lower-case hex digits. It rejects upper-case digits, so that each id has exactly one text form.
func ParsePinID(text string) (PinID, error) { return fact.ParsePinID(text) }

// Digits returns the six-digit confirmation code of a sign-in challenge. The pin and the app each display the code of their own copy of the
// challenge. The wearer must press the pin's button only if the two codes match. This check stops an attacker from making the pin sign a
// different challenge.
func Digits(c Challenge) string { return statement.Digits(c) }

// Now returns the current time by the local clock.
func Now() UnixMilli { return UnixMilli(time.Now().UnixMilli()) }

// SlotAt returns the quarter hour that contains the given time. The time must not be before the Unix epoch.
func SlotAt(at UnixMilli) Slot { return Slot(int64(at) / fact.SlotLength.Milliseconds()) }
