package eventlog_test

import (
	"errors"
	"strings"
	"testing"

	"pinfold/internal/eventlog"
	"pinfold/internal/eventlog/logtest"
	"pinfold/internal/fact"
)

// TestRestore makes the log of a new epoch of another one's facts, and interferes in every way that would go unnoticed.
func TestRestore(t *testing.T) {
	_, from := startEmbedded(t, t.TempDir())
	before := create(t, from, games)
	mustAppend(t, before, times(1, 700)...)
	mustAppend(t, before, goals(1, 700)...)
	messages := readN(t, reader(t, before, 1), 1, 1400)

	_, nc := startEmbedded(t, t.TempDir())
	if found, err := eventlog.Find(t.Context(), nc, games); err != nil || found != (eventlog.Found{}) {
		t.Errorf("nothing is there: got %+v, %v", found, err)
	}
	if _, err := eventlog.Restore(t.Context(), nc, games, 1, 1400, 1); err == nil {
		t.Error("as the first epoch: got no error")
	}
	r, err := eventlog.Restore(t.Context(), nc, games, 2, 1400, 1)
	if err != nil {
		t.Fatal(err)
	}
	take := func(from, to int) {
		t.Helper()
		if err := r.Take(t.Context(), messages[from:to]); err != nil {
			t.Fatal(err)
		}
	}
	take(0, 1000)
	if err := r.Take(t.Context(), messages[1001:]); err == nil || !strings.Contains(err.Error(), "want sequences after 1000") {
		t.Errorf("with a gap: got %v", err)
	}
	if _, err := r.Log(); err == nil {
		t.Error("a log that lacks facts: got no error")
	}
	if _, err := eventlog.Restore(t.Context(), nc, games, 2, 1400, 1); err == nil || !strings.Contains(err.Error(), "PINFOLD_tokyo2020_2 already exists") {
		t.Errorf("a second restore: got %v", err)
	}
	take(1000, 1400)
	if _, err := eventlog.Open(t.Context(), nc, games); !errors.Is(err, eventlog.ErrUnreachable) {
		t.Errorf("before it has a fact of its own: got %v", err)
	}
	log, err := r.Log()
	if err != nil {
		t.Fatal(err)
	}
	mustAppend(t, log, fact.Record{Fact: fact.Restored{Epoch: 2, Kept: 1400, Operator: "desk-1"}})
	opened, err := eventlog.Open(t.Context(), nc, games)
	if err != nil {
		t.Fatal(err)
	}
	for i, m := range readN(t, reader(t, opened, 1), 1, 1400) {
		if m.Stored != messages[i].Stored || m.Family != messages[i].Family || m.Hash() != messages[i].Hash() {
			t.Fatalf("sequence %d: got %+v, want %+v", m.Seq, m, messages[i])
		}
	}
	if found, err := eventlog.Find(t.Context(), nc, games); err != nil || found != (eventlog.Found{Epoch: 2, Last: 1401, Kept: 1400}) {
		t.Errorf("got %+v, %v", found, err)
	}
	for range 2 { // what is removed is removed
		if err := eventlog.Remove(t.Context(), nc, games, 2); err != nil {
			t.Error(err)
		}
	}
	if _, err := opened.Head(t.Context()); !errors.Is(err, eventlog.ErrReplaced) {
		t.Errorf("a log that was removed: got %v", err)
	}
}

// TestRestoreAmong: somebody else writes to the log while it takes over facts. A batch that is as long as what he wrote would look
// like one whose answer was lost; so what was written is compared by whoever restores.
func TestRestoreAmong(t *testing.T) {
	_, nc := startEmbedded(t, t.TempDir())
	before := create(t, nc, "before")
	mustAppend(t, before, times(1, 4)...)
	messages := readN(t, reader(t, before, 1), 1, 4)
	r, err := eventlog.Restore(t.Context(), nc, games, 2, 4, 1)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Take(t.Context(), messages[:2]); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		publish(t, nc, timeFamily, nil, messages[2].Payload)
	}
	if err := r.Take(t.Context(), messages[2:3]); err == nil || !strings.Contains(err.Error(), "another process is writing to it") {
		t.Errorf("got %v, want that somebody else writes", err)
	}
}

// TestRestoreOutage: a server that is away for a while does not end a restore, which would have to begin again as a newer epoch.
func TestRestoreOutage(t *testing.T) {
	s := logtest.Start(t)
	before := create(t, s.Connect(), "before")
	mustAppend(t, before, times(1, 4)...)
	messages := readN(t, reader(t, before, 1), 1, 4)
	r, err := eventlog.Restore(t.Context(), s.Connect(), games, 2, 4, 1)
	if err != nil {
		t.Fatal(err)
	}
	s.Stop()
	taken := make(chan error, 1)
	go func() { taken <- r.Take(t.Context(), messages) }()
	s.Start()
	if err := <-taken; err != nil {
		t.Error(err)
	}
}
