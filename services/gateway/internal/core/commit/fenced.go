package commit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// FencedWriter writes one family of facts with optimistic concurrency control. The log stores a batch only if the family has not
// changed since the state that the batch was decided on (the fence).
//
// Only one batch is in flight at a time, because the log would reject a second one. Writes that arrive meanwhile share the next
// batch. That batch need not wait for the fold: the fence proves that the family has gained only this writer's facts, and those do
// not affect decisions about other pins.
type FencedWriter struct {
	log    eventlog.Log
	runner *fold.Runner
	family fact.Family
	outage *outage
	turn   chan struct{} // holds a token while a caller leads: it decides and appends for all who wait

	// Guarded by turn.
	largest  int                     // batch that the server is known to take
	failures int                     // in a row
	resume   time.Time               // nothing is decided before it
	last     fact.Seq                // of the newest batch, if nothing has failed since; else 0
	ahead    map[fact.PinID]fact.Seq // what the batches up to it are about, as far as it is not folded

	mu      sync.Mutex
	waiting []*entry // in the order in which they came
}

// entry is what one caller wants to write. The fields below done are guarded by FencedWriter.mu.
type entry struct {
	ctx    context.Context //nolint:containedctx // of the caller
	decide func(kv.Reader) ([]fact.Fact, error)
	done   chan struct{} // closed when it is known what became of it

	finished bool
	seq      fact.Seq // of its last fact, or of the state on which it was decided
	written  int      // facts so far
	err      error    // why it failed, or while it is not finished why the last try did
}

// NewFencedWriter returns a writer for the family. Its decisions read the runner's state.
func NewFencedWriter(log eventlog.Log, runner *fold.Runner, family fact.Family, logger *slog.Logger) *FencedWriter {
	return &FencedWriter{
		log: log, runner: runner, family: family, turn: make(chan struct{}, 1), largest: eventlog.MaxBatch,
		ahead: map[fact.PinID]fact.Seq{},
		outage: &outage{
			logger: logger, what: "the write of " + string(family) + " facts was not confirmed",
			over: "writes of " + string(family) + " facts have recovered",
		},
	}
}

// Write appends the facts that decide returns for the current state, and waits until this gateway has folded them. If there are no
// facts, it returns the sequence of that state. After a conflict or a timeout it calls decide again on newer state, until the
// context ends. If an earlier attempt arrives late, either the fence rejects it or decide sees its facts.
//
// If the server rejects the batch as too large, Write stores the first part and calls decide again for the rest. Parts stored
// before an error stay stored.
func (c *FencedWriter) Write(ctx context.Context, decide func(kv.Reader) ([]fact.Fact, error)) (seq fact.Seq, written int, err error) {
	e := c.join(ctx, decide)
	c.await(ctx, e)
	seq, written, err = c.leave(e)
	if err == nil {
		err = rpcerr.Unavailable(c.runner.Wait(ctx, seq))
	}
	return seq, written, err
}

// await returns when the entry is finished, or the context has ended. It leads whenever nobody else does.
func (c *FencedWriter) await(ctx context.Context, e *entry) {
	for {
		select {
		case <-e.done:
			return
		default:
		}
		select {
		case <-e.done:
		case <-ctx.Done():
			return
		case c.turn <- struct{}{}:
			c.lead(ctx)
			<-c.turn
		}
	}
}

func (c *FencedWriter) join(ctx context.Context, decide func(kv.Reader) ([]fact.Fact, error)) *entry {
	e := &entry{ctx: ctx, decide: decide, done: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waiting = append(c.waiting, e)
	return e
}

// leave takes an entry out and returns what became of it. One that is not finished was given up by its caller.
func (c *FencedWriter) leave(e *entry) (seq fact.Seq, written int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.Index(c.waiting, e)
	c.waiting = slices.Delete(c.waiting, i, i+1)
	if e.finished {
		return e.seq, e.written, e.err
	}
	if e.err != nil {
		return e.seq, e.written, rpcerr.Unavailable(e.err)
	}
	return e.seq, e.written, rpcerr.Unavailable(e.ctx.Err())
}

// unfinished returns the entries that are to be decided.
func (c *FencedWriter) unfinished() []*entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.waiting), func(e *entry) bool { return e.finished || e.ctx.Err() != nil })
}

