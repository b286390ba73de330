package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/retry"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/kinds"
	"pinfold/services/rewards/trading"
)

// Target specifies where and how [Backup.Restore] restores a backup.
type Target struct {
	NATS  *nats.Conn // connection to the log's NATS account, which must not have a live log for these Games
	Vault *nats.Conn // connection to the vault's NATS account
	// Keys is the directory with the vault keys. An encrypted record, such as a card, is restored only if its key is in this directory.
	Keys string
	// Replicas is the number of NATS servers that store the new log and vault.
	Replicas int
	// MaxBytes limits the size of the new log on each server. Zero means no limit.
	MaxBytes eventlog.MaxBytes

	// Withdrawals holds the paths of the gateways' withdrawals lists, which include the withdrawals made since the backup. Restore applies
	// them in addition to the backup's own list. At least one path is required unless Without is set.
	Withdrawals []string
	// Without allows a restore without some or all of the gateways' withdrawals lists. Such a restore may undo withdrawals. A missing list
	// could have revoked any one-time code, so Restore revokes every code that gives access to an existing account. It does so even if some
	// lists are given. If Withdrawals is empty, the new log permanently records that no list was used.
	Without bool
	// Checkpoints lists checkpoints to use in addition to those in the backup. The caller must have verified their signatures. A checkpoint
	// that covers more facts than the backup proves that facts were lost: see [Result.Lost].
	Checkpoints []merkle.Checkpoint

	// Operator is the name of the desk that performs the restore. It is recorded in the log.
	Operator string
	// Epoch is the epoch of the new log, and must be greater than every known epoch. Zero selects the next unused epoch.
	Epoch uint32
	// Rest is the minimum time that Restore waits between removing any old log and vault and opening the new vault. The wait lets gateways
	// of the previous epoch drop the vault key from memory. Use the constant [Rest], or 0 if no such gateway can be running.
	Rest time.Duration
	// Scratch is the directory for temporary files. If it is empty, os.TempDir is used.
	Scratch string
	// Views, if not empty, is the directory in which a successful restore leaves the views of the tap, rewards and steps services. A
	// service that finds its view there starts without folding the log again. Their older views are removed first, even if the audit fails.
	Views string
	// Logger receives the restore's log messages. It must not be nil.
	Logger *slog.Logger
	// Now returns the current time. It must not be nil.
	Now func() fact.UnixMilli
	// Step, if not nil, is called with a description of each stage of the restore before that stage starts.
	Step func(string)
	// Progress, if not nil, is called repeatedly by each stage that reads the whole log, with the number of facts that it has processed.
	Progress func(facts uint64)
	// LogFormat is the storage format of the new log, 2 or 3. It need not match the format of the backed-up log. Zero selects 3 on an
	// embedded NATS server and 2 otherwise.
	LogFormat eventlog.Format
}

// Rest is the recommended waiting time for [Target.Rest]. A gateway that loses contact with the vault keeps the vault key in memory for
// [vault.KeepKeys]. Rest is one second longer, so that the key is gone when the wait ends.
const Rest = vault.KeepKeys + time.Second

// Result describes the log and vault that [Backup.Restore] created, and what was lost since the backup.
type Result struct {
	Games     string         `json:"games"`        // id of the Games
	Epoch     uint32         `json:"epoch"`        // epoch of the new log
	Kept      fact.Seq       `json:"kept"`         // number of facts copied from the backup
	Rejoined  int            `json:"rejoined"`     // number of wearers who joined after the backup, recreated from withdrawals lists
	Withdrawn int            `json:"withdrawn"`    // number of facts appended to reapply withdrawals
	Unknown   int            `json:"unknown_pins"` // number of pins that a withdrawals list retires but the log never registered
	Lost      fact.Seq       `json:"lost"`         // number of lost facts that checkpoints prove; more may have been lost
	Report    audit.Report   `json:"audit"`        // audit of the new log, performed before it was written
	Vault     vault.Restored `json:"vault"`        // numbers of vault records restored and lost

	LogFormat eventlog.Format `json:"log_format"` // storage format of the new log
}

