package view

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/maphash"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/tidwall/btree"
)

// changes are what transactions have written and the file does not have yet: a memtable. Transactions are numbered from 1, and a
// key keeps what each of them left, so that one may write while others read what was before it, and nothing is copied for them.
type changes struct {
	mu        sync.Mutex
	arena     arena
	buckets   map[string]*changedBucket
	revisions int // of all keys

	bulk bool // bulk mode let them outgrow one transaction of the file; guarded by Lazy.mu
}

// changedBucket finds keys by their hash, and puts them in order only for who scans: most buckets are never scanned.
type changedBucket struct {
	newest  map[uint32]ref // by key hash: the head of a chain of revisions
	all     []ref          // oldest first
	ordered *btree.BTreeG[[]byte]
	indexed int // how many of all have their key in ordered
}

// indexBytes estimates the memory that a changedBucket needs for each revision.
const indexBytes = 32

var hashSeed = maphash.MakeSeed()

func hashOf(key []byte) uint32 { return uint32(maphash.Bytes(hashSeed, key)) }

func newChanges() *changes { return &changes{buckets: map[string]*changedBucket{}} }

// len returns how many revisions there are.
func (c *changes) len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.revisions
}

// size estimates the memory in use, in bytes.
func (c *changes) size() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return int64(c.arena.size) + int64(c.revisions)*indexBytes
}

// names returns those of the buckets, in ascending order.
func (c *changes) names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.buckets))
}

// get returns the value of the key after transaction tx, and whether any transaction up to tx wrote the key.
func (c *changes) get(tx uint64, bucket string, key []byte) (value []byte, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b := c.buckets[bucket]; b != nil {
		return c.lookUp(tx, b, key)
	}
	return nil, false
}

// lookUp is get for a caller that holds c.mu.
func (c *changes) lookUp(tx uint64, b *changedBucket, key []byte) (value []byte, changed bool) {
	switch found := c.find(tx, b.newest[hashOf(key)], key); {
	case found == nil:
		return nil, false
	case found.tx() == tx:
		return bytes.Clone(found.value()), true // set may still overwrite it
	default:
		return found.value(), true
	}
}

// find returns the key's newest revision up to transaction tx in a chain, or nil.
func (c *changes) find(tx uint64, chain ref, key []byte) revision {
	for chain != 0 {
		r := c.arena.at(chain)
		if r.tx() <= tx && bytes.Equal(r.key(), key) {
			return r
		}
		chain = r.previous()
	}
	return nil
}

// set records a write of the newest transaction. An empty value deletes the key. It returns false if there is no room.
func (c *changes) set(tx uint64, bucket string, key, value []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.buckets[bucket]
	if b == nil {
		b = &changedBucket{newest: map[uint32]ref{}}
		c.buckets[bucket] = b
	}
	hash := hashOf(key)
	chain := b.newest[hash]
	if old := c.find(tx, chain, key); old != nil && old.tx() == tx && len(value) <= len(old.value()) {
		old.setValue(value)
		return true
	}
	added := c.arena.add(tx, chain, key, value)
	if added == 0 {
		return false
	}
	b.newest[hash], b.all = added, append(b.all, added)
	c.revisions++
	return true
}

// rollBack hides the writes of the newest transaction.
func (c *changes) rollBack(tx uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range c.buckets {
		for _, one := range slices.Backward(b.all) {
			r := c.arena.at(one)
			if r.tx() != tx {
				break
			}
			r.setTx(rolledBack)
		}
	}
}

// parts yields the newest revision of each key, sorted by bucket and key. Each part is valid until the next one is yielded.
// Nothing may be set any more.
func (c *changes) parts(yield func(*part) bool) {
	var p part
	for _, name := range c.names() {
		p.Bucket = name
		for keys := range slices.Chunk(c.sorted(c.buckets[name]), partKeys) {
			p.Keys, p.Values = p.Keys[:0], p.Values[:0]
			for _, k := range keys {
				r := c.arena.at(k.ref)
				p.Keys, p.Values = append(p.Keys, r.key()), append(p.Values, r.value())
			}
			if !yield(&p) {
				return
			}
		}
	}
}

