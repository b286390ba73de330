// Package statement encodes and parses the statements that pins sign: halves of taps, step reports and proofs of possession. See
// docs/reference/formats/statements.md for the fixed layouts. The package also signs and verifies statements ([Sign], [Verify]). It derives
// tap ids ([TapID]) and the challenges that a pin signs ([Challenge], [SessionChallenge]). [Digits] shortens a challenge to six digits,
// with which a wearer checks that the pin and the app have the same challenge.
//
// Each statement has exactly one encoding, with big-endian integers. The Parse functions, such as [ParseHalf], accept only that encoding.
// The Append functions, such as [AppendHalf], write only that encoding. Parsing a statement and appending the result therefore gives the
// same bytes.
//
// The Parse functions accept untrusted input and never panic. Every error is an [*Error] that names the first rule that the input breaks,
// in this order:
//
//  1. [UnknownMagic]: the input is shorter than 4 bytes, or does not start with the magic bytes of the requested kind of statement.
//  2. [Malformed]: the length is wrong, or a field is out of range. A half's link type (such as NFC or QR) must be 1 to 4. The time in a
//     half or a proof must not be before the Unix epoch. A step report must have 1 to 32 slots (quarter hours), and the number of its last
//     slot must fit in 32 bits.
//  3. [ReservedNotZero]: a reserved byte is not zero.
//  4. [SelfTap]: a half names the same pin twice.
//
// The Parse functions do not check signatures. Use [Verify] for that.
//
// The Append functions panic with an [*Error] if they are given a value that a Parse function could not have returned. Such a value is a
// programming error, and must never be signed or logged.
//
// The test vectors in proto/testdata/statements.json keep this package consistent with the firmware and the browser code.
package statement

import (
	"fmt"
	"strconv"

	"pinfold/internal/domain/fact"
)

// Sizes in bytes, and the limit on slots, of docs/reference/formats/statements.md.
const (
	HalfSize         = 72
	ProofSize        = 52
	StepReportHeader = 24 // a step report without its slots, of 2 bytes each
	MaxSlots         = 32
	MaxSize          = StepReportHeader + 2*MaxSlots // of any statement
)

// Kind tells the three statements apart.
type Kind uint8

// The kinds of docs/reference/formats/statements.md.
const (
	KindHalf Kind = iota + 1
	KindStepReport
	KindProof
)

// The first bytes of each kind.
const (
	magicHalf       = "PFH1"
	magicStepReport = "PFS1"
	magicProof      = "PFP1"
	magicSize       = 4
)

func (k Kind) String() string {
	switch k {
	case KindHalf:
		return "half"
	case KindStepReport:
		return "step report"
	case KindProof:
		return "proof"
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// KindOf tells the kind of a statement by its magic, the first 4 bytes, and looks no further. The error is
// [UnknownMagic], also where there are fewer than 4 bytes.
func KindOf(b []byte) (Kind, error) {
	if len(b) >= magicSize {
		switch string(b[:magicSize]) {
		case magicHalf:
			return KindHalf, nil
		case magicStepReport:
			return KindStepReport, nil
		case magicProof:
			return KindProof, nil
		}
	}
	return 0, unknownMagic(0, b, magicHalf+", "+magicStepReport+" or "+magicProof)
}

func checkMagic(k Kind, magic string, b []byte) error {
	if len(b) < magicSize || string(b[:magicSize]) != magic {
		return unknownMagic(k, b, magic)
	}
	return nil
}

func checkLength(k Kind, b []byte, want int) error {
	if len(b) != want {
		return malformed(k, "length", strconv.Itoa(len(b)), strconv.Itoa(want)+" bytes")
	}
	return nil
}

func checkReserved(k Kind, b []byte) error {
	for _, v := range b {
		if v != 0 {
			return &Error{ReservedNotZero, k, "reserved", fmt.Sprintf("%x", b), "only zero bytes"}
		}
	}
	return nil
}

func checkTime(k Kind, t fact.UnixMilli) error {
	if t < 0 {
		return malformed(k, "time", strconv.FormatInt(int64(t), 10),
			"0 or more milliseconds since the Unix epoch")
	}
	return nil
}
