// Package lifecycle determines the event's stage, and records the steps at its end that leave no fact in the log: the report, the audit and
// the finish.
package lifecycle

import (
	"context"
	"errors"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/jobstore"
	"pinfold/internal/vault/keydir"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// keepFor is how long attendees should have to save their contacts after the event has closed.
const keepFor = 30 * 24 * time.Hour

// The names of the records in the setting store, which outlive the finish.
const (
	reportSetting = "last-report"
	auditSetting  = "last-audit"
	finishSetting = "finish"
	// sessionsSetting holds the ids of the sessions that were valid when a finish began, concatenated.
	sessionsSetting = "finish-sessions"
)

// Get returns the event's stage and dates.
func Get(runner *fold.Runner, v *vault.Vault, now fact.UnixMilli) (*gatewayv1.Lifecycle, error) {
	var rules fact.Rules
	var mayFinish bool
	if err := runner.Query(func(_ fact.Seq, r view.Reader) error {
		rules, _ = gateway.RulesInForce(r)
		mayFinish = gateway.MayFinish(r, now) == nil
		return nil
	}); err != nil {
		return nil, err
	}
	steps, _, finishing := jobstore.Finish.Progress(v) // before the record, which is complete when the job ends
	finish, err := settingstore.Get(v, finishSetting)
	if err != nil {
		return nil, err
	}
	report, err := settingstore.Get(v, reportSetting)
	if err != nil {
		return nil, err
	}
	b := gatewayv1.Lifecycle_builder{
		Stage: stageOf(rules, finish, finishing, now), MayFinish: mayFinish, ReportMs: int64(report.At),
		OpensMs: int64(rules.Opens), ClosesMs: int64(rules.Closes), UploadGraceMs: rules.UploadGrace.Milliseconds(),
	}
	b.KeyCopySurvives = b.Stage != gatewayv1.Stage_STAGE_FINISHING && keydir.PurgePending(v.Keys)
	if rules.Closes != 0 {
		b.FinishAdvisedMs = int64(rules.Closes.Add(max(keepFor, rules.UploadGrace)))
	}
	if b.Stage > gatewayv1.Stage_STAGE_CLOSED {
		b.FinishedMs, b.FinishedBy, b.FinishSteps = int64(finish.At), finish.By, uint32(steps)
	}
	return b.Build(), nil
}

func stageOf(rules fact.Rules, finish settingstore.Setting, finishing bool, now fact.UnixMilli) gatewayv1.Stage {
	begun := hasBegun(finish, rules.Closes)
	switch {
	case begun && string(finish.Value) == finishComplete:
		return gatewayv1.Stage_STAGE_FINISHED
	case begun && finishing:
		return gatewayv1.Stage_STAGE_FINISHING
	case begun:
		return gatewayv1.Stage_STAGE_FINISH_INTERRUPTED
	case now < rules.Opens:
		return gatewayv1.Stage_STAGE_NOT_OPEN
	case rules.Closes == 0 || now < rules.Closes:
		return gatewayv1.Stage_STAGE_OPEN
	case now <= rules.Closes.Add(rules.UploadGrace):
		return gatewayv1.Stage_STAGE_UPLOADING
	}
	return gatewayv1.Stage_STAGE_CLOSED
}

// hasBegun reports whether a finish has begun, and no later closing time has reopened the event.
func hasBegun(finish settingstore.Setting, closes fact.UnixMilli) bool {
	return finish.Saved && closes != 0 && closes <= finish.At
}

// RecordReport records that a report was built.
func RecordReport(ctx context.Context, v *vault.Vault, by string, at fact.UnixMilli) error {
	return replace(ctx, v, settingstore.Setting{Name: reportSetting, Value: []byte(at.String()), By: by, At: at})
}

// replace saves a setting in place of any version.
func replace(ctx context.Context, v *vault.Vault, s settingstore.Setting) error {
	for s.Saved = true; ; {
		stored, err := settingstore.Put(ctx, v, s)
		if !errors.Is(err, settingstore.ErrStale) {
			return err
		}
		s.Version = stored.Version
	}
}
