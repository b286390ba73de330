// Package backupcmd implements "pinfold backup", "pinfold restore", "pinfold moved" and "pinfold vault key-copy".
package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/audit/backup"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/destination"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/keydir"
)

// keepFlags say where a log and its vault are, for who keeps copies of them.
type keepFlags struct {
	cmdutil.LogFlags
	cmdutil.VaultFlag
	Secrets     string   `help:"With --nats, the secrets directory that the gateways share. The vault keys are read from this directory." type:"existingdir" placeholder:"DIR"`
	Withdrawals []string `help:"File in which a gateway lists erasures and revocations, so that a restore cannot undo them. Repeat this flag for each gateway whose file is available. Without --nats, the file 'withdrawals' in --data is included automatically." env:"-" sep:"none" type:"existingfile" placeholder:"FILE"`
}

// Validate implements kong.Validatable.
func (f keepFlags) Validate() error {
	if f.NATS != "" && f.Secrets == "" {
		return errors.New("--nats requires --secrets, the directory that contains the vault keys")
	}
	return f.LogFlags.Validate()
}

// keys returns the folder of the vault's keys.
func (f keepFlags) keys() string {
	if f.NATS == "" {
		return filepath.Join(f.Data, "keys")
	}
	return f.Secrets
}

// ownData returns the data directory, or "" for a cluster.
func (f keepFlags) ownData() string {
	if f.NATS != "" {
		return ""
	}
	return f.Data
}

// checkLinks refuses a copied data directory that shares files with its original.
func (f keepFlags) checkLinks() error {
	if f.NATS != "" {
		return nil
	}
	return destination.CheckLinks(f.Data)
}

// lists returns the lists of withdrawals.
func (f keepFlags) lists() []string {
	own := filepath.Join(f.Data, "withdrawals")
	if _, err := os.Stat(own); f.NATS != "" || err != nil {
		return f.Withdrawals
	}
	return append([]string{own}, f.Withdrawals...)
}

// withVault runs with a connection to the vault's account, which is that of the log where it has no login of its own.
func (f keepFlags) withVault(s *cmdutil.Env, nc *nats.Conn, run func(context.Context, *nats.Conn) error) error {
	return f.WithVault(s.Ctx, cmdutil.NATSFlags{NATS: f.NATS, LoginFlags: f.LoginFlags}, s.Logger, func(ctx context.Context, own *nats.Conn) error {
		if own == nil {
			own = nc
		}
		return run(ctx, own)
	})
}

func clock() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }

// BackupCommand is "pinfold backup".
type BackupCommand struct {
	keepFlags
	KeyCopyFlag
	auditcmd.ScratchFlags
	Out    string `help:"Backup directory. If it already contains a backup, the command checks, repairs and updates that backup." required:"" type:"path" placeholder:"DIR"`
	Adopt  bool   `help:"Accept a new backup disk at --out. Without this flag, a backup fails if the disk has changed. Use this flag once after replacing the disk." env:"-" xor:"mode"`
	Verify bool   `help:"Check the backup in --out instead of making a new backup. Changes nothing. See docs/operations/backup.md." env:"-" xor:"mode"`
}

func (c *BackupCommand) Run(s *cmdutil.Env) error {
	if c.Verify {
		return c.verify(s)
	}
	job := Job{Data: c.ownData(), Games: c.Games, Keys: c.keys(), Lists: c.lists(), Out: c.Out, adopt: c.Adopt, Logger: s.Logger}
	if err := errors.Join(c.checkLinks(), CheckKeyCopy(c.KeyCopy, c.keys(), c.ownData(), c.Out)); err != nil {
		return err
	}
	// Scripts move or delete a backup and then reuse its path. The key is kept, so that a moved backup still restores its cards.
	gone, _ := errors.AsType[*destination.UnavailableError](destination.CheckBackup(s.Ctx, job.Keys, c.Out))
	replaced := gone != nil && gone.SameDisk && !c.Adopt
	if replaced {
		s.Logger.Warn("the backup directory was moved or deleted, but its disk is present: backing up to the same path", "dir", c.Out)
		job.adopt = true
	}
	nc, closeLog, err := c.Connect(s)
	if err != nil {
		return err
	}
	defer closeLog()
	if err := keydir.CheckAccess(job.Keys); err != nil {
		return err
	}
	return c.withVault(s, nc, func(ctx context.Context, own *nats.Conn) error {
		copyErr := keydir.UseCopy(ctx, job.Keys, c.KeyCopy, s.Logger)
		job.KeepKey = (copyErr != nil || replaced) && !keydir.RotationDue(job.Keys)
		done, err := job.Run(ctx, nc, own)
		if err != nil {
			return cmdutil.Interrupted(err)
		}
		if copyErr == nil {
			copyErr = keydir.SyncCopy(ctx, job.Keys)
		}
		if copyErr != nil {
			copyErr = fmt.Errorf("the backup is complete, but its key may have no copy: %w", copyErr)
		}
		return errors.Join(printBackup(s, done), copyErr)
	})
}