// BrokenError reports that the log in a backup failed its audit with the verdict [audit.Broken]. Its Report field holds the findings. A
// restore that fails with this error has changed nothing.
type BrokenError struct{ Report audit.Report }

// Error returns the number of findings and the first finding.
func (e *BrokenError) Error() string {
	return fmt.Sprintf("backup: not restored because its log failed the audit: findings: %d; the first: %v", uint64(len(e.Report.Findings))+e.Report.LeftOut, e.Report.Findings[0])
}

// ErrNoWithdrawals means that a restore was refused because it could undo withdrawals made since the backup. [Backup.Restore] returns it if
// [Target.Withdrawals] is empty and [Target.Without] is false.
var ErrNoWithdrawals = errors.New("backup: no withdrawals list other than the backup's own: the restore would undo withdrawals made since the backup")

// Restore creates a new log and vault from the backup, with a new epoch. It audits the backup's log first, and returns a [*BrokenError] if
// the verdict is [audit.Broken]. It reapplies the withdrawals from the backup and from the lists in [Target.Withdrawals], so that the
// restore does not undo them.
//
// Gateways serve no clients until the restore is complete. If a restore is interrupted, call Restore again: it removes the partial data of
// the earlier attempt. Restore refuses to replace a log or vault that has been in use.
func (b *Backup) Restore(ctx context.Context, t Target) (Result, error) {
	if len(t.Withdrawals) == 0 && !t.Without {
		return Result{}, ErrNoWithdrawals
	}
	r := &restoring{Backup: b, Target: t, result: Result{Games: b.Games, Kept: b.Last}}
	if r.Step == nil {
		r.Step = func(string) {}
	}
	if r.Progress == nil {
		r.Progress = func(uint64) {}
	}
	defer r.drafts.discard()
	for _, step := range []struct {
		name string
		do   func(context.Context) error
	}{
		{"reading the withdrawals lists", r.readList},
		{"checking for an existing log and vault", r.survey},
		{"auditing the log", r.audit},
		{"removing data left by an earlier restore", r.clear},
		{"writing the log", r.writeLog},
		{"verifying the written log", r.compare},
		{"reapplying withdrawals", r.append},
		{"restoring the vault", r.fillVault},
	} {
		r.Step(step.name)
		if err := step.do(ctx); err != nil {
			if errors.Is(err, fs.ErrNotExist) && b.replaced() {
				err = fmt.Errorf("backup: a newer backup replaced this one during the restore (%w): restore again", err)
			}
			return r.result, err
		}
	}
	if err := r.drafts.install(); err != nil {
		r.Logger.Warn("could not install the restored views: the services will rebuild them", "error", err)
	}
	return r.result, nil
}

type restoring struct {
	*Backup
	Target
	list   []vault.Withdrawal
	old    eventlog.Found // what a restore before has left of a log
	vaults []uint32       // and the epochs of its vaults
	offers []fact.Fact    // the commands that end the open offers
	tail   tail
	drafts draftViews
	root   merkle.Hash // of the facts that are taken over
	log    *eventlog.JetStream
	begun  time.Time
	result Result
}

func (r *restoring) readList(context.Context) (err error) {
	r.list, err = readWithdrawals(append(slices.Clone(r.Withdrawals), r.path(withdrawalsKind)))
	return err
}

// survey finds out which epoch is next. A log that was ever served is not removed: that is for a person to do.
func (r *restoring) survey(ctx context.Context) (err error) {
	if r.old, err = eventlog.Find(ctx, r.NATS, r.Games); err != nil {
		return err
	}
	if r.vaults, err = vault.Epochs(ctx, r.Vault, r.Games); err != nil {
		return err
	}
	next := max(r.Manifest.Epoch, r.old.Epoch)
	for _, epoch := range r.vaults {
		next = max(next, epoch)
		opened, err := vault.Opened(ctx, r.Vault, r.Games, epoch)
		if err != nil {
			return err
		}
		if opened {
			return fmt.Errorf("backup: a vault for %s, epoch %d, is already in use: restore into an empty cluster or directory", r.Games, epoch)
		}
	}
	if r.old.Epoch != 0 && (r.old.Kept == 0 || r.old.Last > r.old.Kept && !slices.Contains(r.vaults, r.old.Epoch)) {
		return fmt.Errorf("backup: a log for %s, epoch %d, with %d facts already exists: restore into an empty cluster or directory", r.Games, r.old.Epoch, r.old.Last)
	}
	for _, w := range r.list {
		next = max(next, w.Epoch)
	}
	for _, c := range r.Checkpoints {
		next = max(next, c.Epoch)
	}
	if r.Epoch != 0 && r.Epoch <= next {
		return fmt.Errorf("backup: epoch %d: want an epoch after %d, which was already used", r.Epoch, next)
	}
	r.result.Epoch = max(r.Epoch, next+1)
	return nil
}

