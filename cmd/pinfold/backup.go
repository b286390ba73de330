package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/audit/backup"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/notary"
	"pinfold/internal/vault"
)

// keepFlags say where a log and its vault are, for who keeps copies of them.
type keepFlags struct {
	logFlags
	vaultFlag
	Secrets     string   `help:"With --nats, folder of the secrets that all gateways share, where the vault's keys are." type:"existingdir" placeholder:"DIR"`
	Withdrawals []string `help:"Gateway's list of withdrawals, DIR/withdrawals of its --data. That of --data counts by itself. May be given again, for each gateway whose list can be reached." env:"-" sep:"none" type:"existingfile" placeholder:"FILE"`
}

// Validate implements kong.Validatable.
func (f keepFlags) Validate() error {
	if f.NATS != "" && f.Secrets == "" {
		return errors.New("--nats needs --secrets too: the vault's keys are there")
	}
	return f.logFlags.Validate()
}

// keys returns the folder of the vault's keys.
func (f keepFlags) keys() string {
	if f.NATS == "" {
		return filepath.Join(f.Data, "keys")
	}
	return f.Secrets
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
func (f keepFlags) withVault(s *session, nc *nats.Conn, run func(context.Context, *nats.Conn) error) error {
	return f.vaultFlag.withVault(s.ctx, natsFlags{NATS: f.NATS, loginFlags: f.loginFlags}, s.logger, func(ctx context.Context, own *nats.Conn) error {
		if own == nil {
			own = nc
		}
		return run(ctx, own)
	})
}

func clock() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }

type backupCommand struct {
	keepFlags
	Out string `help:"Folder of the backup. What is there already is added to." required:"" type:"path" placeholder:"DIR"`
}

func (c *backupCommand) Run(s *session) error {
	nc, closeLog, err := c.connect(s)
	if err != nil {
		return err
	}
	defer closeLog()
	return c.withVault(s, nc, func(ctx context.Context, own *nats.Conn) error {
		done, err := takeBackup(ctx, nc, vault.Config{NATS: own, Keys: c.keys(), Logger: s.logger}, c.Games, c.lists(), c.Out)
		if err != nil {
			return interrupted(err)
		}
		return s.printBackup(done)
	})
}

// takeBackup makes a backup of the log to which the connection leads.
func takeBackup(ctx context.Context, nc *nats.Conn, v vault.Config, games string, lists []string, out string) (backup.Taken, error) {
	log, err := eventlog.Open(ctx, nc, games)
	if err != nil {
		return backup.Taken{}, err
	}
	return backup.Take(ctx, backup.Source{
		Games: games, Log: log, Keys: notary.NewBucket(nc, games, 0), Vault: v, Withdrawals: lists, CreatedBy: version(), Now: clock,
	}, out)
}

func (s *session) printBackup(b backup.Taken) error {
	m := b.Manifest
	if s.output == "json" {
		return s.answer(map[string]any{
			"folder": b.Folder, "games": m.Games, "epoch": m.Epoch, "last_seq": m.Last, "added": b.Facts, "cards": b.Cards, "sessions": b.Sessions, "key": m.Key,
			"notes": b.Notes,
		})
	}
	w := tabwriter.NewWriter(s.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "folder\t%s\n", b.Folder)
	fmt.Fprintf(w, "games\t%s, epoch %d\n", m.Games, m.Epoch)
	fmt.Fprintf(w, "facts\t%d, of which %d are new\n", m.Last, b.Facts)
	fmt.Fprintf(w, "vault\t%d cards, which open with key %d, and %d sessions\n", b.Cards, m.Key, b.Sessions)
	if b.Notes > 0 {
		fmt.Fprintf(w, "notes\t%d, encrypted with the same key\n", b.Notes)
	}
	return w.Flush()
}
