package eventlog

import (
	"context"
	"slices"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
)

// tail lets the readers of a log within one process read its end together: to send a fact, to receive it and to decode it
// then costs once, and not once for each fold. A reader begins alone, which compares its position with the log. The first
// that has come to the end reads on for all; others join it once they come by, and one that falls behind what is kept reads
// alone until it has caught up.
type tail struct {
	kept  int    // messages that are kept at least for those who are behind
	index *index // marks from all readers and searches of a packed log

	mu  sync.Mutex
	end *ending // that of now; nil = nobody has come to the end
}

func newTail() *tail { return &tail{kept: prefetch, index: newIndex()} }

// await returns the mark of a packed message once the shared reader has read it. It gives up after the timeout. It does not wait if there
// is no shared reader, or if that reader still lacks a message for which an earlier call timed out.
func (t *tail) await(ctx context.Context, msg uint64, timeout time.Duration) (mark, bool) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		var grown <-chan struct{}
		t.mu.Lock()
		e := t.end
		if t.isLive() {
			if _, next := e.source.received(); next > e.overdue {
				grown = e.grown
			}
		}
		t.mu.Unlock()
		if m, ok := t.index.at(msg); ok || grown == nil {
			return m, ok
		}
		select {
		case <-grown:
		case <-timer.C:
			t.mu.Lock()
			e.overdue = max(e.overdue, msg)
			t.mu.Unlock()
			return mark{}, false
		case <-ctx.Done():
			return mark{}, false
		}
	}
}

// followed returns the stream sequences that the live shared reader has read, from first to just before next. Their marks are not stale.
func (t *tail) followed() (first, next uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.isLive() {
		return 0, 0
	}
	return t.end.source.received()
}

// isLive reports whether a shared reader is still following the log. After a lost connection its messages may come from a log that
// has since been rewritten, so nobody joins it. The caller holds t.mu.
func (t *tail) isLive() bool { return t.end != nil && t.end.err == nil && t.end.source.Err() == nil }

// ending is one reader at the end of the log, for all who have joined it. It is guarded by the tail's mu.
type ending struct {
	source   *jetstreamReader
	readers  int      // who have joined
	first    fact.Seq // of the messages that are kept, or the next one if there are none
	before   Position // of the fact before first
	messages []Message
	err      error // why there are no more
	grown    chan struct{}
	overdue  uint64 // stream sequence of the last message for which await timed out
}

// continues reports whether the follower's next message is buffered, or is the next to arrive. It compares the follower's last fact too,
// because a false hint could have made the shared reader number its facts differently.
func (e *ending) continues(f *follower) bool {
	seq := f.next()
	switch {
	case seq < e.first || seq > e.first+fact.Seq(len(e.messages)):
		return false
	case seq == e.first:
		return f.position() == e.before
	}
	return f.position().rewritten(e.messages[seq-e.first-1]) == nil
}

// follower is a Reader that reads alone or with others.
type follower struct {
	log    *JetStream
	after  Position // where it began to read
	closed chan struct{}

	// Guarded by the tail's mu. One of alone and with is nil; both are behind Close.
	alone *jetstreamReader
	with  *ending
	last  Message // that Next has returned; its Seq is 0 before the first
}

func newFollower(l *JetStream, after Position, alone *jetstreamReader) *follower {
	after.Epoch = l.epoch
	return &follower{log: l, after: after, alone: alone, closed: make(chan struct{})}
}

// Next implements Reader.
func (f *follower) Next(ctx context.Context, max int) ([]Message, error) {
	for {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		got, more, err := f.take(max)
		if len(got) > 0 || err != nil {
			return got, err
		}
		if more == nil {
			if err := f.leave(ctx); err != nil {
				return nil, err
			}
			continue
		}
		select {
		case <-more:
		case <-f.closed:
		case <-ctx.Done():
		}
	}
}

