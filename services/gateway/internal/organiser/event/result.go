package event

import (
	"context"
	"errors"
	"sync"

	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// RunAudits runs the audits until the context ends, and waits for them to stop.
func (h *Handler) RunAudits(ctx context.Context) error {
	var audits sync.WaitGroup
	defer audits.Wait()
	for {
		select {
		case audit := <-h.started:
			audits.Add(1)
			serve.Detach(ctx, h.Logger, gatewayv1.ResultService_StartAudit_FullMethodName, func(ctx context.Context) {
				defer audits.Done()
				audit(ctx)
			})
		case <-ctx.Done():
			return nil
		}
	}
}

// GetLifecycle implements ResultService.
func (h *Handler) GetLifecycle(ctx context.Context, _ *gatewayv1.GetLifecycleRequest) (*gatewayv1.Lifecycle, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return lifecycle.Get(h.Runner, h.Vault, h.Now())
}

// GetAudit implements ResultService.
func (h *Handler) GetAudit(ctx context.Context, _ *gatewayv1.GetAuditRequest) (*gatewayv1.Audit, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return lifecycle.Audit(h.Vault)
}

// StartAudit implements ResultService.
func (h *Handler) StartAudit(ctx context.Context, _ *gatewayv1.StartAuditRequest) (*gatewayv1.Audit, error) {
	if h.Audit == nil {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED, "audit: this gateway cannot run audits")
	}
	claim, err := jobstore.Audit.Claim(ctx, h.Vault)
	if errors.Is(err, jobstore.ErrBusy) {
		return h.GetAudit(ctx, nil)
	}
	running := gatewayv1.Audit_builder{
		State: gatewayv1.AuditState_AUDIT_STATE_RUNNING, StartedMs: int64(h.Now()), Operator: gate.CallerOf(ctx).Operator.Name,
	}
	if err == nil {
		err = lifecycle.RecordAudit(ctx, h.Vault, running.Build())
	}
	if err == nil {
		select {
		case h.started <- func(ctx context.Context) { h.audit(ctx, claim, running) }:
			return running.Build(), nil
		case <-ctx.Done():
			err = rpcerr.Unavailable(ctx.Err())
		}
	}
	claim.Release(ctx)
	return nil, rpcerr.FromVault(err)
}

// audit runs an audit and records its outcome. If the gateway stops first, the audit is not resumed, because it may have been the cause.
func (h *Handler) audit(ctx context.Context, claim *jobstore.Claim, b gatewayv1.Audit_builder) {
	if err := claim.Hold(ctx, func(ctx context.Context) error {
		result, err := h.Audit(ctx, h.AuditedLog, claim.Report)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			h.Logger.Error("the audit failed", "operator", b.Operator, "error", err)
			b.State, b.Failure = gatewayv1.AuditState_AUDIT_STATE_FAILED, serve.WithoutPaths(err.Error())
		default:
			h.Logger.Info("audited the log", "operator", b.Operator, "verdict", result.GetVerdict(), "facts", result.GetFacts())
			b.State, b.Result = gatewayv1.AuditState_AUDIT_STATE_DONE, result
		}
		return lifecycle.RecordAudit(ctx, h.Vault, b.Build())
	}); err != nil {
		h.Logger.Warn("the audit was interrupted: start it again", "error", err)
	}
}
