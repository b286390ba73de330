package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
	"pinfold/internal/vault/jobstore"
	"pinfold/internal/vault/keydir"
	"pinfold/internal/vault/settingstore"
)

// finishComplete is the value of the finish's record once the key is destroyed.
const finishComplete = "complete"

// finishPoll is how often a finish checks whether another one has ended.
const finishPoll = 250 * time.Millisecond

// Finish clears the vault and destroys its key, after any other finish has ended. It records its start and its end, so that an
// interruption is visible. It returns the number of removed records, and may fail with [vault.ErrRetry].
func Finish(ctx context.Context, v *vault.Vault, by string, now fact.UnixMilli) (removed vault.Counts, err error) {
	claim, err := jobstore.Finish.Claim(ctx, v)
	for errors.Is(err, jobstore.ErrBusy) {
		if !retry.Sleep(ctx, finishPoll) {
			return nil, fmt.Errorf("%w: finish: %w", vault.ErrRetry, err)
		}
		claim, err = jobstore.Finish.Claim(ctx, v)
	}
	if err != nil {
		return nil, err
	}
	removed = vault.Counts{}
	return removed, claim.Hold(ctx, func(ctx context.Context) error {
		record := func(value string) error {
			return replace(ctx, v, settingstore.Setting{Name: finishSetting, Value: []byte(value), By: by, At: now})
		}
		// After a rotation, every gateway has seen the finish. A second round removes what one of them stored just before that.
		for again := true; again; again = v.HoldsPersonalData() {
			if err := recordSessions(ctx, v, by, now); err != nil {
				return err
			}
			if err := record("begun at " + now.String()); err != nil {
				return err
			}
			counts, err := v.Clear(ctx, now)
			if err != nil {
				return err
			}
			for kind, n := range counts {
				removed[kind] += n
			}
			claim.Report(1, 2)
			if _, err := v.Rotate(ctx); err != nil {
				return err
			}
			if err := v.Sync(ctx); err != nil {
				return err
			}
		}
		if err := keydir.PurgeCopy(ctx, v.Keys); err != nil {
			return err
		}
		return record(finishComplete)
	})
}

// FinishBegun reports whether a finish has ever begun to destroy the event's data.
func FinishBegun(v *vault.Vault) (bool, error) {
	s, err := settingstore.Get(v, finishSetting)
	return s.Saved, err
}
