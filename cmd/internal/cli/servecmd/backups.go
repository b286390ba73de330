package servecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/cmd/internal/cli/backupcmd"
	"pinfold/internal/input/typed"
	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/keydir"
	"pinfold/internal/vault/kinds"
	"pinfold/internal/vault/notestore"
	gateway "pinfold/services/gateway/server"
)

// BackupFlags configure the backups and the key copy of "pinfold up".
type BackupFlags struct {
	Backup      string         `help:"Back up the log and the vault to this directory, which should be on another disk. A backup runs at startup and then at the interval set by --backup-every." type:"path" placeholder:"DIR"`
	BackupEvery BackupInterval `help:"Time between backups." default:"1h"`
	backupcmd.KeyCopyFlag
}

// BackupInterval is the time between two backups.
type BackupInterval time.Duration

// UnmarshalText reads a duration, which may be in days.
func (d *BackupInterval) UnmarshalText(text []byte) error {
	value, err := typed.Duration(string(text))
	if err != nil || value < time.Minute || value > 24*time.Hour {
		return fmt.Errorf("%.80q: want a duration of 1m to 24h", text)
	}
	*d = BackupInterval(value)
	return nil
}

// String implements fmt.Stringer.
func (d BackupInterval) String() string { return time.Duration(d).String() }

const (
	// backupAgain is the delay before a failed backup or rotation is retried.
	backupAgain = time.Minute
	// backupPoll is how often the backup directory, the key copy and the vault key are checked for changes.
	backupPoll = 2 * time.Second
	// firstBackupGrace is how long an overdue rotation waits for the backup at startup, which normally does the rotation itself.
	firstBackupGrace = 10 * time.Minute
	// backupStopWait is how long a stop or restart waits for a cancelled backup, which a hanging mount can block.
	backupStopWait = 5 * time.Second
)

// backups runs the backups of "pinfold up", and maintains its key copy. It outlives a restart of the services.
type backups struct {
	BackupFlags
	store  StoreFlags
	keys   string // the key directory
	logger *slog.Logger

	schedule   chan backupAttempt // holds the last attempt while no backup loop runs, so that there is never a second loop
	newKeyCopy string             // --key-copy, until it has been adopted
	graceEnd   time.Time          // of firstBackupGrace; set by the first run
	attempted  atomic.Bool        // the backup at startup has ended
}

func (f BackupFlags) backups(store StoreFlags, logger *slog.Logger) *backups {
	b := &backups{
		BackupFlags: f, store: store, keys: filepath.Join(store.Data, "keys"), logger: logger.With("component", "backup"),
		schedule: make(chan backupAttempt, 1), newKeyCopy: f.KeyCopy,
	}
	b.schedule <- backupAttempt{}
	return b
}

// rotates reports whether the daily rotation must be coordinated with a backup or a key copy. Otherwise the gateway does it.
func (b *backups) rotates() bool { return b.Backup != "" || b.KeyCopy != "" }

// configure sets up the gateway's key rotation.
func (b *backups) configure(config *gateway.Config) {
	if !b.rotates() {
		config.Sessions.TurnKeys = keydir.KeyLife
	}
}

// check refuses a key copy inside the data or backup directory, and a copied data directory that shares files with its original.
func (b *backups) check() error {
	return errors.Join(destination.CheckLinks(b.store.Data), backupcmd.CheckKeyCopy(b.KeyCopy, b.keys, b.store.Data, b.Backup))
}

// run works until the context ends. A failed backup does not stop the process.
func (b *backups) run(ctx context.Context, from *natsd.Embedded) error {
	nc, err := from.Connect()
	if err != nil {
		return err
	}
	defer nc.Close()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	if dir, err := destination.KeyCopy(b.keys); err == nil && dir.Path == "" && b.KeyCopy == "" {
		// An earlier --key-copy that never worked may have left a failure behind.
		if err := destination.ForgetKeyCopy(b.keys); err != nil {
			b.logger.Warn("could not clear the status of the key copy", "error", err)
		}
	}
	copyErr := keydir.UseCopy(ctx, b.keys, b.newKeyCopy, b.logger) // before the first rotation
	b.logKeyCopy()
	tasks.Go(func() { b.maintainKeyCopy(ctx, copyErr) })
	if b.graceEnd.IsZero() {
		b.graceEnd = time.Now().Add(firstBackupGrace)
	}
	graceCtx, endGrace := context.WithDeadline(ctx, b.graceEnd)
	defer endGrace()
	if b.attempted.Load() {
		endGrace()
	}
	if b.rotates() {
		tasks.Go(func() {
			<-graceCtx.Done()
			b.enforceKeyLife(ctx, nc)
		})
	}
	if b.Backup == "" {
		return nil // the deferred calls end the grace period and wait for the tasks
	}
	stopped := make(chan struct{})
	go func() { defer close(stopped); b.loop(ctx, nc, endGrace) }()
	<-ctx.Done()
	select {
	case <-stopped:
	case <-time.After(backupStopWait):
		b.logger.Warn("the backup does not respond, and no other can start until it does: check its disk", "dir", b.Backup)
	}
	return nil
}

