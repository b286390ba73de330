package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/destination"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/keydir"
)

// RestoreCommand is "pinfold restore".
type RestoreCommand struct {
	keepFlags
	auditcmd.ScratchFlags
	Backup             string               `arg:"" help:"Backup directory to restore from." type:"path" placeholder:"DIR"`
	KeyCopy            string               `help:"Directory containing a copy of the vault key. If the original key is lost, the restore uses this copy to decrypt contact cards. The directory is not modified." type:"path" placeholder:"DIR"`
	WithoutWithdrawals bool                 `help:"Restore even if a gateway's 'withdrawals' file is missing. The restore may then undo account erasures, sign-outs, and claims and disablings of badges that happened after the backup. All one-time codes except join codes become invalid. If the restore has no withdrawals file at all, the log records the omission." env:"-"`
	Operator           string               `help:"Operator name to record in the log for this restore." default:"restore"`
	Epoch              laterEpoch           `help:"Epoch (generation number) to give the restored log. By default, the command finds the highest epoch in the backup, the 'withdrawals' files and the checkpoints, and adds 1. Set this flag if the log that you are replacing had reached a higher epoch than any in those files." env:"-"`
	Checkpoint         []string             `help:"Check that the backup is consistent with the checkpoints saved in this file. If a checkpoint is newer than the backup, the command reports how many facts were lost. Repeatable." env:"-" sep:"none" type:"existingfile" placeholder:"FILE"`
	Key                auditcmd.KeyFlag     `name:"checkpoint-key" sep:"none" help:"Public key for verifying the checkpoints in --checkpoint. Give the key itself or a file of keys. Repeatable." env:"-" placeholder:"KEY"`
	Replicas           cmdutil.ReplicaCount `help:"With --nats, the number of NATS servers that store a copy of the restored log." default:"1"`
	LogBytes           cmdutil.ByteCount    `help:"Maximum size of the restored log, in bytes. Each NATS server reserves this much space. 0 means no limit." default:"0"`
	Views              string               `help:"With --nats, also write the services' views to this directory. A service whose 'views' directory has a copy of its file starts without rebuilding it. Without --nats, the views go to --data." env:"-" type:"path" placeholder:"DIR"`
	LogFormat          cmdutil.LogFormat    `help:"Storage format of the restored log: 2 or 3. Any backup can be restored in either format. Format 3 is faster, but older versions of Pinfold cannot read it. The default is 3, or 2 with --nats." placeholder:"2|3"`
}

// laterEpoch is one that a restore makes; 0 = whichever comes next.
type laterEpoch uint32

// UnmarshalText reads an epoch.
func (e *laterEpoch) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 10, 32)
	if err != nil || n < 2 {
		return fmt.Errorf("%.80q: want 2 or more", text)
	}
	*e = laterEpoch(n)
	return nil
}

// Validate implements kong.Validatable.
func (c *RestoreCommand) Validate() error {
	if len(c.Checkpoint) > 0 && len(c.Key) == 0 {
		return errors.New("--checkpoint requires --checkpoint-key to verify its signatures")
	}
	if c.Views != "" && c.NATS == "" {
		return errors.New("--views requires --nats: omit it, because a restore into --data writes the views there")
	}
	return errors.Join(fact.CheckOperator(c.Operator), c.Key.Check(), c.keepFlags.Validate())
}

