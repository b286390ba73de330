package limits

// link is a place in a ring. A ring begins at a link whose value is not used.
type link[T any] struct {
	value        T
	newer, older *link[T]
}

// begin makes the link the beginning of an empty ring.
func (l *link[T]) begin() { l.newer, l.older = l, l }

// add puts a link into the ring that begins here, as the newest.
func (l *link[T]) add(one *link[T]) {
	one.older, one.newer = l.older, l
	one.older.newer, l.older = one, one
}

// leave takes the link out of its ring.
func (l *link[T]) leave() {
	l.older.newer, l.newer.older = l.newer, l.older
	l.newer, l.older = nil, nil
}

// oldest returns the link that came first into the ring that begins here; of an empty one, the beginning.
func (l *link[T]) oldest() *link[T] { return l.newer }

// newest returns the one that came last.
func (l *link[T]) newest() *link[T] { return l.older }