// audit verifies the log as it will be, before any of it is written.
func (r *restoring) audit(ctx context.Context) error {
	if err := r.drafts.create(r.Views); err != nil {
		return err
	}
	r.tail = tail{operator: r.Operator, stored: r.Now()}
	listed, err := r.Listed()
	if err != nil {
		return err
	}
	for _, l := range listed {
		c, signed, err := l.Checkpoint(r.Games)
		if err != nil {
			return fmt.Errorf("%s: %w", r.path(checkpointsKind), err)
		}
		if signed && !l.Removed {
			r.Checkpoints = append(r.Checkpoints, c)
		}
	}
	report, err := audit.VerifyRestore(ctx, r.Games, r.kept(), audit.Options{
		Epoch: r.result.Epoch, Kept: r.Last, Unfinished: true, Checkpoints: r.Checkpoints, Scratch: r.Scratch, LegacySteps: r.LegacySteps,
		LargeBatches: true,
		Progress: func(facts uint64) {
			if facts <= uint64(r.Last) {
				r.Progress(facts)
			}
		},
	}, audit.Restoration{Views: r.drafts.dir, ReadRewards: r.findOffers, Continue: r.follow})
	r.result.Report = report
	if err != nil {
		return err
	}
	if report.Verdict == audit.Broken {
		return &BrokenError{report}
	}
	for _, c := range r.Checkpoints {
		if c.Size > r.Last && c.Epoch >= merkle.EpochOf(r.Manifest.Epoch) { // an earlier restore lost the facts of earlier epochs
			r.result.Lost = max(r.result.Lost, c.Size-r.Last)
		}
	}
	r.result.Unknown = r.tail.unknown
	return nil
}

// kept returns the backup's facts, and notes the earlier restores among them.
func (r *restoring) kept() iter.Seq2[eventlog.Message, error] {
	return func(yield func(eventlog.Message, error) bool) {
		for m, err := range r.Messages() {
			if m.Family == (fact.Restored{}).Family() {
				e, _ := m.Decode() // the audit reports errors
				if earlier, ok := e.Fact.(fact.Restored); ok {
					r.tail.restored = append(r.tail.restored, earlier)
				}
			}
			if !yield(m, err) {
				return
			}
		}
	}
}

// findOffers prepares the end of all open offers, because any of them may have been withdrawn since the backup. The commands directly
// follow the Restored fact.
func (r *restoring) findOffers(rewards kv.Reader) {
	r.offers = trading.WithdrawAll(rewards, r.Last+2, fact.Order{Operator: r.Operator})
}

// follow returns the facts that come after the backup's. It implements [audit.Restoration.Continue].
func (r *restoring) follow(root merkle.Hash, tap kv.Tx) (_ []eventlog.Message, err error) {
	r.Step("checking the replayed state")
	first := fact.Restored{Epoch: r.result.Epoch, Kept: r.Last, Root: root, Operator: r.Operator, WithoutWithdrawals: len(r.Withdrawals) == 0}
	r.root, r.tail.next, r.tail.restored = root, r.Last+1, append(r.tail.restored, first)
	for _, f := range append([]fact.Fact{first}, r.offers...) {
		if _, err := r.tail.add(tap, f); err != nil {
			return nil, err
		}
	}
	if r.result.Rejoined, err = r.tail.rejoin(tap, r.Games, r.list, r.Logger); err != nil {
		return nil, err
	}
	before := len(r.tail.records)
	err = r.tail.withdraw(tap, r.list)
	r.result.Withdrawn = len(r.tail.records) - before
	return r.tail.messages, err
}

