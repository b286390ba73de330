package audit

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

// kept holds the checkpoints that an auditor kept against the tree of the log, as it grows.
type kept struct {
	out  *findings
	rest []merkle.Checkpoint // not compared yet, by size
	hold uint64              // how many do
	last fact.Seq            // the largest size of those

	reached  []reached      // by size
	lineage  merkle.Lineage // the Restored facts so far
	restored epochStart     // the last Restored of the tree so far
	lost     []lostByRestore

	// Of the first that does not hold; the findings wait for what the later ones say.
	broken *merkle.Checkpoint
	from   fact.Seq // the first sequence that may differ
	found  merkle.Hash
	fail   uint64             // how many later ones do not hold either
	after  *merkle.Checkpoint // the last later one that holds: it was signed for another log than the broken one
}

// reached pairs the checkpoints of one size with the log's state at that size. They are judged at the end of the log, because only
// then is it known which epochs were abandoned.
type reached struct {
	checkpoints []merkle.Checkpoint
	root        merkle.Hash
	restored    epochStart
}

// epochStart is where an epoch of the log begins, behind what it took over.
type epochStart struct {
	epoch uint32 // 0 = the first, from the beginning of the log
	at    fact.Seq
}

// loss identifies the restore that lost a checkpoint's facts.
type loss struct {
	by        epochStart
	abandoned uint32 // the abandoned epoch that signed the checkpoint, or 0 if the checkpoint extends past the restore
}

// lostByRestore says which checkpoints cover what one restore lost.
type lostByRestore struct {
	loss
	from    fact.Seq // for an abandoned epoch, the first sequence that may differ
	largest merkle.Checkpoint
	count   int
}

// newKept takes checkpoints in any order. The error names one of other Games.
func newKept(games string, list []merkle.Checkpoint, out *findings) (kept, error) {
	for _, c := range list {
		if c.Games != games {
			return kept{}, fmt.Errorf("checkpoint of %d facts: belongs to the Games %.80q: want %.80q", c.Size, c.Games, games)
		}
	}
	list = slices.Clone(list)
	slices.SortFunc(list, func(a, b merkle.Checkpoint) int {
		return cmp.Or(cmp.Compare(a.Size, b.Size), bytes.Compare(a.Root[:], b.Root[:]), cmp.Compare(a.Epoch, b.Epoch))
	})
	return kept{rest: slices.Compact(list), out: out}, nil
}

// compare records the tree's root for the checkpoints of its current size.
func (k *kept) compare(tree *merkle.Edge) {
	n := 0
	for n < len(k.rest) && k.rest[n].Size == tree.Size() {
		n++
	}
	if n == 0 {
		return
	}
	k.reached = append(k.reached, reached{k.rest[:n], tree.Root(), k.restored})
	k.rest = k.rest[n:]
}

// judge compares the checkpoints of one size with the log's root.
func (k *kept) judge(at reached) {
	same, root := k.standing(at), at.root
	n := len(same)
	if n == 0 {
		return
	}
	i := slices.IndexFunc(same, func(c merkle.Checkpoint) bool { return c.Root == root })
	if n > 1 {
		k.out.add(same[0].Size, Equivocation, fmt.Sprintf("one signed root at size %d", same[0].Size),
			fmt.Sprintf("%d signed roots, including %v and %v; the log's root is %v", n, same[0].Root, same[1].Root, root))
	}
	switch {
	case i >= 0:
		k.holds(same[i])
	case k.broken == nil:
		k.broken, k.from, k.found = &same[0], k.last+1, root
	default:
		k.fail += uint64(n)
	}
}

// standing returns the checkpoints that the log must match, one for each root. It records the others as lost by a restore.
func (k *kept) standing(at reached) (list []merkle.Checkpoint) {
	for _, c := range at.checkpoints {
		conflicts := func(other merkle.Checkpoint) bool { return other.Epoch == c.Epoch && other.Root != c.Root }
		switch {
		case c.Epoch < at.restored.epoch && c.Size >= at.restored.at:
			k.lose(c, loss{by: at.restored})
		case c.Root != at.root && k.lineage.Shared(c.Epoch) == 0 && !slices.ContainsFunc(at.checkpoints, conflicts):
			abandoning := k.lineage[slices.IndexFunc(k.lineage, func(r fact.Restored) bool { return r.Epoch > c.Epoch })]
			k.lose(c, loss{epochStart{abandoning.Epoch, abandoning.Kept + 1}, c.Epoch})
		case len(list) == 0 || list[len(list)-1].Root != c.Root:
			list = append(list, c)
		}
	}
	return list
}

// lose records a checkpoint that covers facts which a restore lost.
func (k *kept) lose(c merkle.Checkpoint, how loss) {
	i := slices.IndexFunc(k.lost, func(l lostByRestore) bool { return l.loss == how })
	if i < 0 {
		i, k.lost = len(k.lost), append(k.lost, lostByRestore{loss: how, from: k.last + 1})
	}
	k.lost[i].count++
	k.lost[i].largest = c // they come by size
}

// restore records a Restored fact at the given sequence number.
func (k *kept) restore(epoch uint32, seq fact.Seq) {
	k.restored = epochStart{epoch, seq}
	k.lineage = append(k.lineage, fact.Restored{Epoch: epoch, Kept: seq - 1})
}

func (k *kept) holds(c merkle.Checkpoint) {
	k.hold++
	k.last = c.Size
	if k.broken != nil {
		k.after = &c
	}
}

// end reports what does not hold. Nothing is said of the checkpoints behind the end of a log that could not be read on.
func (k *kept) end(tree *merkle.Edge, cut bool) {
	for _, at := range k.reached {
		k.judge(at)
	}
	if c := k.broken; c != nil {
		text := fmt.Sprintf("root %v: a fact in sequences %d to %d was rewritten, inserted, dropped or moved", k.found, k.from, c.Size)
		if k.fail > 0 {
			text += fmt.Sprintf("; as a result, %d later checkpoints also fail", k.fail)
		}
		k.out.add(k.from, RewrittenSince, fmt.Sprintf("the signed root %v for the facts up to sequence %d", c.Root, c.Size), text)
		if k.after != nil {
			k.out.add(c.Size, Equivocation, "checkpoints of a single log",
				fmt.Sprintf("signed root %v at size %d and signed root %v at size %d, which cannot belong to the same log",
					c.Root, c.Size, k.after.Root, k.after.Size))
		}
	}
	if !cut { // what is larger than the log
		k.rest = k.standing(reached{checkpoints: k.rest, restored: k.restored})
	}
	for _, l := range k.lost {
		found := fmt.Sprintf("a log restored with %d facts as epoch %d. Larger checkpoints from earlier epochs: %d", l.by.at-1, l.by.epoch, l.count)
		if l.abandoned != 0 {
			found = fmt.Sprintf("a log that may differ from sequence %d on, because epoch %d was restored from a backup that predates epoch %d. "+
				"Checkpoints of epoch %[3]d that do not match: %d", l.from, l.by.epoch, l.abandoned, l.count)
		}
		k.out.add(l.by.at, LostByRestore, fmt.Sprintf("facts up to sequence %d, covered by the signed root %v", l.largest.Size, l.largest.Root), found)
	}
	if n := len(k.rest); n > 0 && !cut {
		c := k.rest[n-1]
		k.out.add(tree.Size()+1, Cut, fmt.Sprintf("facts up to sequence %d, covered by the signed root %v", c.Size, c.Root),
			fmt.Sprintf("a log that ends at sequence %d, short of %d of the saved checkpoints", tree.Size(), n))
	}
}
