// Package watch supports streaming calls. It wakes streams when their data may have changed.
package watch

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway/internal/core/backend"
)

// Hub tracks who watches which wearer's face, and wakes them when a fact may have changed it. It reads the log independently of
// the fold. It stores no faces: a woken watcher reads the face again.
type Hub struct {
	// OnRead, if set, receives every message that the hub reads, in log order. Set it before Run.
	OnRead func([]eventlog.Message)
	// OnSessionsEnded, if set, is called after a fact that ends a wearer's sessions has been folded. Set it before Run.
	OnSessionsEnded func(fact.WearerID)
	// OnRequest, if set, receives each QR half. It must not block or call the hub. Set it before Run.
	OnRequest func(eventlog.Message)
	// OnTrade, if set, receives each trade and the sequence of its acceptance. It must not block or call the hub. Set it before Run.
	OnTrade func(fact.CopiesTraded, fact.Seq)
	// OnFact, if set, receives each fact except halves, once. It must not block or call the hub. Set it before Run.
	OnFact func(fact.Fact)
	// Updates holds the subscriptions of update streams.
	Updates *Subscriptions

	log    eventlog.Log
	runner *fold.Runner
	today  func(ctx context.Context, minSeq fact.Seq) (backend.LocalTime, error) // as of the sequence or later
	logger *slog.Logger
	runs   context.Context //nolint:containedctx // it ends with Run, for those who wait for something else meanwhile
	end    context.CancelFunc

	mu       sync.Mutex
	pos      eventlog.Position // every fact up to it has woken its watchers
	watchers map[fact.WearerID][]*Watcher
	byPin    map[fact.PinID][]*Watcher // the watchers that also wait for tap requests
	timed    fact.Seq                  // of the last clock fact, or where the hub started
	editions fact.Seq                  // of the last adoption of editions, or where the hub started
	ticked   chan struct{}             // holds one token while it is to be seen whether that brought another day or local time
}

// Watcher is a subscription to changes of one wearer's face. Changes that arrive before it is read are merged into one.
type Watcher struct {
	wearer fact.WearerID
	wake   chan struct{} // holds one token while there is a change to read
	seq    fact.Seq      // of the last change; guarded by hub.mu

	pin     fact.PinID // whose tap requests wake the watcher; zero = none
	request fact.Seq   // of the last QR half that named the pin; guarded by hub.mu
}

// Woken receives a value when there is a change to read.
func (w *Watcher) Woken() <-chan struct{} { return w.wake }

// NewHub returns a hub that reads the log after end. today returns the local time at a sequence or later.
func NewHub(
	log eventlog.Log, end eventlog.Position, runner *fold.Runner, today func(context.Context, fact.Seq) (backend.LocalTime, error), logger *slog.Logger,
) *Hub {
	runs, stop := context.WithCancel(context.Background())
	h := &Hub{
		log: log, runner: runner, today: today, logger: logger, runs: runs, end: stop, pos: end, timed: end.Seq, editions: end.Seq,
		Updates:  newSubscriptions(),
		watchers: map[fact.WearerID][]*Watcher{}, byPin: map[fact.PinID][]*Watcher{}, ticked: make(chan struct{}, 1),
	}
	h.Updates.onFirst = h.tick
	return h
}

// Context returns a context that ends when the hub stops. Handlers use it to end long-running work at shutdown.
func (h *Hub) Context() context.Context { return h.runs }

// Stop ends the hub's Context. Run calls it before returning.
func (h *Hub) Stop() { h.end() }

// Watch subscribes to changes of the wearer's face after the returned sequence. If pin is not zero, QR halves that name the pin
// also wake the watcher.
func (h *Hub) Watch(wearer fact.WearerID, pin fact.PinID) (*Watcher, fact.Seq) {
	h.mu.Lock()
	defer h.mu.Unlock()
	w := &Watcher{wearer: wearer, pin: pin, wake: make(chan struct{}, 1)}
	if len(h.watchers) == 0 {
		h.tick()
	}
	h.watchers[wearer] = append(h.watchers[wearer], w)
	if pin != (fact.PinID{}) {
		h.byPin[pin] = append(h.byPin[pin], w)
	}
	return w, h.pos.Seq
}

