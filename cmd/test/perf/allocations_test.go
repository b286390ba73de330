package perf

import (
	"runtime"
	"slices"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// allocations is how often memory was taken for a half when that was last looked at.
const allocations = 110

// TestAllocations counts how often memory is taken for a half on its whole path, in uploads of 100, from the phone's call to the face. Time
// differs from machine to machine, and this by little: it fails where a half takes half as much again. Who needs more for a reason raises the
// number, and who needs less lowers it.
func TestAllocations(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	const people, taps, each = 20, 2000, 100
	var all []*harness.Person
	for i := range people {
		all = append(all, harness.NewPerson(i))
	}
	w.Enrol(t, all...)
	var halves []client.Signed
	for i := range taps {
		one, other := harness.TapPins(t, all[i%people], all[(i+1+i/people%(people-1))%people])
		halves = append(halves, one, other)
	}
	bring := func(part []client.Signed) {
		var last uint64
		for upload := range slices.Chunk(part, each) {
			r, err := w.Deliver(t.Context(), all[0].Pin, upload...)
			if err != nil {
				t.Fatal(err)
			}
			last = r.GetSeq()
		}
		if _, err := w.API.GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: all[0].Wearer.String(), MinSeq: last}.Build()); err != nil {
			t.Fatal(err)
		}
	}
	bring(halves[:taps]) // what is made once
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	bring(halves[taps:])
	runtime.ReadMemStats(&after)
	got := (after.Mallocs - before.Mallocs) / taps
	t.Logf("%d allocations for each half", got)
	if got > allocations*3/2 {
		t.Errorf("a half takes %d allocations, and took %d", got, allocations)
	}
}
