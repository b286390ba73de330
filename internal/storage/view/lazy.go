package view

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"pinfold/internal/domain/kv"
)

const (
	// lag is for how long at least a file rests between two commits, unless very much waits. Long enough that many transactions share the two
	// syncs of a commit, and the pages that they change; short enough that a commit is small, since the log waits for the same disk.
	lag = time.Second
	// maxLag is for how long it rests at most.
	maxLag = 5 * time.Second
	// maxUnwritten is how many changes wait at most beside those that are being written: some 10 MB.
	maxUnwritten = 100_000
	// maxShared is how large a file may be so that readers share a snapshot of it. A larger one might outgrow its mapping with the next
	// commit, which would then wait for the snapshot to end.
	maxShared = mapping / 2
)

// Rest returns how long a background writer should wait before its next commit, given the duration of its previous commit. The result is 19
// times that duration, so that the writer spends about 5% of its time committing. The result is at least 1 s and at most 5 s. Use Rest only
// for a file that can be rebuilt from the log.
//
// Waiting saves work because a commit's cost depends on the number of pages that it writes. Under load, most of the file's pages change
// even in a short interval, so a longer wait adds little to the cost of a commit.
func Rest(commit time.Duration) time.Duration { return min(max(lag, 19*commit), maxLag) }

// Lazy is a write-behind [Store]. It commits each transaction in memory, where readers see it immediately. A background goroutine writes
// the changes of many transactions to the file in one commit, every 1 to 5 seconds (see [Rest]). Readers never wait for those commits. A
// writer waits only if too many changes are still unwritten.
//
// A crash loses the most recent transactions, but never part of a transaction. Use Lazy only for state that can be rebuilt from the log:
// after a crash, a fold resumes from the position in the file and reaches the same state again.
type Lazy struct {
	file      *Bolt
	rest      func(commit time.Duration) time.Duration
	most      int // maxUnwritten, except in tests
	bulkBytes func() int64
	full      chan struct{} // holds a token when the changes are not to wait any longer
	end       chan struct{} // closed by Close or Freeze
	done      chan struct{} // closed when nothing more is written
	frozen    bool

	writing sync.Mutex // held by a transaction, and while the changes are handed on

	// What is read is a state of the file, and above it the changes that are not in it, the newest first.
	mu        sync.Mutex
	shared    *snapshot // nil = each reader has one of its own
	unwritten *changes  // of the transactions since
	leaving   *changes  // that are being written, and may be in the file already; nil = none are
	committed uint64    // the number of the last transaction
	failed    error     // why the file takes nothing more
	bulk      bool      // see Bulk
	restoreGC func()    // not nil once bulk mode has collected a large batch
	written   *sync.Cond
}

// NewLazy returns a write-behind store on top of file, and starts its background writer. The store takes ownership of file: [Lazy.Close]
// closes it.
func NewLazy(file *Bolt) *Lazy { return newLazy(file, Rest) }

func newLazy(file *Bolt, rest func(time.Duration) time.Duration) *Lazy {
	l := &Lazy{
		file: file, rest: rest, most: maxUnwritten, bulkBytes: bulkBytes, unwritten: newChanges(),
		full: make(chan struct{}, 1), end: make(chan struct{}), done: make(chan struct{}),
	}
	l.written = sync.NewCond(&l.mu)
	l.shared, l.failed = l.share()
	go l.run()
	return l
}

// Close implements [Store]. It stops the background writer, writes the remaining changes and closes the file. A store from
// [OpenLazyScratch] discards its remaining changes. Close must be called only once.
func (l *Lazy) Close() (err error) {
	if !l.frozen {
		err = l.Freeze()
	}
	l.mu.Lock()
	if l.shared != nil && l.shared.readers == 0 { // otherwise its last reader releases it
		l.shared.release()
	}
	l.shared = nil // later calls get the closed file's error
	l.mu.Unlock()
	return errors.Join(err, l.file.Close())
}

// Freeze writes the remaining changes and stops the background writer. Later transactions stay in memory, and Close discards them. Freeze
// must be called at most once, and not concurrently with Close or Bulk.
func (l *Lazy) Freeze() error {
	l.frozen = true
	close(l.end)
	<-l.done
	if l.file.isScratch() {
		return nil
	}
	return l.write()
}

// run writes changes until Close or Freeze.
func (l *Lazy) run() {
	defer close(l.done)
	tick := time.NewTimer(l.rest(0))
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if l.inBulk() {
				tick.Reset(l.rest(0))
				continue
			}
		case <-l.full:
		case <-l.end:
			return
		}
		began := time.Now()
		if l.write() != nil {
			return // the next transaction hears of it
		}
		tick.Reset(l.rest(time.Since(began)))
	}
}

func (l *Lazy) inBulk() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bulk
}

