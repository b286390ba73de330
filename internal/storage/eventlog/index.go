package eventlog

import (
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/tidwall/btree"

	"pinfold/internal/domain/fact"
)

// mark says that a packed message ends with a certain fact. It identifies the message by more than its stream sequence, because a
// log that lost its end reuses sequences. The zero mark is the start of the stream.
type mark struct {
	identity
	last fact.Seq
}

// identity distinguishes a message from any other that had the same stream sequence.
type identity struct {
	msg    uint64 // stream sequence
	stored int64  // Unix nanoseconds
	sum    uint64 // XXH64 of the payload
}

func identify(m *jetstream.RawStreamMsg) identity {
	return identity{msg: m.Sequence, stored: m.Time.UnixNano(), sum: xxhash.Sum64(m.Data)}
}

// hint returns the mark as a value of headerHint.
func (m mark) hint() string { return fmt.Sprintf("%d %d %d %x", m.msg, m.last, m.stored, m.sum) }

// parseHint reads a value of headerHint, and reports whether it is a possible mark.
func parseHint(text string) (m mark, ok bool) {
	fields := strings.SplitN(text, " ", 4)
	if len(fields) != 4 {
		return mark{}, false
	}
	var numbers [4]uint64
	for i, f := range [...]struct{ base, bits int }{{10, 63}, {10, 63}, {10, 63}, {16, 64}} {
		var err error
		if numbers[i], err = strconv.ParseUint(fields[i], f.base, f.bits); err != nil {
			return mark{}, false
		}
	}
	m = mark{identity{msg: numbers[0], stored: int64(numbers[2]), sum: numbers[3]}, fact.Seq(numbers[1])}
	return m, m.possible()
}

// possible reports whether that many messages can hold that many facts.
func (m mark) possible() bool {
	return m.msg > 0 && uint64(m.last) >= m.msg && (uint64(m.last)-1)/MaxBatch < m.msg
}

// maxMarks limits an index to about 16 MB.
const maxMarks = 1 << 18

// index caches the marks of one packed stream. It can hold marks of messages that the log has since lost, so a caller compares a mark
// with its message before relying on it.
type index struct {
	limit int

	mu    sync.Mutex
	marks *btree.BTreeG[mark]
}

func newIndex() *index { return &index{limit: maxMarks, marks: newMarks()} }

// newMarks returns an empty set. Stream sequences and fact sequences rise together, so a key with either one finds a mark.
func newMarks() *btree.BTreeG[mark] {
	return btree.NewBTreeGOptions(func(a, b mark) bool {
		if a.msg == 0 || b.msg == 0 {
			return a.last < b.last
		}
		return a.msg < b.msg
	}, btree.Options{NoLocks: true})
}

// add stores a mark. If it contradicts a stored mark, the log was rewritten, and all other marks are dropped.
func (x *index) add(m mark) {
	x.mu.Lock()
	defer x.mu.Unlock()
	before, after := x.neighbours(m)
	if after == m {
		return
	}
	if before.last >= m.last || after.msg != 0 && (after.msg == m.msg || after.last <= m.last) {
		x.marks = newMarks()
	}
	x.marks.Load(m)
	if x.marks.Len() > x.limit {
		x.thin()
	}
}

// thin keeps the newest marks, and evenly spaced ones before them.
func (x *index) thin() {
	newest, _ := x.marks.Max()
	stride := uint64(2)
	for newest.msg/stride > uint64(x.limit/2) {
		stride *= 2
	}
	kept := newMarks()
	x.marks.Scan(func(m mark) bool {
		if m.msg%stride == 0 || newest.msg-m.msg < uint64(x.limit/8) {
			kept.Load(m)
		}
		return true
	})
	x.marks = kept
}

// neighbours returns the last mark below the key and the first one at or above it. A missing one is zero. The caller holds x.mu.
func (x *index) neighbours(key mark) (before, after mark) {
	if newest, _ := x.marks.Max(); x.marks.Less(newest, key) {
		return newest, mark{}
	}
	it := x.marks.Iter()
	defer it.Release()
	if it.Seek(key) {
		after = it.Item()
		if it.Prev() {
			before = it.Item()
		}
	}
	return before, after
}

// around returns the last mark that ends before the fact, and the first one that does not. A missing one is zero.
func (x *index) around(seq fact.Seq) (before, after mark) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.neighbours(mark{last: seq})
}

// at returns the mark of the message with that stream sequence, if there is one.
func (x *index) at(msg uint64) (mark, bool) {
	if msg == 0 {
		return mark{}, false
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.marks.Get(mark{identity: identity{msg: msg}})
}

// newest returns the mark with the highest sequence, or the zero mark.
func (x *index) newest() mark {
	x.mu.Lock()
	defer x.mu.Unlock()
	m, _ := x.marks.Max()
	return m
}

// drop removes all marks.
func (x *index) drop() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.marks = newMarks()
}
