package audit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
	"pinfold/services/rewards"
	"pinfold/services/steps"
	"pinfold/services/tap"
)

// These are the values of [Report.Verdict].
const (
	// Clean means that the audit found no problems.
	Clean = "clean"
	// Suspect means that the audit found only problems that can occur even if gateways and services work correctly: a cloned pin key,
	// facts lost in a restore, or a wrong clock.
	Suspect = "suspect"
	// Broken means that the log contains something that correct gateways and services never write. A log is also broken if it contradicts a
	// checkpoint or other reference data in [Options].
	Broken = "broken"
)

// Report holds the verdict of an audit by [Verify], the problems found, and counts of the facts in the log. The same log and options always
// produce the same report.
type Report struct {
	Verdict     string `json:"verdict"`     // Clean, Suspect or Broken
	Facts       uint64 `json:"facts"`       // number of facts read
	Halves      uint64 `json:"halves"`      // number of HalfReported facts
	Friendships uint64 `json:"friendships"` // number of FriendshipFormed facts
	Medals      uint64 `json:"medals"`      // number of MedalAwarded facts
	Backgrounds uint64 `json:"backgrounds"` // number of BackgroundUnlocked facts
	// Trading is nil unless the log has adopted editions.
	Trading *TradingTotals `json:"trading,omitempty"`
	// Rarity is nil if Trading is.
	Rarity *Rarity `json:"rarity,omitempty"`
	// RulesAdopted is the number of times that rules were adopted. It is 1 if the rules never changed.
	RulesAdopted uint64 `json:"rules_adopted"`
	// Size and Root are the values that a checkpoint of this log would contain: the number of facts read and the root of their Merkle tree.
	// Root is encoded as base64 in JSON.
	Size fact.Seq    `json:"size"`
	Root merkle.Hash `json:"root"`
	// Checkpoints is the number of checkpoints in Options.Checkpoints that match the log. Duplicates count once.
	Checkpoints uint64 `json:"checkpoints_hold,omitempty"`
	// Views is the number of view digests in Options.Views that match the replay.
	Views uint64 `json:"views_equal,omitempty"`
	// Findings lists at most MaxFindings problems, and is never nil. Broken findings come before Suspect ones, and each group is ordered by
	// sequence.
	Findings []Finding `json:"findings"`
	// LeftOut is the number of findings omitted from Findings because of the MaxFindings limit.
	LeftOut uint64 `json:"findings_left_out,omitempty"`
	// Outstanding is the number of derived facts that are missing at the end of the log, presumably because the services had not caught up.
	// See [Options.Unfinished].
	Outstanding uint64 `json:"outstanding,omitempty"`
	// LegacySteps reports whether Options.LegacySteps was set and applied to this log. The option applies only if the log's first rules
	// have an opening or closing time.
	LegacySteps bool `json:"legacy_steps,omitempty"`
	// StepRuleInDoubt reports whether [Options.LegacySteps] may have the wrong value for this log. It is true if the recorded step goals do
	// not match the replay and the log's first rules have an opening or closing time. If the option is right, the mismatch is a forgery.
	StepRuleInDoubt bool `json:"step_rule_in_doubt,omitempty"`
	// Witnessed describes the largest checkpoint in Options.Cosigned that matches the log. It is nil if none matches.
	Witnessed *Witnessed `json:"witnessed,omitempty"`
}

