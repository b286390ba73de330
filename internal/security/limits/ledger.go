package limits

import "time"

// ledger remembers something of each key that came lately. It forgets what is worth nothing any more, and beyond most keys the one
// that came longest ago. What goes on is never forgotten.
type ledger[K comparable, V any] struct {
	most    int
	worth   func(*V, time.Duration) worth // at that instant
	entries map[K]*link[entry[K, V]]
	ring    link[entry[K, V]] // the key that came last is the newest
}

type entry[K comparable, V any] struct {
	key  K
	what V
}

// worth says what is lost where something is forgotten.
type worth int

const (
	nothing worth = iota
	something
	goesOn
)

func newLedger[K comparable, V any](most int, worth func(*V, time.Duration) worth) *ledger[K, V] {
	l := &ledger[K, V]{most: most, worth: worth, entries: map[K]*link[entry[K, V]]{}}
	l.ring.begin()
	return l
}

// at returns what belongs to the key, anew where nothing is remembered.
func (l *ledger[K, V]) at(key K, now time.Duration) *V {
	one := l.entries[key]
	if one == nil {
		l.makeRoom(now)
		one = &link[entry[K, V]]{value: entry[K, V]{key: key}}
		l.entries[key] = one
	} else {
		one.leave()
	}
	l.ring.add(one)
	return &one.value.what
}

// maxLook is how many entries are looked at for each new one, so that it takes no time to speak of. As two go where one comes,
// what has lost its worth does not pile up.
const maxLook = 2

// makeRoom forgets what it can of the oldest entries. Those that go on can make it more than most, by two for each of them.
func (l *ledger[K, V]) makeRoom(now time.Duration) {
	for range maxLook {
		one := l.ring.oldest()
		if one == &l.ring {
			return
		}
		worth := l.worth(&one.value.what, now)
		if worth == something && len(l.entries) < l.most {
			return
		}
		one.leave()
		if worth == goesOn {
			l.ring.add(one)
			continue
		}
		delete(l.entries, one.value.key)
	}
}
