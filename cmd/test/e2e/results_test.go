package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// auditOnServer starts an audit on one gateway, and returns its result from another.
func auditOnServer(t *testing.T, start, read *harness.Fixture) (a *gatewayv1.Audit) {
	t.Helper()
	started, err := gatewayv1.NewResultServiceClient(start.OperatorWith(t, "audit")).StartAudit(t.Context(), &gatewayv1.StartAuditRequest{})
	if err != nil {
		t.Fatal(err)
	}
	api := gatewayv1.NewResultServiceClient(read.OperatorWith(t, "audit"))
	harness.Await(t, "the end of the audit", func() bool {
		if a, err = api.GetAudit(t.Context(), &gatewayv1.GetAuditRequest{}); err != nil || a.GetStartedMs() != started.GetStartedMs() {
			t.Fatalf("got %v, %v, want the audit %v", a, err, started)
		}
		return a.GetState() != gatewayv1.AuditState_AUDIT_STATE_RUNNING
	})
	if a.GetState() != gatewayv1.AuditState_AUDIT_STATE_DONE {
		t.Fatalf("got %v", a)
	}
	return a
}

// TestResultsAudit gets each verdict through two gateways, and compares the last with the command's.
func TestResultsAudit(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	one, other := l.at[0].Fixture, l.at[1].Fixture
	one.At.Token, other.At.Token = harness.TokenOf(t), harness.TokenOf(t)
	again := func(verdict string) (r *gatewayv1.AuditResult) {
		t.Helper()
		harness.Await(t, verdict, func() bool { // the previous audit releases its claim just after it has a result
			r = auditOnServer(t, other, one).GetResult()
			return r.GetVerdict() == verdict
		})
		return r
	}
	if r := auditOnServer(t, one, other).GetResult(); r.GetVerdict() != "clean" || r.GetFacts() == 0 || r.GetFindingCount() != 0 {
		t.Errorf("got %v", r)
	}

	for _, peer := range []*harness.Person{l.bob, l.carol} {
		half, _, err := client.Tap(harness.NewPerson(1).Pin.Approach(), peer.Pin.Approach(), client.Now(), client.Now()) // a copy of Alice's pin
		if err == nil {
			_, err = one.Deliver(t.Context(), l.alice.Pin, half)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if r := again("suspect"); r.GetFindings()[0].GetKind() != "CLONED_KEY" {
		t.Errorf("got %v", r)
	}

	nc, err := l.server.Connect()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	unsigned := fact.HalfReported{Half: fact.Half{Pin: l.bob.Pin.ID(), Peer: l.carol.Pin.ID(), Counter: 900, Link: fact.LinkWire}}
	if _, err := harness.OpenGames(t, nc).Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: unsigned}}}); err != nil {
		t.Fatal(err)
	}
	got, want := again("broken"), harness.VerifyJSON(t, cmdutil.ExitBroken, "--nats", l.nats)
	if first := got.GetFindings()[0]; int(got.GetFindingCount()) != len(want.Findings) || first.GetKind() != "BAD_SIGNATURE" || first.GetSeq() != uint64(want.Findings[0].Seq) {
		t.Errorf("got %v, and the command %v", got, want.Findings)
	}
}

// TestResultsInterruptedFinish has the finish fail after it has deleted the records, because it cannot store a new key.
func TestResultsInterruptedFinish(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	w.Enrol(t, harness.NewPerson(1))
	closeDaysAgo(t, w, 10)
	obstacle := filepath.Join(w.Data, "keys", "vault-000002.key")
	if err := os.MkdirAll(filepath.Join(obstacle, "file"), 0o700); err != nil {
		t.Fatal(err)
	}
	director := w.OperatorWith(t, "direct")
	if _, _, err := director.Finish(t.Context()); err == nil {
		t.Fatal("the finish succeeded without a new key")
	}
	if err := os.RemoveAll(obstacle); err != nil {
		t.Fatal(err)
	}
	wantOverview(t, w, "FINISH_INTERRUPTED invited=0 mailed=0 joined=1 met=0: finish_interrupted")
	if _, _, err := director.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantOverview(t, w, "FINISHED invited=0 mailed=0 joined=1 met=0:")
	if r := auditOnServer(t, w, w).GetResult(); r.GetVerdict() != "clean" || r.GetRulesAdopted() != 2 {
		t.Errorf("got %v", r)
	}
}
