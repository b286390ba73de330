package limits

import "container/heap"

// shares are what callers hold of something that is bounded for all of them together. It is known at any time who holds the
// most, and so who is to give way.
type shares[T any] struct {
	of    map[Caller]*share[T]
	order []*share[T] // a heap: the largest one stands first
	held  int
}

// share is what one caller holds, at least one thing.
type share[T any] struct {
	who    Caller
	things link[held[T]] // in the order in which they were taken
	size   int
	place  int // in the heap
}

type held[T any] struct {
	thing T
	of    *share[T]
}

func newShares[T any]() *shares[T] { return &shares[T]{of: map[Caller]*share[T]{}} }

func (s *shares[T]) take(who Caller, thing T) *link[held[T]] {
	of := s.of[who]
	if of == nil {
		of = &share[T]{who: who}
		of.things.begin()
		s.of[who] = of
		heap.Push(s, of)
	}
	one := &link[held[T]]{value: held[T]{thing, of}}
	of.things.add(one)
	of.size++
	s.held++
	heap.Fix(s, of.place)
	return one
}

func (s *shares[T]) giveBack(one *link[held[T]]) {
	of := one.value.of
	one.leave()
	of.size--
	s.held--
	if of.size > 0 {
		heap.Fix(s, of.place)
		return
	}
	heap.Remove(s, of.place)
	delete(s.of, of.who)
}

// tooLarge returns the share that is to shrink by one, or nil: that of the caller if it is above each, or the largest one if all
// together are above all. A venue is bounded only with all others.
func (s *shares[T]) tooLarge(who Caller, each, all int) *share[T] {
	if of := s.of[who]; of != nil && who.kind != aVenue && of.size > each {
		return of
	}
	if s.held > all {
		return s.order[0]
	}
	return nil
}

// Len implements heap.Interface.
func (s *shares[T]) Len() int { return len(s.order) }

// Less implements heap.Interface: it says which is the larger one, for each address that the caller stands for.
func (s *shares[T]) Less(i, j int) bool {
	a, b := s.order[i], s.order[j]
	return a.size*b.who.times() > b.size*a.who.times()
}

// Swap implements heap.Interface.
func (s *shares[T]) Swap(i, j int) {
	s.order[i], s.order[j] = s.order[j], s.order[i]
	s.order[i].place, s.order[j].place = i, j
}

// Push implements heap.Interface.
func (s *shares[T]) Push(x any) {
	of := x.(*share[T])
	of.place = len(s.order)
	s.order = append(s.order, of)
}

// Pop implements heap.Interface.
func (s *shares[T]) Pop() any {
	last := len(s.order) - 1
	of := s.order[last]
	s.order[last] = nil
	s.order = s.order[:last]
	return of
}
