// Package fold runs a service's fold (projection) over the log. It reads every fact in order, passes the fact to the service's [Core],
// appends the facts that the core derives, and stores the core's state in a view.
//
// Call [Open] to create a [Runner], and then call [Runner.Run]. Other goroutines read the view with [Runner.Query], and wait for a log
// position with [Runner.Wait] or [Runner.Settle]. Each derived fact is appended exactly once, even after a crash. The comment on [Runner]
// explains how.
package fold

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// MaxDerived is the maximum number of facts that one call to [Core.Step] may return. A [Runner] stops with an error if a core returns more.
const MaxDerived = 256

// maxTurn is the largest number of facts that one turn reads. It bounds the size of a write transaction.
const maxTurn = 4096

// Core is the fold of one service: a pure function from the current state and the next fact to new state and derived facts. All of the
// state is in the transaction that Step receives.
type Core interface {
	// Name returns the name of the service, such as "tap". The runner stores the name in the view, and refuses to open a view that contains
	// a different name.
	Name() string
	// ActsOn returns the families of facts that the runner passes to Step.
	ActsOn() []fact.Family
	// Derives returns the family of the facts that Step returns, or "" if the core derives no facts.
	Derives() fact.Family
	// Step applies the fact e to the state in tx. It returns at most MaxDerived facts derived from e, and the runner appends them in that
	// order. Step must handle every fact without failing, and must depend only on its arguments.
	Step(tx kv.Tx, e fact.Entry) []fact.Fact
}

// Config holds the dependencies and settings of a [Runner]. Core, Log, View and Logger are required.
type Config struct {
	// Core is the fold to run.
	Core Core
	// Log is the log from which the runner reads facts, and to which it appends derived facts.
	Log eventlog.Log
	// View stores the core's state and the runner's position in the log. The runner does not close the view.
	View view.Store
	// Logger receives warnings about reads and appends that the runner retries.
	Logger *slog.Logger
	// Backoff returns how long to wait before retrying a failed read or append. Its argument is 0 before the first retry, and increases
	// with each further failure. If Backoff is nil, the runner uses exponential backoff with jitter, from 1 ms up to 1 s.
	Backoff func(failures int) time.Duration
	// Pace is the minimum time between the starts of two appends under load. The delay lets more facts share one append (see
	// [eventlog.Pacer]). The runner skips the delay while it is behind the log. Zero disables the delay.
	Pace time.Duration
}

// Runner applies a [Core] to each fact of a log, stores the resulting state in a view, and appends the derived facts to the log. Any number
// of replicas may run over the same log, each with its own view. The replicas need no leader, because their appends are fenced: if two
// replicas append the same batch, the log rejects the second.
//
// A Runner repeats these stages, in this order:
//
//  1. Read the next facts of all families, starting after the view's position.
//  2. In one write transaction, call [Core.Step] for each fact that the core acts on, and add the derived facts to a queue.
//     A derived fact stays queued until the runner reads it back from the log. Each fact read from the core's output family
//     must equal the first queued fact, which is then removed. On a mismatch, the runner stops with a [*DivergedError].
//  3. Append the queued facts that are not in the log yet. The append is fenced: it fails if the output family has a fact that the
//     runner has not seen.
//  4. Commit the transaction, together with the new position and the remaining queue.
//
// After a crash before stage 4, the runner processes the same facts again and gets the same result. A crash after stage 4 loses nothing
// either. A [view.Lazy] may lose its latest commits, but the runner then replays those facts and finds the derived facts already in the
// log. There is no separate recovery procedure. Every start reads the stored position and continues with stage 1.
//
// Only one goroutine may call [Runner.Run]. The other methods are safe for concurrent use, even while Run is running.
type Runner struct {
	Config
	acts map[fact.Family]bool
	own  fact.Family
	emit *emitter

	// Owned by Run.
	reader eventlog.Reader
	held   []eventlog.Message // read and not yet folded
	pos    eventlog.Position
	stored fact.UnixMilli // when the log stored the fact at pos; 0 = none was folded since Open
	queue  []fact.Record  // derived, in the view, and not come by in the log yet
	behind bool           // the last read was full
	pacer  eventlog.Pacer

	mu       sync.Mutex
	progress Progress
	newest   fact.UnixMilli // stored, as of progress
	waiting  map[*waiter]struct{}
}

// Progress describes how far a [Runner] has processed the log.
type Progress struct {
	// Seq is the runner's position in the log. The runner has processed every fact up to and including Seq.
	Seq fact.Seq
	// Settled is the highest sequence whose derived facts are known to be stored. The runner has read back from the log everything that it
	// derived from the facts up to and including Settled. Settled is never greater than Seq.
	Settled fact.Seq
}

