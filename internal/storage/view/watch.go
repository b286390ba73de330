package view

import (
	"context"
	"errors"
	"time"
)

// How a file in use is checked: a pass reads so many pages at a time, and then rests so much longer than that took; behind
// a pass is a longer rest. A pass holds one state of the file, so what is written meanwhile makes the file grow, and
// no file shrinks: beside a rebuild that can be six times its size. So a pass is given up, until the next one is due, once the file
// has grown by a part of its size, and by more than a small one does at a time.
const (
	passPages = 256
	passRest  = 9 // a tenth of one core
	nextPass  = 10 * time.Minute

	passGrowth  = 4        // a quarter
	leastGrowth = 32 << 20 // bytes: bbolt takes 16 MiB at a time
)

// Watch checks the file for corruption until ctx is done, and then returns nil. It scans the file every ten minutes, using about a tenth of
// one CPU core. It returns a [*DamagedError] as soon as a scan or any transaction finds corruption.
//
// Do not call Watch on a store from [OpenScratch], which has no checksums.
func (b *Bolt) Watch(ctx context.Context) error {
	for b.rest(ctx, nextPass) {
		if err := b.pass(func(d time.Duration) bool { return b.rest(ctx, d) }); err != nil {
			return err
		}
	}
	return b.sound()
}

// rest waits, and reports whether there is anything to go on for.
func (b *Bolt) rest(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-b.condemned:
		return false
	case <-timer.C:
		return true
	}
}

// pass walks the last commit, unless the file grows too much, or rest reports that there is nothing to go on for.
func (b *Bolt) pass(rest func(time.Duration) bool) error {
	largest := b.size()
	largest += max(largest/passGrowth, leastGrowth)
	return b.transact(false, func(r *boltReader) error {
		w := newWalk(b.file, b.pageSize, uint64(r.tx.Size())/b.pageSize)
		pages, begun := 0, time.Now()
		w.rest = func(n int) error {
			if pages += n; pages < passPages {
				return nil
			}
			if !rest(passRest*time.Since(begun)) || b.size() > largest {
				return errInterrupted
			}
			pages, begun = 0, time.Now()
			return nil
		}
		err := w.root(uint64(r.tx.Cursor().Bucket().Root()))
		if err == nil {
			_, err = w.verdict()
		}
		if err != nil && !errors.Is(err, errInterrupted) {
			return b.condemn(err.Error())
		}
		return nil
	})
}

// size returns that of the file in bytes; 0 = it is not known.
func (b *Bolt) size() int64 {
	info, err := b.file.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// errInterrupted ends a pass without a verdict.
var errInterrupted = errors.New("interrupted")
