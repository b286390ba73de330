package audit

import (
	"crypto/ed25519"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/eventlog"
)

// signedRun returns n valid halves of a pin that was registered after earlierPins others.
func signedRun(n, earlierPins int) *run {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key := newPinKey(fact.PublicKey(private[ed25519.SeedSize:]), earlierPins)
	c := newRun(make([]eventlog.Message, n))
	for i := range n {
		reported := fact.HalfReported{Half: fact.Half{Pin: fact.PinID{1}, Peer: fact.PinID{2}, Counter: fact.Counter(i + 1), Link: 1}}
		reported.Signature = fact.Signature(ed25519.Sign(private, statement.AppendHalf(nil, reported.Half)))
		c.entries[i].Seq, c.entries[i].Fact, c.keys[i] = fact.Seq(i+1), reported, key
	}
	return c
}

func TestSignaturesOfLatePins(t *testing.T) {
	for _, earlierPins := range []int{maxPrepared - 1, maxPrepared} {
		c := signedRun(3, earlierPins)
		forged := c.entries[1].Fact.(fact.HalfReported)
		forged.Signature[0]++
		c.entries[1].Fact = forged
		var out findings
		c.verify("games", &out)
		if len(out.list) != 1 || out.list[0].Seq != 2 || !c.marks[0].ok || c.marks[1].ok || !c.marks[2].ok {
			t.Errorf("after %d pins: got %v and the marks %v, want only fact 2 refused", earlierPins, out.list, c.marks)
		}
		if prepared := c.keys[0].prepared != nil; prepared != (earlierPins < maxPrepared) {
			t.Errorf("after %d pins: prepared = %t", earlierPins, prepared)
		}
	}
}

func BenchmarkThousandSignatures(b *testing.B) {
	for name, earlierPins := range map[string]int{"early pin": 0, "late pin": maxPrepared} {
		b.Run(name, func(b *testing.B) {
			c := signedRun(1000, earlierPins)
			for b.Loop() {
				c.signed = make(chan struct{})
				c.verify("games", &findings{})
			}
		})
	}
}