// DivergedError reports that a derived fact in the log differs from the fact that this replica derived. Either two replicas differ in their
// binaries, rules or state, or one of them has a bug.
//
// The error message is written to server logs, so it contains no wearer or pin ids. It gives only the types of the two facts, the sequences
// that they were derived from, and the names of the fields that differ. To see the complete fact, read the log at Seq.
type DivergedError struct {
	Core string       // the name of the service
	Seq  fact.Seq     // the sequence of the mismatching fact in the log
	Want *fact.Record // the fact that this replica expected next, or nil if it expected no fact
	Got  fact.Record  // the fact that the log contains at Seq
}

// Error returns a message that starts with "DIVERGED" and describes the mismatch without wearer or pin ids.
func (e *DivergedError) Error() string {
	if e.Want == nil {
		return fmt.Sprintf("DIVERGED: %s: sequence %d contains %s, but this replica derived nothing", e.Core, e.Seq, describe(e.Got))
	}
	return fmt.Sprintf("DIVERGED: %s: sequence %d contains %s, but this replica derived %s%s",
		e.Core, e.Seq, describe(e.Got), describe(*e.Want), differences(e.Got.Fact, e.Want.Fact))
}

// describe names a derived fact without what it says.
func describe(r fact.Record) string {
	return fmt.Sprintf("%T (%d of %d derived from sequence %d)", r.Fact, r.Derivation.Index+1, r.Derivation.Count, r.Derivation.Cause)
}

// differences names the fields in which two facts of one kind differ.
func differences(got, want fact.Fact) string {
	a, b := reflect.ValueOf(got), reflect.ValueOf(want)
	if a.Type() != b.Type() {
		return ""
	}
	var fields []string
	for i := range a.NumField() {
		if !a.Field(i).Equal(b.Field(i)) {
			fields = append(fields, a.Type().Field(i).Name)
		}
	}
	if len(fields) == 0 {
		return ""
	}
	return ": they differ in " + strings.Join(fields, ", ")
}

// MisfitError reports that a view does not match the log. For example, the log was replaced, truncated or restored, or the view belongs to
// another service. It is safe to delete the view, which is then rebuilt from the log.
type MisfitError struct {
	Core     string // the name of the service that opened the view
	Reason   string // a description of the mismatch
	Restored bool   // whether the log was restored from a backup after the view was written, which explains the mismatch
}

// Error returns a message that names the view and describes the mismatch.
func (e *MisfitError) Error() string {
	return fmt.Sprintf("the %s view does not match the log: %s", e.Core, e.Reason)
}

// errLost says that the reading must begin again before anything is appended.
var errLost = errors.New("the reader lost its position")

// Open returns a [Runner] that resumes from the position stored in c.View. An empty view starts at the beginning of the log. Open returns a
// [*MisfitError] if the view does not match the log or belongs to another core. No facts are processed until [Runner.Run] is called.
func Open(ctx context.Context, c Config) (*Runner, error) {
	if c.Backoff == nil {
		c.Backoff = retry.Backoff{First: time.Millisecond, Max: time.Second}.Delay
	}
	r := &Runner{Config: c, acts: map[fact.Family]bool{}, own: c.Core.Derives(), waiting: map[*waiter]struct{}{}}
	r.pacer.Interval = c.Pace
	for _, f := range c.Core.ActsOn() {
		r.acts[f] = true
	}
	r.emit = &emitter{log: c.Log, family: r.own, logger: c.Logger, most: eventlog.MaxBatch, wait: r.wait, lost: r.lost}
	if err := c.View.View(func(tx view.Reader) (err error) {
		r.pos, r.queue, err = load(tx, c.Core)
		return err
	}); err != nil {
		return nil, err
	}
	if err := r.fits(ctx); err != nil {
		return nil, err
	}
	r.publish()
	return r, nil
}

// fits compares the view's position with the log, by beginning to read.
func (r *Runner) fits(ctx context.Context) error {
	if r.pos.Seq == 0 {
		head, err := r.Log.Head(ctx)
		if err != nil {
			return err
		}
		r.pos.Epoch = head.Epoch
		return r.emit.begin(ctx)
	}
	defer r.closeReader() // Run begins again
	if err := r.open(ctx); err != nil {
		return err
	}
	return r.emit.begin(ctx)
}

// begin begins to read behind the position. A log that lost its end and still fits may lack derived facts that were in it
// when their causes were folded: they are appended again.
func (r *Runner) begin(ctx context.Context) error {
	if err := r.open(ctx); err != nil {
		return err
	}
	if err := r.emit.begin(ctx); err != nil {
		return err
	}
	return r.emit.append(ctx, r.queue)
}

// open opens a reader behind the position, which compares it with the log: another log is a *MisfitError.
func (r *Runner) open(ctx context.Context) error {
	reader, err := r.Log.Read(ctx, r.pos)
	if rewritten, ok := errors.AsType[*eventlog.RewrittenError](err); ok {
		return &MisfitError{Core: r.Core.Name(), Reason: rewritten.Reason, Restored: rewritten.Restored}
	}
	if err != nil {
		return err
	}
	r.reader = reader
	return nil
}

