package access

import (
	"bytes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"time"

	"golang.org/x/crypto/chacha20poly1305"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
)

// Purpose is what a ticket, and the challenge in it, is for.
type Purpose uint8

// The purposes.
const (
	Pairing   Purpose = iota + 1 // pairs a pin with a wearer, and opens a session
	Opening                      // opens a session
	Redeeming                    // like Pairing, but valid only together with a one-time code
)

func (p Purpose) String() string {
	switch p {
	case Pairing:
		return "pairing"
	case Opening:
		return "opening a session"
	case Redeeming:
		return "redeeming a code"
	}
	return fmt.Sprintf("Purpose(%d)", uint8(p))
}

// TicketLife is for how long a ticket is good.
const TicketLife = 5 * time.Minute

// Ticket is all that a challenge was made of, and for whom. Sealed, it goes to the app and comes back with the proof, so any
// gateway can take it and none needs to remember it.
type Ticket struct {
	Purpose Purpose
	Pin     fact.PinID     // that must prove that it is there
	Wearer  fact.WearerID  // of a pairing: whom the pin is to be paired with; else zero
	AskedBy fact.PinID     // of a pairing that a session asked for: its pin; else zero
	Asker   fact.SessionID // that session; else zero
	Random  [16]byte
	App     Thumbprint // of the key of the app that asked: no other may use it
	Games   string
	Epoch   uint32         // of the log
	Ends    fact.UnixMilli // it is good before that
}

// NewTicket returns one with random bytes, that ends in TicketLife from now.
func NewTicket(p Purpose, games string, epoch uint32, pin fact.PinID, w fact.WearerID, app Thumbprint, now time.Time) Ticket {
	t := Ticket{Purpose: p, Pin: pin, Wearer: w, App: app, Games: games, Epoch: epoch, Ends: fact.UnixMilli(now.Add(TicketLife).UnixMilli())}
	_, _ = rand.Read(t.Random[:]) // never fails
	return t
}

// check returns the field that no ticket has like this, and why; "" where all are well.
func (t Ticket) check() (field, found, want string) {
	switch {
	case t.Purpose < Pairing || t.Purpose > Redeeming:
		return "purpose", t.Purpose.String(), "pairing, opening a session or redeeming a code"
	case t.Purpose == Opening && t.Wearer != fact.WearerID{}:
		return "wearer", t.Wearer.String(), "none, because the pin determines the wearer"
	case len(t.Games) < 1 || len(t.Games) > maxGames:
		return "games", bytesFound(len(t.Games)), "1 to 32 bytes"
	case t.Ends < 0:
		return "end", t.Ends.String(), "a time since the Unix epoch"
	}
	return "", "", ""
}

// Challenge returns what the pin has to sign.
func (t Ticket) Challenge() fact.Challenge {
	if t.Purpose != Opening {
		return statement.Challenge(t.Games, t.Wearer, t.Random)
	}
	return statement.SessionChallenge(t.Games, t.Pin, t.Random, t.App)
}

// SessionOf returns the id of the session that a challenge opens: the first 16 bytes of SHA-256(PFI1 || challenge). A
// challenge opens one, once.
func SessionOf(c fact.Challenge) fact.SessionID {
	const magic = "PFI1"
	sum := sha256.Sum256(append([]byte(magic), c[:]...))
	return fact.SessionID(sum[:16])
}

// CheckProof returns an *Error unless the proof is of the ticket's pin and challenge. That the pin has signed it is for the
// caller to know, who knows its key.
func (t Ticket) CheckProof(p fact.Proof) error {
	if p.Pin != t.Pin {
		return &Error{Elsewhere, "proof", "pin", p.Pin.String(), t.Pin.String() + ", as in the ticket"}
	}
	if p.Challenge != t.Challenge() {
		return &Error{Elsewhere, "proof", "challenge", "a different challenge", "the ticket's challenge"}
	}
	return nil
}

// A ticket in bytes begins with a magic and the name of the key that seals the rest, which is associated data; then come a
// random nonce and what XChaCha20-Poly1305 makes of the fields: the purpose, pin, wearer, random, app, epoch, end, and Games,
// behind which stand the pin whose session asked, if one did, after a zero, and that session.
const (
	ticketMagic  = "PFK1"
	ticketKeyID  = 4
	ticketHeader = len(ticketMagic) + ticketKeyID
	ticketFields = 1 + 8 + 16 + 16 + 32 + 4 + 8 // but for Games, and who asked
	ticketAsker  = 8 + 16
	maxGames     = 32
	maxTicket    = ticketHeader + chacha20poly1305.NonceSizeX + ticketFields + maxGames + 1 + ticketAsker + chacha20poly1305.Overhead
)

func (t Ticket) fields() []byte {
	b := make([]byte, 0, ticketFields+len(t.Games))
	b = append(b, byte(t.Purpose))
	b = append(b, t.Pin[:]...)
	b = append(b, t.Wearer[:]...)
	b = append(b, t.Random[:]...)
	b = append(b, t.App[:]...)
	b = binary.BigEndian.AppendUint32(b, t.Epoch)
	b = binary.BigEndian.AppendUint64(b, uint64(t.Ends))
	b = append(b, t.Games...)
	if t.AskedBy != (fact.PinID{}) {
		b = append(append(append(b, 0), t.AskedBy[:]...), t.Asker[:]...)
	}
	return b
}

