package vault

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// TurnFrom turns the keys of the vault where no gateway runs in this process: who was erased it reads from the log. The config's roster is
// ignored, and its epoch is the log's.
func TurnFrom(ctx context.Context, c Config, log eventlog.Log) (done Turned, err error) {
	err = keep(ctx, c, log, func(ctx context.Context, v *Vault, _ *logRoster) (err error) {
		done, err = v.Turn(ctx)
		return err
	})
	return done, err
}

// Snapshot is BackUp without a rotation. It passes save the number of the oldest key that the records may need.
func Snapshot(ctx context.Context, c Config, log eventlog.Log, save func(records []Record, key uint32) error) error {
	return keep(ctx, c, log, func(ctx context.Context, v *Vault, _ *logRoster) error {
		ring, err := (&turn{v: v}).begin(ctx)
		if err != nil {
			return err
		}
		return save(v.records(), ring.oldest().number)
	})
}

// keep opens the vault for a keeper, who has no gateway, runs f, and closes it.
func keep(ctx context.Context, c Config, log eventlog.Log, f func(context.Context, *Vault, *logRoster) error) error {
	end, err := eventlog.End(ctx, log)
	if err != nil {
		return err
	}
	r := newLogRoster()
	c.Roster, c.Epoch = r, end.Epoch
	v, err := Open(ctx, c)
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

// logRoster is a roster that is folded from the log's beginning, in memory.
type logRoster struct {
	view *view.Memory

	mu    sync.Mutex
	at    eventlog.Position
	lives map[fact.PinID]fact.SessionID // of retired pins, the session that lives on, zero = none
	moved chan struct{}                 // closed when it has folded more
}

func newLogRoster() *logRoster {
	return &logRoster{view: view.NewMemory(), lives: map[fact.PinID]fact.SessionID{}, moved: make(chan struct{})}
}

// follow folds the log until the context ends.
func (r *logRoster) follow(ctx context.Context, log eventlog.Log) error {
	for ctx.Err() == nil {
		err := r.read(ctx, log)
		if eventlog.Final(err) {
			return err
		}
		retry.Sleep(ctx, watchAgain)
	}
	return nil
}

func (r *logRoster) read(ctx context.Context, log eventlog.Log) error {
	reader, err := log.Read(ctx, r.at)
	if err != nil {
		return err
	}
	defer reader.Close()
	for {
		messages, err := reader.Next(ctx, eventlog.MaxBatch)
		if err != nil {
			return err
		}
		if err := r.view.Update(func(tx kv.Tx) error { return r.enter(tx, messages) }); err != nil {
			return err
		}
		r.mu.Lock()
		r.at = messages[len(messages)-1].Position(r.at.Epoch)
		close(r.moved)
		r.moved = make(chan struct{})
		r.mu.Unlock()
	}
}

// enter folds the facts of the roster. Of the others it is enough that they came by.
func (r *logRoster) enter(tx kv.Tx, messages []eventlog.Message) error {
	for _, m := range messages {
		if m.Family != fact.Roster {
			continue
		}
		e, err := m.Decode()
		if err != nil {
			return err
		}
		if retired, ok := e.Fact.(fact.PinRetired); roster.Apply(tx, e) && ok {
			r.mu.Lock()
			r.lives[retired.Pin] = retired.Session
			r.mu.Unlock()
		}
	}
	return nil
}

func (r *logRoster) Folded() fact.Seq {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.at.Seq
}

func (r *logRoster) Wait(ctx context.Context, seq fact.Seq) error {
	for {
		r.mu.Lock()
		there, moved := r.at.Seq >= seq, r.moved
		r.mu.Unlock()
		if there {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *logRoster) look(f func(kv.Reader)) {
	_ = r.view.View(func(v view.Reader) error { f(v); return nil }) // memory does not fail
}

func (r *logRoster) Erased(w fact.WearerID) (erased bool) {
	r.look(func(v kv.Reader) { erased = roster.Erased(v, w) })
	return erased
}

func (r *logRoster) Retired(id fact.PinID) (lives fact.SessionID, retired bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	lives, retired = r.lives[id]
	return lives, retired
}

func (r *logRoster) AllErased() (all []fact.WearerID) {
	r.look(func(v kv.Reader) { all = slices.Collect(roster.AllErased(v)) })
	return all
}

const (
	// KeyLife is the longest time between key rotations, and therefore the deadline for erasure.
	KeyLife = 24 * time.Hour
	// backupLead is how long before that deadline a backup takes over the rotation.
	backupLead = 30 * time.Minute
)

// RotationDue reports whether the oldest key in the folder is so close to KeyLife that a backup should rotate it now.
func RotationDue(folder string) bool {
	age, err := keyAge(folder)
	return err == nil && age >= KeyLife-backupLead
}

// RotationOverdue reports whether the oldest key in the folder has reached KeyLife.
func RotationOverdue(folder string) bool {
	age, err := keyAge(folder)
	return err == nil && age >= KeyLife
}

// turnPoll is how often KeepTurning looks whether it is time, or tries again.
const turnPoll = 2 * time.Second

// KeepTurning turns the keys each time that the oldest one is so old, until the context ends: backups that fail make new ones, and
// destroy none.
func (v *Vault) KeepTurning(ctx context.Context, every time.Duration) error {
	ticker := time.NewTicker(turnPoll)
	defer ticker.Stop()
	failures := 0
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		age, err := keyAge(v.Keys)
		if err == nil && (age < every || v.Ready() != nil) {
			continue
		}
		var done Turned
		if err == nil {
			done, err = v.Turn(ctx)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			if eventlog.Noteworthy(failures) {
				v.Logger.Warn("vault key rotation failed, retrying", "error", err)
			}
			failures++
		default:
			failures = 0
			v.Logger.Info("rotated the vault key", "key", done.Key, "cards", done.Cards, "notes", done.Notes)
		}
	}
}

// keyAge returns how long ago the oldest key was made.
func keyAge(folder string) (time.Duration, error) {
	made, err := keyMade(folder, slices.Min[[]uint32])
	return time.Since(made), err
}

// KeyMade returns when the newest key of the day in the folder was made.
func KeyMade(folder string) (time.Time, error) { return keyMade(folder, slices.Max[[]uint32]) }

func keyMade(folder string, which func(numbers []uint32) uint32) (time.Time, error) {
	numbers, err := keyNumbers(folder)
	if err == nil && len(numbers) == 0 {
		err = errors.New("vault: no daily key-encryption key")
	}
	if err != nil {
		return time.Time{}, err
	}
	info, err := os.Stat(keyPath(folder, which(numbers)))
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}
