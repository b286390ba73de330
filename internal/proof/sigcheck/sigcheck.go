// Package sigcheck verifies many Ed25519 signatures of the same key, about twice as fast as crypto/ed25519.
//
// It computes the same equation, R = [S]B - [k]A, and accepts exactly the same signatures. Batch verification would not: it also accepts
// signatures whose R is off by a point of small order. The gain comes from precomputed multiples of A and B (the Lim-Lee comb method),
// which save three quarters of the point doublings. All inputs are public, so the code need not run in constant time.
package sigcheck

import (
	"bytes"
	"crypto/sha512"
	"sync"

	"filippo.io/edwards25519"
)

const (
	scalarBits = 256
	// A comb with n teeth has 2^n points of 160 bytes, and needs 256/n doublings and additions.
	keyTeeth, baseTeeth = 4, 8
)

// A comb holds the sums of a point's multiples by 2^(i*spacing). Bit i of the index selects multiple i.
type comb struct {
	teeth, spacing int
	sums           []edwards25519.Point
}

func newComb(p *edwards25519.Point, teeth int) comb {
	c := comb{teeth: teeth, spacing: scalarBits / teeth, sums: make([]edwards25519.Point, 1<<teeth)}
	c.sums[0].Set(edwards25519.NewIdentityPoint())
	multiple := *p
	for tooth := range teeth {
		for i := 0; tooth > 0 && i < c.spacing; i++ {
			multiple.Double(&multiple)
		}
		for lower := range 1 << tooth {
			c.sums[1<<tooth|lower].Add(&c.sums[lower], &multiple)
		}
	}
	return c
}

// addColumn adds the multiples that a little-endian scalar selects with its bits column, column+spacing, and so on.
func (c comb) addColumn(sum *edwards25519.Point, scalar []byte, column int) {
	if column >= c.spacing {
		return
	}
	index := 0
	for tooth := range c.teeth {
		bit := column + tooth*c.spacing
		index |= int(scalar[bit/8]>>(bit%8)&1) << tooth
	}
	if index != 0 {
		sum.Add(sum, &c.sums[index])
	}
}

var base = sync.OnceValue(func() comb { return newComb(edwards25519.NewGeneratorPoint(), baseTeeth) })

// Key is a public key that is prepared for verification, which takes 2.7 KB. It is safe for concurrent use.
type Key struct {
	encoded [32]byte
	negated comb // of -A; empty if the key is not a curve point
}

// NewKey prepares a public key. That costs about as much as one call of [Key.Verify].
func NewKey(encoded [32]byte) *Key {
	k := &Key{encoded: encoded}
	if a, err := new(edwards25519.Point).SetBytes(encoded[:]); err == nil {
		k.negated = newComb(a.Negate(a), keyTeeth)
	}
	return k
}

// Verify reports whether signature is the key's signature of message.
func (k *Key) Verify(message []byte, signature [64]byte) bool {
	r, s := signature[:32], signature[32:]
	if _, err := new(edwards25519.Scalar).SetCanonicalBytes(s); err != nil || k.negated.sums == nil {
		return false
	}
	var buffer [256]byte
	digest := sha512.Sum512(append(append(append(buffer[:0], r...), k.encoded[:]...), message...))
	reduced, _ := new(edwards25519.Scalar).SetUniformBytes(digest[:]) // fails only for another length
	challenge, b, sum := reduced.Bytes(), base(), edwards25519.NewIdentityPoint()
	for column := k.negated.spacing - 1; column >= 0; column-- {
		sum.Double(sum)
		k.negated.addColumn(sum, challenge, column)
		b.addColumn(sum, s, column)
	}
	return bytes.Equal(sum.Bytes(), r)
}
