package linktest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// Patience is the standard timeout for a wait in a test, such as [Seen.Await]. It stops a failing test from hanging. A passing test should
// need less than a tenth of this time for each wait, except on a heavily loaded machine.
const Patience = 2 * time.Minute

// Seen combines a mutex with a condition variable. It guards state that a test shares with other goroutines. Embed it in the struct that
// holds the state. Read the state with [Seen.Look], modify it with [Seen.Change], and wait for a condition with [Seen.Await].
//
// The zero value is ready to use. The lock is not reentrant, so calling one of these methods from the callback of another deadlocks.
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

// Await blocks until the condition function "so" returns true. Await calls the function with the lock held, once at the start and again
// after each [Seen.Change]. If the condition is still false after two minutes ([Patience]), Await fails the test. The "what" argument
// describes the condition in the failure message.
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

// Await blocks until the captured output contains the given string at least n times. It fails the test if that takes more than two minutes
// ([Patience]).
func (s *Said) Await(t testing.TB, n int, what string) {
	t.Helper()
	s.Seen.Await(t, fmt.Sprintf("%q is said %d times", what, n), func() bool { return strings.Count(s.text.String(), what) >= n })
}