// batches gathers messages.
func batches(messages iter.Seq2[eventlog.Message, error]) iter.Seq2[[]eventlog.Message, error] {
	return func(yield func([]eventlog.Message, error) bool) {
		var some []eventlog.Message
		for m, err := range messages {
			if err != nil {
				yield(nil, err)
				return
			}
			if some = append(some, m); len(some) == eventlog.MaxBatch {
				if !yield(some, nil) {
					return
				}
				some = nil
			}
		}
		if len(some) > 0 {
			yield(some, nil)
		}
	}
}

// clear removes what a restore before has left, once there is a vault of the new epoch: whoever has to begin again knows by it that
// this epoch was.
func (r *restoring) clear(ctx context.Context) error {
	if err := vault.Create(ctx, r.Vault, r.Games, r.result.Epoch, r.Replicas, 0); err != nil {
		return err
	}
	if r.old.Epoch != 0 {
		if err := eventlog.Remove(ctx, r.NATS, r.Games, r.old.Epoch); err != nil {
			return err
		}
	}
	for _, epoch := range r.vaults {
		if err := vault.Remove(ctx, r.Vault, r.Games, epoch); err != nil {
			return err
		}
	}
	r.begun = time.Now()
	return nil
}

func (r *restoring) writeLog(ctx context.Context) error {
	restore := eventlog.Restore
	if r.LegacySteps {
		restore = eventlog.RestoreLegacy
	}
	writing, err := restore(ctx, r.NATS, r.Games, r.result.Epoch, r.Last, r.Replicas, r.MaxBytes, r.LogFormat)
	if err != nil {
		return err
	}
	for some, err := range batches(r.Messages()) {
		if err == nil {
			err = writing.Take(ctx, some)
		}
		if err != nil {
			return err
		}
		r.Progress(uint64(some[len(some)-1].Seq))
	}
	if r.log, err = writing.Log(); err != nil {
		return err
	}
	r.result.LogFormat = r.log.Format()
	return nil
}

// compare reads what was written, which must be what was audited.
func (r *restoring) compare(ctx context.Context) error {
	_, messages, err := audit.FromLog(ctx, r.log)
	if err != nil {
		return err
	}
	var tree merkle.Edge
	for m, err := range messages {
		if err != nil {
			return err
		}
		leaf, err := merkle.Leaf(m)
		if err != nil {
			return err
		}
		if tree.Add(leaf); m.Seq%eventlog.MaxBatch == 0 || m.Seq == r.Last {
			r.Progress(uint64(m.Seq))
		}
	}
	if tree.Size() != r.Last || tree.Root() != r.root {
		return fmt.Errorf("backup: %s contains %d facts with root %v, but the restore wrote %d with root %v", r.log.Name(), tree.Size(), tree.Root(), r.Last, r.root)
	}
	return nil
}

// append writes the new facts. With the first of them others can open the log.
func (r *restoring) append(ctx context.Context) error {
	clock, _, err := r.log.LastOf(ctx, fact.Clock)
	if err != nil {
		return err
	}
	fences := map[fact.Family]fact.Seq{fact.Clock: clock.Seq}
	for some := range slices.Chunk(r.tail.records, eventlog.MaxBatch) {
		if _, err := r.log.Append(ctx, eventlog.Batch{Records: some, Fences: fences}); err != nil {
			return err
		}
		fences = nil
	}
	return nil
}

func (r *restoring) fillVault(ctx context.Context) error {
	records, err := r.records()
	if err != nil {
		return err
	}
	since := vault.Since{Kept: r.Last, Withdrawals: r.list, Incomplete: r.Without, Now: r.Now()}
	config := vault.Config{NATS: r.Vault, Games: r.Games, Keys: r.Keys, Logger: r.Logger}
	r.result.Vault, err = vault.Restore(ctx, config, kinds.All, r.log, records, since, func(ctx context.Context) error {
		rest := r.Rest - time.Since(r.begun)
		r.Step("waiting for the old gateways to drop the vault key, then opening the vault")
		retry.Sleep(ctx, max(rest, 0))
		return ctx.Err()
	})
	return err
}
