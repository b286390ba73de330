package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway"
	"pinfold/services/rewards"
	"pinfold/services/steps"
	"pinfold/services/tap"
)

// history is what was seen of the world from outside, to be held against the log.
type history struct {
	// blind says that what processes and people are told may be of what the log lost since: only the end is checked then.
	blind   bool
	epoch   uint32
	refused map[gatewayv1.Reason]int

	mu      *sync.Mutex
	digests map[moment]view.Digest
	reads   []read
	wrong   error // the first thing that was found so far
}

// moment is a state of a core: after that fact.
type moment struct {
	core string
	seq  fact.Seq
}

// read is an answer to somebody who asked for awards.
type read struct {
	wearer  fact.WearerID
	seq     fact.Seq
	friends uint32
	awards  int
}

func newHistory(blind bool) history {
	return history{blind: blind, epoch: 1, refused: map[gatewayv1.Reason]int{}, mu: new(sync.Mutex), digests: map[moment]view.Digest{}}
}

// restored lets another epoch begin.
func (h *history) restored() {
	h.epoch++
	h.digests, h.reads = map[moment]view.Digest{}, nil
}

func (h *history) failed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.wrong
}

func (h *history) fail(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.wrong == nil {
		h.wrong = fmt.Errorf(format, args...)
	}
}

// committed looks at some of the states that processes have committed: two at one place of the log must be equal.
func (h *history) committed(d *disk) {
	if d.commits++; h.blind || d.commits%8 != 0 {
		return
	}
	var s fold.Snapshot
	core := d.process.slot.core.Name()
	if err := d.View(func(r view.Reader) (err error) { s, err = fold.SnapshotOf(r, core); return err }); err != nil {
		h.fail("%s: %w", d.process.slot.name, err)
		return
	}
	h.mu.Lock()
	at := moment{core, s.Seq}
	before, known := h.digests[at]
	h.digests[at] = s.Digest
	h.mu.Unlock()
	if known && before != s.Digest {
		h.fail("two views of %s differ at sequence %d", core, s.Seq)
	}
}

// accepted checks that what a phone is told to be stored stands in the log, where the answer says.
func (h *history) accepted(w *world, raw []byte, a *gatewayv1.Answer, epoch uint32) {
	if h.blind || epoch != h.epoch {
		return
	}
	m, found, err := w.log.At(context.Background(), fact.Seq(a.GetSeq()))
	if err != nil || !found || string(statementIn(m)) != string(raw) {
		h.fail("a statement was accepted as sequence %d, and does not stand there (%v)", a.GetSeq(), err)
	}
}

// statementIn returns the bytes that a pin signed, if the fact is a statement.
func statementIn(m eventlog.Message) []byte {
	e, err := m.Decode()
	if err != nil {
		return nil
	}
	switch f := e.Fact.(type) {
	case fact.HalfReported:
		return statement.AppendHalf(nil, f.Half)
	case fact.StepsReported:
		return statement.AppendStepReport(nil, f.Report)
	}
	return nil
}