func (c *RestoreCommand) Run(s *cmdutil.Env) error {
	if err := c.checkLinks(); err != nil {
		return err
	}
	release, err := backup.Hold(s.Ctx, c.Backup, func(lock string) {
		fmt.Fprintf(s.Stderr, "Waiting for a running backup. If its server is lost, delete %s and restore again.\n", lock)
	})
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	defer release()
	from, err := backup.Open(s.Ctx, c.Backup)
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	known, err := auditcmd.ReadCheckpoints(s, c.Checkpoint, c.Key, from.Games)
	if err != nil {
		return err
	}
	nc, closeLog, err := c.connectEmpty(s)
	if err != nil {
		return err
	}
	defer closeLog()
	signed, err := c.signedBefore(s.Ctx, nc, from.Games)
	if err != nil {
		return err
	}
	began := time.Now()
	var progress func(done int) // of the current stage
	return c.withVault(s, nc, func(ctx context.Context, own *nats.Conn) error {
		t := backup.Target{
			NATS: nc, Vault: own, Keys: c.keys(), Replicas: int(c.Replicas), MaxBytes: eventlog.MaxBytes(c.LogBytes), LogFormat: c.LogFormat.Format(),
			Withdrawals: c.lists(), Without: c.WithoutWithdrawals, Checkpoints: append(known, signed...),
			Operator: c.Operator, Epoch: uint32(c.Epoch), Scratch: c.Scratch, Views: c.Views, Logger: s.Logger, Now: clock,
			Step: func(what string) {
				fmt.Fprintf(s.Stderr, "%5.1f s  %s\n", time.Since(began).Seconds(), what)
				progress = s.FactsProgress("        ", from.Last)
			},
			Progress: func(facts uint64) { progress(int(facts)) },
		}
		if c.NATS != "" { // in a folder, whoever had the keys has ended: one process at a time has the log
			t.Rest = backup.Rest
		} else {
			t.Views = filepath.Join(c.Data, "views")
		}
		done, err := c.restore(ctx, from, t)
		if broken, ok := errors.AsType[*backup.BrokenError](err); ok {
			findings := uint64(len(broken.Report.Findings)) + broken.Report.LeftOut
			return errors.Join(&auditcmd.BrokenError{Findings: findings}, err, auditcmd.PrintReport(s, from.Games, auditcmd.TimedReport{Report: broken.Report}))
		}
		if errors.Is(err, backup.ErrNoWithdrawals) {
			return fmt.Errorf("%w: pass --withdrawals FILE with the file 'withdrawals' from the old data directory, or its newest copy; "+
				"if it is lost, pass --without-withdrawals, which may undo erasures and sign-outs", err)
		}
		if err != nil {
			return cmdutil.Interrupted(err)
		}
		if err := c.keepLists(s); err != nil {
			return fmt.Errorf("the restore is complete, but its withdrawals lists were not copied, so keep them until the next backup: %w", err)
		}
		if lost := done.Vault.Lost + done.Vault.NotesLost + done.Vault.InvitationsLost; lost > 0 {
			s.Logger.Warn("cards, notes or invitations were not restored because their key is missing: if it has a copy, restore again into an empty log with --key-copy",
				"lost", lost, "key", from.Key)
		}
		if err := c.inherit(ctx, filepath.Dir(from.Folder)); err != nil {
			s.Logger.Warn("could not record the backup directory or the key copy: check that the next backup succeeds", "error", err)
		}
		notice, err := eventdir.RestoreSetup(filepath.Dir(from.Folder), c.ownData())
		if err != nil {
			s.Logger.Warn("the log is restored, but the event's settings are not: pass them to pinfold up as flags", "error", err)
		}
		fmt.Fprint(s.Stderr, notice)
		return c.print(s, done, time.Since(began))
	})
}

// inherit lets the restored server continue to use the backup directory and the key copy. It must run before the settings are restored.
func (c *RestoreCommand) inherit(ctx context.Context, backups string) error {
	var err error
	if c.NATS == "" { // a new data directory has no record of the backup disk, whereas a cluster's survives in its secrets directory
		err = destination.RememberBackup(ctx, c.keys(), backups)
	}
	// In a copy of an event directory, the settings would resume the backups without anyone asking for that.
	staysCopy := c.NATS == "" && eventdir.HasSettings(c.Data)
	return errors.Join(err, destination.Inherit(ctx, c.keys(), backups, staysCopy), keydir.InheritCopy(ctx, c.keys(), c.KeyCopy, staysCopy))
}

// keepLists adds the given withdrawals to the data directory's own list. Another restore from the same backup treats that list as
// complete, and would otherwise bring back erased wearers and spent codes.
func (c *RestoreCommand) keepLists(s *cmdutil.Env) error {
	if c.NATS != "" || len(c.Withdrawals) == 0 {
		return nil
	}
	return vault.MergeWithdrawals(filepath.Join(c.Data, "withdrawals"), c.Withdrawals, s.Logger)
}

// restore imports the keys of --key-copy and restores the backup. After a failure it removes them again, because the key directory may
// belong to a vault that is in use.
func (c *RestoreCommand) restore(ctx context.Context, from *backup.Backup, t backup.Target) (backup.Result, error) {
	if c.KeyCopy == "" {
		return from.Restore(ctx, t)
	}
	undo, err := keydir.Import(c.KeyCopy, t.Keys)
	if err != nil {
		return backup.Result{}, err
	}
	done, err := from.Restore(ctx, t)
	if err != nil {
		err = errors.Join(err, undo())
	}
	return done, err
}

// connectEmpty connects to where the log is to be. A restore replaces the log, so it never uses a running server's socket.
func (c *RestoreCommand) connectEmpty(s *cmdutil.Env) (*nats.Conn, func(), error) {
	if c.NATS != "" {
		return c.OpenCluster(s)
	}
	for _, folder := range []string{filepath.Join(c.Data, "log", "jetstream"), c.keys()} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return nil, nil, err
		}
	}
	return c.OpenDataDir(s)
}

