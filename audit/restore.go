package audit

import (
	"context"
	"errors"
	"iter"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
)

// Restoration tells [VerifyRestore] how a restore continues the backup's log.
type Restoration struct {
	// Views, if not empty, is an empty directory in which the audit builds the views of the tap, rewards and steps services. They reflect
	// the backup's facts, so the services need not fold those again. Discard them if the audit fails or its verdict is [Broken].
	Views string
	// Continue returns the facts that the restore appends. It gets the Merkle root of the backup's facts and the tap fold's state after
	// them. Its changes to that state are discarded.
	Continue func(root merkle.Hash, tap kv.Tx) ([]eventlog.Message, error)
	// ReadRewards, if not nil, gets the rewards fold's state after the backup's facts. It is called before Continue.
	ReadRewards func(kv.Reader)
}

// VerifyRestore is [Verify] for the log that a restore will write: the backup's facts, followed by those that r.Continue returns.
func VerifyRestore(ctx context.Context, games string, backup iter.Seq2[eventlog.Message, error], o Options, r Restoration) (Report, error) {
	v, err := newVerifier(games, o, r.Views)
	if err != nil {
		return Report{}, err
	}
	defer v.close()
	if readErr, err := v.run(ctx, backup); err != nil || readErr != nil {
		return v.conclude(readErr, err)
	}
	if r.Views != "" {
		if err := v.saveViews(); err != nil {
			return Report{}, err
		}
	}
	for _, f := range v.folds {
		if _, isRewards := f.core.(rewards.Core); isRewards && r.ReadRewards != nil {
			if err := f.view.View(func(state view.Reader) error { r.ReadRewards(state); return nil }); err != nil {
				return Report{}, err
			}
		}
	}
	var appended []eventlog.Message
	discard := errors.New("discard the transaction")
	if err := v.tap.view.Update(func(tx kv.Tx) (err error) {
		if appended, err = r.Continue(v.tree.Root(), tx); err != nil {
			return err
		}
		return discard
	}); !errors.Is(err, discard) {
		return Report{}, err
	}
	v.LargeBatches = false // bulk mode would wait for a frozen view to be written
	return v.conclude(v.run(ctx, func(yield func(eventlog.Message, error) bool) {
		for _, m := range appended {
			if !yield(m, nil) {
				return
			}
		}
	}))
}

// openView opens a core's view in dir, or a temporary one if dir is empty.
func openView(core fold.Core, dir, scratch string) (*view.Lazy, error) {
	if dir == "" {
		return view.OpenLazyScratch(scratch)
	}
	file, err := view.OpenBolt(filepath.Join(dir, core.Name()+".db"))
	if err != nil {
		return nil, err
	}
	return view.NewLazy(file), nil
}

// saveViews completes the views' files at the current position. Later facts stay out of them, because the log has yet to timestamp those.
func (v *verifier) saveViews() error {
	var group errgroup.Group
	for _, f := range v.folds {
		group.Go(func() error {
			if err := f.view.Update(func(tx kv.Tx) error { return fold.Save(tx, f.core, v.newest.Position(v.Epoch), f.queue) }); err != nil {
				return err
			}
			return f.view.Freeze()
		})
	}
	return group.Wait()
}
