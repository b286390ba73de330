package view

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/btree"

	"pinfold/internal/kv"
)

// changes are what transactions have written and the file does not have yet: a memtable. Transactions are numbered from 1, and a
// key keeps what each of them left, so that one may write while others read what was before it, and nothing is copied for them.
type changes struct {
	mu        sync.Mutex
	buckets   map[string]*changedBucket
	revisions int // of all keys
}

// changedBucket finds keys by their hash, and puts them in order only for who scans: most buckets are never scanned.
type changedBucket struct {
	byKey   map[string]*change
	all     []*change                  // as they came
	ordered btree.Map[string, *change] // the first of all
}

type change struct {
	key    string
	newest revision
}

// revision is what one transaction left of a key.
type revision struct {
	tx    uint64 // 0 = none did: it was rolled back
	value []byte // nil = it removed the key
	older *revision
}

// at returns what the transactions up to that one left of the key, and whether any of them wrote it.
func (c *change) at(tx uint64) (value []byte, changed bool) {
	v := &c.newest
	for v != nil && v.tx > tx {
		v = v.older
	}
	if v == nil {
		return nil, false
	}
	return v.value, v.tx != 0
}

func newChanges() *changes { return &changes{buckets: map[string]*changedBucket{}} }

// len returns how many revisions there are.
func (c *changes) len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.revisions
}

// names returns those of the buckets, in ascending order.
func (c *changes) names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.buckets))
}

// get is change.at of a key.
func (c *changes) get(tx uint64, bucket string, key []byte) (value []byte, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b := c.buckets[bucket]; b != nil {
		if found := b.byKey[string(key)]; found != nil {
			return found.at(tx)
		}
	}
	return nil, false
}

// set notes what the newest transaction leaves of a key. It keeps the value.
func (c *changes) set(tx uint64, bucket string, key, value []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.buckets[bucket]
	if b == nil {
		b = &changedBucket{byKey: map[string]*change{}}
		c.buckets[bucket] = b
	}
	switch found := b.byKey[string(key)]; {
	case found == nil:
		found = &change{string(key), revision{tx: tx, value: value}}
		b.byKey[found.key], b.all = found, append(b.all, found)
		c.revisions++
	case found.newest.tx == tx:
		found.newest.value = value
	default:
		found.newest = revision{tx, value, new(found.newest)}
		c.revisions++
	}
}

// rollBack forgets what the newest transaction wrote. That is rare, and looks at every key.
func (c *changes) rollBack(tx uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range c.buckets {
		for _, one := range b.all {
			if one.newest.tx != tx {
				continue
			}
			older := one.newest.older
			if one.newest = (revision{}); older != nil {
				one.newest = *older
			}
			c.revisions--
		}
	}
}

// writeTo writes the newest revision of each key, in the order of the keys. Nothing may be set any more.
func (c *changes) writeTo(tx kv.Tx) {
	var key []byte
	for _, name := range c.names() {
		sorted := slices.Clone(c.buckets[name].all)
		slices.SortFunc(sorted, func(a, b *change) int { return strings.Compare(a.key, b.key) })
		for _, one := range sorted {
			switch key = append(key[:0], one.key...); {
			case one.newest.value != nil:
				tx.Put(name, key, one.newest.value)
			case one.newest.tx != 0:
				tx.Delete(name, key)
			}
		}
	}
}

// above goes through a scan of what is below, as the transactions up to that one have changed it. The scan is of the keys that
// start with prefix and are not before from.
func (c *changes) above(below iter.Seq2[[]byte, []byte], tx uint64, bucket, prefix, from string) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		s := changeScan{changes: c, tx: tx, bucket: bucket, prefix: prefix, from: from, more: true}
		for key, value := range below {
			replaced := false
			for !replaced && s.peek() && s.key() <= string(key) {
				if replaced = s.key() == string(key); !s.pass(yield) {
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
	tx             uint64
	bucket, prefix string
	from           string // the first key that was not fetched
	more           bool   // there may be such a key
	keys           [8]string
	values         [8][]byte
	next, fetched  int
}

// peek reports whether there is a next change.
func (s *changeScan) peek() bool {
	if s.next == s.fetched && s.more {
		s.fetch()
	}
	return s.next < s.fetched
}

func (s *changeScan) key() string { return s.keys[s.next] }

// pass yields the next change, unless it is a removal, and reports whether the scan is to go on.
func (s *changeScan) pass(yield func(k, v []byte) bool) bool {
	key, value := s.key(), s.values[s.next]
	s.next++
	return value == nil || yield([]byte(key), value)
}

func (s *changeScan) fetch() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next, s.fetched, s.more = 0, 0, false
	b := s.buckets[s.bucket]
	if b == nil {
		return
	}
	for _, one := range b.all[b.ordered.Len():] {
		b.ordered.Load(one.key, one)
	}
	b.ordered.Ascend(s.from, func(key string, one *change) bool {
		if !strings.HasPrefix(key, s.prefix) {
			return false
		}
		if s.fetched == len(s.keys) {
			s.from, s.more = key, true
			return false
		}
		if value, changed := one.at(s.tx); changed {
			s.keys[s.fetched], s.values[s.fetched] = key, value
			s.fetched++
		}
		return true
	})
}
