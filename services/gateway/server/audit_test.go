package server

import (
	"context"
	"errors"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/gateway/internal/organiser/event"
)

// TestAuditRuns checks that one audit runs at a time, and what remains if its gateway stalls or stops.
func TestAuditRuns(t *testing.T) {
	l, ctx := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{})), gatewaytest.AsOperator(t.Context())
	began, ended, fail := make(chan bool, 10), make(chan bool, 10), make(chan error)
	newHandler := func() (h *event.Handler, stop func()) {
		h = event.New(event.Options{
			App: l.App,
			Audit: func(ctx context.Context, _ eventlog.Log, progress func(checked, total uint64)) (*gatewayv1.AuditResult, error) {
				defer func() { ended <- true }()
				began <- true
				progress(3, 10)
				select {
				case err := <-fail:
					return nil, err
				case <-ctx.Done():
					return nil, ctx.Err()
				}
			},
		})
		running, cancel := context.WithCancel(ctx)
		stopped := make(chan struct{})
		go func() { defer close(stopped); _ = h.RunAudits(running) }()
		stop = func() { cancel(); <-stopped }
		t.Cleanup(stop)
		return h, stop
	}
	one, _ := newHandler()
	other, stopOther := newHandler()
	start := func(h *event.Handler) {
		t.Helper()
		if a, err := h.StartAudit(ctx, nil); err != nil || a.GetState() != gatewayv1.AuditState_AUDIT_STATE_RUNNING {
			t.Fatalf("got %v, %v", a, err)
		}
	}
	await := func(state gatewayv1.AuditState, checked uint64) (a *gatewayv1.Audit) {
		until(func() bool {
			a, _ = one.GetAudit(ctx, nil)
			return a.GetState() == state && a.GetChecked() == checked
		})
		return a
	}

	start(one)
	start(other)
	await(gatewayv1.AuditState_AUDIT_STATE_RUNNING, 3)
	if len(began) != 1 {
		t.Fatalf("%d audits run at once", len(began))
	}

	t.Log("The claim of a gateway that died or stalled has expired")
	expired, _ := proto.Marshal(vaultv1.Job_builder{Claim: "dead", Until: 1}.Build())
	until(func() bool {
		_, err := l.Vault.Put(ctx, string(jobstore.Audit), expired, l.Vault.Get(string(jobstore.Audit)).Revision)
		return err == nil
	})
	await(gatewayv1.AuditState_AUDIT_STATE_INTERRUPTED, 0)
	start(other)
	<-ended // the first audit has noticed that it was replaced
	await(gatewayv1.AuditState_AUDIT_STATE_RUNNING, 3)

	stopOther()
	await(gatewayv1.AuditState_AUDIT_STATE_INTERRUPTED, 0)
	start(one)
	fail <- errors.New("no space")
	if a := await(gatewayv1.AuditState_AUDIT_STATE_FAILED, 0); a.GetFailure() != "no space" || a.HasResult() {
		t.Errorf("got %v", a)
	}
}
