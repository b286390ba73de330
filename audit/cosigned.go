package audit

import (
	"cmp"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

// Witnessed describes how much of the audited log is confirmed by witnesses. Its fields come from a cosigned checkpoint that matches the
// log. If there are several, the one that covers the most facts is used.
type Witnessed struct {
	Size   fact.Seq `json:"size"`   // number of facts that the checkpoint covers; later facts are not witnessed
	Origin string   `json:"origin"` // first line of the checkpoint, which is the name by which witnesses know the log
}

// cosigned finds the largest cosigned checkpoint that matches the log.
//
// The checkpoint's origin must be the one that follows from the log itself. Witnesses compare checkpoints only within one origin, so an
// operator who could choose the origin could have two forks cosigned.
type cosigned struct {
	rest    []merkle.Checkpoint // not compared yet, by size
	log     merkle.Log          // of the latest fact
	largest *Witnessed
}

func newCosigned(games string, list []merkle.Checkpoint) cosigned {
	bySize := func(a, b merkle.Checkpoint) int { return cmp.Compare(a.Size, b.Size) }
	return cosigned{rest: slices.SortedFunc(slices.Values(list), bySize), log: merkle.Log{Games: games}}
}

// compare is called after each leaf is added to the tree, with the start of the epoch that the leaf belongs to.
func (c *cosigned) compare(tree *merkle.Edge, leaf merkle.Hash, start epochStart) {
	if tree.Size() == max(start.at, 1) {
		c.log.Epoch, c.log.ID = start.epoch, merkle.LogID(leaf)
	}
	for ; len(c.rest) > 0 && c.rest[0].Size <= tree.Size(); c.rest = c.rest[1:] {
		if next := c.rest[0]; next.Size == tree.Size() && next.Log() == c.log && next.Root == tree.Root() {
			c.largest = &Witnessed{Size: next.Size, Origin: c.log.Origin()}
		}
	}
}

// require reports a finding unless the largest saved checkpoint that matches the log is cosigned. Otherwise one early cosignature
// would satisfy every later audit, even after the witnesses have refused a fork.
func (c *cosigned) require(saved fact.Seq, out *findings) {
	switch {
	case c.largest == nil:
		out.add(1, Unwitnessed, "a saved checkpoint of this log, cosigned by the required witnesses", "none; the log's origin is "+c.log.Origin())
	case c.largest.Size < saved:
		out.add(c.largest.Size+1, Unwitnessed, fmt.Sprintf("the required cosignatures on the saved checkpoint of %d facts", saved),
			fmt.Sprintf("only the first %d facts are witnessed; if a witness was unavailable, save a new checkpoint", c.largest.Size))
	}
}
