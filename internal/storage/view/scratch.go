package view

import (
	"errors"
	"fmt"
	"iter"
	"os"
	"time"

	"go.etcd.io/bbolt"

	"pinfold/internal/domain/kv"
)

// OpenScratch creates an empty store in a temporary file in dir, or in [os.TempDir] if dir is empty. Use it for state that is too large for
// memory and is not needed after Close. The store never syncs to disk and has no checksums, so its data does not survive a crash.
//
// The file is unlinked immediately if the operating system allows that. Otherwise, [Bolt.Close] deletes it.
func OpenScratch(dir string) (*Bolt, error) {
	file, err := os.CreateTemp(dir, "pinfold-*.db")
	if err != nil {
		return nil, fmt.Errorf("scratch view: %w", err)
	}
	path := file.Name()
	if err := file.Close(); err != nil {
		return nil, errors.Join(fmt.Errorf("scratch view: %w", err), os.Remove(path))
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{
		InitialMmapSize: mapping, NoSync: true, NoGrowSync: true, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType,
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("scratch view %s: %w", path, err), os.Remove(path))
	}
	b := newBolt(db, path, false)
	if os.Remove(path) != nil {
		b.remove = path // it has to be closed first
	}
	return b, nil
}

// OpenLazyScratch is like [OpenScratch], but buffers writes in memory and writes them to the file only when the buffer is full. Use it for
// a view that gets many scattered writes. Buffering uses up to about 20 MB.
func OpenLazyScratch(dir string) (*Lazy, error) {
	file, err := OpenScratch(dir)
	if err != nil {
		return nil, err
	}
	return newLazy(file, func(time.Duration) time.Duration { return time.Hour }), nil // only a full memtable is worth writing
}

func (b *Bolt) isScratch() bool { return b.file == nil }

// writeScratch is writeJournaled for a scratch file, which needs no journal because it does not survive a crash.
func (b *Bolt) writeScratch(parts iter.Seq[*part], committed func() error) error {
	for p := range parts {
		if err := b.Update(func(tx kv.Tx) error { p.writeTo(tx); return nil }); err != nil {
			return err
		}
		if err := committed(); err != nil {
			return err
		}
	}
	return nil
}
