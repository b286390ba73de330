// Package commit writes a gateway's facts to the log.
//
// [Committer] appends statements and commands in batches. [FencedWriter] appends facts that are valid only if the gateway's view is up to
// date. [Barrier] makes a read wait until this gateway has applied the facts that other gateways wrote. [MonitoredLog] detects stalled
// writes.
package commit

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/platform/trace"
	"pinfold/internal/security/limits"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// maxWaiting bounds the statements that wait for the log: beyond it, phones are told to come again.
	maxWaiting = limits.WaitingStatements
	// appendTimeout is how long a batch may go unanswered before its writers are told so, whatever the log. In a
	// cluster, each request times out sooner, after 2 s (docs/architecture.md#failover).
	appendTimeout = 10 * time.Second
	// stopTimeout is how long a stop waits for what is on its way, within the grace that a process has.
	stopTimeout = 2 * time.Second
	// overdue is how long at least the batch that was sent last holds up the next one, which so becomes larger. A log that
	// answers does so within some ten milliseconds, and one that is slow is given twice the time that it takes: what is
	// sent to it meanwhile would only wait there, until it is given up and sent again.
	overdue = 250 * time.Millisecond
	// maxOnWay is how many batches are on their way at once: as many as become overdue until a cluster's log gives up the
	// first of them. What a silent node has swallowed then holds up nothing behind it. JetStream takes 50 for a stream (error 10210),
	// of all gateways and folds.
	maxOnWay = 8
	// batchInterval is the minimum time between batches under load, unless they are full.
	batchInterval = 2 * time.Millisecond
)

// Committer batches facts from all callers into the log (group commit). One batch fills while another is being stored, so one
// fsync serves many statements. A statement is reported as accepted only after the log has stored it durably.
//
// A batch is sent if none is in flight, if it is full and the log is not slow, or if the previous batch is overdue. The order of
// batches in the log does not matter, and no statement is in two of them.
type Committer struct {
	// Quota limits what each account adds to the log. Write applies it, and so must a caller of Enqueue.
	Quota *Quota
	// Packed says that the log has format 3. Each family of a batch is then appended separately, because a single message is much cheaper
	// than an atomic batch. Set it before Run.
	Packed bool

	log    eventlog.Log
	logger *slog.Logger
	outage *outage
	wake   chan struct{} // holds one token when there may be a batch to send

	batches prometheus.Histogram // statements in each one

	mu       sync.Mutex
	waiting  []*passage
	ended    bool                  // nothing is committed any more
	inFlight map[[32]byte]*passage // waiting, or being stored
	memory   *memory
	onWay    int           // batches
	sent     time.Time     // when the last one was
	pace     time.Duration // how long the log takes for one, of late
	largest  int           // batch that is sent: MaxBatch, or what the server takes
	failures int           // in a row, those that were on their way at once counted as one
	resume   time.Time     // no batch is sent before it
	pacer    eventlog.Pacer
}

// passage is one statement on its way into the log. The fields below done are set before done is closed.
type passage struct {
	key  [32]byte
	fact fact.Fact
	of   string // trace.Header of who brought it
	lost func()
	done chan struct{}
	seq  fact.Seq
	err  error
}

// shipment is a batch on its way, with what the committer knew when it was sent.
type shipment struct {
	passages []*passage
	knew     recollection
	failures int // of the committer
	sent     time.Time
}

// Pending is a write whose result a caller can wait for. Callers who submit the same statement share one write.
type Pending struct {
	*passage
	Repeat bool // the statement was already stored or in flight
}

// NewCommitter returns a Committer. It writes nothing until Run is called.
func NewCommitter(log eventlog.Log, logger *slog.Logger) *Committer {
	return &Committer{
		log: log, logger: logger, wake: make(chan struct{}, 1), batches: newBatches(),
		outage:   &outage{logger: logger, what: "the write of statements was not confirmed", over: "writes of statements have recovered"},
		inFlight: make(map[[32]byte]*passage), memory: newMemory(), largest: eventlog.MaxBatch,
		pacer: eventlog.Pacer{Interval: batchInterval}, Quota: newQuota(),
	}
}

// Write stores a command and returns its sequence, or a gRPC error. Unlike statements, commands are not deduplicated.
func (c *Committer) Write(ctx context.Context, f fact.Fact) (seq uint64, err error) {
	return c.WriteAfter(ctx, f, func() error { return nil })
}

// WriteAfter is like Write, but first calls prepare, unless the command exceeds its account's daily limit.
func (c *Committer) WriteAfter(ctx context.Context, f fact.Fact, prepare func() error) (seq uint64, err error) {
	c.Quota.Refresh()
	budget := budgetOf(f)
	refund, ok := c.Quota.Take(budget)
	if !ok {
		return 0, budget.refusal()
	}
	if err = prepare(); err == nil {
		err = permit.Check(ctx)
	}
	if err != nil {
		refund()
		return 0, err
	}
	var key [32]byte
	_, _ = rand.Read(key[:]) // never fails
	pending := c.Enqueue(key, f, trace.Of(ctx), refund)
	c.Flush()
	answer, err := pending.Wait(ctx)
	if err != nil {
		return 0, status.FromContextError(err).Err()
	}
	if answer.GetStatus() == gatewayv1.Status_STATUS_REFUSED {
		code := codes.Unavailable
		if answer.GetReason() == gatewayv1.Reason_REASON_LOG_FULL {
			code = codes.ResourceExhausted
		}
		return 0, serve.Errorf(code, answer.GetReason(), "%s", answer.GetDetail())
	}
	permit.Commit(ctx)
	return answer.GetSeq(), nil
}

