package gatewaytest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
	"pinfold/internal/serve/servetest"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

// NewLog returns an in-memory log that holds the default rules and the time. The faults apply only to later calls.
func NewLog(t testing.TB, faults eventlog.Faults) *eventlog.Memory {
	t.Helper()
	started := false
	inner := faults
	faults.Append = func(b eventlog.Batch) eventlog.Fault {
		if !started || inner.Append == nil {
			return eventlog.NoFault
		}
		return inner.Append(b)
	}
	faults.Enter = func(call string) error {
		if !started || inner.Enter == nil {
			return nil
		}
		return inner.Enter(call)
	}
	log := eventlog.NewMemory(Now, faults)
	Begin(t, log, rules.Tokyo2020(), Now())
	started = true
	return log
}

// Begin writes the first two facts of a log: the rules and the time.
func Begin(t testing.TB, log eventlog.Log, r fact.Rules, now fact.UnixMilli) {
	t.Helper()
	if _, err := log.Append(t.Context(), Batch([]fact.Fact{fact.RulesAdopted{Rules: r}, fact.TimePassed{Time: now}})); err != nil {
		t.Fatal(err)
	}
}

// Batch returns an unfenced batch of the facts.
func Batch(facts []fact.Fact) eventlog.Batch {
	return eventlog.Batch{Records: servetest.Reported(facts...)}
}

// OtherRules returns rules that differ from the default.
func OtherRules() *fact.Rules {
	r := rules.Tokyo2020()
	r.Name, r.StepGoal = "other", 8000
	return &r
}

// UnsignedHalf returns an unsigned half with counter i, and its deduplication key.
func UnsignedHalf(i uint32) (key [32]byte, f fact.Fact) {
	h := fact.Half{Pin: fact.PinID{1}, Peer: fact.PinID{2}, Counter: fact.Counter(i), Link: fact.LinkWire}
	return sha256.Sum256(statement.AppendHalf(nil, h)), fact.HalfReported{Half: h}
}

// Entries returns all facts in the log.
func Entries(t testing.TB, log eventlog.Log) []fact.Entry {
	t.Helper()
	head, err := log.Head(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	reader, err := log.Read(t.Context(), eventlog.Position{})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	var list []fact.Entry
	for len(list) < int(head.Last) {
		msgs, err := reader.Next(t.Context(), 1000)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range msgs {
			e, err := m.Decode()
			if err != nil {
				t.Fatal(err)
			}
			list = append(list, e)
		}
	}
	return list
}

// Count returns the number of facts of type F in the log.
func Count[F fact.Fact](t testing.TB, log eventlog.Log) int {
	t.Helper()
	n := 0
	for _, e := range Entries(t, log) {
		if _, ok := e.Fact.(F); ok {
			n++
		}
	}
	return n
}

// StartFold folds the log with core until the test ends.
func StartFold(t testing.TB, log eventlog.Log, core fold.Core) *fold.Runner {
	t.Helper()
	runner, err := fold.Open(t.Context(), fold.Config{
		Core: core, Log: log, View: view.NewMemory(), Logger: Logger,
		Backoff: func(int) time.Duration { return time.Millisecond },
	})
	if err != nil {
		t.Fatal(err)
	}
	Go(t, runner.Run)
	return runner
}

// FoldTime returns the time according to the folded log.
func FoldTime(t testing.TB, runner *fold.Runner) (now fact.UnixMilli) {
	t.Helper()
	if err := runner.Query(func(_ fact.Seq, r view.Reader) error { now = roster.Now(r); return nil }); err != nil {
		t.Fatal(err)
	}
	return now
}

// FaultSequence injects one fault into each of the first Appends, and none afterwards.
func FaultSequence(list ...eventlog.Fault) func(eventlog.Batch) eventlog.Fault {
	var mu sync.Mutex
	return func(eventlog.Batch) eventlog.Fault {
		mu.Lock()
		defer mu.Unlock()
		if len(list) == 0 {
			return eventlog.NoFault
		}
		f := list[0]
		list = list[1:]
		return f
	}
}

// FailFirst returns a Faults.Enter function that fails the first call of the named method.
func FailFirst(which string, err error) func(string) error {
	return func(call string) error {
		if call != which {
			return nil
		}
		failed := err
		err = nil
		return failed
	}
}

// StoreLate stores all batches that the Late fault has delayed.
func StoreLate(log *eventlog.Memory) {
	for log.StoreLate() {
	}
}

// RefusingLog permanently rejects the batches for which Refuses returns true.
type RefusingLog struct {
	*eventlog.Memory
	Refuses func(eventlog.Batch) bool

	mu    sync.Mutex
	Sizes []int // of all batches so far
}

// Append implements eventlog.Log.
func (s *RefusingLog) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	s.mu.Lock()
	s.Sizes = append(s.Sizes, len(b.Records))
	refuses := s.Refuses(b)
	s.mu.Unlock()
	if refuses {
		return 0, fmt.Errorf("%w: atomic publish batch is too large", eventlog.ErrRefused)
	}
	return s.Memory.Append(ctx, b)
}
