package sigcheck_test

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/hex"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"filippo.io/edwards25519"

	"pinfold/internal/proof/sigcheck"
	"pinfold/internal/testkit/testseed"
)

var (
	other          = ed25519.NewKeyFromSeed(make([]byte, 32))
	otherKey       = sigcheck.NewKey([32]byte(other[32:]))
	otherSignature = [64]byte(ed25519.Sign(other, nil))
)

// compare fails unless sigcheck agrees with crypto/ed25519, and returns their verdict. It queues the signature between a valid one and a
// malformed one, whose verdicts must not change.
func compare(t *testing.T, key, message, signature []byte) bool {
	t.Helper()
	want := ed25519.Verify(key, message, signature)
	var q sigcheck.Queue
	q.Add(otherKey, nil, otherSignature)
	q.Add(sigcheck.NewKey([32]byte(key)), message, [64]byte(signature))
	q.Add(otherKey, nil, [64]byte{0: 1, 63: 0xff}) // R is the identity, and S is too large
	if got := q.Verify(); !slices.Equal(got, []bool{true, want, false}) || len(q.Verify()) != 0 {
		t.Fatalf("key %x, message %x, signature %x: got %v, want %v in the middle", key, message, signature, got, want)
	}
	return want
}

func randomBytes(rng *rand.Rand, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

func TestOrdinarySignatures(t *testing.T) {
	rng := rand.New(rand.NewPCG(testseed.Default(), 0))
	order, _ := new(big.Int).SetString("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed", 16)
	for range 200 {
		private, message := ed25519.NewKeyFromSeed(randomBytes(rng, 32)), randomBytes(rng, 1+rng.IntN(400))
		key, signature := private[32:], ed25519.Sign(private, message)
		if !compare(t, key, message, signature) {
			t.Fatal("a valid signature was rejected")
		}
		for _, input := range [][]byte{key, message, signature} {
			i, bit := rng.IntN(len(input)), byte(1)<<rng.IntN(8)
			if input[i] ^= bit; compare(t, key, message, signature) {
				t.Fatal("a signature was accepted with a flipped bit")
			}
			input[i] ^= bit
		}
		s := signature[32:]
		slices.Reverse(s)
		new(big.Int).Add(new(big.Int).SetBytes(s), order).FillBytes(s)
		if slices.Reverse(s); compare(t, key, message, signature) {
			t.Fatal("a signature was accepted with S plus the group order")
		}
	}
}

// smallOrder returns the eight points whose order divides the cofactor.
func smallOrder(t *testing.T) []*edwards25519.Point {
	t.Helper()
	encoded, _ := hex.DecodeString("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05")
	generator, err := new(edwards25519.Point).SetBytes(encoded)
	if err != nil {
		t.Fatal(err)
	}
	points := []*edwards25519.Point{edwards25519.NewIdentityPoint()}
	for i := range 7 {
		points = append(points, new(edwards25519.Point).Add(points[i], generator))
	}
	return points
}

// encodings returns a point's encoding, and those that a lenient decoder also maps to it.
func encodings(p *edwards25519.Point) (all [][]byte) {
	plusPrime := append([]byte{p.Bytes()[0] + 0xed}, append(slices.Repeat([]byte{0xff}, 30), 0x7f)...)
	for _, y := range [][]byte{p.Bytes(), plusPrime} {
		for _, sign := range []byte{0, 0x80} {
			candidate := append(slices.Clone(y[:31]), y[31]^sign)
			if q, err := new(edwards25519.Point).SetBytes(candidate); err == nil && q.Equal(p) == 1 {
				all = append(all, candidate)
			}
		}
	}
	return all
}

// Ed25519 libraries disagree about keys and nonces with a small-order component, and about non-canonical encodings.
func TestDisputedSignatures(t *testing.T) {
	rng := rand.New(rand.NewPCG(testseed.Default(), 1))
	random := func() *edwards25519.Scalar {
		s, _ := new(edwards25519.Scalar).SetUniformBytes(randomBytes(rng, 64))
		return s
	}
	variants := func(secret *edwards25519.Scalar) (all [][]byte) {
		for _, small := range smallOrder(t) {
			p := new(edwards25519.Point).ScalarBaseMult(secret)
			all = append(all, encodings(p.Add(p, small))...)
		}
		return all
	}
	verdicts := map[bool]int{}
	for _, secret := range []*edwards25519.Scalar{edwards25519.NewScalar(), random()} {
		for _, nonce := range []*edwards25519.Scalar{edwards25519.NewScalar(), random()} {
			for _, key := range variants(secret) {
				for _, r := range variants(nonce) {
					message := randomBytes(rng, 8)
					digest := sha512.Sum512(slices.Concat(r, key, message))
					k, _ := new(edwards25519.Scalar).SetUniformBytes(digest[:])
					verdicts[compare(t, key, message, slices.Concat(r, k.MultiplyAdd(k, secret, nonce).Bytes()))]++
				}
			}
		}
	}
	if verdicts[true] < 10 || verdicts[false] < 10 {
		t.Errorf("got the verdicts %v, want many of each", verdicts)
	}
}

func FuzzVerify(f *testing.F) {
	f.Add(slices.Concat([]byte(other[32:]), ed25519.Sign(other, []byte("tap")), []byte("tap")))
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) >= 96 {
			compare(t, b[:32], b[96:], b[32:96])
		}
	})
}

func BenchmarkVerify(b *testing.B) {
	b.Run("sigcheck", func(b *testing.B) {
		var q sigcheck.Queue
		for i := 1; b.Loop(); i++ {
			if q.Add(otherKey, nil, otherSignature); i%1000 == 0 {
				q.Verify()
			}
		}
	})
	b.Run("stdlib", func(b *testing.B) {
		for b.Loop() {
			ed25519.Verify(ed25519.PublicKey(other[32:]), nil, otherSignature[:])
		}
	})
}
