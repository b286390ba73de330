// Package sigcheck verifies many Ed25519 signatures of the same key, about 1.6 times as fast as crypto/ed25519.
//
// It computes the same equation, R = [S]B - [k]A, and accepts exactly the same signatures. Batch verification would not: it also accepts
// signatures whose R is off by a point of small order. The gain comes from precomputed multiples of A and B (the Lim-Lee comb method),
// which save three quarters of the point doublings. All inputs are public, so the code need not run in constant time.
package sigcheck

import (
	"crypto/sha512"
	"slices"
	"sync"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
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

// NewKey prepares a public key. That costs a little more than verifying one signature.
func NewKey(encoded [32]byte) *Key {
	k := &Key{encoded: encoded}
	if a, err := new(edwards25519.Point).SetBytes(encoded[:]); err == nil {
		k.negated = newComb(a.Negate(a), keyTeeth)
	}
	return k
}

// A Queue holds signatures whose verification lacks only the last step, a field inversion. They share one inversion (Montgomery's trick),
// but each gets its own verdict. The zero value is an empty queue.
type Queue struct{ waiting []waiting }

type waiting struct {
	x, y, z    field.Element // of [S]B - [k]A
	before     field.Element // the product of all earlier z
	r          [32]byte
	wellFormed bool
}

// Add begins to verify the key's signature of a message.
func (q *Queue) Add(k *Key, message []byte, signature [64]byte) {
	r, s, sum := signature[:32], signature[32:], edwards25519.NewIdentityPoint()
	_, err := new(edwards25519.Scalar).SetCanonicalBytes(s)
	wellFormed := err == nil && k.negated.sums != nil
	if wellFormed {
		var buffer [256]byte
		digest := sha512.Sum512(append(append(append(buffer[:0], r...), k.encoded[:]...), message...))
		reduced, _ := new(edwards25519.Scalar).SetUniformBytes(digest[:]) // fails only for another length
		challenge, b := reduced.Bytes(), base()
		for column := k.negated.spacing - 1; column >= 0; column-- {
			sum.Double(sum)
			k.negated.addColumn(sum, challenge, column)
			b.addColumn(sum, s, column)
		}
	}
	x, y, z, _ := sum.ExtendedCoordinates() // z is never 0
	q.waiting = append(q.waiting, waiting{x: *x, y: *y, z: *z, r: [32]byte(r), wellFormed: wellFormed})
}

// Verify reports whether each signature is valid, in the order in which they were added. It empties the queue.
func (q *Queue) Verify() []bool {
	product := new(field.Element).One()
	for i := range q.waiting {
		q.waiting[i].before = *product
		product.Multiply(product, &q.waiting[i].z)
	}
	valid, inverse := make([]bool, len(q.waiting)), product.Invert(product)
	for i, w := range slices.Backward(q.waiting) {
		zInverse := w.before.Multiply(&w.before, inverse)
		inverse.Multiply(inverse, &w.z)
		encoded := [32]byte(w.y.Multiply(&w.y, zInverse).Bytes())
		encoded[31] |= byte(w.x.Multiply(&w.x, zInverse).IsNegative() << 7)
		valid[i] = w.wellFormed && encoded == w.r
	}
	q.waiting = q.waiting[:0]
	return valid
}