// permitted returns the unfinished entries whose callers are still authorised, and refuses the others.
func (c *FencedWriter) permitted() []*entry {
	return slices.DeleteFunc(c.unfinished(), func(e *entry) bool {
		err := permit.Check(e.ctx)
		if err != nil {
			c.finish([]*entry{e}, err)
		}
		return err != nil
	})
}

// finish tells the entries what became of them, if they were not told before.
func (c *FencedWriter) finish(entries []*entry, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range entries {
		if !e.finished {
			e.finished, e.err = true, err
			close(e.done)
		}
	}
}

// lead decides what waits on one state of the roster, and appends it as one batch.
func (c *FencedWriter) lead(ctx context.Context) {
	if rest := time.Until(c.resume); rest > 0 && !retry.Sleep(ctx, rest) {
		return
	}
	g, err := c.gather(c.permitted())
	if err == nil && g.folds < c.last && (g.alone || g.waits && len(g.facts) == 0) {
		_ = c.runner.Wait(ctx, c.last) // or the caller has gone, and another leads
		return
	}
	if err != nil || len(g.facts) == 0 {
		return
	}
	ctx, stop := whileAny(ctx, g.entries)
	defer stop()
	last, err := Append(ctx, c.log, batch(g.facts, map[fact.Family]fact.Seq{c.family: g.fence}))
	switch {
	case err == nil:
		c.outage.works()
		c.failures = 0
		for _, e := range g.entries {
			permit.Commit(e.ctx)
		}
		c.finish(c.stored(g, last), nil)
		if c.last = last; g.alone && c.runner.Wait(ctx, last) != nil {
			c.fallBack()
		}
	case errors.Is(err, eventlog.ErrRefused) && len(g.facts) > 1:
		c.largest = len(g.facts) / 2
		c.outage.failed(fmt.Errorf("%d facts: %w", len(g.facts), err))
	default:
		c.afterFailure(ctx, g, err)
	}
}

// group is what is appended as one batch: the facts of several callers, none of whom would decide otherwise for the facts
// of the others.
type group struct {
	folds   fact.Seq // of the state on which they decided
	fence   fact.Seq // of the family
	facts   []fact.Fact
	entries []*entry
	parts   []int               // for each of the entries, how many of the facts are its
	short   bool                // the only entry has more facts than one batch takes
	pins    map[fact.PinID]bool // that what else is decided must not be about
	waits   bool                // somebody waits for what is in it or ahead of the fold
	alone   bool                // it may be about everything
	closed  bool                // it takes nothing more
}

// gather lets the entries decide, in their order, and groups their facts. What is refused, or has nothing to write, is
// finished: it was decided on what is stored.
func (c *FencedWriter) gather(waiting []*entry) (*group, error) {
	g := &group{pins: map[fact.PinID]bool{}}
	err := c.runner.Query(func(at fact.Seq, r view.Reader) error {
		g.folds, g.fence = at, max(gateway.LastOf(r, c.family), c.last)
		maps.DeleteFunc(c.ahead, func(_ fact.PinID, seq fact.Seq) bool { return seq <= at })
		for pin := range c.ahead {
			g.pins[pin] = true
		}
		for _, e := range waiting {
			facts, err := e.decide(r)
			switch {
			case err != nil || len(facts) == 0:
				c.mu.Lock()
				e.seq = max(e.seq, at)
				c.mu.Unlock()
				c.finish([]*entry{e}, err)
			default:
				g.add(e, facts, c.largest)
			}
			if g.closed {
				break
			}
		}
		return nil
	})
	if err != nil {
		c.finish(waiting, err)
	}
	return g, err
}

// add takes in an entry with its facts, unless they do not fit, or may depend on what is in the group: then it waits for
// the state that holds that. Of two callers who name the same pin, the second so learns what became of the first.
func (g *group) add(e *entry, facts []fact.Fact, largest int) {
	if len(g.entries) > 0 && len(g.facts)+len(facts) > largest {
		g.closed = true
		return
	}
	pins := make([]fact.PinID, 0, len(facts))
	for _, f := range facts {
		pin, one := pinOf(f)
		switch {
		case g.pins[pin]:
			g.waits = true
			return
		case !one:
			g.closed = true
		}
		pins = append(pins, pin)
	}
	if g.closed && len(g.entries) > 0 {
		return
	}
	g.alone = g.closed
	for _, pin := range pins {
		g.pins[pin] = true
	}
	n := min(len(facts), largest)
	g.short = n < len(facts)
	g.facts, g.entries, g.parts = append(g.facts, facts[:n]...), append(g.entries, e), append(g.parts, n)
}

