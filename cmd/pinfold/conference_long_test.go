//go:build long

package main

import "testing"

// TestConferenceTwice replays the conference, stops, starts again and replays it a second time.
func TestConferenceTwice(t *testing.T) {
	contacts, want := conference(t)
	data := t.TempDir()
	w := startUp(t, data)
	if got := timeless(w.play(t, contacts)); got != want {
		t.Errorf("first visit: got %+v, want %+v", got, want)
	}
	w.stop()
	rewards := restingRewards(t, data)
	first := verifyAtRest(t, data, newReceipts())

	w = startUp(t, data)
	want.Halves *= 2
	want.Duplicates = want.Halves / 2
	if got := timeless(w.play(t, contacts)); got != want {
		t.Errorf("second visit: got %+v, want %+v", got, want)
	}
	w.stop()
	if got := restingRewards(t, data); got != rewards {
		t.Errorf("the second visit changed the view of rewards: digest %v, before %v", got, rewards)
	}
	if second := verifyAtRest(t, data, newReceipts()); second != first {
		t.Errorf("the log has come to %+v after the second visit, %+v after the first", second, first)
	}

	removeViews(t, data)
	w = startUp(t, data)
	w.stop()
	verifyAtRest(t, data, newReceipts())
	if got := restingRewards(t, data); got != rewards {
		t.Errorf("rewards: digest %v after its view was deleted and rebuilt, %v before", got, rewards)
	}
}
