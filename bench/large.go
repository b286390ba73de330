package main

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// large measures Games that have gone on for long: what the matcher does above many friendships, what its view takes on the disk, and
// what `pinfold up` does and needs on such a log.
func (b *bench) large(ctx context.Context) (figures, error) {
	data, err := b.folder()
	if err != nil {
		return nil, err
	}
	path := filepath.Join(data, "views", "tap.db")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	pendingFor := rules.Tokyo2020().PendingFor
	f, err := newFilled(ctx, data, b.scale.grownW, fact.UnixMilli(time.Now().Add(-pendingFor).UnixMilli()))
	if err != nil {
		return nil, err
	}
	found := figures{}
	if err = b.grow(ctx, f, path, found); err == nil {
		err = b.expire(ctx, f, path, found)
	}
	if err == nil {
		err = b.age(ctx, f)
	}
	f.close()
	if err != nil {
		return nil, err
	}
	if found[putsLarge], err = b.put(ctx, b.scale.grown); err != nil {
		return nil, err
	}
	began := time.Now()
	if err := b.catchUp(ctx, data); err != nil {
		return nil, err
	}
	found[foldedAll] = float64(f.last) / time.Since(began).Seconds()

	s, err := b.openPinfold(ctx, data, b.crew)
	if err != nil {
		return nil, err
	}
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "large-singly", func() (err error) {
		found[grownPath], err = halvesPerSecond(ctx, s, b.crew.taps[:b.scale.taps], phones, 1)
		return err
	}); err != nil {
		return nil, err
	}
	if found[grownMemory], err = s.memory(); err != nil {
		return nil, err
	}
	return found, s.close()
}

// grow lets the friendships form: a view is rebuilt of most, and the matcher makes the last ones.
func (b *bench) grow(ctx context.Context, f *filled, path string, found figures) (err error) {
	if err := f.meet(ctx, b.scale.grown-b.scale.logged, formed); err != nil {
		return err
	}
	if found[rebuiltLarge], found[consumedLarge], err = b.rebuild(ctx, "large-rebuild", f, path); err != nil {
		return err
	}
	if found[matchedLarge], err = b.match(ctx, "large-matcher", f, path); err != nil {
		return err
	}
	found[bytesKept], err = b.bytesEach(path)
	return err
}

// expire lets the time pass for which halves are kept.
func (b *bench) expire(ctx context.Context, f *filled, path string, found figures) error {
	const atLeast = 100 // halves that a fact lets go which are overdue
	now := fact.UnixMilli(time.Now().UnixMilli())
	for range 2 * b.scale.grown / atLeast {
		if err := f.append(ctx, fact.TimePassed{Time: now}); err != nil {
			return err
		}
	}
	if err := f.flush(ctx); err != nil {
		return err
	}
	if _, err := f.fold(ctx, path); err != nil {
		return err
	}
	var err error
	found[bytesAfter], err = b.bytesEach(path)
	return err
}

// age leaves halves pending, and makes the log as long as it is to be, by facts of time.
func (b *bench) age(ctx context.Context, f *filled) error {
	if err := f.meet(ctx, b.scale.pending, pending); err != nil {
		return err
	}
	for now := fact.UnixMilli(time.Now().UnixMilli()); f.last < b.scale.facts; {
		if err := f.append(ctx, fact.TimePassed{Time: now}); err != nil {
			return err
		}
	}
	return f.flush(ctx)
}

// bytesEach returns what a view has on the disk for each friendship, without the pages that it has free and takes again.
func (b *bench) bytesEach(path string) (each float64, err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, PreLoadFreelist: true})
	if err != nil {
		return 0, err
	}
	defer db.Close()
	free := db.Stats().FreePageN * db.Info().PageSize
	err = db.View(func(tx *bbolt.Tx) error {
		each = float64(tx.Size()-int64(free)) / float64(b.scale.grown)
		return nil
	})
	return each, err
}