// Options configures [Verify]. The zero value is valid, but does not compare the log with external data such as saved checkpoints or
// published rules.
type Options struct {
	// Workers is the number of goroutines that decode messages and verify signatures. Zero means GOMAXPROCS.
	Workers int
	// Factory holds the public key of every pin that was manufactured. If it is not nil, Verify reports an [InventedPin] finding for any
	// other pin that the log registers. Without this list, the audit cannot detect pins that an operator invented.
	Factory map[fact.PinID]fact.PublicKey
	// Rules lists every version of the rules that the organiser published. If it is not empty, Verify reports an [OtherRules] finding for
	// any other rules that the log adopts. Without this list, an operator could change the rules briefly to grant an award, and the audit
	// would still pass.
	Rules []fact.Rules
	// Unfinished allows derived facts to be missing at the end of the log. Set it if the services may not have caught up when the log was
	// read. Verify then counts those facts in [Report.Outstanding] instead of reporting findings. It cannot tell whether they were never
	// appended or were cut from the end of the log.
	Unfinished bool
	// LegacySteps makes the replay count steps taken before the Games open or after they close, as the first version of Pinfold did. Set it
	// for a log that was created by that version. It affects only the log's first rules, because that version could not change them. An
	// archive does not record whether its log needs this option.
	LegacySteps bool
	// Epoch is the log's epoch, and Kept is the number of facts that the last restore copied from a backup. Take both from the archive's
	// [Header], or from the head that [FromLog] returns. Verify checks that the log's Restored facts agree with these values. If both are
	// 0, it checks each Restored fact only against the facts before it.
	Epoch uint32
	Kept  fact.Seq
	// Checkpoints lists the checkpoints that the auditor saved earlier, in any order. They must belong to the audited Games.
	Checkpoints []merkle.Checkpoint
	// Cosigned is the subset of Checkpoints that witnesses have cosigned. The caller verifies the cosignatures, and decides which witnesses
	// to trust and how many are enough.
	Cosigned []merkle.Checkpoint
	// RequireCosigned requires cosignatures on the largest entry of Checkpoints that matches the log. If that checkpoint is not in
	// Cosigned, Verify reports an [Unwitnessed] finding. A smaller checkpoint is not enough, because one early cosignature would then
	// satisfy every later audit.
	RequireCosigned bool
	// Views lists digests of the services' views to compare with the replay. It may contain any number of digests per service, each taken
	// at a sequence of this log.
	Views []ViewDigest
	// Scratch is the directory for temporary files. If it is empty, [os.TempDir] is used. Choose a directory on disk, because files in a
	// memory-backed file system add to memory use.
	Scratch string
	// LargeBatches speeds up the audit of a long log with up to 1 GB more memory, as a service's rebuild does. It uses less under a memory
	// limit.
	LargeBatches bool
	// Progress, if not nil, is called periodically from a single goroutine with the number of facts checked so far.
	Progress func(facts uint64)
}

// Verify audits a log and reports every problem that it finds. The parameter games is the id of the Games, and messages yields the log's
// facts in order. Verify trusts only the pins' keys and the rules, not the operators or the services. The trusted rules are o.Rules or, if
// that is empty, the rules recorded in the log. Verify checks that:
//
//  1. Sequences are consecutive from 1. Every message can be decoded and contains nothing besides its fact. The first two facts are
//     RulesAdopted and TimePassed.
//  2. Every half, step report and pairing proof is signed with the key previously registered for its pin. A pairing proof signs a challenge
//     that was created for the paired wearer and these Games. A half from an unregistered pin cannot be verified and must have been
//     refused. A step report from such a pin has no effect and needs no refusal.
//  3. No pin used the same counter for two different statements.
//  4. Replaying the tap, rewards and steps folds over their recorded input facts produces exactly the recorded derived facts, in the same
//     order. This also shows that the services correctly applied the roster, the rules and the times in TimePassed facts.
//  5. The folds' final states are consistent, and every half has exactly one outcome.
//  6. Every checkpoint matches a prefix of the log, and all checkpoints were signed for the same log. A checkpoint from an earlier epoch
//     may cover facts that a restore lost. That case is reported, but does not make the log [Broken].
//  7. Every restore is recorded by one Restored fact. That fact directly follows the facts that came from the backup, and contains their
//     Merkle root.
//  8. Each digest in o.Views matches the state that the replay reaches at the same sequence.
//  9. Each trading pin is issued once, in order and within a limit that never rises. It moves only from its owner to a friend who accepted
//     the offer. The day of each pack and visit matches the log's time. These checks do not use the rewards fold.
//
// Verify iterates over messages once. It decodes messages and verifies signatures on o.Workers goroutines, and runs each fold on a
// goroutine of its own.
//
// Verify uses about 250 MiB of memory, plus 10 MiB per worker, regardless of the length of the log. Each of the following adds a few
// hundred bytes: a pin, a RulesAdopted fact that does not match o.Rules, and a replayed fact that has not yet been found in the log. The
// first 32,768 pins add a few KB each, which speeds up their signatures. The report has at most [MaxFindings] findings. Verify stores the
// folds' states and the statements' counters in temporary files, which need a few hundred bytes per fact.
//
// If the iterator yields an error, the report covers the facts read so far and has an [Unreadable] finding. Verify also returns that error,
// unless it was caused by invalid data in the log (see [InLog]). If ctx is done, the arguments are invalid or a temporary file fails,
// Verify returns an error and the zero Report, which has no verdict.
func Verify(ctx context.Context, games string, messages iter.Seq2[eventlog.Message, error], o Options) (Report, error) {
	v, err := newVerifier(games, o, "")
	if err != nil {
		return Report{}, err
	}
	defer v.close()
	return v.conclude(v.run(ctx, messages))
}

