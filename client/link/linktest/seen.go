package linktest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// Patience is the timeout for every wait in a test, so that a failing test does not hang. A wait should take less than a tenth of it,
// except on a heavily loaded machine.
const Patience = 2 * time.Minute

// Seen is a lock for state that a test shares with other goroutines. It also lets the test wait for a condition on that state. Embed it in
// the struct that holds the state. The zero value is ready to use. The lock is not reentrant.
type Seen struct {
	mu    sync.Mutex
	moved chan struct{} // closed and replaced with each change
}

// Look calls f with the lock held, so that f can read the shared state.
func (s *Seen) Look(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// Change calls f with the lock held, so that f can modify the shared state. It then wakes all callers of [Seen.Await].
func (s *Seen) Change(f func()) {
	s.Look(func() {
		f()
		if s.moved != nil {
			close(s.moved)
			s.moved = nil
		}
	})
}

// Await blocks until the given condition returns true. It evaluates the condition with the lock held, at the start and after each
// [Seen.Change]. If the condition is still false after the timeout [Patience], Await fails the test. The what argument describes the
// condition in the failure message.
func (s *Seen) Await(t testing.TB, what string, so func() bool) {
	t.Helper()
	late := time.After(Patience)
	for {
		var ok bool
		var moved chan struct{}
		s.Look(func() {
			if s.moved == nil {
				s.moved = make(chan struct{})
			}
			ok, moved = so(), s.moved
		})
		if ok {
			return
		}
		select {
		case <-moved:
		case <-late:
			t.Fatalf("after %v still not: %s", Patience, what)
		}
	}
}

// Said is an [io.Writer] that captures a program's output, so that a test can inspect it or wait for it. It is safe for concurrent use. The
// zero value is ready to use.
type Said struct {
	Seen
	text strings.Builder
}

// Write implements [io.Writer]. It appends b to the captured output.
func (s *Said) Write(b []byte) (n int, err error) {
	s.Change(func() { n, err = s.text.Write(b) })
	return n, err
}

// Text returns all output captured so far.
func (s *Said) Text() (text string) {
	s.Look(func() { text = s.text.String() })
	return text
}

// Count returns the number of non-overlapping occurrences of the given substring in the captured output.
func (s *Said) Count(what string) int { return strings.Count(s.Text(), what) }

// Await blocks until the given substring appears at least n times in the captured output. It fails the test after the timeout [Patience].
func (s *Said) Await(t testing.TB, n int, what string) {
	t.Helper()
	s.Seen.Await(t, fmt.Sprintf("%q is said %d times", what, n), func() bool { return strings.Count(s.text.String(), what) >= n })
}
