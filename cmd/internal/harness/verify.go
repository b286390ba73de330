package harness

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"iter"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// ExportLog runs "pinfold audit export" and returns its result.
func ExportLog(t *testing.T, out string, args ...string) auditcmd.ExportResult {
	t.Helper()
	code, stdout, stderr := Run(t, append([]string{"audit", "export", "--output", "json", "--out", out}, args...)...)
	if code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	var e auditcmd.ExportResult
	if err := json.Unmarshal([]byte(stdout), &e); err != nil {
		t.Fatalf("%v in %q", err, stdout)
	}
	return e
}

// VerifyJSON runs "pinfold audit verify", checks the exit code and returns the report.
func VerifyJSON(t *testing.T, want int, args ...string) auditcmd.TimedReport {
	t.Helper()
	code, stdout, stderr := Run(t, append([]string{"audit", "verify", "--output", "json"}, args...)...)
	if code != want {
		t.Fatalf("%v: exit code %d, %.500q and %q, want code %d", args, code, stdout, stderr, want)
	}
	var v auditcmd.TimedReport
	if err := json.Unmarshal([]byte(stdout), &v); err != nil {
		t.Fatalf("%v in %q", err, stdout)
	}
	return v
}

// Receipts record the sequence at which the gateway said it stored each statement.
type Receipts struct {
	mu sync.Mutex
	At map[[32]byte]fact.Seq
}

// NewReceipts returns an empty set of receipts.
func NewReceipts() *Receipts { return &Receipts{At: map[[32]byte]fact.Seq{}} }

// Answered implements crowd.Config.Answered.
func (r *Receipts) Answered(raw []byte, a *gatewayv1.Answer) {
	if a.GetSeq() == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.At[sha256.Sum256(raw)] = fact.Seq(a.GetSeq())
}

// awarded is what a log has come to.
type awarded struct {
	friendships, medals, backgrounds uint64
}

// VerifyLog audits the log, and checks it against the receipts, the views and the signed checkpoints.
func VerifyLog(t testing.TB, log *eventlog.JetStream, r *Receipts, at StoredState) awarded {
	t.Helper()
	if want := LogFormat(t).Format(); want != 0 && log.Format() != want {
		t.Errorf("the test ran on log format %d, want %d", log.Format(), want)
	}
	_, messages, err := audit.FromLog(t.Context(), log)
	if err != nil {
		t.Fatal(err)
	}
	defer CheckReceipts(t, Entries(t, log), r)
	return VerifyMessages(t, messages, at)
}

// VerifyMessages is like VerifyLog, without receipts.
func VerifyMessages(t testing.TB, messages iter.Seq2[eventlog.Message, error], at StoredState) awarded {
	t.Helper()
	report, err := audit.Verify(t.Context(), "tokyo2020", messages, audit.Options{Views: at.Views, Checkpoints: at.Checkpoints})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		t.Errorf("audit: %+v", f)
	}
	if report.Checkpoints != uint64(len(at.Checkpoints)) || report.Views != uint64(len(at.Views)) {
		t.Errorf("%d of %d checkpoints hold, %d of %d views are equal",
			report.Checkpoints, len(at.Checkpoints), report.Views, len(at.Views))
	}
	return awarded{report.Friendships, report.Medals, report.Backgrounds}
}

// CheckReceipts checks that each statement is in the log at the sequence of its receipt.
func CheckReceipts(t testing.TB, log iter.Seq[fact.Entry], r *Receipts) {
	t.Helper()
	statements := map[fact.Seq][32]byte{}
	for e := range log {
		switch f := e.Fact.(type) {
		case fact.HalfReported:
			statements[e.Seq] = sha256.Sum256(statement.AppendHalf(nil, f.Half))
		case fact.StepsReported:
			statements[e.Seq] = sha256.Sum256(statement.AppendStepReport(nil, f.Report))
		}
	}
	for key, seq := range r.At {
		if statements[seq] != key {
			t.Fatalf("the statement that was accepted with sequence %d is not there", seq)
		}
	}
}

// VerifyStopped verifies the log, views and checkpoints of a stopped "pinfold up".
func VerifyStopped(t testing.TB, data string, r *Receipts) awarded {
	t.Helper()
	var at StoredState
	at.Add(t, data, ServiceNames...)
	log, closeLog := OpenLog(t, data)
	defer closeLog()
	return VerifyLog(t, log, r, at)
}

// Entries iterates over the whole log.
func Entries(t testing.TB, log eventlog.Log) func(yield func(fact.Entry) bool) {
	return func(yield func(fact.Entry) bool) {
		head, err := log.Head(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		reader, err := log.Read(t.Context(), eventlog.Position{})
		if err != nil {
			t.Fatal(err)
		}
		defer reader.Close()
		for next := fact.Seq(1); next <= head.Last; {
			msgs, err := reader.Next(t.Context(), 1000)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range msgs {
				e, err := m.Decode()
				if err != nil {
					t.Fatal(err)
				}
				if e.Seq != next {
					t.Fatalf("sequence %d follows %d", e.Seq, next-1)
				}
				if next++; !yield(e) {
					return
				}
			}
		}
	}
}

// OpenLog opens the log in a data directory that no process is using.
func OpenLog(t testing.TB, data string) (log *eventlog.JetStream, closeLog func()) {
	t.Helper()
	embedded, err := natsd.StartEmbedded(filepath.Join(data, "log"), 0, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	nc, err := embedded.Connect()
	if err != nil {
		t.Fatal(err)
	}
	return OpenGames(t, nc), func() { nc.Close(); embedded.Stop() }
}

// OpenGames opens the log of the test Games on a NATS server.
func OpenGames(t testing.TB, nc *nats.Conn) *eventlog.JetStream {
	t.Helper()
	log, err := eventlog.Open(context.Background(), nc, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	return log
}

// StoredState is what stopped processes stored besides the log: their views and signed checkpoints.
type StoredState struct {
	Views       []audit.ViewDigest
	Checkpoints []merkle.Checkpoint
}

// Add reads the views of these services, and the checkpoints if one is a gateway.
func (r *StoredState) Add(t testing.TB, data string, services ...string) {
	t.Helper()
	for _, service := range services {
		at, err := auditcmd.ReadSnapshot(filepath.Join(data, "views", service+".db"), service)
		if err != nil {
			t.Fatal(err)
		}
		r.Views = append(r.Views, audit.ViewDigest{Service: service, Seq: at.Seq, Digest: at.Digest})
		if service == "gateway" {
			for _, c := range restingCheckpoints(t, filepath.Join(data, "keys")) {
				if !slices.Contains(r.Checkpoints, c) { // two gateways sign the same of one log
					r.Checkpoints = append(r.Checkpoints, c)
				}
			}
		}
	}
}

func restingCheckpoints(t testing.TB, keys string) (list []merkle.Checkpoint) {
	t.Helper()
	store, err := view.OpenReadOnly(filepath.Join(keys, "signed.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	signed, err := notary.Unasked(store, 0, math.MaxInt)
	if err != nil {
		t.Fatal(err)
	}
	known, err := auditcmd.KeyFlag{filepath.Join(keys, "checkpoint.pub")}.Verifiers("tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range signed {
		c, err := merkle.OpenCheckpoint(s.Note, "tokyo2020", known)
		if err != nil || c.Size != s.Size {
			t.Fatalf("the checkpoint of %d facts: %+v, %v", s.Size, c, err)
		}
		list = append(list, c)
	}
	return list
}
