package account

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/job"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
	"pinfold/services/gateway/internal/core/auth"
)

const (
	// actsKept is for how long older sessions are told what was asked for or done.
	actsKept = 7 * 24 * time.Hour
	// actsEvery is how often it is seen whether something is due.
	actsEvery = 10 * time.Second
)

// RunActions calls PerformDue periodically until the context ends.
func (h *Handler) RunActions(ctx context.Context) error {
	ticker := time.NewTicker(actsEvery)
	defer ticker.Stop()
	failures := 0
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		if h.Vault.Ready() != nil {
			continue
		}
		job.Begin(ctx)
		err := h.PerformDue(ctx)
		if job.Report(ctx, err); err == nil {
			failures = 0
			continue
		}
		if eventlog.Noteworthy(failures) {
			h.Logger.Warn("a pending account action failed, retrying", "error", err)
		}
		failures++
	}
}

// PerformDue performs the pending actions whose waiting time is over, and deletes old records of actions.
func (h *Handler) PerformDue(ctx context.Context) error {
	v, now := h.Vault, h.Now()
	var failed []error
	clock := h.Timekeeper.Check()
	// Restart the wait of actions that a wrong clock has dated far ahead. A clock that has fallen back would cut every wait short.
	if !clock.Jumped || now > clock.Reached {
		failed = append(failed, actstore.Reschedule(ctx, v, now.Add(2*auth.GracePeriod), now.Add(auth.GracePeriod)))
	}
	for _, one := range actstore.Past(v, clock.Reached.Add(-actsKept)) {
		if one.State != actstore.ActWaiting || appRepeats(one) { // the others are performed below, however late
			failed = append(failed, actstore.Finish(ctx, v, one.ID))
		}
	}
	for _, one := range actstore.Due(v, now) {
		if appRepeats(one) {
			continue
		}
		if err := h.do(ctx, one.ID, now); err != nil && !errors.Is(err, vault.ErrEnded) && !errors.Is(err, actstore.ErrRefused) {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// appRepeats reports whether the app requests the action again once it is due. The gateway performs the other actions.
func appRepeats(a actstore.Act) bool {
	return a.Kind == actstore.ActPair || a.Kind == actstore.ActExport || a.Kind == actstore.ActCreateCode
}

// do does an act that was waited for. Two gateways may do the same, which changes nothing.
func (h *Handler) do(ctx context.Context, id actstore.ActID, now fact.UnixMilli) error {
	v := h.Vault
	act, err := actstore.Start(ctx, v, id, now)
	if err != nil {
		return err
	}
	by, _ := sessionstore.Get(v, act.Session)
	switch act.Kind {
	case actstore.ActErase:
		_, err = h.Withdrawals.Erase(ctx, act.Wearer, fact.Order{Session: act.Session})
	case actstore.ActReportLost:
		_, _, err = h.RetireLost(ctx, act.Wearer, act.Session, by.Pin, fact.PinID(act.Target), len(act.Target) > len(fact.PinID{}))
	case actstore.ActEndSession:
		var own bool
		if own, err = h.Auth.Owns(ctx, act.Wearer, fact.SessionID(act.Target)); own && err == nil {
			err = sessionstore.End(ctx, v, fact.SessionID(act.Target), now)
		}
	}
	if status.Code(err) == codes.FailedPrecondition { // it was refused, and would be for ever
		h.Logger.Warn("a pending account action was rejected and will not be retried", "error", err)
		err = nil
	}
	if err != nil {
		return err
	}
	return actstore.Finish(ctx, v, id)
}
