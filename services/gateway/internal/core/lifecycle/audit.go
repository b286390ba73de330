package lifecycle

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/jobstore"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Audit returns the latest audit. One that is recorded as running was interrupted, unless a gateway still claims the job.
func Audit(v *vault.Vault) (*gatewayv1.Audit, error) {
	checked, total, running := jobstore.Audit.Progress(v) // before the record, which has the result when the job ends
	s, err := settingstore.Get(v, auditSetting)
	if err != nil {
		return nil, err
	}
	a := &gatewayv1.Audit{}
	if err := proto.Unmarshal(s.Value, a); err != nil {
		return nil, fmt.Errorf("decode the latest audit: %w", err)
	}
	switch {
	case a.GetState() != gatewayv1.AuditState_AUDIT_STATE_RUNNING:
	case running:
		a.SetChecked(checked)
		a.SetTotal(total)
	default:
		a.SetState(gatewayv1.AuditState_AUDIT_STATE_INTERRUPTED)
	}
	return a, nil
}

// RecordAudit replaces the latest audit. The caller has claimed [jobstore.Audit].
func RecordAudit(ctx context.Context, v *vault.Vault, a *gatewayv1.Audit) error {
	value, err := proto.Marshal(a)
	if err != nil {
		return err
	}
	return replace(ctx, v, settingstore.Setting{Name: auditSetting, Value: value, By: a.GetOperator(), At: fact.UnixMilli(a.GetStartedMs())})
}
