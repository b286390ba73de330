package porttest

import "testing"

// TestFree: another process that looks at the same ports is given others, also before anything listens there.
func TestFree(t *testing.T) {
	from := next.Load()
	first := Free(t)
	next.Store(from) // as in a process that begins there too
	if second := Free(t); second == first {
		t.Errorf("port %s is given twice", first)
	}
}
