package eventlog

import (
	"google.golang.org/protobuf/encoding/protowire"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// Nearly all of a log is halves and friendships. Their bytes are written and read here without a message of protobuf in between, which
// costs many times as much as all that they say. What stands here is their one form in ascending fields, as protobuf writes it; a fact in
// any other form is read by way of the message, which also says what is wrong with it.

// The bytes of a HalfReported before its statement, its signature and its carrier: the fields, and lengths that never change.
const (
	halfHead      = "\xf2\x01\x96\x01\x0a\x48"
	signatureHead = "\x12\x40"
	carrierHead   = "\x1a\x08"

	signatureAt = len(halfHead) + statement.HalfSize
	carrierAt   = signatureAt + len(signatureHead) + len(fact.Signature{})
	halfEnd     = carrierAt + len(carrierHead) + len(fact.PinID{})
)

func encodeHalf(f fact.HalfReported) []byte {
	b := append(make([]byte, 0, halfEnd), halfHead...)
	b = append(statement.AppendHalf(b, f.Half), signatureHead...)
	b = append(append(b, f.Signature[:]...), carrierHead...)
	return append(b, f.Carrier[:]...)
}

// decodeHalf reports whether the bytes are a half in its one form.
func decodeHalf(b []byte) (f fact.HalfReported, ok bool) {
	if len(b) != halfEnd || string(b[:len(halfHead)]) != halfHead ||
		string(b[signatureAt:signatureAt+len(signatureHead)]) != signatureHead || string(b[carrierAt:carrierAt+len(carrierHead)]) != carrierHead {
		return f, false
	}
	half, err := statement.ParseHalf(b[len(halfHead):signatureAt])
	return fact.HalfReported{
		Half: half, Signature: fact.Signature(b[signatureAt+len(signatureHead):]), Carrier: fact.PinID(b[carrierAt+len(carrierHead):]),
	}, err == nil
}

// QRPeer returns the peer pin if the message is a QR half as gateways encode it. It does not allocate for a valid half.
func (m Message) QRPeer() (fact.PinID, bool) {
	f, ok := decodeHalf(m.Payload)
	return f.Half.Peer, ok && f.Half.Link == fact.LinkQR
}

// The fields of a FriendshipFormed, and those of a Fact that a derivation takes.
const (
	formedField = protowire.Number(logv1.Fact_FriendshipFormed_case)

	causeField protowire.Number = 1
	indexField protowire.Number = 2
	countField protowire.Number = 3

	loField   protowire.Number = 1
	hiField   protowire.Number = 2
	tapField  protowire.Number = 3
	mateField protowire.Number = 4
)

func encodeFormed(f fact.FriendshipFormed, d fact.Derivation) []byte {
	b := make([]byte, 0, 96) // it is never more
	b = appendNumber(b, causeField, uint64(d.Cause))
	b = appendNumber(b, indexField, uint64(d.Index))
	b = appendNumber(b, countField, uint64(d.Count))
	b = protowire.AppendTag(b, formedField, protowire.BytesType)
	at := len(b)
	b = append(b, 0) // the length, below 128
	b = protowire.AppendBytes(protowire.AppendTag(b, loField, protowire.BytesType), f.Lo[:])
	b = protowire.AppendBytes(protowire.AppendTag(b, hiField, protowire.BytesType), f.Hi[:])
	b = protowire.AppendBytes(protowire.AppendTag(b, tapField, protowire.BytesType), f.Tap[:])
	b = appendNumber(b, mateField, uint64(f.Mate))
	b[at] = byte(len(b) - at - 1)
	return b
}

// appendNumber appends a field that is left out where it is 0.
func appendNumber(b []byte, field protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), v)
}

// decodeFormed reports whether the bytes are a FriendshipFormed in its one form.
func decodeFormed(b []byte) (f fact.FriendshipFormed, d fact.Derivation, ok bool) {
	p := plain{b, true}
	d = fact.Derivation{Cause: fact.Seq(p.number(causeField)), Index: uint32(p.number(indexField)), Count: uint32(p.number(countField))}
	if p.tag(formedField, protowire.BytesType); !p.ok || len(p.rest) == 0 || int(p.rest[0]) != len(p.rest)-1 {
		return f, d, false
	}
	p.rest = p.rest[1:]
	f = fact.FriendshipFormed{Lo: fact.WearerID(p.id(loField)), Hi: fact.WearerID(p.id(hiField)), Tap: fact.TapID(p.id(tapField)), Mate: fact.Seq(p.number(mateField))}
	return f, d, p.ok && len(p.rest) == 0
}

// plain reads fields that come in ascending order.
type plain struct {
	rest []byte
	ok   bool // all that was read is as it is to be
}

// tag reads the tag of a field, which is to be the next one.
func (p *plain) tag(field protowire.Number, kind protowire.Type) {
	got, of, n := protowire.ConsumeTag(p.rest)
	if p.ok = p.ok && n > 0 && got == field && of == kind; p.ok {
		p.rest = p.rest[n:]
	}
}

// number reads a number, which is 0 where the next field is another one.
func (p *plain) number(field protowire.Number) uint64 {
	if next, _, n := protowire.ConsumeTag(p.rest); n < 0 || next != field {
		return 0
	}
	p.tag(field, protowire.VarintType)
	v, n := protowire.ConsumeVarint(p.rest)
	if p.ok = p.ok && n > 0; p.ok {
		p.rest = p.rest[n:]
	}
	return v
}

// id reads 16 bytes.
func (p *plain) id(field protowire.Number) (id [16]byte) {
	if p.tag(field, protowire.BytesType); !p.ok || len(p.rest) < 1+len(id) || int(p.rest[0]) != len(id) {
		p.ok = false
		return id
	}
	copy(id[:], p.rest[1:])
	p.rest = p.rest[1+len(id):]
	return id
}
