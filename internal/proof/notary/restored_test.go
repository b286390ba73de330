package notary_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

// restoredLog is a log of epoch 2.
type restoredLog struct {
	*eventlog.Memory
	kept fact.Seq
}

func (l restoredLog) Head(ctx context.Context) (eventlog.Head, error) {
	head, err := l.Memory.Head(ctx)
	head.Epoch, head.Kept = 2, l.kept
	return head, err
}

func (l restoredLog) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	if after.Epoch != 0 && after.Epoch != 2 {
		return nil, &eventlog.RewrittenError{After: after, Reason: "of another epoch"}
	}
	after.Epoch = 1 // as which it is kept
	return l.Memory.Read(ctx, after)
}

// TestRestored: a notary that signed 40 facts finds a log that was restored with 20 of them. It begins anew, and is held to those; a log
// that does not begin with them is none that it signs for.
func TestRestored(t *testing.T) {
	w := newWorld(t)
	w.tick(39)
	tree := view.NewMemory()
	w.config.Tree = func() (view.Store, error) { return tree, nil }
	w.follow()
	before := merkle.Checkpoint{Games: games, Size: 20, Root: w.root(20)}
	w.log.Truncate(20)
	w.tick(12)

	drops := 0
	w.config.Log, w.config.Signed = restoredLog{w.log, 20}, view.NewMemory()
	w.config.Before = func(merkle.Lineage) ([]merkle.Checkpoint, error) { return []merkle.Checkpoint{before}, nil }
	w.config.DropTree = func() error { drops++; tree = view.NewMemory(); return nil }
	n := w.follow()
	text, err := n.Checkpoint(t.Context(), 32)
	if err != nil {
		t.Fatal(err)
	}
	c, err := merkle.OpenCheckpoint(text, games, w.known())
	if want := (merkle.Checkpoint{Games: games, Size: 32, Root: w.root(32), Epoch: 2}); err != nil || c != want || drops != 1 {
		t.Errorf("got %+v, %v, %d trees dropped, want %+v, and one", c, err, drops, want)
	}
	if list, err := n.Unasked(0, 10); err != nil || len(list) != 3 {
		t.Errorf("%d checkpoints were signed unasked, %v, want those of 10, 20 and 30 facts", len(list), err)
	}

	w.config.Signed, before.Root, tree = view.NewMemory(), merkle.Hash{1}, view.NewMemory()
	w.config.Keys = &notary.MemoryList{} // the other one remembers what this Signed does not
	n = w.open()
	err = n.Run(t.Context())
	if _, misfit := errors.AsType[*fold.MisfitError](err); !misfit || n.Size() != 0 {
		t.Errorf("a log that does not begin with what was signed: got %v, and shows %d facts", err, n.Size())
	}
}

// restore replaces the log with the next epoch, which keeps the given number of facts.
func (w *world) restore(kept fact.Seq) {
	root := w.root(kept)
	w.log.Restore(kept)
	head, err := w.log.Head(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	w.appendTo(w.log, fact.Restored{Epoch: head.Epoch, Kept: kept, Root: root, Operator: "restore"})
}

// TestRestoredTwice starts a notary on a log that has grown past the checkpoints which its first restore lost. One of them is the
// notary's own, and one is listed for a gateway that never returned.
func TestRestoredTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.tick(39)
		gone := w.join(w.config.Keys)
		minutes(1)
		gone.wantNewest(w.config.Keys, 40)
		if err := gone.stop(); err != nil {
			t.Fatal(err)
		}
		w.signFirstEpoch()
		w.restore(25)
		w.tick(30)
		w.restore(50)

		tree, drops := view.NewMemory(), 0
		w.config.Tree = func() (view.Store, error) { return tree, nil }
		w.config.DropTree = func() error { drops++; tree = view.NewMemory(); return nil }
		for _, start := range []string{"new tree", "existing tree", "tree of an older version"} {
			if start == "tree of an older version" {
				if err := tree.Update(func(tx kv.Tx) error { tx.Delete("notary", []byte("lineage")); return nil }); err != nil {
					t.Fatal(err)
				}
			}
			n := w.open()
			stop := w.run(n)
			minutes(1)
			if _, err := n.Checkpoint(t.Context(), 51); err != nil || len(n.Reasons()) > 0 {
				t.Errorf("%s: got %v and %q, want a checkpoint", start, err, n.Reasons())
			}
			if err := stop(); err != nil {
				t.Fatal(err)
			}
		}
		if drops != 1 {
			t.Errorf("the tree was rebuilt %d times, want once", drops)
		}
	})
}

// TestRewrittenBeforeTwoRestores changes facts that both restores claim to have kept. The notary was offline during epoch 2.
func TestRewrittenBeforeTwoRestores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.tick(39)
		w.signFirstEpoch()
		w.log.Truncate(10)
		w.tick(20)
		w.restore(25)
		w.tick(30)
		w.restore(50)
		stop := w.run(w.open())
		minutes(1)
		if err := stop(); err == nil || !strings.Contains(err.Error(), "up to sequence 20 do not match") {
			t.Errorf("got %v, want a mismatch with the checkpoint of 20 facts", err)
		}
	})
}

// signFirstEpoch signs the log's checkpoints into a key directory, and configures the notary to read them in epoch 3.
func (w *world) signFirstEpoch() {
	dir := w.t.TempDir()
	signed, err := notary.OpenSigned(dir, games, w.config.Key, 1)
	if err != nil {
		w.t.Fatal(err)
	}
	first := *w
	first.config.Signed, first.config.Tree = signed, kept(view.NewMemory())
	first.follow()
	if err := signed.Close(); err != nil {
		w.t.Fatal(err)
	}
	w.config.Before = func(lineage merkle.Lineage) ([]merkle.Checkpoint, error) {
		return notary.SignedBefore(dir, games, w.config.Key, 3, lineage)
	}
}