// read notes what somebody was answered.
func (h *history) read(wearer fact.WearerID, epoch uint32, minSeq uint64, r *rewardsv1.GetAwardsResponse) {
	if h.blind || epoch != h.epoch {
		return
	}
	if r.GetSeq() < minSeq {
		h.fail("awards as of sequence %d were asked for, and those of %d came", minSeq, r.GetSeq())
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reads = append(h.reads, read{wearer, fact.Seq(r.GetSeq()), r.GetFriends(), len(r.GetMedals()) + len(r.GetBackgrounds())})
}

// replay folds the log once more, without runners, and holds all that was seen against it. Of a log that is whole,
// nothing that follows may be missing.
type replay struct {
	cores    []fold.Core
	views    []*view.Memory
	expected map[fact.Family][]fact.Record
	halves   uint64
	held     map[string]bool // statements
	copies   ledger
}

func (w *world) check(whole bool) error {
	r := &replay{cores: []fold.Core{tap.Core{}, rewards.Core{}, steps.Core{}, gateway.Core{}}, expected: map[fact.Family][]fact.Record{}, held: map[string]bool{}}
	r.copies = newLedger()
	for range r.cores {
		r.views = append(r.views, view.NewMemory())
	}
	h := &w.history
	slices.SortStableFunc(h.reads, func(a, b read) int { return int(a.seq) - int(b.seq) })
	reads := h.reads
	for _, m := range messages(w.log) {
		if err := r.fold(m); err != nil {
			return err
		}
		for i, core := range r.cores {
			if want, seen := h.digests[moment{core.Name(), m.Seq}]; seen && want != digestOf(r.views[i]) {
				return fmt.Errorf("a view of %s was not what the log folds to at sequence %d", core.Name(), m.Seq)
			}
		}
		for ; len(reads) > 0 && reads[0].seq == m.Seq; reads = reads[1:] {
			if err := r.compare(reads[0]); err != nil {
				return err
			}
		}
	}
	if len(reads) > 0 {
		return fmt.Errorf("an answer is as of sequence %d, which the log does not hold", reads[0].seq)
	}
	if err := r.end(whole); err != nil {
		return err
	}
	if whole {
		return w.checkEnd(r)
	}
	return nil
}

// fold holds a derived fact against what is expected, and steps the cores.
func (r *replay) fold(m eventlog.Message) error {
	e, err := m.Decode()
	if err != nil {
		return err
	}
	if m.Family.Derived() {
		next := r.expected[m.Family]
		if len(next) == 0 || next[0] != e.Record {
			return fmt.Errorf("sequence %d holds %T %v, and the log does not lead to that there", m.Seq, e.Fact, e.Derivation)
		}
		r.expected[m.Family] = next[1:]
	}
	if err := r.copies.enter(e); err != nil {
		return err
	}
	if raw := statementIn(m); raw != nil {
		r.held[string(raw)] = true
	}
	if _, half := e.Fact.(fact.HalfReported); half {
		r.halves++
	}
	for i, core := range r.cores {
		if !slices.Contains(core.ActsOn(), m.Family) {
			continue
		}
		var facts []fact.Fact
		if err := r.views[i].Update(func(tx kv.Tx) error { facts = core.Step(tx, e); return nil }); err != nil {
			return err
		}
		for j, f := range facts {
			r.expected[core.Derives()] = append(r.expected[core.Derives()], fact.Record{
				Fact: f, Derivation: fact.Derivation{Cause: e.Seq, Index: uint32(j), Count: uint32(len(facts))},
			})
		}
	}
	return nil
}

// compare holds an answer against the state that it says it is of.
func (r *replay) compare(got read) error {
	return r.views[1].View(func(v view.Reader) error {
		a := rewards.AwardsOf(v, got.wearer)
		if a.Friends != got.friends || len(a.Medals)+len(a.Backgrounds) != got.awards {
			return fmt.Errorf("somebody was told of %d friends and %d awards as of sequence %d: there were %d and %d",
				got.friends, got.awards, got.seq, a.Friends, len(a.Medals)+len(a.Backgrounds))
		}
		return nil
	})
}

// end checks that the states hold together, that each half has one outcome, and that nothing is missing.
func (r *replay) end(whole bool) error {
	for family, missing := range r.expected {
		if whole && len(missing) > 0 {
			return fmt.Errorf("%d facts of %s are missing", len(missing), family)
		}
	}
	var errs []error
	for i, check := range []func(view.Reader) error{
		func(v view.Reader) error {
			if t := tap.Totals(v); t.Halves != r.halves || t.Outcomes() != r.halves {
				return fmt.Errorf("%d halves have %d outcomes", r.halves, t.Outcomes())
			}
			return tap.Check(v)
		},
		func(v view.Reader) error { return rewards.Check(v) },
		func(v view.Reader) error { return steps.Check(v) },
	} {
		errs = append(errs, r.views[i].View(check))
	}
	return errors.Join(errs...)
}

// checkEnd holds the views and the phones against a log to which nothing more comes.
func (w *world) checkEnd(r *replay) error {
	for _, s := range w.slots {
		i := slices.IndexFunc(r.cores, func(c fold.Core) bool { return c.Name() == s.core.Name() })
		if digestOf(s.disk) != digestOf(r.views[i]) {
			return fmt.Errorf("the view of %s is not what the log folds to", s.name)
		}
	}
	for _, p := range w.people {
		for _, s := range p.stored {
			if !w.lossy && !r.held[string(s.Statement)] {
				return fmt.Errorf("the phone of %s was told that a statement is stored, and the log does not hold it", p.name)
			}
		}
	}
	return r.views[1].View(func(v view.Reader) error { return r.copies.compare(v, w.people) })
}

func messages(log *eventlog.Memory) []eventlog.Message {
	head, _ := log.Head(context.Background())
	reader, _ := log.Read(context.Background(), eventlog.Position{}) // nothing was injected there
	defer reader.Close()
	msgs, _ := reader.Next(context.Background(), int(head.Last))
	return msgs
}

func digestOf(s view.Store) (d view.Digest) {
	_ = s.View(func(r view.Reader) error { d = fold.Digest(r); return nil }) // it fails where f does
	return d
}
