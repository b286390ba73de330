package commit

import (
	"sync"
	"testing"
	"testing/synctest"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestFamilies commits facts of two families together. In a packed log each family is one append, and succeeds or fails by itself.
func TestFamilies(t *testing.T) {
	for _, tt := range []struct {
		name         string
		packed, fail bool
		appends      int
	}{
		{"unpacked", false, false, 1},
		{"packed", true, false, 2},
		{"packed, one family fails", true, true, 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				appends := 0
				log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Append: func(b eventlog.Batch) eventlog.Fault {
					mu.Lock()
					defer mu.Unlock()
					appends++
					if tt.fail && b.Records[0].Fact.Family() == fact.Wearer {
						return eventlog.NotStored
					}
					return eventlog.NoFault
				}})
				c := NewCommitter(log, gatewaytest.Logger)
				c.Packed = tt.packed
				var halves, choices []*Pending
				choice := func(i int) fact.Fact {
					return fact.BackgroundChosen{Wearer: fact.WearerID{byte(i + 1)}, Background: "judo"}
				}
				for i := range 5 {
					key, half := gatewaytest.UnsignedHalf(uint32(i))
					halves = append(halves, c.Enqueue(key, half, "", func() {}))
					choices = append(choices, c.Enqueue([32]byte{0xff, byte(i)}, choice(i), "", func() {}))
				}
				run(t, c)
				synctest.Wait()
				wantAnswers(t, log, halves, 0, accepted, noReason)
				if appends != tt.appends {
					t.Errorf("got %d appends, want %d", appends, tt.appends)
				}
				if tt.fail {
					wantAnswers(t, log, choices, 0, refusal, unavailably)
					return
				}
				stored := gatewaytest.Entries(t, log)
				for i, pending := range choices {
					if seq := answer(t, pending).GetSeq(); seq == 0 || stored[seq-1].Fact != choice(i) {
						t.Errorf("choice %d: got sequence %d, which does not hold it", i, seq)
					}
				}
			})
		})
	}
}
