package view

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/btree"

	"pinfold/internal/domain/kv"
)

// Memory is a [Store] that holds its data only in memory. Transactions are copy-on-write, so a failed transaction changes nothing. Create
// one with [NewMemory].
type Memory struct {
	mu        sync.Mutex // guards committed; never held while a caller's function runs
	committed buckets
}

type buckets map[string]*btree.Map[string, []byte]

// NewMemory returns an empty in-memory store.
func NewMemory() *Memory { return &Memory{committed: buckets{}} }

// Update implements [Store]. It calls f in a write transaction and commits the transaction in memory if f returns nil.
func (m *Memory) Update(f func(kv.Tx) error) error {
	tx := &memoryTx{memoryReader: memoryReader{m.snapshot()}}
	if err := f(tx); err != nil {
		return err
	}
	if tx.err != nil {
		return tx.err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.committed = tx.buckets
	return nil
}

// View implements [Store]. It calls f with a read-only snapshot of the latest commit.
func (m *Memory) View(f func(Reader) error) error {
	return f(memoryReader{m.snapshot()})
}

// Copy returns a new store with the committed contents of m. Later writes to either store do not affect the other.
func (m *Memory) Copy() *Memory { return &Memory{committed: m.snapshot()} }

// Close implements [Store]. It does nothing and returns nil. The store keeps its contents and can still be used after Close.
func (m *Memory) Close() error { return nil }

func (m *Memory) snapshot() buckets {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := make(buckets, len(m.committed))
	for name, b := range m.committed {
		s[name] = b.Copy()
	}
	return s
}

type memoryReader struct{ buckets buckets }

func (r memoryReader) Get(bucket string, key []byte) []byte {
	b := r.buckets[bucket]
	if b == nil {
		return nil
	}
	v, _ := b.Get(string(key))
	return v
}

func (r memoryReader) Scan(bucket string, prefix, from []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		b := r.buckets[bucket]
		if b == nil {
			return
		}
		b.Ascend(max(string(prefix), string(from)), func(k string, v []byte) bool {
			return strings.HasPrefix(k, string(prefix)) && yield([]byte(k), v)
		})
	}
}

func (r memoryReader) Buckets() []string {
	var names []string
	for name, b := range r.buckets {
		if b.Len() > 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

type memoryTx struct {
	memoryReader
	err error
}

func (tx *memoryTx) Put(bucket string, key, value []byte) {
	if err := checkPut(bucket, key, value); err != nil {
		if tx.err == nil {
			tx.err = fmt.Errorf("view: %w", err)
		}
		return
	}
	b := tx.buckets[bucket]
	if b == nil {
		b = new(btree.Map[string, []byte])
		tx.buckets[bucket] = b
	}
	b.Set(string(key), slices.Clone(value))
}

func (tx *memoryTx) Delete(bucket string, key []byte) {
	if b := tx.buckets[bucket]; b != nil {
		b.Delete(string(key))
	}
}
