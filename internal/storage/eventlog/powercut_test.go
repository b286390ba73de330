package eventlog_test

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestPowerCut cuts a batch at every position. After a restart the log must hold all of it or none, and accept the next batch.
func TestPowerCut(t *testing.T) { logtest.BothFormats(t, testPowerCut) }

func testPowerCut(t *testing.T, format eventlog.Format) {
	writers := map[string]func(*testing.T, string, eventlog.Format) logtest.Batch{"fenced": fencedBatch}
	if format == eventlog.Unpacked { // the writers of a packed log do not share batches
		writers["joined"] = joinedBatch
	}
	for name, write := range writers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from := t.TempDir()
			batch := write(t, from, format)
			for _, cut := range batch.Cuts() {
				t.Run(cut.String(), func(t *testing.T) {
					dir := t.TempDir()
					batch.CutPower(t, from, dir, cut)
					batch.Stage(t, dir)
					want := len(batch)
					if cut.Whole == 0 {
						want = 0
					}
					wantAfterRestart(t, dir, format, batch, want)
				})
			}
		})
	}
}

// TestReleasedStagingLink opens a directory in which an earlier release left its link to shared memory.
func TestReleasedStagingLink(t *testing.T) {
	from := t.TempDir()
	batch := fencedBatch(t, from, eventlog.Unpacked)
	for name, tt := range map[string]struct {
		cut      logtest.Cut
		survived bool // the link's target
		want     int
	}{
		"killed within a batch":    {logtest.Cut{Whole: 1, Torn: 9}, true, len(batch)},
		"power cut after a batch":  {logtest.Cut{Whole: len(batch)}, false, len(batch)},
		"power cut within a batch": {logtest.Cut{Whole: 1, Torn: 9}, false, 1}, // nothing can complete it
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			batch.CutPower(t, from, dir, tt.cut)
			if tt.survived {
				batch.Stage(t, dir)
			}
			link := logtest.LinkStaging(t, dir, filepath.Join(t.TempDir(), "shm"))
			wantAfterRestart(t, dir, eventlog.Unpacked, batch, tt.want)
			if info, err := os.Lstat(link); err != nil || !info.IsDir() {
				t.Errorf("got %v, %v, want a directory instead of the link", info, err)
			}
		})
	}
}

// wantAfterRestart checks that the log in dir ends with the first n records of the batch, and continues without a gap.
func wantAfterRestart(t *testing.T, dir string, format eventlog.Format, batch logtest.Batch, n int) {
	t.Helper()
	server, nc := startEmbedded(t, dir)
	log := create(t, nc, games, format)
	end := batch[0].Seq - 1 // each earlier message has one fact
	for _, r := range batch[:n] {
		end += fact.Seq(len(factsOf(t, format, r.Msg.Data)))
	}
	wantHead(t, log, end)
	if last, err := log.Append(t.Context(), eventlog.Batch{Records: times(9, 2)}); err != nil || last != end+2 {
		t.Errorf("next batch: got sequence %d, %v, want %d", last, err, end+2)
	}
	nc.Close()
	server.Stop()
	if got := batch.StoredIn(t, dir); got != n {
		t.Errorf("the log has %d of the batch's %d records, want %d", got, len(batch), n)
	}
}

// factsOf returns the encoded facts in a message's payload.
func factsOf(t *testing.T, format eventlog.Format, payload []byte) [][]byte {
	t.Helper()
	if format == eventlog.Unpacked {
		return [][]byte{payload}
	}
	facts, _, err := eventlog.Unpack(payload)
	if err != nil {
		t.Fatal(err)
	}
	return facts
}

// fencedBatch writes a log that ends with a batch of two fenced families. Recovery has to pass the second fence.
func fencedBatch(t *testing.T, dir string, format eventlog.Format) logtest.Batch {
	t.Helper()
	server, nc := startEmbedded(t, dir)
	log := create(t, nc, games, format)
	mustAppend(t, log, times(1, 1)...)
	if _, err := log.Append(t.Context(), eventlog.Batch{
		Records: append([]fact.Record{{Fact: fact.WearerErased{Wearer: fact.WearerID{1}}}}, times(2, 2)...),
		Fences:  map[fact.Family]fact.Seq{fact.Roster: 0, fact.Clock: 1},
	}); err != nil {
		t.Fatal(err)
	}
	nc.Close()
	server.Stop()
	return logtest.Batches(t, dir)[0]
}

// joinedBatch appends single facts concurrently until several share a batch.
func joinedBatch(t *testing.T, dir string, format eventlog.Format) logtest.Batch {
	t.Helper()
	for {
		server, nc := startEmbedded(t, dir)
		log := create(t, nc, games, format)
		var appenders sync.WaitGroup
		errs := make([]error, 3)
		for i := range errs {
			appenders.Go(func() { _, errs[i] = log.Append(t.Context(), eventlog.Batch{Records: times(1, 1)}) })
		}
		appenders.Wait()
		nc.Close()
		server.Stop()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
		if batches := logtest.Batches(t, dir); len(batches) > 0 {
			return batches[0]
		}
	}
}
