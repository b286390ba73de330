package cells

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

// cell is one log with the services that fold it.
type cell struct {
	world    *world
	name     string
	number   int // among those of its kind
	log      *eventlog.Memory
	services []*service
	knows    map[fact.PinID]bool // pins that were introduced here, as far as gateways were told

	durable fact.Seq // what was acknowledged to somebody, and all before it: the log does not lose that
	losses  int      // how often it lost what is behind
	back    int      // the step from which on it can be reached
	next    *eventlog.Memory
	sealed  bool // the log takes nothing any more: it moves
}

// service is a fold over the log of a cell.
type service struct {
	core fold.Core
	view *view.Memory
	file *view.Memory // what a crash leaves of the view
}

func newService(core fold.Core) *service {
	return &service{core: core, view: view.NewMemory(), file: view.NewMemory()}
}

// up reports whether the cell can be reached.
func (c *cell) up() bool {
	return (!c.sealed || c.world.broken == unsealed) && c.back <= c.world.steps
}

// append stores the batch, or meets the fault. All that is written to a cell goes through here.
func (c *cell) append(b eventlog.Batch, fault eventlog.Fault) (fact.Seq, error) {
	if !c.up() {
		return 0, eventlog.ErrUnanswered
	}
	c.world.fault = fault
	seq, err := c.log.Append(context.Background(), b)
	if err == nil {
		c.durable = seq
	}
	return seq, err
}

// entries goes through the facts of those families behind after, up to last.
func (c *cell) entries(after, last fact.Seq, families ...fact.Family) iter.Seq[fact.Entry] {
	return func(yield func(fact.Entry) bool) {
		for _, m := range messages(c.log)[after:last] {
			if !slices.Contains(families, m.Family) {
				continue
			}
			e, err := m.Decode()
			if err != nil {
				panic(err) // it was encoded here
			}
			if !yield(e) {
				return
			}
		}
	}
}

func messages(log *eventlog.Memory) []eventlog.Message {
	head, _ := log.Head(context.Background())
	if head.Last == 0 {
		return nil
	}
	reader, _ := log.Read(context.Background(), eventlog.Position{}) // the beginning is always there
	defer reader.Close()
	list, _ := reader.Next(context.Background(), int(head.Last))
	return list
}

func (c *cell) last() fact.Seq {
	head, _ := c.log.Head(context.Background()) // no fault is injected there
	return head.Last
}

// turn lets a service fold until it has caught up with the log, and reports whether it has: it may be killed at any of its calls.
func (c *cell) turn(s *service) bool {
	w := c.world
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	p := &port{Memory: c.log, cell: c, stop: stop}
	if !w.calm && w.rng.IntN(4) == 0 {
		p.left = 1 + w.rng.IntN(12)
	}
	runner, err := fold.Open(ctx, fold.Config{
		Core: s.core, Log: p, View: s.view, Logger: slog.New(slog.DiscardHandler), Backoff: func(int) time.Duration { return 0 },
	})
	if err == nil {
		err = runner.Run(ctx)
	}
	_, misfit := errors.AsType[*fold.MisfitError](err)
	switch {
	case p.killed:
		w.say("%s of %s is killed", s.core.Name(), c.name)
		s.view = s.file.Copy()
		return false
	case misfit && c.losses > 0:
		w.say("%s of %s is folded anew: %v", s.core.Name(), c.name, err)
		s.view, s.file = view.NewMemory(), view.NewMemory()
		return false
	case err != nil:
		w.fail("%s of %s stopped by itself: %w", s.core.Name(), c.name, err)
		return false
	}
	if w.rng.IntN(2) == 0 {
		s.file = s.view.Copy()
	}
	return true
}

// port is the log as one life of a service has it: it ends where there is nothing more to read, or where the service is killed.
type port struct {
	*eventlog.Memory
	cell   *cell
	stop   context.CancelFunc
	left   int // calls until it is killed; 0 = it is not
	killed bool
}

func (p *port) call() error {
	if p.left--; p.left == 0 {
		p.killed = true
		p.stop()
	}
	if p.killed {
		return eventlog.ErrUnreachable
	}
	return nil
}

// Append implements eventlog.Log. The service may be killed before the batch is stored and behind it.
func (p *port) Append(_ context.Context, b eventlog.Batch) (fact.Seq, error) {
	if err := p.call(); err != nil {
		return 0, err
	}
	seq, err := p.cell.append(b, p.cell.world.misfortune())
	return seq, errors.Join(err, p.call())
}

// Read implements eventlog.Log.
func (p *port) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	r, err := p.Memory.Read(ctx, after)
	if err != nil {
		return nil, err
	}
	return &reader{Reader: r, port: p, at: after.Seq}, nil
}

type reader struct {
	eventlog.Reader
	port *port
	at   fact.Seq
}

// Next implements eventlog.Reader.
func (r *reader) Next(ctx context.Context, most int) ([]eventlog.Message, error) {
	if err := r.port.call(); err != nil {
		return nil, err
	}
	if r.at == r.port.cell.last() {
		r.port.stop()
		return nil, context.Canceled
	}
	if w := r.port.cell.world; !w.calm {
		most = 1 + w.rng.IntN(20)
	}
	list, err := r.Reader.Next(ctx, most)
	r.at += fact.Seq(len(list))
	return list, err
}

// lose lets the log lose some of what it has acknowledged to nobody.
func (c *cell) lose() {
	last := c.last()
	kept := c.durable + fact.Seq(c.world.rng.Uint64N(uint64(last-c.durable)+1))
	if kept == last {
		return
	}
	c.world.say("%s loses what is behind %d of %d", c.name, kept, last)
	c.log.Truncate(kept)
	c.losses++
	c.next = nil // a copy that had more begins anew
}

// move takes the next step of a move to another place, and reports whether it is done: a copy follows the log while people meet;
// once it is near, the old place is sealed and the copy gets the rest; then it is the log.
func (c *cell) move() (done bool) {
	w := c.world
	if c.next == nil {
		w.say("%s begins to move", c.name)
		c.next = w.newLog()
	}
	copied, _ := c.next.Head(context.Background())
	rest := messages(c.log)[copied.Last:]
	switch {
	case c.sealed:
		w.say("%s has moved", c.name)
		c.log, c.next, c.sealed = c.next, nil, false
		if c.last() < c.durable {
			w.fail("%s had acknowledged %d facts, and came with %d to its new place", c.name, c.durable, c.last())
		}
		return true
	case len(rest) > 5:
		w.copy(c.next, rest[:5+w.rng.IntN(len(rest)-5)])
	default:
		w.say("%s is sealed", c.name)
		c.sealed = true
		w.copy(c.next, rest)
	}
	return false
}

// copy appends messages as they stand in another log, with the times at which they were stored there.
func (w *world) copy(to *eventlog.Memory, list []eventlog.Message) {
	for _, m := range list {
		e, err := m.Decode()
		if err != nil {
			panic(err) // it was encoded here
		}
		w.fault, w.copied = eventlog.NoFault, m.Stored
		if _, err := to.Append(context.Background(), eventlog.Batch{Records: []fact.Record{e.Record}}); err != nil {
			panic(err) // it has no fences, and meets no fault
		}
	}
	w.copied = 0
}
