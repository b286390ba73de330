package vault

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/platform/job"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/keydir"
)

// RotateFrom opens the vault and rotates its daily key with [Vault.Rotate]. It is for a process that is not a gateway, such as the CLI. It
// ignores c.Roster and c.Epoch, and reads both from the log.
func RotateFrom(ctx context.Context, c Config, kinds []*Kind, log eventlog.Log) (done Rotated, err error) {
	err = keep(ctx, c, kinds, log, func(ctx context.Context, v *Vault, _ *logRoster) (err error) {
		done, err = v.Rotate(ctx)
		return err
	})
	return done, err
}

// keep opens the vault for a keeper, who has no gateway, runs f, and closes it.
func keep(ctx context.Context, c Config, kinds []*Kind, log eventlog.Log, f func(context.Context, *Vault, *logRoster) error) error {
	end, err := eventlog.End(ctx, log)
	if err != nil {
		return err
	}
	r := newLogRoster()
	c.Roster, c.Epoch = r, end.Epoch
	v, err := Open(ctx, c, kinds)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return v.Watch(ctx) })
	group.Go(func() error { return r.follow(ctx, log) })
	group.Go(func() error { defer stop(); return f(ctx, v, r) })
	return group.Wait()
}

// turnPoll is how often KeepRotating checks the age of the keys.
const turnPoll = 2 * time.Second

// KeepRotating rotates the daily key at the given interval until the context ends. It logs and retries failures, and always returns nil.
//
// A rotation starts once the oldest key in the key directory is as old as the interval and [Vault.Ready] succeeds. The age of the newest
// key would be misleading: a backup may also rotate the key, and a failed backup can leave both the new key and the old one.
func (v *Vault) KeepRotating(ctx context.Context, every time.Duration) error {
	ticker := time.NewTicker(turnPoll)
	defer ticker.Stop()
	failures := 0
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		job.Begin(ctx)
		age, err := keydir.Age(v.Keys)
		if err == nil && (age < every || v.Ready() != nil) {
			job.Report(ctx, nil)
			continue
		}
		var done Rotated
		if err == nil {
			done, err = v.Rotate(ctx)
		}
		switch job.Report(ctx, err); {
		case ctx.Err() != nil:
		case err != nil:
			if eventlog.Noteworthy(failures) {
				v.Logger.Warn("vault key rotation failed, retrying", "error", err)
			}
			failures++
		default:
			failures = 0
			v.logRotated(done)
		}
	}
}

func (v *Vault) logRotated(done Rotated) {
	attributes := []any{"key", done.Key}
	for _, k := range v.kinds.ordered {
		if k.Bind != nil && k.Owner != nil {
			attributes = append(attributes, k.Name, done.Reencrypted[k.Prefix])
		}
	}
	v.Logger.Info("rotated the vault key", attributes...)
}
