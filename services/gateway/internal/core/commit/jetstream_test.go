package commit

import (
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestBound: a log that has come to its bound is full, can be read, and goes on once the bound is raised.
func TestBound(t *testing.T) {
	nc := gatewaytest.ConnectNATS(t)
	log, err := eventlog.Create(t.Context(), nc, gatewaytest.Games, 1, eventlog.MaxBytes(20_000))
	if err != nil {
		t.Fatal(err)
	}
	c := NewCommitter(log, gatewaytest.Logger)
	run(t, c)
	wantAnswers(t, log, submit(c, 0, 10), 0, accepted, noReason)
	refused := 0
	for i, ticket := range submit(c, 10, 200) { // in one batch or several, of which the first may find room
		switch a, err := ticket.Wait(t.Context()); {
		case err == nil && a.GetStatus() == refusal && a.GetReason() == full:
			refused++
		case err != nil || a.GetStatus() != accepted:
			t.Errorf("statement %d: got %v, %v, want it accepted, or LOG_FULL", i, a, err)
		}
	}
	if refused == 0 {
		t.Error("no statement was refused: the bound was not reached")
	}
	if _, ok, err := log.LastOf(t.Context(), fact.Tap); !ok || err != nil {
		t.Errorf("the last fact: got %v, %v", ok, err)
	}
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	stream, err := js.Stream(t.Context(), log.Name())
	if err != nil {
		t.Fatal(err)
	}
	raised := stream.CachedInfo().Config
	raised.MaxBytes = 200_000
	if _, err := js.UpdateStream(t.Context(), raised); err != nil {
		t.Fatal(err)
	}
	wantAnswers(t, log, submit(c, 200, 300), 200, accepted, noReason)
}

// TestOlderCopy: the server comes back with an older copy of its files, under a gateway that goes on. What the log grows
// anew then stands where other statements stood; whoever repeats those is not told that they are there.
func TestOlderCopy(t *testing.T) {
	for name, tt := range map[string]struct {
		others bool // another gateway writes first, more than was lost, and this one reads it
	}{
		"its own statements": {}, "those of another gateway": {others: true},
	} {
		t.Run(name, func(t *testing.T) {
			copied, live := t.TempDir(), t.TempDir()
			nats1 := gatewaytest.StartNATS(t, live, -1)
			nc := gatewaytest.DialNATS(t, nats1.URL())
			log, err := eventlog.Create(t.Context(), nc, gatewaytest.Games, 1)
			if err != nil {
				t.Fatal(err)
			}
			c := NewCommitter(log, gatewaytest.Logger)
			run(t, c)
			wantAnswers(t, log, submit(c, 0, 60), 0, accepted, noReason)
			passAll(t, log, c)
			nats1.Stop()
			if err := os.CopyFS(copied, os.DirFS(live)); err != nil {
				t.Fatal(err)
			}

			nats2 := gatewaytest.StartNATS(t, live, nats1.Port)
			awaitHead(t, log, 60)
			wantAnswers(t, log, submit(c, 60, 120), 60, accepted, noReason)
			wantAnswers(t, log, submit(c, 60, 120), 60, already, noReason)
			nats2.Stop()

			gatewaytest.StartNATS(t, copied, nats1.Port)
			awaitHead(t, log, 60)
			if tt.others {
				other := NewCommitter(log, gatewaytest.Logger)
				run(t, other)
				wantAnswers(t, log, submit(other, 1000, 1100), 1000, accepted, noReason)
				passAll(t, log, c)
			} else {
				wantAnswers(t, log, submit(c, 200, 201), 200, accepted, noReason)
			}
			wantAnswers(t, log, submit(c, 60, 120), 60, accepted, noReason)
			wantAnswers(t, log, submit(c, 60, 120), 60, already, noReason)
		})
	}
}

// awaitHead returns when the log can be asked, and ends at the sequence.
func awaitHead(t *testing.T, log eventlog.Log, last fact.Seq) {
	t.Helper()
	for {
		head, err := log.Head(t.Context())
		if err == nil && head.Last == last {
			return
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-t.Context().Done():
			t.Fatalf("the log ends at %d, %v, want %d", head.Last, err, last)
		}
	}
}