// signedBefore returns the newest checkpoints that are known where the log is to be: of gateways whose list or folder is still there.
func (c *RestoreCommand) signedBefore(ctx context.Context, nc *nats.Conn, games string) (known []merkle.Checkpoint, err error) {
	var all []notary.Listed
	list, err := notary.OpenBucket(ctx, nc, games)
	if err == nil {
		all, err = list.All(ctx)
	}
	if err != nil && !errors.Is(err, notary.ErrNoList) {
		return nil, err
	}
	for _, l := range all {
		one, signed, err := l.Checkpoint(games)
		if err != nil {
			return nil, err
		}
		if signed && !l.Removed {
			known = append(known, one)
		}
	}
	if c.NATS != "" {
		return known, nil
	}
	key, err := notary.ReadKey(c.keys(), games)
	if err != nil || key == "" {
		return known, err
	}
	own, err := notary.SignedBefore(c.keys(), games, key, math.MaxUint32, nil)
	return append(known, own...), err
}

func (c *RestoreCommand) print(s *cmdutil.Env, done backup.Result, took time.Duration) error {
	if s.Output == "json" {
		return s.PrintJSON(struct {
			backup.Result
			Seconds float64 `json:"seconds"`
		}{done, took.Seconds()})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "games\t%s, epoch %d\n", done.Games, done.Epoch)
	fmt.Fprintf(w, "facts\t%d restored\n", done.Kept)
	fmt.Fprintf(w, "format\t%d\n", done.LogFormat)
	fmt.Fprintf(w, "withdrawn\t%d facts reapply the withdrawals made since the backup\n", done.Withdrawn)
	fmt.Fprintf(w, "cards\t%d, hidden until their owners save them again; %d lost because their key is missing\n", done.Vault.Cards, done.Vault.Lost)
	if v := done.Vault; v.Notes+v.NotesLost > 0 {
		fmt.Fprintf(w, "notes\t%d restored; %d lost because their key was destroyed\n", v.Notes, v.NotesLost)
	}
	if v := done.Vault; v.InvitationsLost > 0 {
		fmt.Fprintf(w, "invitations\t%d restored; %d lost their details because the key is missing: repeat pinfold admin invite with the same --out\n",
			v.Invitations, v.InvitationsLost)
	} else if v.Invitations > 0 {
		fmt.Fprintf(w, "invitations\t%d restored\n", v.Invitations)
	}
	if n := done.Vault.Restrictions; n > 0 {
		fmt.Fprintf(w, "restrictions\t%d hidden or suspended\n", n)
	}
	if v := done.Vault; v.Complaints+v.ComplaintsLost > 0 {
		fmt.Fprintf(w, "complaints\t%d open; %d lost because their key is missing\n", v.Complaints, v.ComplaintsLost)
	}
	if v := done.Vault; v.Designs+v.DesignsLost > 0 {
		fmt.Fprintf(w, "designs\t%d restored; %d lost because their key is missing\n", v.Designs, v.DesignsLost)
	}
	if v := done.Vault; v.Badges+v.BadgesDisabled > 0 {
		fmt.Fprintf(w, "badges\t%d enabled and %d disabled; to restore newer badges, repeat pinfold admin badges with the same --out\n", v.Badges, v.BadgesDisabled)
	}
	fmt.Fprintf(w, "sessions\t%d\n", done.Vault.Sessions)
	if v := done.Vault; v.CodesNotStored {
		fmt.Fprintln(w, "codes\tnone: the release that made this backup stored no one-time codes, so issue unused join codes again")
	} else {
		fmt.Fprintf(w, "codes\t%d unused codes still work; %d were spent since the backup; %d are void\n", v.Codes, v.CodesSpent, v.CodesVoid)
		fmt.Fprintln(w, "\tunused codes that were issued after the backup are lost and not counted: issue them again")
	}
	fmt.Fprintf(w, "audit\t%s\n", done.Report.Verdict)
	if done.Lost > 0 {
		fmt.Fprintf(w, "lost\tat least %d facts that signed checkpoints cover: phones will upload the lost statements again\n", done.Lost)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, f := range done.Report.Findings {
		if f.Verdict == audit.Suspect {
			fmt.Fprintf(s.Stdout, "\nsequence %d: %s\n  expected  %s\n  found     %s\n", f.Seq, f.Kind, f.Expected, f.Found)
		}
	}
	next := fmt.Sprintf(afterRestoreFolder, c.Data)
	if c.NATS != "" {
		next = fmt.Sprintf(afterRestoreCluster, done.Epoch)
	}
	_, err := fmt.Fprint(s.Stderr, next)
	return err
}

// What is to be done behind a restore.
const (
	afterRestoreFolder = `
Next, run pinfold up --data %s with the same flags as before. Add --join if the key directory was lost.
Make a new backup soon. Until then, keep this one; if you used --without-withdrawals, another restore from it needs that flag too.
`
	afterRestoreCluster = `
Next:
1. Run pinfold certs --renew --epoch %[1]d with the same names as before, to give the services access to the new log. Copy accounts.conf to each
   NATS server and reload it.
2. Start the services with their previous directories. Add --join for a gateway whose directory is lost. A service rebuilds its view
   unless you copy its file from --views first.
3. Repeat any pin registrations and pairings that were made after the backup.
`
)
