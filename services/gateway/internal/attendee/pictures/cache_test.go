package pictures

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"pinfold/art/enamel"
	"pinfold/internal/serve"
)

func describe(c Content) []byte { return fmt.Appendf(nil, "%q", c) }

func numbered(n int) Content { return Content{Serial: fmt.Sprint("#", n)} }

// wantPicture checks that the cache returns the content's picture, and returns its id.
func wantPicture(t *testing.T, cache *Cache, c Content, knownID []byte) []byte {
	t.Helper()
	id, got, err := cache.Get(c, knownID)
	if err != nil || string(got) != string(describe(c)) {
		t.Errorf("got %s, %v, want %s", got, err, describe(c))
	}
	return id[:]
}

func wantUnchanged(t *testing.T, cache *Cache, c Content, knownID []byte) {
	t.Helper()
	if id, got, err := cache.Get(c, knownID); err != nil || got != nil || string(id[:]) != string(knownID) {
		t.Fatalf("got %x, %s, %v, want only the id %x", id, got, err, knownID)
	}
}

func TestEveryFieldChangesThePicture(t *testing.T) {
	cache := NewCache(describe, 1)
	id := wantPicture(t, cache, Content{}, nil)
	for _, c := range []Content{{Design: enamel.Design{Ribbon: "a"}}, {Serial: "a"}, {Background: "a"}, {BackgroundName: "a"}, {Uploaded: []byte("a")}} {
		wantPicture(t, cache, c, id)
	}
}

func TestKnownPicturesAreNotDrawnAgain(t *testing.T) {
	const wearers = 10_000
	drawn := 0
	cache := NewCache(func(c Content) []byte { drawn++; return describe(c) }, 1)
	var ids [wearers][]byte
	for i := range ids {
		ids[i] = wantPicture(t, cache, numbered(i), nil)
	}
	for i, id := range ids {
		wantUnchanged(t, cache, numbered(i), id)
	}
	wantPicture(t, cache, numbered(wearers-1), nil)
	if drawn != wearers {
		t.Errorf("drew %d pictures, want %d", drawn, wearers)
	}
	wantPicture(t, cache, numbered(0), nil)
	if drawn != wearers+1 {
		t.Error("the oldest picture was not evicted")
	}
	wantUnchanged(t, NewCache(describe, 1), numbered(0), ids[0]) // as after a restart
}

func TestDrawingIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const workers, queue = 2, 2 * pendingPerWorker
		cache := NewCache(describe, workers)
		cachedID := wantPicture(t, cache, Content{}, nil)
		var started atomic.Int32
		proceed := make(chan struct{})
		cache.draw = func(c Content) []byte {
			started.Add(1)
			<-proceed
			return describe(c)
		}
		for i := range 10 * queue {
			go wantPicture(t, cache, numbered(i%queue), nil)
		}
		synctest.Wait()
		if got := started.Load(); got != workers {
			t.Errorf("%d pictures are being drawn, want %d", got, workers)
		}
		if _, _, err := cache.Get(numbered(queue), nil); serve.Reason(err) != "RATE_LIMITED" {
			t.Errorf("with a full queue: got %v, want RATE_LIMITED", err)
		}
		wantPicture(t, cache, Content{}, nil)
		wantUnchanged(t, cache, Content{}, cachedID)

		close(proceed)
		synctest.Wait()
		if got := started.Load(); got != queue {
			t.Errorf("drew %d pictures, want each of the %d once", got, queue)
		}
		wantPicture(t, cache, numbered(queue), nil)
	})
}