// take returns the next messages that are there, at most max, or why none will come, or what tells that there may be more. If
// it returns nothing, what is next is not kept any more.
func (f *follower) take(max int) (got []Message, more <-chan struct{}, err error) {
	t := f.log.tail
	t.mu.Lock()
	defer t.mu.Unlock()
	defer func() {
		if len(got) > 0 {
			f.last = got[len(got)-1]
		}
	}()
	if f.alone == nil && f.with == nil {
		return nil, nil, errClosed
	}
	if f.alone != nil && t.isLive() && t.end.continues(f) && f.alone.Err() == nil {
		f.alone.Close()
		f.join(t.end)
	}
	if f.alone != nil {
		got, err = f.alone.got(max)
		if len(got) > 0 || err != nil {
			return got, nil, err
		}
		if t.isLive() || !f.alone.isAtEnd() { // an empty buffer may only mean that the network is slower than the reader
			return nil, f.alone.arrived, nil
		}
		t.end = &ending{source: f.alone, first: f.next(), before: f.position(), grown: make(chan struct{})}
		f.join(t.end)
		go t.read(t.end)
	}
	got, kept := f.with.from(f.next(), max)
	switch {
	case len(got) > 0:
		return got, nil, nil
	case !kept:
		return nil, nil, nil
	}
	return nil, f.with.grown, f.with.err
}

// next returns the sequence of the message that comes next. The caller holds the tail's mu.
func (f *follower) next() fact.Seq { return max(f.after.Seq, f.last.Seq) + 1 }

// position returns the position of the last message that the follower has read.
func (f *follower) position() Position {
	if f.last.Seq == 0 {
		return f.after
	}
	return f.last.Position(f.after.Epoch)
}

// join lets the follower read with the others. The caller holds the tail's mu.
func (f *follower) join(e *ending) {
	f.alone, f.with = nil, e
	e.readers++
}

// leave lets the follower read alone again, from where it is.
func (f *follower) leave(ctx context.Context) error {
	alone, err := f.log.read(ctx, f.position())
	if err != nil {
		return err
	}
	t := f.log.tail
	t.mu.Lock()
	defer t.mu.Unlock()
	if f.with == nil { // it was closed meanwhile
		alone.Close()
		return errClosed
	}
	f.part()
	f.alone = alone
	return nil
}

// part ends the reading with the others, and that of all if it was the last one. The caller holds the tail's mu.
func (f *follower) part() {
	e := f.with
	f.with = nil
	if e.readers--; e.readers > 0 {
		return
	}
	e.source.Close()
	if t := f.log.tail; t.end == e {
		t.end = nil
	}
}

// Err implements Reader.
func (f *follower) Err() error {
	f.log.tail.mu.Lock()
	defer f.log.tail.mu.Unlock()
	switch {
	case f.alone != nil:
		return f.alone.Err()
	case f.with != nil:
		return f.with.source.Err()
	}
	return errClosed
}

// Close implements Reader.
func (f *follower) Close() {
	f.log.tail.mu.Lock()
	defer f.log.tail.mu.Unlock()
	if f.alone != nil {
		f.alone.Close()
		f.alone = nil
	} else {
		f.part()
	}
	close(f.closed)
}

// read reads on for all until the last one has parted, or the source has lost its place.
func (t *tail) read(e *ending) {
	for {
		got, err := e.source.Next(context.Background(), prefetch)
		t.mu.Lock()
		e.add(got, t.kept)
		e.err = err
		close(e.grown)
		e.grown = make(chan struct{})
		t.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// add keeps further messages, which are decoded once, whoever does so first. Of old ones it forgets half at a time: those that
// were handed out stay as they are.
func (e *ending) add(messages []Message, kept int) {
	decodings := make([]decoding, len(messages))
	for i, m := range messages {
		m.decoding = &decodings[i]
		e.messages = append(e.messages, m)
	}
	if n := len(e.messages) - kept; n > kept {
		e.before = e.messages[n-1].Position(e.before.Epoch)
		e.messages = slices.Clone(e.messages[n:])
		e.first += fact.Seq(n)
	}
}

// from returns what is there from a sequence on, at most max messages, and whether it is still kept.
func (e *ending) from(seq fact.Seq, max int) (got []Message, kept bool) {
	if seq < e.first {
		return nil, false
	}
	i := min(int(seq-e.first), len(e.messages))
	n := min(i+max, len(e.messages))
	return e.messages[i:n:n], true
}

// decoding is what Decode has made of a message that several read.
type decoding struct {
	once   sync.Once
	record fact.Record
	done   bool // false of bytes that cannot be understood: each reader finds out why by itself
}