// write brings the file up to where the last transaction was.
func (l *Lazy) write() error {
	l.writing.Lock()
	l.mu.Lock()
	if l.failed == nil && l.unwritten.len() > 0 {
		l.leaving, l.unwritten = l.unwritten, newChanges()
	}
	select {
	case <-l.full: // it is of those that leave now
	default:
	}
	leaving, err := l.leaving, l.failed
	l.mu.Unlock()
	l.writing.Unlock()
	if err != nil || leaving == nil {
		return err
	}
	if err = l.writeBatch(leaving); err == nil {
		err = l.reshare()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.written.Broadcast()
	if l.failed = err; err == nil {
		l.leaving = nil
	}
	return err
}

// writeBatch writes changes to the file. A crash never leaves half a batch, except in a scratch file.
func (l *Lazy) writeBatch(batch *changes) error {
	switch {
	case l.file.isScratch():
		return l.file.writeScratch(batch.parts, l.reshare)
	case batch.bulk:
		return l.file.writeJournaled(batch.parts, l.reshare)
	}
	return l.file.Update(func(tx kv.Tx) error {
		for p := range batch.parts {
			p.writeTo(tx)
		}
		return nil
	})
}

// reshare moves new readers to the file's last commit, so that bbolt can reuse the pages of earlier commits. That commit may hold
// only some of l.leaving, because readers look there first.
func (l *Lazy) reshare() error {
	next, err := l.share()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.shared
	l.shared = next
	if last != nil && last.readers == 0 {
		last.release()
	}
	return nil
}

// share returns a snapshot of the file for all readers, nil if they cannot share one.
func (l *Lazy) share() (*snapshot, error) {
	s, err := l.file.snapshot()
	if err == nil && s.tx.Size() > maxShared {
		s.release()
		s = nil
	}
	return s, err
}

// Update implements [Store]. It commits the transaction in memory, so a crash can lose the transaction after Update has returned nil. If a
// background write to the file has failed, this and every later call return that error without calling f.
func (l *Lazy) Update(f func(kv.Tx) error) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if err := l.await(); err != nil {
		return err
	}
	return l.read(func(r lazyReader) error {
		r.tx++
		tx := &lazyTx{lazyReader: r}
		defer func() {
			if l.committed != r.tx {
				r.unwritten.rollBack(r.tx)
			}
		}()
		if err := f(tx); err != nil {
			return err
		}
		if tx.err != nil {
			return tx.err
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.committed = r.tx
		if l.bulk {
			l.markBulk()
		}
		if l.isFull() {
			l.writeSoon()
		}
		return nil
	})
}

// isFull reports whether the unwritten changes have reached their limit. The caller holds l.mu.
func (l *Lazy) isFull() bool {
	return l.unwritten.len() >= l.most && (!l.bulk || l.unwritten.size() >= l.bulkBytes()/bulkViews.Load())
}

// writeSoon wakes the writer.
func (l *Lazy) writeSoon() {
	select {
	case l.full <- struct{}{}:
	default:
	}
}

// await waits while more changes wait than are to.
func (l *Lazy) await() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.failed == nil && l.leaving != nil && l.isFull() {
		l.written.Wait()
	}
	return l.failed
}

// View implements [Store]. It calls f with a read-only snapshot of the latest commit, including changes that are not yet in the file.
func (l *Lazy) View(f func(Reader) error) error {
	return l.read(func(r lazyReader) error { return f(r) })
}

// read runs f on the state of the last transaction.
func (l *Lazy) read(f func(lazyReader) error) error {
	s, r, err := l.enter()
	if err != nil {
		return err
	}
	defer l.leave(s)
	return l.file.read(s, func(file Reader) error { r.file = file; return f(r) })
}

func (l *Lazy) enter() (s *snapshot, r lazyReader, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s = l.shared; s == nil {
		if s, err = l.file.snapshot(); err != nil {
			return nil, r, err
		}
	}
	s.readers++
	return s, lazyReader{unwritten: l.unwritten, leaving: l.leaving, tx: l.committed}, nil
}

func (l *Lazy) leave(s *snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.readers--; s.readers == 0 && s != l.shared {
		s.release()
	}
}

// lazyReader reads a file with changes above it, as one transaction left them.
type lazyReader struct {
	file      Reader
	leaving   *changes // nil = none
	unwritten *changes
	tx        uint64
}

func (r lazyReader) Get(bucket string, key []byte) []byte {
	value, changed := r.unwritten.get(r.tx, bucket, key)
	if !changed && r.leaving != nil {
		value, changed = r.leaving.get(r.tx, bucket, key)
	}
	if changed {
		return value
	}
	return r.file.Get(bucket, key)
}

func (r lazyReader) Scan(bucket string, prefix, from []byte) iter.Seq2[[]byte, []byte] {
	all, start := r.file.Scan(bucket, prefix, from), prefix
	if bytes.Compare(from, prefix) > 0 {
		start = from
	}
	if r.leaving != nil {
		all = r.leaving.above(all, r.tx, bucket, prefix, start)
	}
	return r.unwritten.above(all, r.tx, bucket, prefix, start)
}

func (r lazyReader) Buckets() []string {
	names := append(r.file.Buckets(), r.unwritten.names()...)
	if r.leaving != nil {
		names = append(names, r.leaving.names()...)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		for range r.Scan(name, nil, nil) {
			return false
		}
		return true
	})
}

type lazyTx struct {
	lazyReader
	err error
}

func (tx *lazyTx) Put(bucket string, key, value []byte) {
	if err := checkPut(bucket, key, value); err != nil {
		tx.fail(err)
		return
	}
	tx.set(bucket, key, value)
}

func (tx *lazyTx) Delete(bucket string, key []byte) { tx.set(bucket, key, nil) }

func (tx *lazyTx) set(bucket string, key, value []byte) {
	if !tx.unwritten.set(tx.tx, bucket, key, value) {
		tx.fail(errors.New("unwritten changes exceed 2 GiB"))
	}
}

func (tx *lazyTx) fail(err error) {
	if tx.err == nil {
		tx.err = fmt.Errorf("view: %w", err)
	}
}
