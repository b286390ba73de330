package desk

import (
	"slices"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// TestPace: halves are counted by the minute in which the log stored them, for an hour; a restored log brings old ones.
func TestPace(t *testing.T) {
	half, err := eventlog.Encode(fact.Record{Fact: fact.HalfReported{Half: fact.Half{Pin: fact.PinID{1}, Peer: fact.PinID{2}, Link: fact.LinkNFC}}})
	if err != nil {
		t.Fatal(err)
	}
	block, err := eventlog.Encode(fact.Record{Fact: fact.Blocked{Wearer: fact.WearerID{1}, Other: fact.WearerID{2}}})
	if err != nil {
		t.Fatal(err)
	}
	const noon = fact.UnixMilli(1_627_009_200_000)
	var p tapCounter
	at := func(payload []byte, after ...time.Duration) {
		for _, d := range after {
			p.count([]eventlog.Message{{Stored: noon.Add(d), Family: fact.Tap, Payload: payload}})
		}
	}
	at(half, 0, time.Second, time.Minute, 59*time.Minute)
	at(block, 0, time.Minute)
	for _, tt := range []struct {
		now  time.Duration
		want []uint32
	}{
		{59 * time.Minute, []uint32{2, 1, 1}},
		{60 * time.Minute, []uint32{1, 1}},
		{61 * time.Minute, []uint32{1}},
	} {
		var got []uint32
		for _, m := range p.minutes(noon.Add(tt.now)) {
			got = append(got, m.GetHalves())
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%v past noon: got %v, want %v", tt.now, got, tt.want)
		}
	}
	at(half, 60*time.Minute, 0)
	if got := p.minutes(noon.Add(60 * time.Minute)); len(got) != 3 || got[2].GetHalves() != 1 {
		t.Errorf("an hour later: got %v, want one half in the newest of 3 minutes", got)
	}
}
