package recent

import (
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"
)

// TestRecent compares with a list of all keys in the order in which they were put or got last: the last size of them
// are there, with the value put last, and never more than twice as many are held.
func TestRecent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.IntRange(1, 6).Draw(t, "size")
		keys := rapid.IntRange(0, 3*size+2)
		r := New[int, int](size)
		var order []int // the latest last
		values := map[int]int{}
		touch := func(key int) {
			order = append(slices.DeleteFunc(order, func(k int) bool { return k == key }), key)
		}
		must := func(key int) bool { return slices.Contains(order[max(0, len(order)-size):], key) }
		found := func(key, got int, ok bool) {
			switch {
			case ok && got != values[key]:
				t.Fatalf("key %d: got %d, want %d", key, got, values[key])
			case !ok && must(key):
				t.Fatalf("key %d is forgotten, and is one of the last %d of %v", key, size, order)
			}
		}
		for n := range rapid.IntRange(1, 200).Draw(t, "calls") {
			key := keys.Draw(t, "key")
			switch rapid.SampledFrom([]string{"put", "get", "getOrPut"}).Draw(t, "call") {
			case "put":
				r.Put(key, n)
				values[key] = n
				touch(key)
			case "get":
				got, ok := r.Get(key)
				found(key, got, ok)
				if ok {
					touch(key)
				}
			case "getOrPut":
				made := false
				got := r.GetOrPut(key, func() int { made = true; return n })
				found(key, got, !made)
				if made {
					if got != n {
						t.Fatalf("key %d: got %d, want %d, which was made", key, got, n)
					}
					values[key] = n
				}
				touch(key)
			}
			if held := len(r.young) + len(r.older); held > 2*size {
				t.Fatalf("%d entries are held, want at most %d", held, 2*size)
			}
		}
		// Looking at them from the latest on, so that looking changes nothing that is still to be looked at.
		for i := len(order) - 1; i >= max(0, len(order)-size); i-- {
			if got, ok := r.Get(order[i]); !ok || got != values[order[i]] {
				t.Fatalf("key %d: got %d, %t, want %d", order[i], got, ok, values[order[i]])
			}
		}
	})
}

// TestRecentForgets: what is old goes. Without that, a gateway would grow for as long as it runs.
func TestRecentForgets(t *testing.T) {
	r := New[int, int](10)
	for i := range 1000 {
		r.Put(i, i)
	}
	held := 0
	for i := range 1000 {
		_, young := r.young[i]
		_, older := r.older[i]
		if young || older {
			held++
		}
	}
	if held < 10 || held > 20 {
		t.Errorf("got %d of 1,000 entries, want 10 to 20", held)
	}
}

// TestRecentTogether is for the race detector. One value is made for each key, whoever asks.
func TestRecentTogether(t *testing.T) {
	const goroutines, keys = 8, 100
	r := New[int, *int](2 * keys) // so that nothing is forgotten
	var got [goroutines][keys]*int
	var wg sync.WaitGroup
	for g := range got {
		wg.Go(func() {
			for i := range keys {
				got[g][i] = r.GetOrPut(i, func() *int { return new(int) })
				r.Put(-i-1, nil)
				r.Get(i)
			}
		})
	}
	wg.Wait()
	for g := range got {
		if got[g] != got[0] {
			t.Errorf("goroutine %d got other values than the first", g)
		}
	}
}