// Leave ends a subscription.
func (h *Hub) Leave(w *Watcher) {
	h.mu.Lock()
	defer h.mu.Unlock()
	removeWatcher(h.watchers, w.wearer, w)
	removeWatcher(h.byPin, w.pin, w)
}

func removeWatcher[K comparable](index map[K][]*Watcher, key K, w *Watcher) {
	others := slices.DeleteFunc(index[key], func(one *Watcher) bool { return one == w })
	if index[key] = others; len(others) == 0 {
		delete(index, key)
	}
}

// Position returns the sequence of the last fact that the hub has read.
func (h *Hub) Position() fact.Seq {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.pos.Seq
}

// LastEditions returns a sequence from which the hub has read no adoption of editions.
func (h *Hub) LastEditions() fact.Seq {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.editions
}

// LastRequest returns the sequence of the last QR half that named the watcher's pin during this watch, or 0.
func (h *Hub) LastRequest(w *Watcher) fact.Seq {
	h.mu.Lock()
	defer h.mu.Unlock()
	return w.request
}

// LastChange returns the sequence of the last change that woke the watcher.
func (h *Hub) LastChange(w *Watcher) fact.Seq {
	h.mu.Lock()
	defer h.mu.Unlock()
	return w.seq
}

// Run reads the log and wakes watchers until the context ends.
func (h *Hub) Run(ctx context.Context) error {
	defer h.Stop()
	for failures := 0; ; failures++ {
		before := h.pos.Seq
		err := h.read(ctx)
		if ctx.Err() != nil {
			return err
		}
		if eventlog.Final(err) {
			return fmt.Errorf("watchers: %w", err)
		}
		if h.pos.Seq > before {
			failures = 0
		}
		if job.Report(ctx, err); eventlog.Noteworthy(failures) {
			h.logger.Warn("reading the log for watchers failed, retrying", "failures", failures+1, "error", err)
		}
		if !retry.Default.Wait(ctx, failures) {
			return ctx.Err()
		}
	}
}

// MaxRead is the most facts that a reader for watchers takes from the log at once.
const MaxRead = 1024

func (h *Hub) read(ctx context.Context) error {
	reader, err := h.log.Read(ctx, h.pos)
	if err != nil {
		return err
	}
	defer reader.Close()
	for {
		msgs, err := reader.Next(ctx, MaxRead)
		if err != nil {
			return err
		}
		if h.OnRead != nil {
			h.OnRead(msgs)
		}
		for _, m := range msgs {
			if err := h.pass(ctx, m); err != nil {
				return err
			}
		}
		job.Report(ctx, nil)
	}
}

