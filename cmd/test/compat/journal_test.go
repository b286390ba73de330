package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

type journalResults struct {
	Digest view.Digest // of the view once the whole batch is applied
}

// TestViewJournal opens a view that a release left in the middle of a journaled batch.
func TestViewJournal(t *testing.T) {
	eachRelease(t, "journal", writeJournal, func(t *testing.T, f fixture, want journalResults) {
		path := filepath.Join(f.unpack(t), "view.db")
		must(os.Stat(path + ".journal"))(t)
		file := must(view.OpenBolt(path))(t)
		defer file.Close()
		check(t, file.Remade())
		compare(t, "digest", digest(t, file), want.Digest)
		if _, err := os.Stat(path + ".journal"); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the journal was not removed: %v", err)
		}
	})
}

func writeJournal(t *testing.T, dir string) journalResults {
	const keys = 100_000 // a smaller batch gets no journal
	key := func(i int) []byte { return fmt.Appendf(nil, "%06d", i) }
	live := t.TempDir()
	file := must(view.OpenBolt(filepath.Join(live, "view.db")))(t)
	check(t, file.Update(func(tx kv.Tx) error {
		tx.Put("numbers", key(keys-1), []byte("deleted by the last part"))
		tx.Put("numbers", key(keys), []byte("unchanged"))
		return nil
	}))
	lazy, written := view.NewLazy(file), make(chan error, 1)
	defer lazy.Close()
	batch := func(tx kv.Tx) error { //nolint:unparam // the signature that Update requires
		for i := range keys {
			if i%1000 == 0 {
				tx.Put("numbers", key(i), key(keys-i))
			} else {
				tx.Delete("numbers", key(i))
			}
		}
		return nil
	}
	go func() { written <- lazy.Bulk(t.Context(), func() error { return lazy.Update(batch) }) }()

	// A write transaction holds up the batch between two parts. It returns an error so that it commits nothing.
	early, copied := errors.New("no part is applied yet"), errors.New("copied")
	err := early
	for errors.Is(err, early) && len(written) == 0 {
		err = file.Update(func(tx kv.Tx) error {
			if tx.Get("numbers", key(0)) == nil {
				return early
			}
			if tx.Get("numbers", key(keys-1)) == nil {
				return errors.New("the batch finished before it could be copied: record again")
			}
			if err := os.CopyFS(dir, os.DirFS(live)); err != nil {
				return err
			}
			return copied
		})
	}
	check(t, <-written)
	if !errors.Is(err, copied) {
		t.Fatal(err)
	}
	return journalResults{digest(t, file)}
}

func digest(t *testing.T, file *view.Bolt) (d view.Digest) {
	check(t, file.View(func(r view.Reader) error { d = view.DigestOf(r); return nil }))
	return d
}
