package world

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway/server"
)

// slot is a place where one process after another runs, with a disk that outlives them.
type slot struct {
	name string
	core fold.Core
	run  func(*process) error
	disk *view.Memory
	file *view.Memory // what a crash leaves of it: see view.Lazy; nil = nothing

	process *process      // nil = none runs
	frozen  time.Time     // until then
	cutOff  time.Time     // from the log, until then
	clock   time.Duration // how far it is off

	entering sync.Mutex
	alone    map[string]*process // see enter
}

func (s *slot) isFrozen() bool { return s.frozen.After(time.Now()) }

// enter lets one call at a time into a part of the process where several would wait for the same thing: they would go on at
// once when it comes, and which one was first would be no matter of the seed.
func (s *slot) enter(part string) (leave func(), free bool) {
	s.entering.Lock()
	defer s.entering.Unlock()
	p := s.process
	if p == nil || p.gateway == nil || s.alone[part] == p {
		return nil, false
	}
	s.alone[part] = p
	return func() {
		s.entering.Lock()
		defer s.entering.Unlock()
		if s.alone[part] == p {
			delete(s.alone, part)
		}
	}, true
}

// process is one life of a service. What it has of the world outside of it goes through here, and so comes to an end with it.
type process struct {
	world *world
	slot  *slot
	life  uint64
	ctx   context.Context //nolint:containedctx // it is the process's life
	stop  context.CancelFunc

	// Guarded by world.mu.
	dead    bool
	ended   bool // by itself,
	err     error
	runner  *fold.Runner
	gateway *server.Gateway // once it serves
	calls   calls           // once it serves
}

func (w *world) start(s *slot) {
	w.lives++
	p := &process{world: w, slot: s, life: w.lives}
	p.ctx, p.stop = context.WithCancel(context.Background())
	w.set(func() { s.process = p })
	w.running.Go(func() {
		err := s.run(p)
		w.set(func() { p.ended, p.err = true, err })
	})
}

// kill ends a process where it stands. Nothing that it still does comes through.
func (w *world) kill(p *process) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p.dead = true
	p.slot.process = nil
	if p.slot.disk = view.NewMemory(); p.slot.file != nil {
		p.slot.disk = p.slot.file.Copy()
	}
	left := w.parked[:0]
	for _, c := range w.parked {
		if c.by == p {
			c.verdict <- errCrash
		} else {
			left = append(left, c)
		}
	}
	w.parked = left
	p.stop()
}

// lookAfter finds processes that ended by themselves. One may do so when it finds that the log is another than the one
// that it folded: an operator deletes the view then.
func (w *world) lookAfter() error {
	for _, s := range w.slots {
		p := s.process
		if p == nil {
			continue
		}
		w.mu.Lock()
		ended, err := p.ended, p.err
		w.mu.Unlock()
		if !ended {
			continue
		}
		w.say("%s stops: %v", s.name, err)
		_, misfit := errors.AsType[*fold.MisfitError](err)
		_, rewritten := errors.AsType[*eventlog.RewrittenError](err)
		if !misfit && !rewritten || w.losses == 0 {
			return fmt.Errorf("%s stopped by itself: %w", s.name, err)
		}
		w.kill(p)
		s.disk, s.file = view.NewMemory(), nil
	}
	return nil
}

// wall is what the clock of the process's machine shows.
func (p *process) wall() fact.UnixMilli {
	p.world.mu.Lock()
	defer p.world.mu.Unlock()
	return p.world.wall().Add(p.slot.clock)
}

// await lets the schedule decide when, and how, the process goes on.
func (p *process) await(ctx context.Context, format string, args ...any) error {
	return p.world.await(ctx, p, p.slot.name+" "+fmt.Sprintf(format, args...))
}

// port is the log as one part of a process has it.
type port struct {
	*eventlog.Memory
	process *process
	part    string     // names it
	rng     *rand.Rand // how much is read at once
}