// Run processes the log until ctx is done, and then returns nil. It retries reads and appends that fail with a transient error.
//
// Run returns an error if it cannot safely continue. The error is a [*DivergedError] if the log contains a different derived fact than this
// runner derived, and a [*MisfitError] if the log no longer matches the view. Run also fails if the log has a gap or permanently rejects an
// append, if a fact cannot be decoded, or if the view cannot be written.
func (r *Runner) Run(ctx context.Context) error {
	defer r.closeReader()
	for {
		err := r.turn(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", r.Core.Name(), err)
		}
	}
}

// turn is one round of the stages that stand above Runner.
func (r *Runner) turn(ctx context.Context) error {
	if len(r.held) == 0 {
		msgs, err := r.read(ctx)
		if err != nil {
			return err
		}
		r.held, r.behind = msgs, len(msgs) == maxTurn
	}
	if n := r.stepOver(); n > 0 {
		// Nothing to write: the position in memory answers reads, and a restart steps over these facts again.
		r.advance(r.held[n-1])
		r.held = r.held[n:]
		r.publish()
		return nil
	}
	t, began, appended := turn{runner: r}, time.Now(), 0
	err := r.View.Update(func(tx kv.Tx) error {
		if err := t.fold(tx, r.held); err != nil {
			return err
		}
		r.emit.traces, appended = &t.traces, len(r.emit.missing(t.derived))
		if err := r.emit.append(ctx, t.derived); err != nil {
			return err
		}
		return t.save(tx)
		// The commit point is the return of this function. Before it, a crash repeats the turn, and the derived facts
		// are found in the log; after it, the position says that they need not be derived again.
	})
	r.emit.traces = nil
	t.traces.end(err)
	if errors.Is(err, errLost) {
		r.closeReader()
		r.held = nil
		return nil
	}
	if err != nil {
		return err
	}
	r.queue = append(r.queue[t.popped:], t.added...)
	r.advance(r.held[t.folded-1])
	r.held = r.held[t.folded:]
	r.publish()
	r.pace(ctx, began, appended)
	return nil
}

// pace waits after a turn that appended facts under load, unless the fold has a backlog.
func (r *Runner) pace(ctx context.Context, began time.Time, appended int) {
	if appended == 0 {
		return
	}
	r.pacer.Record(began, appended)
	if wait := time.Until(r.pacer.Due()); wait > 0 && len(r.held) == 0 && !r.behind {
		retry.Sleep(ctx, wait)
	}
}

// stepOver returns how many of the facts held come before the first one that this fold looks at.
func (r *Runner) stepOver() int {
	n := slices.IndexFunc(r.held, func(m eventlog.Message) bool { return r.concerns(m.Family) })
	if n < 0 {
		return len(r.held)
	}
	return n
}

func (r *Runner) concerns(f fact.Family) bool { return r.acts[f] || f == r.own }

// read waits for the facts behind the position and checks that none is missing.
func (r *Runner) read(ctx context.Context) ([]eventlog.Message, error) {
	for failures := 0; ; failures++ {
		msgs, err := r.next(ctx)
		if err == nil {
			for i, m := range msgs {
				if want := r.pos.Seq + fact.Seq(i) + 1; m.Seq != want {
					return nil, fmt.Errorf("%w: sequence %d follows %d", eventlog.ErrGap, m.Seq, want-1)
				}
			}
			return msgs, nil
		}
		if _, misfit := errors.AsType[*MisfitError](err); misfit || eventlog.Final(err) || errors.Is(err, eventlog.ErrRefused) {
			return nil, err
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.closeReader()
		if eventlog.Noteworthy(failures) {
			r.Logger.Warn("reading the log failed, retrying", "failures", failures+1, "error", err)
		}
		if err := r.wait(ctx, failures); err != nil {
			return nil, err
		}
	}
}

func (r *Runner) next(ctx context.Context) ([]eventlog.Message, error) {
	if r.reader == nil {
		if err := r.begin(ctx); err != nil {
			return nil, err
		}
	}
	return r.reader.Next(ctx, maxTurn)
}

// lost returns errLost if the reader has lost its place: what was read since may not be in the log any more, and nothing
// that follows from it may be appended.
func (r *Runner) lost() error {
	if err := r.reader.Err(); err != nil {
		return fmt.Errorf("%w: %w", errLost, err)
	}
	return nil
}

func (r *Runner) closeReader() {
	if r.reader != nil {
		r.reader.Close()
		r.reader = nil
	}
}

func (r *Runner) wait(ctx context.Context, failures int) error {
	retry.Sleep(ctx, r.Backoff(failures))
	return ctx.Err()
}

func (r *Runner) advance(m eventlog.Message) {
	r.pos, r.stored = m.Position(r.pos.Epoch), m.Stored
}
