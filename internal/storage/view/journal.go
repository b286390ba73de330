package view

import (
	"bufio"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"

	"github.com/cespare/xxhash/v2"

	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/file"
)

// bbolt holds every page that a transaction changes in memory, so a large batch needs many transactions. A redo journal makes
// them atomic:
//
//  1. The batch is written to a journal next to the view, as a gob stream of parts, and synced.
//  2. Each part is applied in its own transaction, which also stores the journal's checksum in the view's summary.
//  3. A last transaction clears the checksum, and the journal is removed.
//
// If OpenBolt finds a checksum in the summary, it repeats steps 2 and 3. Applying a part twice is harmless.

// partKeys is the maximum number of keys in a part. Each key may change one page, which takes about 8 KiB until the commit.
const partKeys = 4096

// part is a sorted run of writes to one bucket. An empty value deletes the key.
type part struct {
	Bucket       string
	Keys, Values [][]byte
}

func (p *part) writeTo(tx kv.Tx) {
	for i, key := range p.Keys {
		if len(p.Values[i]) > 0 {
			tx.Put(p.Bucket, key, p.Values[i])
		} else {
			tx.Delete(p.Bucket, key)
		}
	}
}

func (b *Bolt) journalPath() string      { return b.path + ".journal" }
func (b *Bolt) draftJournalPath() string { return b.path + ".journal.tmp" }

// writeJournaled writes a batch of any size with bounded memory. It calls committed after each part. Until it returns, readers of
// the file see only some of the batch.
func (b *Bolt) writeJournaled(parts iter.Seq[*part], committed func() error) error {
	checksum, err := b.writeJournal(parts)
	if err != nil {
		return errors.Join(fmt.Errorf("view: write the journal: %w", err), b.removeJournal())
	}
	return b.applyJournal(checksum, committed)
}

func (b *Bolt) writeJournal(parts iter.Seq[*part]) (checksum uint64, err error) {
	f, err := os.OpenFile(b.draftJournalPath(), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	hash := xxhash.New()
	encoder := gob.NewEncoder(io.MultiWriter(f, hash))
	for p := range parts {
		if err := encoder.Encode(p); err != nil {
			return 0, errors.Join(err, f.Close())
		}
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return 0, err
	}
	return journalChecksum(hash), file.Rename(f.Name(), b.journalPath())
}

// journalChecksum is never 0, which means that there is no journal.
func journalChecksum(hash *xxhash.Digest) uint64 { return max(hash.Sum64(), 1) }

// applyJournal applies the journal and removes it. If the journal is missing or has another checksum, the view is corrupt.
func (b *Bolt) applyJournal(checksum uint64, committed func() error) error {
	f, err := os.Open(b.journalPath())
	if errors.Is(err, fs.ErrNotExist) {
		return b.condemn("the journal of an unfinished write is missing")
	}
	if err != nil {
		return err
	}
	if err := errors.Join(b.applyParts(f, checksum, committed), f.Close()); err != nil {
		return err
	}
	if err := b.update(0, func(kv.Tx) error { return nil }); err != nil {
		return err
	}
	return b.removeJournal()
}

func (b *Bolt) applyParts(journal *os.File, checksum uint64, committed func() error) error {
	hash := xxhash.New()
	size, err := io.Copy(hash, journal)
	if err != nil {
		return err
	}
	if journalChecksum(hash) != checksum {
		return b.condemn("the journal of an unfinished write does not match its checksum")
	}
	decoder := gob.NewDecoder(bufio.NewReader(io.NewSectionReader(journal, 0, size)))
	var p part // reused: Put copies keys and values
	for {
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read %s: %w", journal.Name(), err)
		}
		if err := b.update(checksum, func(tx kv.Tx) error { p.writeTo(tx); return nil }); err != nil {
			return err
		}
		if err := committed(); err != nil {
			return err
		}
	}
}

// unfinished returns the checksum of the journal that the file holds only in part, or 0.
func (b *Bolt) unfinished() (checksum uint64, err error) {
	err = b.View(func(r Reader) error {
		_, s := decodeSummary(r.Get(sumBucket, sumKey))
		checksum = s.journal
		return nil
	})
	return checksum, err
}

// finishJournal completes a batch that a crash interrupted, and removes any leftover journal.
func (b *Bolt) finishJournal() error {
	switch checksum, err := b.unfinished(); {
	case err != nil:
		return err
	case checksum != 0:
		return b.applyJournal(checksum, func() error { return nil })
	}
	return b.removeJournal()
}

func (b *Bolt) removeJournal() error {
	for _, path := range []string{b.draftJournalPath(), b.journalPath()} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