// conclude runs the final checks and returns the result of [Verify]. Its arguments are the results of run.
func (v *verifier) conclude(readErr, err error) (Report, error) {
	if err == nil {
		err = v.end(readErr != nil)
	}
	if err != nil {
		return Report{}, err
	}
	report := v.report(readErr)
	if InLog(readErr) {
		readErr = nil
	}
	return report, readErr
}

// InLog reports whether err means that a log or archive contains invalid data, as opposed to an I/O failure. It returns true for an
// [*eventlog.DecodeError] and for a truncated, corrupt or malformed archive. It returns false for [ErrNoArchive], because that input is not
// an archive at all.
func InLog(err error) bool {
	_, decode := errors.AsType[*eventlog.DecodeError](err)
	return decode || !errors.Is(err, ErrNoArchive) && (errors.Is(err, ErrTruncated) || errors.Is(err, ErrChecksum) || errors.Is(err, ErrFormat))
}

// verifier holds what one Verify knows.
type verifier struct {
	games string
	Options
	out     findings
	viewDir string // see Restoration.Views
	checked uint64 // facts that have passed the last stage

	tap      *refold
	folds    []*refold // tap's is the first
	counters counters
	ledger   ledger

	// Of the ordered stage.
	tree         merkle.Edge
	kept         kept
	cosigned     cosigned
	counts       Report
	last         fact.Seq
	newest       eventlog.Message // the fact at last
	read         uint64
	lastStored   fact.UnixMilli // the latest at which a fact was stored
	unpublished  []unpublished
	dated        bool   // the first rules open or close
	restored     uint32 // the epoch of the last Restored
	keys         map[fact.PinID]*pinKey
	rosterBroken bool                    // a fact of the roster was not decoded: keys may be unknown for no fault of the statements
	unverifiable map[fact.Seq]fact.PinID // halves of pins that were not registered, until they are refused
}

// newVerifier opens the scratch files, which close closes.
func newVerifier(games string, o Options, viewDir string) (*verifier, error) {
	if err := eventlog.CheckGames(games); err != nil {
		return nil, err
	}
	if err := checkServices(o.Views); err != nil {
		return nil, err
	}
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	v := &verifier{
		games: games, Options: o, viewDir: viewDir, counters: counters{dir: o.Scratch, max: maxHeldUses},
		keys: map[fact.PinID]*pinKey{}, unverifiable: map[fact.Seq]fact.PinID{},
	}
	var err error
	if v.kept, err = newKept(games, o.Checkpoints, &v.out); err != nil {
		return nil, err
	}
	v.cosigned = newCosigned(games, o.Cosigned)
	if err := v.openFolds(); err != nil {
		v.close()
		return nil, err
	}
	scratch, err := view.OpenLazyScratch(o.Scratch)
	if err != nil {
		v.close()
		return nil, err
	}
	v.tap, v.ledger = v.folds[0], ledger{store: scratch, out: &v.out, rarity: newRarityLog()}
	return v, nil
}

