// Package recent provides a bounded in-memory cache of recently used entries.
package recent

import "sync"

// Cache keeps at least the last size entries that were stored or read, and at most twice as many. It holds two generations of
// entries and drops the older one when the younger one is full. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	size         int
	mu           sync.Mutex
	young, older map[K]V
}

// New returns an empty cache that keeps at least size entries.
func New[K comparable, V any](size int) *Cache[K, V] {
	return &Cache[K, V]{size: size, young: make(map[K]V), older: make(map[K]V)}
}

// Get returns the key's value and marks it as recently used.
func (r *Cache[K, V]) Get(key K) (V, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.find(key)
}

// Put stores a value.
func (r *Cache[K, V]) Put(key K, value V) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.set(key, value)
}

// GetOrPut returns the key's value. If there is none, it stores and returns the result of make.
func (r *Cache[K, V]) GetOrPut(key K, make func() V) V {
	r.mu.Lock()
	defer r.mu.Unlock()
	v, ok := r.find(key)
	if !ok {
		v = make()
		r.set(key, v)
	}
	return v
}

func (r *Cache[K, V]) find(key K) (V, bool) {
	if v, ok := r.young[key]; ok {
		return v, true
	}
	v, ok := r.older[key]
	if ok {
		r.set(key, v)
	}
	return v, ok
}

func (r *Cache[K, V]) set(key K, value V) {
	if len(r.young) >= r.size {
		r.older, r.young = r.young, make(map[K]V, r.size)
	}
	r.young[key] = value
}
