package logtest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
)

// Follower follows a log.
type Follower struct {
	Run     func(context.Context) error
	Reached func(context.Context, fact.Seq) error // returns once it has followed that far
}

// BothFormats runs a test in parallel for each log format.
func BothFormats(t *testing.T, test func(*testing.T, eventlog.Format)) {
	t.Helper()
	for _, format := range []eventlog.Format{eventlog.Unpacked, eventlog.Packed} {
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			t.Parallel()
			test(t, format)
		})
	}
}

// Games are those of the log of LoseTail.
const Games = "tokyo2020"

// LoseTail has somebody follow a log, which then loses its end and grows anew beyond what it was: a server comes back from
// a copy of 60 facts, others are written, and the follower goes on. It returns the error with which Run ends.
func LoseTail(t testing.TB, format eventlog.Format, follow func(log *eventlog.JetStream) Follower) error {
	t.Helper()
	const kept, more = 60, 60
	ctx, cancel := context.WithTimeout(t.Context(), 2*startTimeout)
	t.Cleanup(cancel)
	s := Start(t)
	log, err := eventlog.Create(ctx, s.Connect(), Games, 1, format)
	if err != nil {
		t.Fatal(err)
	}
	var last fact.Seq // of the times that were written, so that none is written twice where an answer is lost
	write := func(first, n int) fact.Seq {
		records := []fact.Record{{Fact: fact.RulesAdopted{Rules: rules.Tokyo2020()}}}
		if first > 0 {
			records = nil
		}
		for len(records) < n {
			records = append(records, fact.Record{Fact: fact.TimePassed{Time: fact.UnixMilli(first + len(records))}})
		}
		for {
			seq, err := log.Append(ctx, eventlog.Batch{Records: records, Fences: map[fact.Family]fact.Seq{fact.Clock: last}})
			if errors.Is(err, eventlog.ErrConflict) { // the first try was stored
				var m eventlog.Message
				m, _, err = log.LastOf(ctx, fact.Clock)
				seq = m.Seq
			}
			if err == nil {
				last = seq
				return last
			}
			if !errors.Is(err, eventlog.ErrNotStored) && !errors.Is(err, eventlog.ErrUnanswered) && !errors.Is(err, eventlog.ErrUnreachable) { // the server still comes back
				t.Fatal(err)
			}
			retry.Sleep(ctx, 10*time.Millisecond)
		}
	}
	write(0, kept)
	s.Stop()
	copied := s.Keep()
	s.Start()
	write(kept, more)
	f := follow(log)
	ended := make(chan error, 1)
	go func() { ended <- f.Run(ctx) }()
	if err := f.Reached(ctx, kept+more); err != nil {
		t.Fatal(err)
	}
	head, err := log.Head(ctx)
	if err != nil {
		t.Fatal(err)
	}
	s.Stop()
	s.Restore(copied)
	s.Start()
	last = kept
	for first := 1_000_000; write(first, more) <= head.Last; first += more {
	}
	err = <-ended
	if ctx.Err() != nil {
		t.Fatalf("it follows a log that was rewritten, until the end of the test: %v", err)
	}
	return err
}