// openFolds opens the refolds: of every fold that derives something, and of the gateway's if a view of it is compared.
func (v *verifier) openFolds() error {
	cores := []struct {
		core  fold.Core
		check func(view.Reader) error
	}{
		{tap.Core{}, v.checkTap},
		{rewards.Core{}, func(r view.Reader) error { return rewards.Check(r) }},
		{steps.Core{Legacy: v.LegacySteps}, func(r view.Reader) error { return steps.Check(r) }},
		{gateway.Core{}, nil},
	}
	for _, c := range cores {
		if c.core.Derives() == "" && len(viewsOf(c.core.Name(), v.Views)) == 0 {
			continue
		}
		store, err := openView(c.core, v.viewDir, v.Scratch)
		if err != nil {
			return err
		}
		v.folds = append(v.folds, newRefold(c.core, store, v.Views, c.check, &v.out))
	}
	return nil
}

// close removes the scratch files. What cannot be removed is left to the system.
func (v *verifier) close() {
	for _, f := range v.folds {
		_ = f.view.Close()
	}
	if v.ledger.store != nil {
		_ = v.ledger.store.Close()
	}
	_ = v.counters.close()
}

// run lets the messages go through the stages: decoded by the pool; put in order; signatures verified by the pool, while
// each fold goes over them; and at last the counters, in order again. Every queue is bounded. The first error is that of
// the messages, the other one the context's or that of a temporary file.
func (v *verifier) run(parent context.Context, messages iter.Seq2[eventlog.Message, error]) (readErr, err error) {
	var pool errgroup.Group
	pool.SetLimit(v.Workers)
	stages, ctx := errgroup.WithContext(parent)
	decoding, signing := make(chan *run, 2*v.Workers), make(chan *run, 2*v.Workers)
	folding := make([]chan *run, len(v.folds))
	for i, f := range v.folds {
		folding[i] = make(chan *run, 2)
		stages.Go(func() error {
			if v.LargeBatches {
				return f.view.Bulk(ctx, func() error { return f.run(folding[i]) })
			}
			return f.run(folding[i])
		})
	}
	trading := make(chan *run, 2)
	stages.Go(func() error { return v.ledger.run(trading) })
	stages.Go(func() error { return v.order(ctx, &pool, decoding, append(slices.Clone(folding), trading, signing)) })
	stages.Go(func() error { return v.collect(ctx, signing) })
	readErr = v.readAll(ctx, &pool, messages, decoding)
	close(decoding)
	err = stages.Wait()
	_ = pool.Wait() // its functions return nil
	if err == nil {
		err = parent.Err()
	}
	return readErr, err
}

