package eventlog_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestReadTogether has readers from several places, and by several connections, follow a log that grows. Each gets all of it, and at its
// end they are one for the server.
func TestReadTogether(t *testing.T) { logtest.BothFormats(t, testReadTogether) }

func testReadTogether(t *testing.T, format eventlog.Format) {
	server, nc := startEmbedded(t, t.TempDir())
	log := create(t, nc, games, format)
	all := times(1, 2000)
	mustAppend(t, log, all[:1000]...)
	readers := make([]eventlog.Reader, 6)
	var reading sync.WaitGroup
	for i := range readers {
		first := 1 + 150*i
		other, err := eventlog.Open(t.Context(), connect(t, server), games)
		if err != nil {
			t.Fatal(err)
		}
		readers[i] = reader(t, other, fact.Seq(first))
		reading.Go(func() {
			for next := first; next <= len(all); {
				msgs, err := readers[i].Next(patience(t), 1+17*i)
				if err != nil {
					t.Errorf("reader %d, sequence %d: %v", i, next, err)
					return
				}
				for _, m := range msgs {
					if e, err := m.Decode(); err != nil || m.Seq != fact.Seq(next) || e.Record != all[next-1] {
						t.Errorf("reader %d: got sequence %d, %+v, %v, want %d, %+v", i, m.Seq, e, err, next, all[next-1])
						return
					}
					next++
				}
			}
		})
	}
	for rest := all[1000:]; len(rest) > 0; rest = rest[10:] {
		mustAppend(t, log, rest[:10]...)
	}
	reading.Wait()
	waiting := make([]<-chan result, len(readers))
	for i, r := range readers {
		waiting[i] = nextInBackground(patience(t), r)
	}
	until(t, "they read together", func() bool { return eventlog.Together(readers...) })
	mustAppend(t, log, goals(1, 1)...)
	for i, next := range waiting {
		if got := <-next; got.err != nil || len(got.msgs) != 1 || got.msgs[0].Seq != 2001 {
			t.Errorf("reader %d: got %+v, want sequence 2001", i, got)
		}
	}
}

// TestReadBehind lets one of two readers rest until what it has not read is not kept any more.
func TestReadBehind(t *testing.T) { logtest.BothFormats(t, testReadBehind) }

func testReadBehind(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	log := create(t, nc, games, format)
	eventlog.KeepForReaders(log, 10)
	all := times(1, 500)
	mustAppend(t, log, all[0])
	fast, slow := reader(t, log, 1), reader(t, log, 1)
	for _, r := range []eventlog.Reader{fast, slow} {
		readN(t, r, 1, 1)
	}
	next := []<-chan result{nextInBackground(patience(t), fast), nextInBackground(patience(t), slow)}
	until(t, "they read together", func() bool { return eventlog.Together(fast, slow) })
	mustAppend(t, log, all[1])
	for _, n := range next {
		if got := <-n; got.err != nil || len(got.msgs) != 1 {
			t.Fatalf("got %+v, want sequence 2", got)
		}
	}
	for first := 2; first < len(all); first += 6 {
		mustAppend(t, log, all[first:first+6]...)
		readN(t, fast, fact.Seq(first+1), 6)
	}
	wantRecords(t, readN(t, slow, 3, len(all)-2), all[2:])
}

// TestLostTogether takes their consumer away from readers that wait: each hears of it, and can begin again.
func TestLostTogether(t *testing.T) { logtest.BothFormats(t, testLostTogether) }

func testLostTogether(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	log := create(t, nc, games, format)
	mustAppend(t, log, times(1, 1)...)
	readers := []eventlog.Reader{reader(t, log, 1), reader(t, log, 1), reader(t, log, 1)}
	var next []<-chan result
	for _, r := range readers {
		readN(t, r, 1, 1)
		next = append(next, nextInBackground(patience(t), r))
	}
	until(t, "they read together", func() bool { return eventlog.Together(readers...) })
	deleteConsumers(t, nc)
	for i, r := range readers {
		if got := <-next[i]; !errors.Is(got.err, eventlog.ErrUnreachable) || !errors.Is(r.Err(), eventlog.ErrUnreachable) {
			t.Errorf("reader %d: got %+v, %v, want ErrUnreachable", i, got, r.Err())
		}
	}
	mustAppend(t, log, times(2, 1)...)
	for i := range readers {
		t.Run(fmt.Sprint(i), func(t *testing.T) { readN(t, reader(t, log, 2), 2, 1) })
	}
}

// TestStarvedReaderIsNotShared checks that a reader with an empty buffer does not lead the others while it is behind the log.
func TestStarvedReaderIsNotShared(t *testing.T) { logtest.BothFormats(t, testStarvedReaderIsNotShared) }

func testStarvedReaderIsNotShared(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	if eventlog.Starve(reader(t, create(t, nc, games, format), 1)) {
		t.Error("a reader that is behind became the shared reader")
	}
}

// TestLostReaderDoesNotJoin checks that a reader which lost its consumer reports that, so that its position is compared again.
func TestLostReaderDoesNotJoin(t *testing.T) { logtest.BothFormats(t, testLostReaderDoesNotJoin) }

func testLostReaderDoesNotJoin(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	log := create(t, nc, games, format)
	a, b, lost := reader(t, log, 1), reader(t, log, 1), reader(t, log, 1)
	eventlog.Lose(lost)
	next := []<-chan result{nextInBackground(patience(t), a), nextInBackground(patience(t), b)}
	until(t, "they read together", func() bool { return eventlog.Together(a, b) })
	mustAppend(t, log, times(1, 1)...)
	<-next[0]
	<-next[1]
	if got, err := lost.Next(patience(t), 1); !errors.Is(err, eventlog.ErrUnreachable) {
		t.Errorf("got %v, %v, want ErrUnreachable", got, err)
	}
}
