package witness

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
)

// Checkpoint is a signed checkpoint with any number of cosignatures.
type Checkpoint struct {
	Size fact.Seq
	Note string

	by uint32 // bit i is set if witness i of the List has cosigned
}

// cosigned holds the cosigned checkpoints that are still useful, smallest first. A checkpoint is dropped once a larger one has all its
// cosigners, so there is usually only one. During an outage, older awards keep the cosignature of the unavailable witness.
type cosigned []Checkpoint

// with returns the list after adding the cosignature line of witness i to a checkpoint that only the gateway has signed. It keeps
// the sizes in awaited, for which a slower witness may still respond.
func (l cosigned) with(c Checkpoint, i int, line string, awaited []fact.Seq) cosigned {
	if at := slices.IndexFunc(l, func(other Checkpoint) bool { return other.Size == c.Size }); at >= 0 {
		c = l[at]
	}
	if c.by&(1<<i) != 0 {
		return l
	}
	c.Note, c.by = c.Note+line, c.by|1<<i
	next := slices.DeleteFunc(slices.Clone(l), func(other Checkpoint) bool {
		return other.Size == c.Size || other.Size < c.Size && other.by&^c.by == 0 && !slices.Contains(awaited, other.Size)
	})
	at, _ := slices.BinarySearchFunc(next, c.Size, func(other Checkpoint, size fact.Seq) int { return cmp.Compare(other.Size, size) })
	return slices.Insert(next, at, c)
}

// covering returns the checkpoint of at least size facts that has the most cosignatures, and of those the largest.
func (l cosigned) covering(size fact.Seq) (best Checkpoint) {
	for _, c := range l {
		if c.Size >= size && c.cosigners() >= best.cosigners() {
			best = c
		}
	}
	return best
}

// has reports whether witness i has cosigned the checkpoint of this size.
func (l cosigned) has(size fact.Seq, i int) bool {
	return slices.ContainsFunc(l, func(c Checkpoint) bool { return c.Size == size && c.by&(1<<i) != 0 })
}

// largestBy returns the largest size that witness i has cosigned, or 0.
func (l cosigned) largestBy(i int) (size fact.Seq) {
	for _, c := range l {
		if c.by&(1<<i) != 0 {
			size = c.Size
		}
	}
	return size
}

// String returns the notes as a file of checkpoints.
func (l cosigned) String() string {
	var b strings.Builder
	for _, c := range l {
		b.WriteString(c.Note + "\n")
	}
	return b.String()
}

func (c Checkpoint) cosigners() int { return bits.OnesCount32(c.by) }