// Find returns the write of a statement that is already stored or in flight, or nil.
func (c *Committer) Find(key [32]byte) *Pending {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.find(key)
}

func (c *Committer) find(key [32]byte) *Pending {
	if seq, ok := c.memory.stored.Get(key); ok {
		p := &passage{seq: seq, done: make(chan struct{})}
		close(p.done)
		return &Pending{passage: p, Repeat: true}
	}
	if p := c.inFlight[key]; p != nil {
		return &Pending{passage: p, Repeat: true}
	}
	return nil
}

var (
	errOverloaded = errors.New("too many statements are waiting to be written to the log")
	errEnded      = errors.New("the gateway is shutting down")
)

// Enqueue queues a fact without waking Run. Call Flush after the last one, so that the facts go into one batch. Facts with the
// same key are stored once. of is the caller's trace header, or "". lost is called if the fact is not a repeat and is not known to be stored.
func (c *Committer) Enqueue(key [32]byte, f fact.Fact, of string, lost func()) *Pending {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.find(key); t != nil {
		return t
	}
	p := &passage{key: key, fact: f, of: of, lost: lost, done: make(chan struct{})}
	switch {
	case c.ended:
		p.err = errEnded
	case len(c.waiting) >= maxWaiting:
		p.err = errOverloaded
	}
	if p.err != nil {
		lost()
		close(p.done)
		return &Pending{passage: p}
	}
	c.inFlight[key] = p
	c.waiting = append(c.waiting, p)
	return &Pending{passage: p}
}

// Flush wakes Run to send the queued facts. It does not wait for them.
func (c *Committer) Flush() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Run sends batches until the context ends. It then waits up to stopTimeout for batches in flight. Facts that are still queued, or
// are queued later, fail.
func (c *Committer) Run(ctx context.Context) error {
	onWay, cut := context.WithCancel(context.WithoutCancel(ctx))
	defer cut()
	var shipments sync.WaitGroup
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil {
		s, again := c.next(time.Now())
		if s != nil {
			shipments.Go(func() {
				c.commitFamilies(onWay, s)
				c.arrived()
			})
			continue
		}
		timer.Reset(again)
		select {
		case <-c.wake:
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	c.end()
	defer time.AfterFunc(stopTimeout, cut).Stop()
	shipments.Wait()
	return nil
}

func (c *Committer) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	c.finish(c.waiting, 0, errEnded)
	c.waiting = nil
}

// arrived notes that a shipment is finished.
func (c *Committer) arrived() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.onWay--
	c.Flush()
}

// forLater is how long run waits where nothing but what wakes it can make a batch to send.
const forLater = time.Hour

