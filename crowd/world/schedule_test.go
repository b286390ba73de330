package world

import (
	"context"
	"errors"
	"fmt"
	"hash"
	"hash/fnv"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// world is the whole system in one bubble of virtual time. Its goroutines run until each of them waits; then the schedule,
// by the seed alone, lets one of the calls go on that they have made to a disk, to the log or over the air, or lets
// something happen, or time pass. So the same seed gives the same run.
type world struct {
	rng    *rand.Rand // the schedule's alone
	seed   uint64
	log    *eventlog.Memory
	broken mutation
	quiet  *slog.Logger
	tell   func(line string) // nil = nobody listens

	slots    []*slot
	gateways []*slot
	services map[string][]*slot
	people   []*person
	lives    uint64 // processes started so far
	calls    uint64 // made so far
	lossy    bool   // the log loses its end now and then, under processes that run
	losses   int    // how often it did, or was restored
	calm     bool   // nothing goes wrong any more: all is to come to its end
	steps    int
	trace    hash.Hash64
	began    time.Time
	server   time.Duration // how far the clock of the log's server is off

	fault eventlog.Fault // of the next append
	stale int            // how many facts the next look at a family does not see

	history history

	running sync.WaitGroup // processes and people's calls

	mu     sync.Mutex
	parked []*call
	over   bool
}

// call is something that somebody waits for which is not theirs: a disk, the log, an answer.
type call struct {
	by      *process // nil = a person
	what    string   // with whose it is: no two that wait mean different things by it
	verdict chan error
}

var (
	errCrash = errors.New("the process was killed")
	errLost  = errors.New("nothing came through")
)

// await parks the caller until the schedule picks the call. The error is what went wrong with it.
func (w *world) await(ctx context.Context, by *process, what string) error {
	c := &call{by: by, what: what, verdict: make(chan error, 1)}
	w.mu.Lock()
	if w.over || by != nil && by.dead {
		w.mu.Unlock()
		return errCrash
	}
	w.parked = append(w.parked, c)
	w.mu.Unlock()
	select {
	case err := <-c.verdict:
		return err
	case <-ctx.Done():
		w.mu.Lock()
		defer w.mu.Unlock()
		w.parked = slices.DeleteFunc(w.parked, func(o *call) bool { return o == c })
		return ctx.Err()
	}
}

// ready returns the calls that can go on, in an order that does not depend on who was faster.
func (w *world) ready() []*call {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	var list []*call
	for _, c := range w.parked {
		if c.by == nil || !c.by.slot.frozen.After(now) {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *call) int { return strings.Compare(a.what, b.what) })
	return list
}

// answer lets all calls of that name go on. There are several where it makes no difference which one is first.
func (w *world) answer(what string, verdict error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.parked = slices.DeleteFunc(w.parked, func(c *call) bool {
		if c.what == what {
			c.verdict <- verdict
		}
		return c.what == what
	})
}

// step lets one thing happen.
func (w *world) step() error {
	synctest.Wait()
	w.steps++
	if err := w.lookAfter(); err != nil {
		return err
	}
	ready := w.ready()
	switch n := w.rng.IntN(100); {
	case n < 14:
		w.happen()
	case n < 17 || len(ready) == 0:
		w.pass(w.while())
	default:
		w.goOn(ready[w.rng.IntN(len(ready))])
	}
	return nil
}

// goOn lets a call go on, well or not.
func (w *world) goOn(c *call) {
	how, verdict := "", error(nil)
	if !w.calm && c.by != nil {
		how, verdict = w.misfortune(c)
	}
	w.say("%s%s", c.what, how)
	if errors.Is(verdict, errCrash) {
		w.kill(c.by)
		return
	}
	w.answer(c.what, verdict)
}

// misfortune draws what goes wrong with a call of a process.
func (w *world) misfortune(c *call) (how string, verdict error) {
	n := w.rng.IntN(200)
	onLog := !strings.Contains(c.what, "disk")
	switch {
	case n == 0:
		return ": and is killed there", errCrash
	case onLog && (n == 1 || c.by.slot.cutOff.After(time.Now())):
		return ": nothing comes through", errLost
	case n < 30 && strings.Contains(c.what, " appends "):
		w.fault = []eventlog.Fault{eventlog.Lost, eventlog.Unanswered, eventlog.Late, eventlog.Torn, eventlog.NotStored}[w.rng.IntN(5)]
		return [...]string{"", ": lost", ": stored, and the answer is lost", ": on its way for long", ": stored in part", ": not stored"}[w.fault], nil
	case n < 60 && strings.Contains(c.what, " looks "):
		w.stale = 1 + w.rng.IntN(3)
		return ": an old answer", nil
	}
	return "", nil
}

// while returns for how long nothing but time passes: mostly a moment, at times long enough for a deadline.
func (w *world) while() time.Duration {
	most := []time.Duration{5 * time.Millisecond, 50 * time.Millisecond, 500 * time.Millisecond, 3 * time.Second, 20 * time.Second}
	return time.Duration(w.rng.Int64N(int64(most[min(w.rng.IntN(8), w.rng.IntN(8), len(most)-1)])))
}

func (w *world) pass(d time.Duration) { <-time.After(d) }

// say notes a step.
func (w *world) say(format string, args ...any) {
	line := fmt.Sprintf("%9.3f s  ", time.Since(w.began).Seconds()) + fmt.Sprintf(format, args...)
	_, _ = w.trace.Write([]byte(line)) // never fails
	if w.tell != nil {
		w.tell(line)
	}
}

// wall is what a right clock shows.
func (w *world) wall() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }

// mutation says what parts of the system have for a log; nil = the log.
type mutation struct {
	folds    func(eventlog.Log) eventlog.Log // of the services
	gateways func(eventlog.Log) eventlog.Log // all of them but their folds
}

func newWorld(seed uint64, lossy bool, broken mutation, tell func(string)) *world {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, 16)), seed: seed, lossy: lossy, broken: broken, tell: tell, trace: fnv.New64a(), began: time.Now(),
		quiet: slog.New(slog.DiscardHandler), services: map[string][]*slot{}, history: newHistory(lossy),
	}
	w.log = eventlog.NewMemory(func() fact.UnixMilli { return w.wall().Add(w.server) }, eventlog.Faults{
		Append: func(eventlog.Batch) eventlog.Fault { f := w.fault; w.fault = eventlog.NoFault; return f },
		Stale:  func(fact.Family) int { n := w.stale; w.stale = 0; return n },
	})
	w.begin()
	return w
}