// loop makes the backups until the context ends. It first waits for the loop of the previous run, and continues its schedule.
func (b *backups) loop(ctx context.Context, nc *nats.Conn, endGrace func()) {
	var last backupAttempt
	select {
	case last = <-b.schedule:
		defer func() { b.schedule <- last }()
	case <-ctx.Done():
		return
	}
	for {
		if start, rotate := b.due(ctx, last); start {
			last = b.attempt(ctx, nc, last, rotate)
			if ctx.Err() == nil {
				b.attempted.Store(true)
			}
			endGrace()
		}
		if !retry.Sleep(ctx, backupPoll) {
			return
		}
	}
}

// backupAttempt is the outcome of the last attempt, and what is left of the schedule after it.
type backupAttempt struct {
	err  error
	next time.Time // of the next scheduled attempt
	key  uint32    // that the last complete backup needs
}

// due reports whether a backup should start now, and whether it should rotate the key.
func (b *backups) due(ctx context.Context, last backupAttempt) (start, rotate bool) {
	_, unavailable := errors.AsType[*destination.UnavailableError](last.err)
	_, notOwner := errors.AsType[*destination.NotOwnerError](last.err)
	if unavailable || notOwner || errors.Is(last.err, destination.ErrHung) || !time.Now().Before(last.next) {
		return true, true
	}
	if last.err != nil {
		return false, false
	}
	if keydir.RotationDue(b.keys) || destination.CheckBackup(ctx, b.keys, b.Backup) != nil {
		return true, true
	}
	// Another process has rotated the key, so the backup's cards are undecryptable. Rotating again would do the same to its backup.
	return !keydir.Has(b.keys, last.key), false
}

func (b *backups) attempt(ctx context.Context, nc *nats.Conn, last backupAttempt, rotate bool) backupAttempt {
	began := time.Now()
	keyHasCopy := destination.KeyCopyJob.Status(b.keys).Error == "" && keydir.SyncCopy(ctx, b.keys) == nil
	done, err := backupcmd.Job{
		Data: b.store.Data, Games: b.store.Games, Keys: b.keys, Lists: []string{filepath.Join(b.store.Data, "withdrawals")}, Out: b.Backup, Logger: b.logger,
		KeepKey: !rotate || !keyHasCopy && !keydir.RotationDue(b.keys),
	}.Run(ctx, nc, nc)
	switch {
	case ctx.Err() != nil:
		return last
	case err != nil:
		if last.err != nil && last.err.Error() == err.Error() && began.Before(last.next) {
			return last // still unavailable: log that only once a minute
		}
		b.logger.Error("the backup failed, retrying", "error", err)
		return backupAttempt{err: err, next: time.Now().Add(backupAgain)}
	}
	b.logger.Info("backed up", "folder", done.Folder, "seq", uint64(done.Manifest.Last), "added", done.Facts, "cards", done.Cards, "took", time.Since(began).Round(time.Millisecond))
	if rotate {
		last.next = time.Now().Add(time.Duration(b.BackupEvery))
	}
	return backupAttempt{next: last.next, key: done.Manifest.Key}
}

// enforceKeyLife rotates the key at the erasure deadline if no backup has done so. It runs separately from the backups, which a hanging
// mount can block.
func (b *backups) enforceKeyLife(ctx context.Context, nc *nats.Conn) {
	for delay := time.Duration(0); retry.Sleep(ctx, delay); {
		delay = backupPoll
		if !keydir.RotationOverdue(b.keys) {
			continue
		}
		log, err := eventlog.Open(ctx, nc, b.store.Games)
		var done vault.Rotated
		if err == nil {
			done, err = vault.RotateFrom(ctx, vault.Config{NATS: nc, Games: b.store.Games, Keys: b.keys, Logger: b.logger}, kinds.All, log)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			b.logger.Warn("the vault key rotation failed, retrying", "error", err)
			delay = backupAgain
		case b.Backup != "":
			b.logger.Warn("rotated the vault key without a backup, to meet the erasure deadline: no cards can be restored until a backup succeeds", "key", done.Key)
		default:
			n := done.Reencrypted
			b.logger.Info("rotated the vault key", "key", done.Key, "cards", n[cardstore.Prefix], "notes", n[notestore.Prefix])
		}
	}
}

// logKeyCopy logs at startup where the key copy is, or that there is none.
func (b *backups) logKeyCopy() {
	const none = "the vault key has no second copy: if this server is lost, backups restore no cards, notes or invitations; see --key-copy"
	switch dir, _ := destination.KeyCopy(b.keys); { // maintainKeyCopy logs errors
	case dir.Path != "":
		b.logger.Info("the vault key has a second location", "dir", dir.Path)
	case b.Backup != "":
		b.logger.Warn(none)
	case b.BackupEvery != 0: // it is zero in the demo, which has no such flags
		b.logger.Info(none)
	}
}

// maintainKeyCopy notices a missing key copy, and brings it up to date when it returns. It starts with the result of the first attempt.
func (b *backups) maintainKeyCopy(ctx context.Context, err error) {
	logged := ""
	for {
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			if logged != "" {
				b.logger.Info("the key copy is up to date again")
			}
			b.newKeyCopy, logged = "", "" // from now on follow the record, which "pinfold vault key-copy" can change
		case err.Error() != logged:
			logged = err.Error()
			b.logger.Error("the key copy is out of date, retrying", "error", err)
		}
		if retry.Sleep(ctx, backupPoll) {
			err = keydir.UseCopy(ctx, b.keys, b.newKeyCopy, b.logger)
		}
	}
}
