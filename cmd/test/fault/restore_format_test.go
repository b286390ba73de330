package fault

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
)

// TestRestoreConvertsFormat converts a log from format 2 to 3 and back, and writes to it in each format. A conversion must change
// neither the archive nor the Merkle root of the existing facts.
func TestRestoreConvertsFormat(t *testing.T) {
	t.Parallel()
	data, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	w := harness.StartUp(t, data, harness.WithLogFormat("2"))
	w.Play(t, crowd.Synthetic(45, 1, 1))
	w.Stop()
	for i, to := range []cmdutil.LogFormat{"3", "2"} {
		// The flag alone changes nothing, and the log stays writable.
		var logged harness.Buffer
		w = harness.StartUpLogging(t, data, slog.New(slog.NewTextHandler(&logged, nil)), harness.WithLogFormat(to))
		people := harness.People(2*i+1, 2*i+2)
		w.Enrol(t, people...)
		w.Befriend(t, people[0], people[1])
		w.Stop()
		if !strings.Contains(logged.String(), "pinfold restore with --log-format") {
			t.Errorf("the server did not log how to convert the log: %s", logged.String())
		}

		harness.MustRun(t, "backup", "--data", data, "--out", backups)
		before := readPrefix(t, data, 0)
		if before.format == to.Format() || before.size <= eventlog.MaxBatch {
			t.Fatalf("got %d facts in format %d, want more than one batch in the other format", before.size, before.format)
		}
		if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
			t.Fatal(err)
		}
		var restored backup.Result
		harness.RunJSON(t, &restored, "restore", backups, "--data", data, "--log-format", string(to))
		after := readPrefix(t, data, before.size)
		if restored.LogFormat != to.Format() || after.format != to.Format() {
			t.Errorf("the restore reports format %d and wrote format %d, want %s", restored.LogFormat, after.format, to)
		}
		if after.root != before.root || !bytes.Equal(after.archive, before.archive) {
			t.Errorf("format %s: got root %v and an archive of %d bytes, want %v and the same %d bytes",
				to, after.root, len(after.archive), before.root, len(before.archive))
		}
	}
	harness.StartUp(t, data).Stop()
	wantCleanAudit(t, data)
}

// logPrefix describes the first facts of a log.
type logPrefix struct {
	format  eventlog.Format
	size    fact.Seq
	root    merkle.Hash
	archive []byte // with a fixed header, because a restore changes the epoch
}

// readPrefix reads the log of a stopped server up to the sequence last, or all of it if last is 0.
func readPrefix(t *testing.T, data string, last fact.Seq) logPrefix {
	t.Helper()
	log, closeLog := harness.OpenLog(t, data)
	defer closeLog()
	_, messages, err := audit.FromLog(t.Context(), log)
	if err != nil {
		t.Fatal(err)
	}
	var tree merkle.Edge
	var archive bytes.Buffer
	if err := audit.WriteAll(&archive, audit.Header{Games: "tokyo2020", Epoch: 1, First: 1}, func(yield func(eventlog.Message, error) bool) {
		for m, err := range messages {
			var leaf merkle.Hash
			if err == nil {
				leaf, err = merkle.Leaf(m)
			}
			tree.Add(leaf)
			if !yield(m, err) || m.Seq == last {
				return
			}
		}
	}); err != nil {
		t.Fatal(err)
	}
	return logPrefix{format: log.Format(), size: tree.Size(), root: tree.Root(), archive: archive.Bytes()}
}