// pass wakes those whose face the fact may change.
func (h *Hub) pass(ctx context.Context, m eventlog.Message) error {
	var wearers []fact.WearerID
	everyone := false
	var e fact.Entry
	peer, request := m.QRPeer()
	if peer == (fact.PinID{}) { // halves are not decoded: their effects arrive as friendships
		var err error
		if e, err = m.Decode(); err != nil {
			return err
		}
		if wearers, everyone, err = h.touched(ctx, e); err != nil {
			return err
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pos = m.Position(h.pos.Epoch)
	if _, adopted := e.Fact.(fact.EditionsAdopted); adopted {
		h.editions = m.Seq
	}
	if trade, traded := e.Fact.(fact.CopiesTraded); traded && h.OnTrade != nil {
		h.OnTrade(trade, e.Derivation.Cause)
	}
	if e.Fact != nil {
		h.Updates.factRead(e, wearers)
		if h.OnFact != nil {
			h.OnFact(e.Fact)
		}
	}
	if request {
		h.Updates.requestRead(peer, m.Seq)
		if h.OnRequest != nil {
			h.OnRequest(m)
		}
		for _, w := range h.byPin[peer] {
			w.request = m.Seq
		}
		wakeAll(h.byPin[peer], 0) // a request changes no award or step count, so the face need not wait for those services
	}
	if m.Family == fact.Clock {
		h.timed = m.Seq
		h.tick()
	}
	if everyone {
		h.wakeEveryone(m.Seq)
	}
	for _, w := range wearers {
		wakeAll(h.watchers[w], m.Seq)
	}
	return nil
}

// wakeEveryone wakes all watchers. The caller holds h.mu.
func (h *Hub) wakeEveryone(seq fact.Seq) {
	for _, watchers := range h.watchers {
		wakeAll(watchers, seq)
	}
}

func wakeAll(watchers []*Watcher, seq fact.Seq) {
	for _, w := range watchers {
		w.seq = max(w.seq, seq)
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
}

// touched returns the wearers whose face the fact may change, or that it may be everyone's.
func (h *Hub) touched(ctx context.Context, e fact.Entry) (wearers []fact.WearerID, everyone bool, err error) {
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		return []fact.WearerID{f.Lo, f.Hi}, false, nil
	case fact.FriendshipEnded:
		return []fact.WearerID{f.Lo, f.Hi}, false, nil
	case fact.BackgroundUnlocked:
		return []fact.WearerID{f.Wearer}, false, nil
	case fact.MedalAwarded:
		return []fact.WearerID{f.Wearer}, false, nil
	case fact.StepGoalReached:
		return []fact.WearerID{f.Wearer}, false, nil
	case fact.BackgroundChosen:
		return []fact.WearerID{f.Wearer}, false, nil
	case fact.PinPaired:
		return []fact.WearerID{f.Wearer}, false, nil
	case fact.WearerErased: // who watches by a session that has ended so is to hear it
		err := h.runner.Wait(ctx, e.Seq)
		h.tellEnded(f.Wearer)
		return []fact.WearerID{f.Wearer}, false, err
	case fact.PinRetired:
		w, err := h.wearerOf(ctx, e.Seq, f.Pin)
		h.tellEnded(w)
		return []fact.WearerID{w}, false, err
	case fact.StepsReported:
		w, err := h.wearerOf(ctx, e.Seq, f.Report.Pin)
		return []fact.WearerID{w}, false, err
	case fact.AwardRevoked: // whose award it is, only rewards knows
		return nil, true, nil
	case fact.RulesAdopted: // some of what they bring to a face is read here
		return nil, true, h.runner.Wait(ctx, e.Seq)
	}
	return nil, false, nil
}

func (h *Hub) tellEnded(w fact.WearerID) {
	if h.OnSessionsEnded != nil {
		h.OnSessionsEnded(w)
	}
}

// wearerOf returns whose the pin is by the roster as the fact at seq found it.
func (h *Hub) wearerOf(ctx context.Context, seq fact.Seq, id fact.PinID) (wearer fact.WearerID, err error) {
	if err := h.runner.Wait(ctx, seq); err != nil {
		return wearer, err
	}
	err = h.runner.Query(func(_ fact.Seq, r view.Reader) error {
		pin, _ := roster.PinByID(r, id)
		wearer = pin.Wearer
		return nil
	})
	return wearer, err
}

// Watchers returns the number of open subscriptions.
func (h *Hub) Watchers() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	n := h.Updates.Len()
	for _, watchers := range h.watchers {
		n += len(watchers)
	}
	return n
}

// Metrics returns the collector for open subscriptions.
func (h *Hub) Metrics() []prometheus.Collector {
	return []prometheus.Collector{serve.Gauge("pinfold_watchers", "Number of open WatchFace and WatchUpdates streams.", h.Watchers)}
}