// readAll cuts the messages into runs. It keeps copies of their payloads: a reader may use its buffers again.
func (v *verifier) readAll(ctx context.Context, pool *errgroup.Group, messages iter.Seq2[eventlog.Message, error], to chan<- *run) error {
	held, bytesHeld := make([]eventlog.Message, 0, runSize), 0
	flush := func() error {
		if len(held) == 0 {
			return nil
		}
		c := newRun(held)
		held, bytesHeld = make([]eventlog.Message, 0, runSize), 0
		pool.Go(func() error { c.decode(); return nil })
		return send(ctx, to, c)
	}
	for m, err := range messages {
		if err != nil {
			return errors.Join(flush(), err)
		}
		m.Payload = bytes.Clone(m.Payload)
		bytesHeld += len(m.Payload)
		if held = append(held, m); len(held) == runSize || bytesHeld >= runBytes {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush()
}

func send(ctx context.Context, to chan<- *run, c *run) error {
	select {
	case to <- c:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// order is the stage that sees all facts in their order. It looks up the keys for the signatures.
func (v *verifier) order(ctx context.Context, pool *errgroup.Group, from <-chan *run, to []chan *run) error {
	defer func() {
		for _, ch := range to {
			close(ch)
		}
	}()
	v.kept.compare(&v.tree)
	for c := range from {
		<-c.decoded
		for i := range c.messages {
			v.checkRestored(c.messages[i].Seq, c.entries[i].Fact)
			v.tree.Add(c.leaves[i])
			v.kept.compare(&v.tree)
			v.cosigned.compare(&v.tree, c.leaves[i], v.kept.restored)
			v.enter(c, i)
		}
		pool.Go(func() error { c.verify(v.games, &v.out); return nil })
		for _, ch := range to {
			if err := send(ctx, ch, c); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// collect is the last stage.
func (v *verifier) collect(ctx context.Context, from <-chan *run) error {
	for c := range from {
		<-c.signed
		if err := v.counters.add(c); err != nil {
			return err
		}
		v.checked += uint64(len(c.messages))
		if v.Progress != nil {
			v.Progress(v.checked)
		}
	}
	return ctx.Err()
}

// enter checks the place of a message, and what can be said of its fact by those before it.
func (v *verifier) enter(c *run, i int) {
	m := c.messages[i]
	v.read++
	v.lastStored = max(v.lastStored, m.Stored)
	v.counts.Facts++
	if next := v.last + 1; m.Seq < next {
		v.out.add(m.Seq, Sequence, "sequence "+next.String(), "sequence "+m.Seq.String()+" repeated or out of order, in family "+string(m.Family))
		c.skip[i] = true
		return
	} else if m.Seq > next {
		v.out.add(next, Sequence, "sequence "+next.String(), "sequence "+m.Seq.String())
	}
	v.last, v.newest = m.Seq, m
	v.checkBeginning(m.Seq, c.entries[i].Fact)
	if err := c.errs[i]; err != nil {
		v.out.add(m.Seq, Undecodable, "a fact of family "+string(m.Family), err.Error())
		v.rosterBroken = v.rosterBroken || m.Family == fact.Roster
		return
	}
	if n := c.surplus[i]; n != 0 {
		v.out.add(m.Seq, Surplus, "a message that contains only its fact", fmt.Sprintf("%d extra bytes", n))
	}
	v.count(c.entries[i])
	c.keys[i] = v.keyFor(c.entries[i])
}

func (v *verifier) checkBeginning(seq fact.Seq, f fact.Fact) {
	var ok bool
	var expected string
	switch v.read {
	case 1:
		_, ok = f.(fact.RulesAdopted)
		expected = "RulesAdopted"
		v.dated = opensOrCloses(f)
		v.counts.LegacySteps = v.dated && v.LegacySteps
	case 2:
		_, ok = f.(fact.TimePassed)
		expected = "TimePassed"
	default:
		return
	}
	if !ok {
		v.out.add(seq, Beginning, expected, fmt.Sprintf("%T", f))
	}
}

// checkRestored holds the fact, the next one behind the tree so far, to where a Restored is to stand.
func (v *verifier) checkRestored(seq fact.Seq, f fact.Fact) {
	here := v.Kept != 0 && seq == v.Kept+1
	r, is := f.(fact.Restored)
	if !is {
		if here {
			v.out.add(seq, RestoredDiffers, v.restoredHere(v.Kept), fmt.Sprintf("%T", f))
		}
		return
	}
	switch {
	case r.Kept+1 != seq || merkle.Hash(r.Root) != v.tree.Root():
		v.out.add(seq, RestoredDiffers, v.restoredHere(seq-1), describe(r))
	case here && r.Epoch != v.Epoch:
		v.out.add(seq, RestoredDiffers, fmt.Sprintf("epoch %d", v.Epoch), fmt.Sprintf("epoch %d", r.Epoch))
	case v.Epoch != 0 && (seq > v.Kept+1 || !here && r.Epoch >= v.Epoch):
		v.out.add(seq, RestoredDiffers, fmt.Sprintf("no Restored fact here: the log is epoch %d and kept %d facts", v.Epoch, v.Kept), describe(r))
	case r.Epoch <= v.restored:
		v.out.add(seq, RestoredDiffers, fmt.Sprintf("an epoch above %d", v.restored), fmt.Sprintf("epoch %d", r.Epoch))
	}
	if r.Epoch > v.restored {
		v.restored = r.Epoch
		v.kept.restore(r.Epoch, seq)
	}
}

// restoredHere says what Restored is to stand behind so many facts, those of the tree.
func (v *verifier) restoredHere(kept fact.Seq) string {
	return fmt.Sprintf("a Restored fact for %d facts with root %v", kept, v.tree.Root())
}

// count counts the fact, and takes note of keys and refusals.
func (v *verifier) count(e fact.Entry) {
	switch f := e.Fact.(type) {
	case fact.HalfReported:
		v.counts.Halves++
	case fact.FriendshipFormed:
		v.counts.Friendships++
	case fact.MedalAwarded:
		v.counts.Medals++
	case fact.BackgroundUnlocked:
		v.counts.Backgrounds++
	case fact.HalfRefused:
		delete(v.unverifiable, f.Half)
	case fact.PinRegistered:
		v.register(e.Seq, f.Key)
	case fact.RulesAdopted:
		v.adopt(e.Seq, f.Rules)
	}
}

// register takes note of a pin's key. The first in the log wins, as in the roster.
func (v *verifier) register(seq fact.Seq, key fact.PublicKey) {
	id := key.PinID()
	if _, known := v.keys[id]; !known {
		v.keys[id] = newPinKey(key, len(v.keys))
	}
	if statement.SmallOrder(key) {
		v.out.add(seq, WeakKey, "a key that only the pin can sign with", "a small-order key: pin "+id.String())
	}
	if made, known := v.Factory[id]; v.Factory != nil && (!known || made != key) {
		v.out.add(seq, InventedPin, "a pin on the factory list", "an unlisted key: pin "+id.String())
	}
}

// unpublished are rules that were adopted at a sequence, and are no published ones for a log that comes up to an instant.
type unpublished struct {
	adopted fact.Seq
	from    fact.UnixMilli
	differ  string // in what
}

// adopt takes note of rules. Whether a zone differs is known at the end of the log: see rules.Same.
func (v *verifier) adopt(seq fact.Seq, r fact.Rules) {
	v.counts.RulesAdopted++
	var other unpublished
	for _, p := range v.Rules {
		from, differ := rules.DifferFrom(p, r)
		if !differ {
			return
		}
		if other.adopted == 0 || from >= other.from { // of several, those that are published for longest, or last
			other = unpublished{seq, from, differing(p, r)}
		}
	}
	if other.adopted != 0 {
		v.unpublished = append(v.unpublished, other)
	}
}

func (v *verifier) endRules() {
	for _, o := range v.unpublished {
		if v.lastStored >= o.from {
			v.out.add(o.adopted, OtherRules, "the published rules", "different rules: "+o.differ)
		}
	}
}

// maxUnverifiable bounds how many halves without a key are remembered until they are refused. Of the others, a refusal that
// never comes is found missing.
const maxUnverifiable = 50_000

// keyFor returns the key with which the fact is to be signed, or nil.
func (v *verifier) keyFor(e fact.Entry) *pinKey {
	switch f := e.Fact.(type) {
	case fact.StepsReported:
		return v.keys[f.Report.Pin]
	case fact.HalfReported:
		key := v.keys[f.Half.Pin]
		if key == nil && !v.rosterBroken && len(v.unverifiable) < maxUnverifiable {
			v.unverifiable[e.Seq] = f.Half.Pin
		}
		return key
	case fact.PinPaired:
		key := v.keys[f.Proof.Pin]
		if key == nil && !v.rosterBroken {
			v.reportUnverifiable(e.Seq, f.Proof.Pin)
		}
		return key
	}
	return nil
}

func (v *verifier) reportUnverifiable(seq fact.Seq, pin fact.PinID) {
	v.out.add(seq, Unverifiable, "a previously registered pin, or a refusal", "neither: pin "+pin.String())
}

// end reports what can be said only behind the last fact. A log that could not be read to its end is unfinished. The error
// is that of a temporary file.
func (v *verifier) end(cut bool) error {
	if v.read < 2 && !cut {
		v.out.add(fact.Seq(v.read+1), Beginning, "RulesAdopted and TimePassed", fmt.Sprintf("a log of %d facts", v.read))
	}
	if v.Epoch > 1 && v.Kept == 0 {
		v.out.add(1, RestoredDiffers, "the number of kept facts, which every restored log records", "none")
	}
	if v.Kept != 0 && v.last <= v.Kept && !cut {
		v.out.add(v.last+1, RestoredDiffers, v.restoredHere(v.Kept), fmt.Sprintf("the end of the log at sequence %d", v.last))
	}
	v.endRules()
	v.kept.end(&v.tree, cut)
	if v.RequireCosigned && !cut {
		v.cosigned.require(v.kept.last, &v.out)
	}
	unanswered := v.last + 1
	for _, f := range v.folds {
		missing, outstanding := f.missing(v.Unfinished || cut)
		if outstanding > 0 && f.core.Derives() == fact.Award {
			unanswered = f.queue[0].Derivation.Cause
		}
		v.counts.Outstanding += uint64(outstanding)
		if f == v.tap {
			v.endUnverifiable(missing)
		}
		if err := errors.Join(f.endViews(v.last, cut), f.end(v.last, missing)); err != nil {
			return fmt.Errorf("audit: %s: %w", f.core.Name(), err)
		}
		v.counts.Views += f.equal
		if f.core.Derives() == fact.Goal {
			v.counts.StepRuleInDoubt = v.dated && (f.mismatched || len(missing) > 0)
		}
	}
	if v.ledger.totals != nil {
		v.counts.Trading, v.counts.Rarity = v.ledger.totals, &v.ledger.rarity.Rarity
	}
	return errors.Join(v.ledger.end(unanswered), v.counters.report(&v.out))
}

// endUnverifiable reports the halves that have neither a key nor the refusal that the tap fold gives them.
func (v *verifier) endUnverifiable(missing []fact.Record) {
	unrefused := map[fact.Seq]bool{}
	for _, want := range missing {
		if f, ok := want.Fact.(fact.HalfRefused); ok {
			unrefused[f.Half] = true
		}
	}
	for seq, pin := range v.unverifiable {
		if v.tap.done || unrefused[seq] {
			v.reportUnverifiable(seq, pin)
		}
	}
}

// checkTap checks the state of the tap fold, and that its outcomes add up to the halves that were read.
func (v *verifier) checkTap(r view.Reader) error {
	var pool errgroup.Group
	pool.SetLimit(v.Workers)
	err := tap.CheckInParts(r, func(parts []func(kv.Reader)) {
		for _, part := range slices.Backward(parts) { // the last parts take longest
			pool.Go(func() error { return v.tap.view.View(func(at view.Reader) error { part(at); return nil }) })
		}
		_ = pool.Wait() // its error is returned below
	})
	if err := pool.Wait(); err != nil {
		return &readError{err}
	}
	if t := tap.Totals(r); !v.tap.done && (t.Halves != t.Outcomes() || t.Halves != v.counts.Halves) {
		err = errors.Join(err, fmt.Errorf("tap: %d halves in the log, %d applied, %d with an outcome", v.counts.Halves, t.Halves, t.Outcomes()))
	}
	return err
}

// report returns the report of what was read until err.
func (v *verifier) report(err error) Report {
	if decode, ok := errors.AsType[*eventlog.DecodeError](err); ok {
		v.out.add(decode.Seq, Unreadable, "a message of a known family", err.Error())
	} else if err != nil {
		v.out.add(v.last+1, Unreadable, "the rest of the log", err.Error())
	}
	r := v.counts
	r.Size, r.Root, r.Checkpoints = v.tree.Size(), v.tree.Root(), v.kept.hold
	r.Witnessed = v.cosigned.largest
	r.Findings, r.LeftOut = v.out.sorted()
	if r.Verdict = Clean; len(r.Findings) > 0 {
		r.Verdict = r.Findings[0].Verdict
	} else {
		r.Findings = []Finding{}
	}
	return r
}
