package vault

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
)

// View gives consistent read access to this gateway's copy of the bucket. It is valid only during the call that received it. Methods that
// take a prefix require the prefix of a registered [Kind].
type View struct{ m *memory }

// Read calls f with the store's lock held for reading. f must not block or call the vault.
func (v *Vault) Read(f func(View)) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	f(View{v.mem})
}

// Get returns the record or tombstone with that key. The result is zero if there is neither.
func (view View) Get(key string) Entry { return view.m.get(key) }

// All yields the records of one kind by key, in no particular order and without tombstones.
func (view View) All(prefix string) iter.Seq2[string, Entry] {
	return maps.All(view.m.tables[prefix].live)
}

// Len returns the number of records of one kind, without tombstones.
func (view View) Len(prefix string) int { return len(view.m.tables[prefix].live) }

// LastRevision returns the revision of the latest write or removal of a record of one kind, or 0 if there has been none.
func (view View) LastRevision(prefix string) uint64 { return view.m.tables[prefix].last }

// Of yields the records of one kind whose [Owner] names the wearer as Wearer or Other. An empty prefix selects all kinds.
func (view View) Of(w fact.WearerID, prefix string) iter.Seq2[string, Entry] {
	return func(yield func(string, Entry) bool) {
		for key := range view.m.owned[w] {
			if strings.HasPrefix(key, prefix) && !yield(key, view.m.get(key)) {
				return
			}
		}
	}
}

// Children returns the keys of the records whose [Owner] names the parent, in no particular order.
func (view View) Children(parent string) []string {
	return slices.Collect(maps.Keys(view.m.children[parent]))
}

// Wearer returns the wearer who owns a record, or else the wearer who owns the record's [Owner.Parent]. It is zero if neither has one.
func (view View) Wearer(key string, value []byte) fact.WearerID {
	o := view.m.kinds.owner(key, value)
	if o.Wearer == (fact.WearerID{}) && o.Parent != "" {
		return view.m.kinds.owner(o.Parent, view.m.get(o.Parent).Value).Wearer
	}
	return o.Wearer
}

// Stranded reports whether the record has no wearer of its own and belongs to a parent record that was removed, such as a badge of a
// revoked invitation. The gateways remove such a record.
func (view View) Stranded(key string) bool {
	return view.m.stranded(view.m.kinds.owner(key, view.m.get(key).Value))
}

func (m *memory) stranded(o Owner) bool {
	return o.Wearer == fact.WearerID{} && o.Parent != "" && m.get(o.Parent).Gone
}

// IndexOf returns the index of one kind. T must be the type that the kind's NewIndex returns.
func IndexOf[T Index](view View, prefix string) T { return view.m.tables[prefix].index.(T) }

// Get returns the record or tombstone with that key from this gateway's copy of the bucket. The result is zero if there is neither.
func (v *Vault) Get(key string) (e Entry) {
	v.Read(func(view View) { e = view.Get(key) })
	return e
}

// All returns the records of one kind by key, without tombstones. It does no I/O.
func (v *Vault) All(prefix string) (records map[string]Entry) {
	v.Read(func(view View) { records = maps.Clone(view.m.tables[prefix].live) })
	return records
}

// Of returns the wearer's records of one kind by key, as [View.Of] selects them. It does no I/O.
func (v *Vault) Of(w fact.WearerID, prefix string) (records map[string]Entry) {
	v.Read(func(view View) { records = maps.Collect(view.Of(w, prefix)) })
	return records
}

// SortedKeys returns the keys of the records of one kind in ascending order, without tombstones. The caller must not modify the result.
func (v *Vault) SortedKeys(prefix string) []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	t := v.mem.tables[prefix]
	if t.sorted == nil {
		t.sorted = slices.Sorted(maps.Keys(t.live))
	}
	return t.sorted
}

// Summary returns the latest summary of the kind with the given prefix, whose index must be a [Summarizer]. It takes no lock, so it is safe
// to call during a query of the roster. While the vault is unavailable, it returns the last known state.
func (v *Vault) Summary(prefix string) any { return v.summaries[prefix].Load() }

// summarize publishes the summary of one table, if it has one. The caller holds v.mu.
func (v *Vault) summarize(m *memory, prefix string) {
	if s, ok := m.tables[prefix].index.(Summarizer); ok {
		v.summaries[prefix].Store(s.Summary())
	}
}

// Records returns the number of records and tombstones in this gateway's memory.
func (v *Vault) Records() (n int) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	for _, t := range v.mem.tables {
		n += len(t.live) + len(t.tombstones)
	}
	return n
}
