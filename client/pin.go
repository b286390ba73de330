package client

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
)

// Pin is a software pin. Like a hardware pin, it signs halves, step reports and proofs of possession (responses to a sign-in challenge). A
// Pin is not safe for concurrent use. The [Side] values that [Pin.Approach] returns are safe for concurrent use.
type Pin struct {
	private ed25519.PrivateKey
	public  PublicKey
	id      PinID
	secret  [32]byte // of which its key and its nonces are made
	counter Counter
}

// NewPin returns a software pin with a new random key and a counter of 0.
func NewPin() *Pin {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails
	return RestorePin(secret, 0)
}

// RestorePin recreates a pin from the values that [Pin.Secret] and [Pin.Counter] returned. The pin's key and nonces are derived from the
// secret. Always pass the latest counter. With an older one, the pin reuses counter values, and an audit reports it as cloned.
func RestorePin(secret [32]byte, counter Counter) *Pin {
	private := ed25519.NewKeyFromSeed(derive(secret, "key", 0))
	public := PublicKey(private.Public().(ed25519.PublicKey))
	return &Pin{private: private, public: public, id: public.PinID(), secret: secret, counter: counter}
}

// ID returns the pin's id.
func (p *Pin) ID() PinID { return p.id }

// Key returns the pin's public key.
func (p *Pin) Key() PublicKey { return p.public }

// Secret returns the seed from which the pin's private key and nonces are derived, for use with [RestorePin]. Anyone who has the seed can
// impersonate the pin, so store it securely.
func (p *Pin) Secret() [32]byte { return p.secret }

// Counter returns the pin's current counter, which is the number of taps that the pin has started plus the number of step reports that it
// has signed. Store the counter durably before sending a new statement, so that a restored pin never reuses a counter value.
func (p *Pin) Counter() Counter { return p.counter }

// Prove signs a sign-in challenge to prove that the caller holds this pin. A hardware pin does the same after a button press. The "at"
// argument is the proof's timestamp and must not be negative.
func (p *Pin) Prove(c Challenge, at UnixMilli) Signed {
	return p.SignRaw(statement.AppendProof(nil, fact.Proof{Pin: p.id, Challenge: c, Time: at}))
}

// Count signs a step report and increments the pin's counter. The steps slice must hold 1 to 32 step counts for consecutive quarter hours.
// The "first" argument is the quarter hour of steps[0]; see [SlotAt].
func (p *Pin) Count(first Slot, steps []uint16) Signed {
	p.counter++
	return p.SignRaw(statement.AppendStepReport(nil, fact.StepReport{Pin: p.id, Counter: p.counter, FirstSlot: first, Steps: steps}))
}

// SignRaw signs arbitrary bytes without checking that they are a valid statement. Use it to simulate a faulty or compromised pin.
func (p *Pin) SignRaw(raw []byte) Signed {
	return Signed{Statement: raw, Signature: statement.Sign(p.private, raw)}
}

// Signed is a statement together with the pin's signature.
type Signed struct {
	// Statement is an encoded half (72 bytes), step report (26 to 88 bytes) or proof of possession (52 bytes).
	Statement []byte
	// Signature is the pin's signature over Statement.
	Signature Signature
}

// Verify checks the statement against a pin's public key. It returns an error if the statement is malformed, names a different pin as its
// author, or has an invalid signature.
func (s Signed) Verify(key PublicKey) error {
	author, err := s.Author()
	switch {
	case err != nil:
		return err
	case author != key.PinID():
		return fmt.Errorf("statement: the author is pin %v, but the key belongs to pin %v", author, key.PinID())
	case !statement.Verify(key, s.Statement, s.Signature):
		return fmt.Errorf("statement: not signed by pin %v", author)
	}
	return nil
}

// Author returns the id of the pin that the statement names as its author. It does not verify the signature. It returns an error if the
// statement is malformed.
func (s Signed) Author() (PinID, error) {
	kind, err := statement.KindOf(s.Statement)
	if err != nil {
		return PinID{}, err
	}
	switch kind {
	case statement.KindHalf:
		h, err := statement.ParseHalf(s.Statement)
		return h.Pin, err
	case statement.KindStepReport:
		r, err := statement.ParseStepReport(s.Statement)
		return r.Pin, err
	default:
		p, err := statement.ParseProof(s.Statement)
		return p.Pin, err
	}
}