// pinOf returns the one pin that the fact is about, and whether it is about one only. Of software pins it counts how many
// there are, and what a session had paired depends on the pin of that session.
func pinOf(f fact.Fact) (fact.PinID, bool) {
	switch f := f.(type) {
	case fact.PinRegistered:
		return f.Key.PinID(), f.Kind != fact.SoftwarePin
	case fact.PinPaired:
		return f.Proof.Pin, f.AskedBy == fact.PinID{}
	case fact.PinRetired:
		return f.Pin, true
	}
	return fact.PinID{}, false
}

// stored notes that the group is stored, its last fact at the sequence, and returns the entries with nothing left to write:
// their callers wait until it is folded.
func (c *FencedWriter) stored(g *group, last fact.Seq) (whole []*entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range g.facts {
		if pin, one := pinOf(f); one {
			c.ahead[pin] = last
		}
	}
	at := last - fact.Seq(len(g.facts))
	for i, e := range g.entries {
		at += fact.Seq(g.parts[i])
		e.seq, e.err = at, nil
		e.written += g.parts[i]
	}
	if g.short {
		return nil
	}
	return g.entries
}

// afterFailure folds what made the log refuse a group, if that was it, so that the next one is decided on it.
func (c *FencedWriter) afterFailure(ctx context.Context, g *group, err error) {
	c.fallBack()
	if !errors.Is(err, eventlog.ErrConflict) { // another gateway was first: that is no failure
		c.outage.failed(err)
	}
	switch {
	case errors.Is(err, eventlog.ErrFull):
		c.finish(g.entries, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_LOG_FULL, "%v", err))
		return
	case errors.Is(err, eventlog.ErrRefused): // one fact by itself: so it is not their number, and would be each other one too
		c.largest = eventlog.MaxBatch
		c.finish(c.unfinished(), serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_LOG_UNAVAILABLE, "%v", err))
		return
	case errors.Is(err, eventlog.ErrConflict), errors.Is(err, eventlog.ErrUnanswered), errors.Is(err, eventlog.ErrNotStored):
	default:
		c.finish(g.entries, rpcerr.Unavailable(err))
		return
	}
	c.mu.Lock()
	for _, e := range g.entries {
		e.err = err
	}
	c.mu.Unlock()
	if last, ok, err := c.log.LastOf(ctx, c.family); err == nil && ok {
		if err := c.runner.Wait(ctx, last.Seq); err != nil {
			c.finish(g.entries, rpcerr.Unavailable(err))
			return
		}
	}
	c.resume = time.Now().Add(retry.Default.Delay(c.failures))
	c.failures++
}

// fallBack lets the next batch be fenced by what is folded, and by nothing that is known beside it.
func (c *FencedWriter) fallBack() {
	c.last = 0
	clear(c.ahead)
}

// whileAny returns a context that ends when those of all the entries have ended.
func whileAny(ctx context.Context, entries []*entry) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var left atomic.Int64
	left.Store(int64(len(entries)))
	stops := make([]func() bool, len(entries))
	for i, e := range entries {
		stops[i] = context.AfterFunc(e.ctx, func() {
			if left.Add(-1) == 0 {
				cancel()
			}
		})
	}
	return ctx, func() {
		for _, stop := range stops {
			stop()
		}
		cancel()
	}
}

// Append appends a batch with a timeout of appendTimeout. After a timeout, the batch may or may not be stored.
func Append(ctx context.Context, log eventlog.Log, b eventlog.Batch) (fact.Seq, error) {
	ctx, cancel := context.WithTimeout(ctx, appendTimeout)
	defer cancel()
	return log.Append(ctx, b)
}

func batch(facts []fact.Fact, fences map[fact.Family]fact.Seq) eventlog.Batch {
	b := eventlog.Batch{Fences: fences}
	for _, f := range facts {
		b.Records = append(b.Records, fact.Record{Fact: f})
	}
	return b
}
