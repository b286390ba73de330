package main

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"pinfold/internal/eventlog"
	"pinfold/internal/serve"
	"pinfold/internal/sleep"
	"pinfold/internal/vault"
	gateway "pinfold/services/gateway/server"
)

// backupFlags let a process that has the log to itself back it up: nobody else can read it meanwhile.
type backupFlags struct {
	Backup      string      `help:"Folder on another disk, into which the log and the vault are backed up: at the start, and then each --backup-every. pinfold restore makes a new log of it." type:"path" placeholder:"DIR"`
	BackupEvery backupPause `help:"How long after a backup the next one is made." default:"1h"`
}

// backupPause is the time between two backups.
type backupPause time.Duration

// UnmarshalText reads a duration as Go writes them.
func (d *backupPause) UnmarshalText(text []byte) error {
	value, err := time.ParseDuration(string(text))
	if err != nil || value < time.Minute || value > 24*time.Hour {
		return fmt.Errorf("%.80q: want a duration of 1m to 24h", text)
	}
	*d = backupPause(value)
	return nil
}

// String implements fmt.Stringer.
func (d backupPause) String() string { return time.Duration(d).String() }

// backupAgain is how long after a backup that failed the next one is tried.
const backupAgain = time.Minute

// backups are those that a process makes of itself.
type backups struct {
	backupFlags
	store  storeFlags
	logger *slog.Logger

	mu     sync.Mutex
	failed error // the last one; nil = it did not
}

func (f backupFlags) backups(store storeFlags, logger *slog.Logger) *backups {
	return &backups{backupFlags: f, store: store, logger: logger.With("component", "backup")}
}

// keyLife is the time between vault key rotations. In a cluster, `pinfold vault turn` runs as often.
const keyLife = 24 * time.Hour

// configure sets up the gateway's key rotation.
func (b *backups) configure(config *gateway.Config) { config.Sessions.TurnKeys = keyLife }

// report adds the state of the backups to the admin listener.
func (b *backups) report(admin *serve.Admin) error {
	admin.AddReasons(b.reasons)
	return nil
}

// run makes backups until the context ends. One that fails ends nothing: people go on tapping.
func (b *backups) run(ctx context.Context, from *eventlog.Embedded) error {
	if b.Backup == "" {
		return nil
	}
	nc, err := from.Connect()
	if err != nil {
		return err
	}
	defer nc.Close()
	keys, lists := filepath.Join(b.store.Data, "keys"), []string{filepath.Join(b.store.Data, "withdrawals")}
	for {
		began := time.Now()
		done, err := takeBackup(ctx, nc, vault.Config{NATS: nc, Keys: keys, Logger: b.logger}, b.store.Games, lists, b.Backup)
		if ctx.Err() != nil {
			return nil
		}
		pause := time.Duration(b.BackupEvery)
		if b.tell(err); err != nil {
			pause = min(pause, backupAgain)
			b.logger.Error("there is no new backup, trying again", "error", err)
		} else {
			b.logger.Info("backed up", "folder", done.Folder, "seq", uint64(done.Manifest.Last), "added", done.Facts, "cards", done.Cards, "took", time.Since(began).Round(time.Millisecond))
		}
		if !sleep.For(ctx, pause) {
			return nil
		}
	}
}

func (b *backups) tell(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failed = err
}

// reasons says that the last backup failed.
func (b *backups) reasons() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed == nil {
		return nil
	}
	return []string{"the last backup failed: " + b.failed.Error()}
}
