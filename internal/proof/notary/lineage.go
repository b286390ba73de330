package notary

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
)

// keyLineage, in bucketNotary, lists the epochs of a restored log, starting with epoch 1. Each entry is the epoch (4 bytes) and the
// number of facts before it (8 bytes), big-endian. A tree that an older version built lacks the key, and is rebuilt.
var keyLineage = []byte("lineage")

const lineageEntrySize = 4 + 8

// recordLineage adds the epochs that start within the messages to the tree's file.
func (n *Notary) recordLineage(tx kv.Tx, messages []eventlog.Message) error {
	if n.kept == 0 || messages[0].Seq > n.kept+1 {
		return nil
	}
	list := slices.Clone(tx.Get(bucketNotary, keyLineage))
	if messages[0].Seq == 1 {
		list = appendEpoch(nil, fact.Restored{Epoch: 1}) // so that the key exists from the tree's first write
	}
	for _, m := range messages {
		if m.Family != fact.Clock {
			continue
		}
		e, err := m.Decode()
		if err != nil {
			return err
		}
		if r, ok := e.Fact.(fact.Restored); ok {
			list = appendEpoch(list, r)
		}
	}
	tx.Put(bucketNotary, keyLineage, list)
	return nil
}

func appendEpoch(list []byte, r fact.Restored) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(list, r.Epoch), uint64(r.Kept))
}

// lineage returns the recorded epochs. The list is complete once the tree has more than n.kept facts.
func (n *Notary) lineage() (l merkle.Lineage, err error) {
	if err := n.View(func(r kv.Reader) error {
		for list := r.Get(bucketNotary, keyLineage); len(list) >= lineageEntrySize; list = list[lineageEntrySize:] {
			l = append(l, fact.Restored{Epoch: binary.BigEndian.Uint32(list), Kept: fact.Seq(binary.BigEndian.Uint64(list[4:]))})
		}
		return nil
	}); err != nil {
		return nil, fmt.Errorf("%w: %w", errTree, err)
	}
	return l, nil
}

// lostByLastRestore reports whether the checkpoint covers facts that the latest restore lost. It does not need the tree.
func (n *Notary) lostByLastRestore(c merkle.Checkpoint) bool {
	return c.Epoch < merkle.EpochOf(n.epoch) && c.Size > n.kept
}

// inherited returns the largest checkpoint from Before whose facts every later restore preserved, or the zero checkpoint.
func (n *Notary) inherited() (largest merkle.Checkpoint, err error) {
	lineage, err := n.lineage()
	if err != nil {
		return largest, err
	}
	before, err := n.Before(lineage)
	if err != nil {
		return largest, fmt.Errorf("%w: %w", errSigned, err)
	}
	for _, c := range before {
		if c.Size > largest.Size && c.Size <= lineage.Shared(c.Epoch) {
			largest = c
		}
	}
	return largest, nil
}

// withoutLost removes the claims that cover facts which an earlier restore lost. If a claim predates the latest restore, it first
// waits until the tree has the whole lineage.
func (n *Notary) withoutLost(ctx context.Context, claims []claim) ([]claim, error) {
	if !slices.ContainsFunc(claims, func(c claim) bool { return c.epoch < merkle.EpochOf(n.epoch) }) {
		return claims, nil
	}
	if err := n.Wait(ctx, n.kept+1); err != nil {
		return nil, err
	}
	lineage, err := n.lineage()
	return slices.DeleteFunc(claims, func(c claim) bool { return c.size > lineage.Shared(c.epoch) }), err
}
