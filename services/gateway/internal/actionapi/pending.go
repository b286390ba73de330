package actionapi

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
)

const (
	// actsKept is for how long older sessions are told what was asked for or done.
	actsKept = 7 * 24 * time.Hour
	// actsEvery is how often it is seen whether something is due.
	actsEvery = 10 * time.Second
)

// Run calls PerformDue periodically until the context ends.
func (h *Handler) Run(ctx context.Context) error {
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
		err := h.PerformDue(ctx)
		if err == nil {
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
	for _, one := range v.Past(now.Add(-actsKept)) {
		failed = append(failed, v.Finish(ctx, one.ID))
	}
	for _, one := range v.Due(now) {
		if one.Kind == vault.ActPair || one.Kind == vault.ActExport || one.Kind == vault.ActCreateCode { // their app asks again
			continue
		}
		if err := h.do(ctx, one.ID, now); err != nil && !errors.Is(err, vault.ErrEnded) && !errors.Is(err, vault.ErrRefused) {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// do does an act that was waited for. Two gateways may do the same, which changes nothing.
func (h *Handler) do(ctx context.Context, id vault.ActID, now fact.UnixMilli) error {
	v := h.Vault
	act, err := v.Start(ctx, id, now)
	if err != nil {
		return err
	}
	by, _ := v.Session(act.Session)
	switch act.Kind {
	case vault.ActErase:
		_, err = h.Withdrawals.Erase(ctx, act.Wearer, fact.Order{Session: act.Session})
	case vault.ActReportLost:
		_, _, err = h.RetireLost(ctx, act.Wearer, act.Session, by.Pin, fact.PinID(act.Target), len(act.Target) > len(fact.PinID{}))
	case vault.ActEndSession:
		var own bool
		if own, err = h.Auth.Owns(ctx, act.Wearer, fact.SessionID(act.Target)); own && err == nil {
			err = v.EndSession(ctx, fact.SessionID(act.Target), now)
		}
	}
	if status.Code(err) == codes.FailedPrecondition { // it was refused, and would be for ever
		h.Logger.Warn("a pending account action was rejected and will not be retried", "error", err)
		err = nil
	}
	if err != nil {
		return err
	}
	return v.Finish(ctx, id)
}