// Hello is the first message that each pin sends in a tap.
type Hello struct {
	Pin   PinID     // sender's id
	Nonce Nonce     // sender's nonce for this tap
	Key   PublicKey // sender's public key
}

// Side is one pin's end of a simulated radio tap. It holds the pin's nonce and counter for that tap. Create one with [Pin.Approach], and
// pass two sides to [Tap].
type Side struct {
	pin     *Pin
	counter Counter
	hello   Hello
}

// Approach starts a simulated radio tap and increments the pin's counter. It returns a [Side], which holds this pin's state for that tap.
// Pass the sides of two pins to [Tap] to complete the tap. Only Approach modifies the pin; Tap and the methods of Side do not.
func (p *Pin) Approach() *Side {
	p.counter++
	nonce := Nonce(derive(p.secret, "nonce", uint64(p.counter))[:len(Nonce{})])
	return &Side{pin: p, counter: p.counter, hello: Hello{Pin: p.id, Nonce: nonce, Key: p.public}}
}

// Hello returns the message that this pin sends to the other pin at the start of the tap.
func (s *Side) Hello() Hello { return s.hello }

// Sign returns this pin's signed half of the tap. The peer argument is the other pin's [Hello] message. Sign fails if peer.Pin is this
// pin's own id or does not match peer.Key. The "at" argument is the half's timestamp and must not be negative.
func (s *Side) Sign(peer Hello, at UnixMilli) (Signed, error) {
	if peer.Pin == s.hello.Pin {
		return Signed{}, errors.New("tap: the peer's hello has this pin's own id")
	}
	if peer.Key.PinID() != peer.Pin {
		return Signed{}, fmt.Errorf("tap: the id %v is not the hash of its key", peer.Pin)
	}
	return s.pin.SignRaw(statement.AppendHalf(nil, fact.Half{
		Pin: s.hello.Pin, Peer: peer.Pin, Nonce: s.hello.Nonce, PeerNonce: peer.Nonce,
		Counter: s.counter, Time: at, Link: fact.LinkWire,
	})), nil
}

// Check verifies the other pin's half. The peer argument is that pin's [Hello] message. Check returns an error unless the half belongs to
// this tap and is signed with peer.Key.
func (s *Side) Check(peer Hello, half Signed) error {
	h, err := statement.ParseHalf(half.Statement)
	if err != nil {
		return fmt.Errorf("tap: %w", err)
	}
	if h.Pin != peer.Pin || h.Nonce != peer.Nonce || h.Peer != s.hello.Pin || h.PeerNonce != s.hello.Nonce {
		return fmt.Errorf("tap: the half from pin %v belongs to a different tap", h.Pin)
	}
	if !statement.Verify(peer.Key, half.Statement, half.Signature) {
		return fmt.Errorf("tap: the half is not signed by pin %v", h.Pin)
	}
	return nil
}

// Tap simulates a complete radio tap between two pins and returns both halves. The sides a and b come from [Pin.Approach]. The pins
// exchange [Hello] messages. Each pin then signs its own half and verifies the other pin's half. The times atA and atB are the two pins'
// clock readings. Either wearer's phone may deliver both halves.
func Tap(a, b *Side, atA, atB UnixMilli) (halfA, halfB Signed, err error) {
	if halfA, err = a.Sign(b.Hello(), atA); err != nil {
		return Signed{}, Signed{}, err
	}
	if halfB, err = b.Sign(a.Hello(), atB); err != nil {
		return Signed{}, Signed{}, err
	}
	return halfA, halfB, errors.Join(a.Check(b.Hello(), halfB), b.Check(a.Hello(), halfA))
}

// derive makes 32 bytes of a secret for one use.
func derive(secret [32]byte, use string, n uint64) []byte {
	h := sha256.New()
	h.Write(secret[:])
	h.Write([]byte(use))
	h.Write(binary.BigEndian.AppendUint64(nil, n))
	return h.Sum(nil)
}