// Job is one backup, made by "pinfold backup" or "pinfold up".
type Job struct {
	Data    string // the data directory, whose settings are backed up too; "" for a cluster
	Games   string
	Keys    string   // the key directory
	Lists   []string // the withdrawals lists
	Out     string
	adopt   bool
	KeepKey bool // do not rotate the vault key
	Logger  *slog.Logger
}

// Run makes the backup and records the outcome, which gateways report.
func (j Job) Run(ctx context.Context, logConn, vaultConn *nats.Conn) (backup.Taken, error) {
	stopWatching := destination.WatchBackup(j.Keys, j.Out)
	done, err := j.take(ctx, logConn, vaultConn)
	if err == nil {
		if err := eventdir.BackUpSetup(j.Data, j.Out); err != nil {
			j.Logger.Warn("the backup is complete, but it lacks some of the current settings, rules and branding", "error", err)
		}
	}
	stopWatching()
	if err != nil && ctx.Err() != nil {
		return done, err
	}
	if err := destination.BackupJob.Report(j.Keys, err); err != nil {
		j.Logger.Warn("could not record the outcome of the backup for monitoring", "error", err)
	}
	return done, err
}

func (j Job) take(ctx context.Context, logConn, vaultConn *nats.Conn) (backup.Taken, error) {
	log, err := eventlog.Open(ctx, logConn, j.Games)
	if err != nil {
		return backup.Taken{}, err
	}
	isNew, err := destination.UseBackup(ctx, j.Keys, j.Out, j.adopt)
	if _, unavailable := errors.AsType[*destination.UnavailableError](err); unavailable {
		return backup.Taken{}, fmt.Errorf(`backup directory %w: mount its disk, or run "pinfold backup" once with --adopt to accept a new one`, err)
	}
	if err != nil {
		return backup.Taken{}, fmt.Errorf("backup: %w", err)
	}
	if isNew && destination.SameFileSystem(j.Out, j.Keys) {
		j.Logger.Warn("the new backup directory is on the same file system as the data: check that the right disk is mounted", "dir", j.Out)
	}
	done, err := backup.Take(ctx, backup.Source{
		Games: j.Games, Log: log, Keys: notary.NewBucket(logConn, j.Games, 0), Vault: vault.Config{NATS: vaultConn, Keys: j.Keys, Logger: j.Logger},
		Withdrawals: j.Lists, CreatedBy: cmdutil.Version(), Now: clock, KeepKey: j.KeepKey,
	}, j.Out)
	if err == nil { // stamp the directory again, so that it is also ahead of a snapshot that was taken during the backup
		_, err = destination.UseBackup(context.WithoutCancel(ctx), j.Keys, j.Out, false)
	}
	return done, err
}

func printBackup(s *cmdutil.Env, b backup.Taken) error {
	m := b.Manifest
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{
			"folder": b.Folder, "games": m.Games, "epoch": m.Epoch, "last_seq": m.Last, "added": b.Facts, "cards": b.Cards, "sessions": b.Sessions, "key": m.Key,
			"notes": b.Notes, "invitations": b.Invitations, "designs": b.Designs, "badges": b.Badges, "repaired": append([]string{}, b.Repaired...),
		})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "folder\t%s\n", b.Folder)
	fmt.Fprintf(w, "games\t%s, epoch %d\n", m.Games, m.Epoch)
	fmt.Fprintf(w, "facts\t%d, of which %d are new\n", m.Last, b.Facts)
	fmt.Fprintf(w, "vault\t%d cards, encrypted with key %d, and %d sessions\n", b.Cards, m.Key, b.Sessions)
	if b.Notes > 0 {
		fmt.Fprintf(w, "notes\t%d, encrypted with the same key\n", b.Notes)
	}
	if b.Invitations > 0 {
		fmt.Fprintf(w, "invitations\t%d, encrypted with the same key\n", b.Invitations)
	}
	if b.Designs > 0 {
		fmt.Fprintf(w, "designs\t%d, encrypted with the same key\n", b.Designs)
	}
	if b.Badges > 0 {
		fmt.Fprintf(w, "badges\t%d, including disabled ones\n", b.Badges)
	}
	for _, name := range b.Repaired {
		fmt.Fprintf(w, "repaired\t%s\n", name)
	}
	return w.Flush()
}