func ticketOf(b []byte) (Ticket, error) {
	if len(b) < ticketFields {
		return Ticket{}, &Error{Malformed, "ticket", "size", bytesFound(len(b)), "enough bytes for all fields"}
	}
	t := Ticket{
		Purpose: Purpose(b[0]),
		Pin:     fact.PinID(b[1:]),
		Wearer:  fact.WearerID(b[9:]),
		Random:  [16]byte(b[25:]),
		App:     Thumbprint(b[41:]),
		Epoch:   binary.BigEndian.Uint32(b[73:]),
		Ends:    fact.UnixMilli(binary.BigEndian.Uint64(b[77:])),
	}
	games, asked, has := bytes.Cut(b[ticketFields:], []byte{0})
	t.Games = string(games)
	if has {
		if len(asked) != ticketAsker || fact.PinID(asked) == (fact.PinID{}) {
			return Ticket{}, &Error{Malformed, "ticket", "asked by", bytesFound(len(asked)), "a pin and its session"}
		}
		t.AskedBy, t.Asker = fact.PinID(asked), fact.SessionID(asked[len(t.AskedBy):])
	}
	if field, found, want := t.check(); field != "" {
		return Ticket{}, &Error{Malformed, "ticket", field, found, want}
	}
	return t, nil
}

// TicketKeys seal tickets, and open them. They are changed by no method.
type TicketKeys struct {
	keys  keys
	aeads []cipher.AEAD
	ids   [][ticketKeyID]byte // of each key
}

func newTicketKeys(ks keys) TicketKeys {
	t := TicketKeys{keys: ks}
	for _, k := range ks {
		aead, err := chacha20poly1305.NewX(k.bytes[:])
		if err != nil {
			panic(err) // it has 32 bytes
		}
		sum := sha256.Sum256(append([]byte(ticketMagic), k.bytes[:]...))
		t.aeads, t.ids = append(t.aeads, aead), append(t.ids, [ticketKeyID]byte(sum[:]))
	}
	return t
}

// Seal returns the ticket in bytes that nobody but a gateway can read, make or change. It panics where it is none that Open
// could return.
func (k TicketKeys) Seal(t Ticket, now time.Time) []byte {
	var nonce [chacha20poly1305.NonceSizeX]byte
	_, _ = rand.Read(nonce[:]) // never fails
	return k.seal(t, k.keys.current(now), nonce)
}

func (k TicketKeys) seal(t Ticket, by int, nonce [chacha20poly1305.NonceSizeX]byte) []byte {
	if field, found, want := t.check(); field != "" {
		panic(&Error{Malformed, "ticket", field, found, want})
	}
	b := append(make([]byte, 0, maxTicket), ticketMagic...)
	b = append(b, k.ids[by][:]...)
	b = append(b, nonce[:]...)
	return k.aeads[by].Seal(b, nonce[:], t.fields(), b[:ticketHeader])
}

// Open returns the ticket. It is an *Error unless one of the keys has sealed it, for this purpose, these Games and this
// epoch, and its time is not over.
func (k TicketKeys) Open(sealed []byte, p Purpose, games string, epoch uint32, now time.Time) (Ticket, error) {
	t, err := k.unseal(sealed)
	if err != nil {
		return Ticket{}, err
	}
	elsewhere := func(field, found, want string) (Ticket, error) {
		return Ticket{}, &Error{Elsewhere, "ticket", field, found, want}
	}
	switch {
	case t.Games != games:
		return elsewhere("games", quoted(t.Games), strconv.Quote(games))
	case t.Epoch != epoch:
		return elsewhere("epoch", strconv.FormatUint(uint64(t.Epoch), 10), strconv.FormatUint(uint64(epoch), 10))
	case t.Purpose != p:
		return elsewhere("purpose", t.Purpose.String(), p.String())
	case now.UnixMilli() >= int64(t.Ends):
		return Ticket{}, &Error{Expired, "ticket", "end", t.Ends.String(), "a time after the current time, " + fact.UnixMilli(now.UnixMilli()).String()}
	}
	return t, nil
}

func (k TicketKeys) unseal(sealed []byte) (Ticket, error) {
	const least = ticketHeader + chacha20poly1305.NonceSizeX + ticketFields + 1 + chacha20poly1305.Overhead
	if len(sealed) < least || len(sealed) > maxTicket {
		return Ticket{}, &Error{Malformed, "ticket", "size", bytesFound(len(sealed)), fmt.Sprintf("%d to %d", least, maxTicket)}
	}
	if string(sealed[:len(ticketMagic)]) != ticketMagic {
		return Ticket{}, &Error{Malformed, "ticket", "magic", quoted(sealed[:len(ticketMagic)]), ticketMagic}
	}
	header, nonce := sealed[:ticketHeader], sealed[ticketHeader:][:chacha20poly1305.NonceSizeX]
	by := slices.Index(k.ids, [ticketKeyID]byte(header[len(ticketMagic):]))
	if by < 0 {
		return Ticket{}, &Error{Forged, "ticket", "key", fmt.Sprintf("%x", header[len(ticketMagic):]), "a key that is currently in use"}
	}
	fields, err := k.aeads[by].Open(nil, nonce, sealed[ticketHeader+len(nonce):], header)
	if err != nil {
		return Ticket{}, &Error{Forged, "ticket", "seal", "broken", "the complete, unmodified ticket"}
	}
	return ticketOf(fields)
}
