package eventlog_test

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestJoin lets many append at the same time, to a server within the process, what it may store in one batch. Each hears of its own
// facts only: where they are, that a fence was wrong, or that it was late.
func TestJoin(t *testing.T) { logtest.BothFormats(t, testJoin) }

func testJoin(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	log := create(t, nc, games, format)
	mustAppend(t, log, goals(1, 1)...)
	const writers, rounds = 12, 30
	var (
		mu     sync.Mutex
		stored = map[fact.Seq][]fact.Record{} // by the sequence of the last one
		all    = 1
		group  sync.WaitGroup
	)
	late, end := context.WithCancel(t.Context())
	end()
	for w := range writers {
		group.Go(func() {
			var award fact.Seq // the last one
			for i := range rounds {
				b, ctx := eventlog.Batch{Records: times(10_000*(w+1)+100*i, 1+(w+i)%40)}, t.Context()
				switch {
				case w == 0: // a fold, which is alone with its family
					b = eventlog.Batch{Records: medals(100*i, 2), Fences: map[fact.Family]fact.Seq{fact.Award: award}}
				case w%3 == 1: // it expects what is not so
					b = eventlog.Batch{Records: goals(100*i+w, 2), Fences: map[fact.Family]fact.Seq{fact.Goal: 77}}
				case w%3 == 2 && i%2 == 0:
					ctx = late
				}
				last, err := log.Append(ctx, b)
				switch {
				case w%3 == 1:
					if !errors.Is(err, eventlog.ErrConflict) {
						t.Errorf("a wrong fence: got %d, %v, want %v", last, err, eventlog.ErrConflict)
					}
				case ctx == late:
					if !errors.Is(err, eventlog.ErrUnanswered) {
						t.Errorf("a context that has ended: got %d, %v, want %v", last, err, eventlog.ErrUnanswered)
					}
				case err != nil:
					t.Errorf("writer %d, round %d: %v", w, i, err)
				default:
					mu.Lock()
					stored[last] = b.Records
					all += len(b.Records)
					mu.Unlock()
					award = last
				}
			}
		})
	}
	group.Wait()
	wantHead(t, log, fact.Seq(all))
	facts := readN(t, reader(t, log, 0), 1, all)
	for last, records := range stored {
		for i, r := range records {
			m := facts[int(last)-len(records)+i]
			if got, err := m.Decode(); err != nil || !reflect.DeepEqual(got.Record, r) {
				t.Fatalf("sequence %d: got %v, %v, want %v", m.Seq, got, err, r)
			}
		}
	}
}