// next removes the next batch from what waits. If none is to be sent now, it says after how long to look again.
func (c *Committer) next(now time.Time) (s *shipment, again time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 || c.onWay == maxOnWay {
		return nil, forLater
	}
	due := c.resume
	if whole := len(c.waiting) >= c.largest && c.failures == 0 && c.pace < overdue; c.onWay > 0 && !whole {
		due = later(due, c.sent.Add(max(overdue, 2*c.pace)))
	}
	if len(c.waiting) < c.largest {
		due = later(due, c.pacer.Due())
	}
	if due.After(now) {
		return nil, due.Sub(now)
	}
	n := min(len(c.waiting), c.largest)
	s = &shipment{passages: c.waiting[:n:n], knew: c.memory.recollect(), failures: c.failures, sent: now}
	c.waiting = c.waiting[n:]
	c.onWay++
	c.sent = now
	c.pacer.Record(now, n)
	c.batches.Observe(float64(n))
	return s, 0
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// fate is what became of a shipment.
type fate int

const (
	wasUnknown fate = iota // not known to be stored
	wasStored              // in one batch
	wasParted              // of its parts one thing and another
	wasRefused             // by the server, for good, each statement that was tried by itself too
)

func fateBy(err error) fate {
	switch {
	case err == nil:
		return wasStored
	case errors.Is(err, eventlog.ErrRefused):
		return wasRefused
	}
	return wasUnknown
}

// enoughRefused is how many statements are refused one by one before those behind them are not tried: it is neither the
// size of a batch then, nor that of one statement.
const enoughRefused = 4

// commitFamilies commits the shipment. In a packed log, its families are committed concurrently.
func (c *Committer) commitFamilies(ctx context.Context, s *shipment) {
	var others sync.WaitGroup
	defer others.Wait()
	if first := s.passages[0].fact.Family(); c.Packed {
		same, rest := *s, *s
		same.passages, rest.passages = make([]*passage, 0, len(s.passages)), nil
		for _, p := range s.passages {
			if p.fact.Family() == first {
				same.passages = append(same.passages, p)
			} else {
				rest.passages = append(rest.passages, p)
			}
		}
		if s = &same; len(rest.passages) > 0 {
			others.Go(func() { c.commitFamilies(ctx, &rest) })
		}
	}
	c.commit(ctx, s)
}

// commit appends the shipment and answers its passages. One that the server refuses for good goes in two parts.
func (c *Committer) commit(ctx context.Context, s *shipment) fate {
	last, err := c.append(ctx, s)
	n := len(s.passages)
	if n == 1 || !errors.Is(err, eventlog.ErrRefused) {
		c.answer(s, last, err)
		return fateBy(err)
	}
	first, rest := *s, *s
	first.passages, rest.passages = s.passages[:n/2], s.passages[n/2:]
	was := c.commit(ctx, &first)
	if was == wasRefused && n/2 >= enoughRefused {
		c.answer(&rest, 0, err)
		return wasRefused
	}
	is := c.commit(ctx, &rest)
	switch {
	case was == wasStored && is == wasStored: // so it was the size
		c.learn(len(rest.passages), err)
	case was == wasRefused && is == wasRefused:
		return wasRefused
	}
	return wasParted
}

func (c *Committer) append(ctx context.Context, s *shipment) (fact.Seq, error) {
	facts := make([]fact.Fact, len(s.passages))
	var traces []string
	for i, p := range s.passages {
		facts[i] = p.fact
		if p.of == "" {
			continue
		}
		if traces == nil {
			traces = make([]string, len(s.passages))
		}
		traces[i] = p.of
	}
	b := batch(facts, nil)
	b.Traces = traces
	return Append(ctx, c.log, b)
}

// learn keeps further batches to the size that the server took.
func (c *Committer) learn(largest int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if largest < c.largest {
		c.largest = largest
		c.logger.Warn("the NATS server's batch size limit is lower than the log needs under load", "statements", largest, "error", err)
	}
}

// answer notes what the log said of a shipment, and answers its passages.
func (c *Committer) answer(s *shipment, last fact.Seq, err error) {
	if err != nil {
		c.outage.failed(fmt.Errorf("%d statements: %w", len(s.passages), err))
	} else {
		c.outage.works()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if errors.Is(err, eventlog.ErrReplaced) {
		c.memory.forget()
	}
	switch {
	case err == nil:
		c.failures = 0
		c.pace = max(time.Since(s.sent), c.pace*7/8)
		if c.memory.remember(s.knew, s.passages, last) {
			c.forgot(last)
		}
	case s.failures == c.failures: // it was not on its way with another one that failed
		c.resume = time.Now().Add(retry.Default.Delay(c.failures))
		c.failures++
	}
	c.finish(s.passages, last, err)
}

// Observe takes the messages that the gateway reads, in log order. If they show that the log was rewritten, it clears the
// deduplication cache.
func (c *Committer) Observe(msgs []eventlog.Message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.memory.pass(msgs) {
		c.forgot(msgs[len(msgs)-1].Seq)
	}
}

func (c *Committer) forgot(at fact.Seq) {
	c.logger.Error("the end of the log was lost and overwritten: cleared the deduplication cache", "seq", uint64(at))
}

// finish answers the passages of a batch whose last fact has the given sequence, or none of which is known to be stored.
// The caller holds the lock.
func (c *Committer) finish(passages []*passage, last fact.Seq, err error) {
	for i, p := range passages {
		p.err = err
		if err == nil {
			p.seq = last - fact.Seq(len(passages)-1-i)
		} else {
			p.lost()
		}
		delete(c.inFlight, p.key)
		close(p.done)
	}
}

// Wait returns the result of the write. It returns an error only if the context ends first.
func (t *Pending) Wait(ctx context.Context) (*gatewayv1.Answer, error) {
	select {
	case <-t.done:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	switch {
	case errors.Is(t.err, eventlog.ErrFull):
		return Refused(gatewayv1.Reason_REASON_LOG_FULL, true, t.err.Error()), nil
	case t.err != nil:
		return Refused(gatewayv1.Reason_REASON_LOG_UNAVAILABLE, true, t.err.Error()), nil //nolint:nilerr // the answer tells it
	}
	s := gatewayv1.Status_STATUS_ACCEPTED
	if t.Repeat {
		s = gatewayv1.Status_STATUS_ALREADY_ACCEPTED
	}
	return gatewayv1.Answer_builder{Status: s, Seq: uint64(t.seq)}.Build(), nil
}

// Refused returns the answer for a refused statement. retry tells the client whether another attempt can succeed.
func Refused(reason gatewayv1.Reason, retry bool, detail string) *gatewayv1.Answer {
	return gatewayv1.Answer_builder{
		Status: gatewayv1.Status_STATUS_REFUSED, Reason: reason, Retry: retry, Detail: serve.WithoutPaths(detail),
	}.Build()
}
