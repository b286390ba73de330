//go:build long

package e2e

import (
	"testing"

	"pinfold/cmd/internal/harness"
)

// TestConferenceTwice replays the conference, stops, starts again and replays it a second time.
func TestConferenceTwice(t *testing.T) {
	contacts, want := harness.Conference(t)
	data := t.TempDir()
	w := harness.StartUp(t, data)
	if got := harness.WithoutTimings(w.Play(t, contacts)); got != want {
		t.Errorf("first visit: got %+v, want %+v", got, want)
	}
	w.Stop()
	rewards := restingRewards(t, data)
	first := harness.VerifyStopped(t, data, harness.NewReceipts())

	w = harness.StartUp(t, data)
	want.Halves *= 2
	want.Duplicates = want.Halves / 2
	if got := harness.WithoutTimings(w.Play(t, contacts)); got != want {
		t.Errorf("second visit: got %+v, want %+v", got, want)
	}
	w.Stop()
	if got := restingRewards(t, data); got != rewards {
		t.Errorf("the second visit changed the view of rewards: digest %v, before %v", got, rewards)
	}
	if second := harness.VerifyStopped(t, data, harness.NewReceipts()); second != first {
		t.Errorf("the log has come to %+v after the second visit, %+v after the first", second, first)
	}

	harness.RemoveViews(t, data)
	w = harness.StartUp(t, data)
	w.Stop()
	harness.VerifyStopped(t, data, harness.NewReceipts())
	if got := restingRewards(t, data); got != rewards {
		t.Errorf("rewards: digest %v after its view was deleted and rebuilt, %v before", got, rewards)
	}
}
