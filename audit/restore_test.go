package audit_test

import (
	"context"
	"encoding/binary"
	"log/slog"
	"path/filepath"
	"testing"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/tap"
)

// TestRestoredViews cuts a log at several places, also between a fact and those derived from it. Each service must resume from the view
// that the audit built, and reach the state of a full replay.
func TestRestoredViews(t *testing.T) {
	w, _ := cleanWorld(t)
	messages := w.messages()
	last := fact.Seq(len(messages))
	for _, kept := range []fact.Seq{2, firstOf(t, messages, fact.Friendship) - 1, firstOf(t, messages, fact.Award) - 1, last - 1, last} {
		dir := t.TempDir()
		report, err := audit.VerifyRestore(t.Context(), verifyGames, func(yield func(eventlog.Message, error) bool) {
			for _, m := range messages[:kept] {
				if !yield(m, nil) {
					return
				}
			}
		}, audit.Options{Unfinished: true, Scratch: t.TempDir(), LargeBatches: true}, audit.Restoration{
			Views: dir,
			Continue: func(root merkle.Hash, state kv.Tx) ([]eventlog.Message, error) {
				if root != rootOf(t, messages[:kept]) {
					t.Errorf("%d facts: got the root %v", kept, root)
				}
				tap.Core{}.Step(state, fact.Entry{Seq: kept + 1, Record: fact.Record{Fact: fact.PinRegistered{Key: fact.PublicKey{9}}}})
				for i := 0; kept == 2 && i < 150_000; i++ { // more changes than a view holds in memory while it can write
					state.Put("discarded", binary.BigEndian.AppendUint32(nil, uint32(i)), []byte{1})
				}
				return messages[kept:], nil
			},
		})
		if err != nil || report.Verdict != audit.Clean || report.Size != last {
			t.Fatalf("%d facts: got %+v, %v", kept, report, err)
		}
		for _, core := range w.cores {
			from, got := resume(t, core, w.log, filepath.Join(dir, core.Name()+".db"), last)
			if want := digestOf(core.Name(), foldTo(t, core, messages, last), last).Digest; from != kept || got != want {
				t.Errorf("%s resumed at %d and reached %v, want %d and %v", core.Name(), from, got, kept, want)
			}
		}
	}
}

// resume runs a service's fold from a view up to the end of the log. It returns the view's first position and last digest.
func resume(t *testing.T, core fold.Core, log eventlog.Log, path string, last fact.Seq) (fact.Seq, view.Digest) {
	t.Helper()
	store, err := view.OpenBolt(path)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	runner, err := fold.Open(t.Context(), fold.Config{Core: core, Log: log, View: store, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	from := runner.Progress().Seq
	ctx, stop := context.WithCancel(t.Context())
	go func() {
		_ = runner.Wait(ctx, last) // Run returns the error
		stop()
	}()
	if err := runner.Run(ctx); err != nil {
		t.Fatal(err)
	}
	return from, digestOf(core.Name(), store, last).Digest
}
