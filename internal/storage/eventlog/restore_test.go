package eventlog_test

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestRestore makes the log of a new epoch of another one's facts, and interferes in every way that would go unnoticed.
func TestRestore(t *testing.T) { logtest.BothFormats(t, testRestore) }

func testRestore(t *testing.T, format eventlog.Format) {
	_, from := startEmbedded(t, t.TempDir())
	before := create(t, from, games, format)
	mustAppend(t, before, times(1, 700)...)
	mustAppend(t, before, goals(1, 700)...)
	messages := readN(t, reader(t, before, 1), 1, 1400)

	_, nc := startEmbedded(t, t.TempDir())
	if found, err := eventlog.Find(t.Context(), nc, games); err != nil || found != (eventlog.Found{}) {
		t.Errorf("nothing is there: got %+v, %v", found, err)
	}
	if _, err := eventlog.Restore(t.Context(), nc, games, 1, 1400, 1, format); err == nil {
		t.Error("as the first epoch: got no error")
	}
	r, err := eventlog.Restore(t.Context(), nc, games, 2, 1400, 1, format)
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
	if _, err := eventlog.Restore(t.Context(), nc, games, 2, 1400, 1, format); err == nil || !strings.Contains(err.Error(), "PINFOLD_tokyo2020_2 already exists") {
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
func TestRestoreAmong(t *testing.T) { logtest.BothFormats(t, testRestoreAmong) }

func testRestoreAmong(t *testing.T, format eventlog.Format) {
	_, nc := startEmbedded(t, t.TempDir())
	before := create(t, nc, "before", format)
	mustAppend(t, before, times(1, 4)...)
	messages := readN(t, reader(t, before, 1), 1, 4)
	r, err := eventlog.Restore(t.Context(), nc, games, 2, 4, 1, format)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Take(t.Context(), messages[:2]); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		publish(t, nc, timeFamily, nil, payloadOf(format, messages[2].Payload))
	}
	if err := r.Take(t.Context(), messages[2:3]); err == nil || !strings.Contains(err.Error(), "another process is writing to it") {
		t.Errorf("got %v, want that somebody else writes", err)
	}
}

// TestRestoreOutage: a server that is away for a while does not end a restore, which would have to begin again as a newer epoch.
func TestRestoreOutage(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testRestoreOutage)
}

func testRestoreOutage(t *testing.T, format eventlog.Format) {
	s := logtest.Start(t)
	before := create(t, s.Connect(), "before", format)
	mustAppend(t, before, times(1, 4)...)
	messages := readN(t, reader(t, before, 1), 1, 4)
	r, err := eventlog.Restore(t.Context(), s.Connect(), games, 2, 4, 1, format)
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

// TestRestoreConverts restores a log into each format, and then into the other one.
func TestRestoreConverts(t *testing.T) {
	t.Parallel()
	const kept = 40
	original := make([]eventlog.Message, kept)
	for i, r := range slices.Concat(times(1, 15), goals(1, 15), alternating(1, 10)) {
		stored := fact.UnixMilli(1_626_998_400_000 + i/4)
		original[i] = eventlog.Message{Seq: fact.Seq(i + 1), Stored: stored, Family: r.Fact.Family(), Payload: encodedRecord(t, r)}
	}
	type target struct {
		format eventlog.Format
		legacy bool
	}
	metadata := map[target]map[string]string{
		{eventlog.Unpacked, true}:  {"pinfold-kept": "40"},
		{eventlog.Unpacked, false}: {"pinfold-kept": "40", "pinfold-format": "2"},
		{eventlog.Packed, true}:    {"pinfold-kept-facts": "40", "pinfold-format": "3", "pinfold-legacy-steps": "true"},
		{eventlog.Packed, false}:   {"pinfold-kept-facts": "40", "pinfold-format": "3"},
	}
	for first := range metadata {
		t.Run(fmt.Sprintf("%+v", first), func(t *testing.T) {
			t.Parallel()
			nc := logtest.Start(t).Connect()
			facts, restore := original, eventlog.Restore
			if first.legacy {
				restore = eventlog.RestoreLegacy
			}
			for i, format := range []eventlog.Format{first.format, eventlog.Packed + eventlog.Unpacked - first.format} {
				games, epoch := fmt.Sprint("step-", i), uint32(2+i)
				r, err := restore(t.Context(), nc, games, epoch, kept, 1, format)
				if err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(r.Take(t.Context(), facts[:6]), r.Take(t.Context(), facts[6:])); err != nil {
					t.Fatal(err)
				}
				log, err := r.Log()
				if err != nil {
					t.Fatal(err)
				}
				if seq, err := appendFenced(t, log, kept-1, times(100, 2)); err != nil || seq != kept+2 {
					t.Fatalf("the first append: got %d, %v, want %d", seq, err, kept+2)
				}
				if got, want := metadataOf(t, log), metadata[target{format, first.legacy}]; !maps.Equal(got, want) {
					t.Errorf("format %d: got metadata %v, want %v", format, got, want)
				}
				log = openLog(t, nc, games)
				want := eventlog.Head{Epoch: epoch, Last: kept + 2, Kept: kept, LegacySteps: first.legacy}
				if got, err := log.Head(t.Context()); err != nil || got != want || log.Format() != format {
					t.Errorf("got %+v, %v in format %d, want %+v in format %d", got, err, log.Format(), want, format)
				}
				facts = readN(t, reader(t, log, 1), 1, kept+2)
				wantStoredNow(t, "after the restored facts", facts[kept].Stored)
				facts = facts[:kept]
				for i, want := range original {
					found, _, err := openLog(t, nc, games).At(t.Context(), want.Seq)
					if err != nil || !reflect.DeepEqual(found, want) || !reflect.DeepEqual(eventlog.Alone(facts[i]), want) {
						t.Fatalf("format %d: found %+v, %v and read %+v, want %+v", format, found, err, facts[i], want)
					}
				}
				if format == eventlog.Packed {
					m := rawMessage(t, log, 3) // the second Take splits a stored time
					if stored, last := m.Header.Get("Pinfold-Stored"), m.Header.Get("Pinfold-Last"); stored != "1626998400001" || last != "8" {
						t.Errorf("got the headers %v, want facts up to 8 that were stored at 1626998400001", m.Header)
					}
				}
			}
		})
	}
}