func (p *process) port(part string) *port {
	return &port{Memory: p.world.log, process: p, part: part, rng: rand.New(rand.NewPCG(p.world.seed, p.life<<8|uint64(len(part))))}
}

// silence is how long a server that is not reached is waited for. It is no round time, as patience is none.
const silence = 2*time.Second + 123456

// reach waits for the log to answer. The error is as an unanswered call's.
func (l *port) reach(ctx context.Context, as error, format string, args ...any) error {
	err := l.process.await(ctx, "("+l.part+") "+format, args...)
	if errors.Is(err, errLost) {
		select {
		case <-time.After(silence):
		case <-ctx.Done():
		case <-l.process.ctx.Done(): // a read barrier's request has its own context
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", as, err)
	}
	return nil
}

// Append implements eventlog.Log. The process may be killed, or cut off, before the batch is stored and behind it.
func (l *port) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	name, losses := nameOf(b), l.process.world.lost()
	if err := l.reach(ctx, eventlog.ErrUnanswered, "appends %s", name); err != nil {
		return 0, err
	}
	if l.process.world.lost() != losses {
		return 0, eventlog.ErrUnanswered // it went down with the server
	}
	seq, err := l.Memory.Append(ctx, b)
	if lost := l.reach(ctx, eventlog.ErrUnanswered, "hears of %s", name); lost != nil {
		return 0, lost
	}
	return seq, err
}

// nameOf tells the batches apart that one process has on their way.
func nameOf(b eventlog.Batch) string {
	payload, err := eventlog.Encode(b.Records[0])
	if err != nil {
		panic(err) // Append will say so
	}
	return fmt.Sprintf("%d of %s %.2x", len(b.Records), b.Records[0].Fact.Family(), sha256.Sum256(payload))
}

// Head implements eventlog.Log.
func (l *port) Head(ctx context.Context) (eventlog.Head, error) {
	if err := l.reach(ctx, eventlog.ErrUnreachable, "asks for the end"); err != nil {
		return eventlog.Head{}, err
	}
	return l.Memory.Head(ctx)
}

// LastOf implements eventlog.Log.
func (l *port) LastOf(ctx context.Context, f fact.Family) (eventlog.Message, bool, error) {
	if err := l.reach(ctx, eventlog.ErrUnreachable, "looks for the last of %s", f); err != nil {
		return eventlog.Message{}, false, err
	}
	return l.Memory.LastOf(ctx, f)
}

// Read implements eventlog.Log.
func (l *port) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	if err := l.reach(ctx, eventlog.ErrUnreachable, "begins to read behind %d", after.Seq); err != nil {
		return nil, err
	}
	r, err := l.Memory.Read(ctx, after)
	if err != nil {
		return nil, err
	}
	return &reader{Reader: r, port: l}, nil
}

// reader hands out what there is in random portions.
type reader struct {
	eventlog.Reader
	port *port
}

func (r *reader) Next(ctx context.Context, most int) ([]eventlog.Message, error) {
	msgs, err := r.Reader.Next(ctx, min(most, 1+r.port.rng.IntN(20)))
	if err != nil {
		return nil, err
	}
	if err := r.port.reach(ctx, eventlog.ErrUnreachable, "reads %d from %d", len(msgs), msgs[0].Seq); err != nil {
		return nil, err
	}
	return msgs, nil
}

// disk is the slot's disk as one process has it. It may be slow, and the process be killed on either side of a commit.
type disk struct {
	*view.Memory
	process *process
	commits int
}

// fileLag is how many commits reach the file of a view at once.
const fileLag = 4

// Update implements view.Store.
func (d *disk) Update(f func(kv.Tx) error) error {
	err := d.Memory.Update(func(tx kv.Tx) error {
		if err := f(tx); err != nil {
			return err
		}
		return d.process.await(d.process.ctx, "writes to disk")
	})
	if err != nil {
		return err
	}
	d.process.world.history.committed(d)
	if d.commits%fileLag == 1 {
		d.process.slot.file = d.Copy()
	}
	return d.process.await(d.process.ctx, "has written to disk")
}
