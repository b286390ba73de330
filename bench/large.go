package main

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"

	"pinfold/internal/fact"
	"pinfold/internal/rules"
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
	f.close()
	if err != nil {
		return nil, err
	}
	if found[putsLarge], err = b.put(ctx, b.scale.grown); err != nil {
		return nil, err
	}

	newcomers := newCrew(b.scale.watching, b.scale.taps)
	s, err := b.openPinfold(ctx, data, newcomers, "--join")
	if err != nil {
		return nil, err
	}
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "large-singly", func() (err error) {
		found[grownPath], err = halvesPerSecond(ctx, s, newcomers.taps, phones, 1)
		return err
	}); err != nil {
		return nil, err
	}
	if found[grownMemory], err = s.memory(); err != nil {
		return nil, err
	}
	return found, s.close()
}

// grow lets the friendships form, and measures the last tenth of them.
func (b *bench) grow(ctx context.Context, f *filled, path string, found figures) error {
	last := b.scale.grown / 10
	if err := f.meet(ctx, b.scale.grown-last); err != nil {
		return err
	}
	if _, err := f.fold(ctx, path); err != nil {
		return err
	}
	if err := f.meet(ctx, last); err != nil {
		return err
	}
	took, err := b.folded(ctx, "large-matcher", f, path)
	if err != nil {
		return err
	}
	found[matchedLarge] = float64(2*last) / took.Seconds()
	if found[bytesKept], err = b.bytesEach(path); err != nil {
		return err
	}
	again := filepath.Join(b.dir, "again.db")
	if found[rebuiltLarge], found[consumedLarge], err = b.rebuild(ctx, "large-rebuild", f, again); err != nil {
		return err
	}
	return os.Remove(again)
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