// sortKey carries the first bytes of a revision's key, which decide most comparisons without a cache miss.
type sortKey struct {
	prefix uint64
	ref    ref
}

// sorted returns the newest revision of each key in the bucket, in key order.
func (c *changes) sorted(b *changedBucket) []sortKey {
	keys := make([]sortKey, 0, len(b.all))
	for _, one := range b.all {
		if r := c.arena.at(one); r.tx() != rolledBack {
			var prefix [8]byte
			copy(prefix[:], r.key())
			keys = append(keys, sortKey{binary.BigEndian.Uint64(prefix[:]), one})
		}
	}
	byKey := func(a, b sortKey) int {
		if a.prefix != b.prefix {
			return cmp.Compare(a.prefix, b.prefix)
		}
		return bytes.Compare(c.arena.at(a.ref).key(), c.arena.at(b.ref).key())
	}
	slices.SortFunc(keys, func(a, b sortKey) int {
		if order := byKey(a, b); order != 0 {
			return order
		}
		return cmp.Compare(b.ref, a.ref) // newest first
	})
	return slices.CompactFunc(keys, func(a, b sortKey) bool { return byKey(a, b) == 0 })
}

// above goes through a scan of what is below, as the transactions up to that one have changed it. The scan is of the keys that
// start with prefix and are not before from.
func (c *changes) above(below iter.Seq2[[]byte, []byte], tx uint64, bucket string, prefix, from []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		s := changeScan{changes: c, tx: tx, bucket: bucket, prefix: prefix, from: from, more: true}
		for key, value := range below {
			replaced := false
			for !replaced && s.peek() && bytes.Compare(s.key(), key) <= 0 {
				if replaced = bytes.Equal(s.key(), key); !s.pass(yield) {
					return
				}
			}
			if !replaced && !yield(key, value) {
				return
			}
		}
		for s.peek() && s.pass(yield) {
		}
	}
}

// changeScan goes through changes in the order of their keys. It fetches a few at a time, since who scans must not hold up who writes.
type changeScan struct {
	*changes
	tx            uint64
	bucket        string
	prefix        []byte
	from          []byte // the first key that was not fetched
	more          bool   // there may be such a key
	keys, values  [4][]byte
	next, fetched int
}

// peek reports whether there is a next change.
func (s *changeScan) peek() bool {
	if s.next == s.fetched && s.more {
		s.fetch()
	}
	return s.next < s.fetched
}

func (s *changeScan) key() []byte { return s.keys[s.next] }

// pass yields the next change, unless it is a removal, and reports whether the scan is to go on.
func (s *changeScan) pass(yield func(k, v []byte) bool) bool {
	key, value := s.key(), s.values[s.next]
	s.next++
	return value == nil || yield(key, value)
}

func (s *changeScan) fetch() {
	s.mu.Lock()
	defer s.mu.Unlock()
	most := min(s.fetched+1, len(s.keys)) // many scans stop at their first key
	s.next, s.fetched, s.more = 0, 0, false
	b := s.buckets[s.bucket]
	if b == nil {
		return
	}
	if b.ordered == nil {
		b.ordered = btree.NewBTreeGOptions(func(a, b []byte) bool { return bytes.Compare(a, b) < 0 }, btree.Options{NoLocks: true})
	}
	for ; b.indexed < len(b.all); b.indexed++ {
		b.ordered.Load(s.arena.at(b.all[b.indexed]).key())
	}
	b.ordered.Ascend(s.from, func(key []byte) bool {
		if !bytes.HasPrefix(key, s.prefix) {
			return false
		}
		if s.fetched == most {
			s.from, s.more = key, true
			return false
		}
		if value, changed := s.lookUp(s.tx, b, key); changed {
			s.keys[s.fetched], s.values[s.fetched] = key, value
			s.fetched++
		}
		return true
	})
}
