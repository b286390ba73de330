package eventlog

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
)

const (
	// callTimeout bounds every question to the server (docs/architecture.md#failover), and embeddedTimeout one to a server
	// within the process: no other would answer sooner, and what was sent to a slow one is better waited for than sent again.
	callTimeout     = 2 * time.Second
	embeddedTimeout = 10 * time.Second
	// confirmShorter is how far apart a leader must have said twice that the log is shorter than what was read of it
	// (docs/architecture.md#the-fold-runner: a leader that was just elected may not have caught up).
	confirmShorter = 10 * time.Second

	// A reader requests up to prefetch messages and prefetchBytes at a time, whenever it has buffered fewer facts and bytes than that.
	prefetch      = 4096
	prefetchBytes = 1 << 20
	// A request for messages ends after pullExpiry; until then the server says every heartbeat that it holds it. A reader
	// that hears nothing for maxSilence has lost its place. (A stall of in-process connections was seen: the server held
	// no request, and the client believed that it did.)
	pullExpiry = 10 * time.Second
	heartbeat  = 500 * time.Millisecond
	maxSilence = 1500 * time.Millisecond
	// consumerIdle is how long the server keeps a consumer that nobody asks for messages.
	consumerIdle = 30 * time.Second
	// In a cluster, the first request can arrive before the reader's server knows the route to the new consumer. The reader then
	// repeats the request every routeDelay, for up to maxSilence.
	routeDelay = 50 * time.Millisecond
)

// timeoutOf returns for how long a question over the connection may go unanswered.
func timeoutOf(nc *nats.Conn) time.Duration {
	if nc.Opts.InProcessServer != nil {
		return embeddedTimeout
	}
	return callTimeout
}

// Read implements Log.
func (l *JetStream) Read(ctx context.Context, after Position) (Reader, error) {
	r, err := l.read(ctx, after)
	if err != nil {
		return nil, err
	}
	return newFollower(l, after, r), nil
}

// read is Read for a reader that has a consumer of its own.
func (l *JetStream) read(ctx context.Context, after Position) (*jetstreamReader, error) {
	if err := after.otherEpoch(l.epoch); err != nil {
		return nil, err
	}
	from := max(after.Seq, 1)
	start := placed{mark: mark{identity: identity{msg: uint64(from)}}, first: from}
	if l.format == Packed && after.Seq > 0 {
		var err error
		if start, err = l.search().find(ctx, from); err != nil {
			return nil, err
		}
		start.msg, start.first = max(start.msg, 1), max(start.first, 1) // the log may be empty
	}
	r, pending, err := l.consume(ctx, start, from)
	if err != nil {
		return nil, err
	}
	if after.Seq > 0 {
		if l.format == Packed && !start.holds(from) {
			pending = 0
		}
		if err := l.compare(ctx, r, after, pending); err != nil {
			r.Close()
			return nil, err
		}
	}
	return r, nil
}

// consume returns a reader that begins with a message, and skips its facts before a sequence. pending is 0 if it is known that no message
// is waiting.
func (l *JetStream) consume(ctx context.Context, start placed, from fact.Seq) (r *jetstreamReader, pending uint64, err error) {
	var first creation
	var late <-chan creation
	if l.Replicas() == 1 {
		first = l.createConsumer(ctx, start.msg)
	} else {
		first, late = l.createPromptly(ctx, start.msg)
	}
	if first.err != nil {
		return nil, 0, l.readError(first.err, "read from sequence %d", from)
	}
	if r, err = newReader(l, start, from); err != nil {
		return nil, 0, unreachable(l.js.Conn(), err, "read from sequence %d", from)
	}
	if l.Replicas() > 1 {
		go r.watchLag(context.WithoutCancel(ctx))
	}
	if late != nil {
		go r.poll(context.WithoutCancel(ctx), late)
		return r, 1, nil
	}
	r.attach(first.info)
	return r, first.info.NumPending, nil
}

// creation is the result of creating a consumer.
type creation struct {
	info *jetstream.ConsumerInfo
	err  error
}

// createConsumer creates a consumer that begins with a message. It is ephemeral and in the memory of one server, so it is lost with that server.
func (l *JetStream) createConsumer(ctx context.Context, msg uint64) creation {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	consumer, err := l.js.CreateConsumer(ctx, streamName(l.games, l.epoch), jetstream.ConsumerConfig{
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       msg,
		AckPolicy:         jetstream.AckNonePolicy,
		InactiveThreshold: consumerIdle,
		MemoryStorage:     true,
		Replicas:          1,
	})
	if err != nil {
		return creation{err: err}
	}
	return creation{info: consumer.CachedInfo()}
}

// compare takes the fact at the position from the reader, which is its first one, and compares it. That the log ends
// before the position counts only when a leader has said so twice.
func (l *JetStream) compare(ctx context.Context, r *jetstreamReader, after Position, pending uint64) error {
	wait := timeoutOf(l.js.Conn())
	if pending == 0 {
		wait = 0 // there is nothing that could come now
	}
	for said := false; ; said = true {
		m, came, err := r.first(ctx, wait)
		if err != nil {
			return err
		}
		if came {
			return after.rewritten(m)
		}
		head, err := l.Head(ctx)
		if err != nil {
			return err
		}
		if head.Last >= after.Seq {
			return fmt.Errorf("%w: sequence %d was requested but not received", ErrUnreachable, after.Seq)
		}
		if said {
			return after.shorter(head.Last)
		}
		wait = l.confirm
	}
}

// jetstreamReader is a pull consumer of one reader. What arrives is put into ready; the connection's own goroutine does
// that, and never waits.
type jetstreamReader struct {
	log   *JetStream
	from  fact.Seq // earlier facts are skipped
	nc    *nats.Conn
	inbox string
	sub   *nats.Subscription
	state chan nats.Status // of the connection, when it is not there any more
	made  uint64           // how often the connection had been made again
	quiet *time.Timer      // ends the reader when nothing was heard

	mu        sync.Mutex
	next      string // subject on which the consumer is asked for messages; "" = there is no consumer yet
	firstMsg  uint64 // stream sequence of the first message
	polledTo  uint64 // the messages before it have arrived without the consumer
	consumed  uint64 // stream sequence of the consumer's last delivery
	ready     []Message
	buffered  int      // payload bytes in ready
	start     identity // of the first message, if it was found by a search and has not arrived
	wantMsg   uint64   // stream sequence of the next message
	want      fact.Seq // its first fact
	delivered uint64   // by the consumer, as it counts
	pending   uint64   // messages after the last delivered one, when the server sent it
	asked     int      // messages that the open request still allows; 0 = there is none
	budget    int      // bytes that it still allows
	maxBytes  int      // of each request
	unrouted  int      // requests that reached no consumer
	err       error    // why nothing more arrives
	arrived   chan struct{}
}

// newReader returns a reader without a consumer.
func newReader(l *JetStream, start placed, from fact.Seq) (*jetstreamReader, error) {
	nc := l.js.Conn()
	r := &jetstreamReader{
		log: l, from: from, nc: nc, inbox: nc.NewInbox(), arrived: make(chan struct{}, 1),
		firstMsg: start.msg, wantMsg: start.msg, want: start.first, pending: 1, maxBytes: prefetchBytes,
	}
	if start.raw != nil {
		r.start = start.identity
	}
	r.made = nc.Stats().Reconnects
	var err error
	if r.sub, err = nc.Subscribe(r.inbox, r.take); err != nil {
		return nil, err
	}
	if err := r.sub.SetPendingLimits(-1, -1); err != nil { // prefetch is the limit
		return nil, err
	}
	r.quiet = time.AfterFunc(maxSilence, func() { r.lose("nothing received for %v", maxSilence) })
	r.quiet.Stop() // until the first request
	r.state = nc.StatusChanged(nats.DISCONNECTED, nats.RECONNECTING, nats.CLOSED)
	go func() { // until Close
		for s := range r.state {
			r.lose("the connection is %v", s)
		}
	}()
	return r, nil
}

// attach starts reading from a consumer, which must not begin after the next message.
func (r *jetstreamReader) attach(consumer *jetstream.ConsumerInfo) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next = "$JS.API.CONSUMER.MSG.NEXT." + r.log.Name() + "." + consumer.Name
	if r.polledTo = r.wantMsg; r.wantMsg == r.firstMsg {
		r.pending = consumer.NumPending
	}
	r.ask()
}

// ask requests more messages, unless a request is open or the buffer is full. The caller holds r.mu.
func (r *jetstreamReader) ask() {
	if r.err != nil || r.next == "" || r.asked > 0 || r.isFull() {
		return
	}
	request, err := json.Marshal(struct {
		Batch     int           `json:"batch"`
		MaxBytes  int           `json:"max_bytes"`
		Expires   time.Duration `json:"expires"`
		Heartbeat time.Duration `json:"idle_heartbeat"`
	}{prefetch, r.maxBytes, pullExpiry, heartbeat})
	if err == nil {
		err = r.nc.PublishRequest(r.next, r.inbox, request)
	}
	if err != nil {
		r.end(fmt.Errorf("%w: request more messages: %w", ErrUnreachable, err))
		return
	}
	r.asked, r.budget = prefetch, r.maxBytes
	r.quiet.Reset(maxSilence)
}

func (r *jetstreamReader) isFull() bool {
	return len(r.ready) >= prefetch || r.buffered >= prefetchBytes
}

// take takes what the server sent.
func (r *jetstreamReader) take(msg *nats.Msg) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return
	}
	// Its own words are addressed to the reader; a fact keeps the subject that it was appended to.
	if status := msg.Header.Get("Status"); status != "" && msg.Subject == r.inbox {
		r.heed(status, msg.Header)
	} else {
		r.put(msg)
	}
	r.ask()
	switch {
	case r.err != nil:
	case r.asked > 0:
		r.quiet.Reset(maxSilence)
	default:
		r.quiet.Stop() // the server has nothing to say
	}
}

// put makes the facts of a message ready. The caller holds r.mu.
func (r *jetstreamReader) put(msg *nats.Msg) {
	meta, err := msg.Metadata()
	if err != nil {
		r.end(fmt.Errorf("%w: received a message without position metadata: %w", ErrUnreachable, err))
		return
	}
	r.delivered++
	if meta.Sequence.Consumer != r.delivered {
		r.end(fmt.Errorf("%w: delivery %d follows %d", ErrUnreachable, meta.Sequence.Consumer, r.delivered-1))
		return
	}
	raw := &jetstream.RawStreamMsg{Subject: msg.Subject, Sequence: meta.Sequence.Stream, Header: msg.Header, Data: msg.Data, Time: meta.Timestamp}
	if raw.Sequence >= r.polledTo {
		if err := r.add(raw); err != nil {
			r.end(err)
			return
		}
	}
	r.pending, r.consumed = meta.NumPending, raw.Sequence
	if r.asked, r.budget = r.asked-1, r.budget-msg.Size(); r.budget <= 0 { // the server ends the request without a status
		r.asked = 0
	}
	r.wake()
}

// add numbers and buffers the facts of the next message. The caller holds r.mu.
func (r *jetstreamReader) add(raw *jetstream.RawStreamMsg) error {
	switch {
	case raw.Sequence != r.wantMsg && r.log.format == Packed:
		return fmt.Errorf("%w: found message %d, want message %d with sequence %d", ErrGap, raw.Sequence, r.wantMsg, r.want)
	case raw.Sequence != r.wantMsg:
		return fmt.Errorf("%w: found sequence %d, want %d", ErrGap, raw.Sequence, r.want)
	case r.start != identity{} && r.start != identify(raw):
		return fmt.Errorf("%w: message %d changed after it was found", ErrUnreachable, raw.Sequence)
	}
	before := len(r.ready)
	if err := r.log.eachFact(raw, r.want, func(m Message) { r.ready = append(r.ready, m) }); err != nil {
		return err
	}
	r.start, r.wantMsg, r.want = identity{}, r.wantMsg+1, r.want+fact.Seq(len(r.ready)-before)
	if r.log.format == Packed {
		r.log.tail.index.add(mark{identify(raw), r.want - 1})
	}
	r.buffered += payloadBytes(r.ready[before:])
	if len(r.ready) > 0 && r.ready[0].Seq < r.from {
		r.shift(int(min(r.from-r.ready[0].Seq, fact.Seq(len(r.ready)))))
	}
	return nil
}

// shift removes and returns the first n buffered facts. The caller holds r.mu.
func (r *jetstreamReader) shift(n int) []Message {
	first := r.ready[:n:n]
	r.ready, r.buffered = r.ready[n:], r.buffered-payloadBytes(first)
	return first
}

func payloadBytes(facts []Message) (n int) {
	for i := range facts {
		n += len(facts[i].Payload)
	}
	return n
}

// heed does what the server says of a request. The caller holds r.mu.
func (r *jetstreamReader) heed(status string, h nats.Header) {
	switch description := h.Get("Description"); {
	case status == "100": // it holds the request
	case status == "409" && description == "Batch Completed": // put has counted that already
	case status == "408": // the request has expired
		r.asked = 0
	case status == "409" && description == "Message Size Exceeds MaxBytes":
		if r.asked == prefetch { // the next message alone is larger than a request
			r.maxBytes *= 2
		}
		r.asked = 0
	case status == "503" && r.delivered == 0 && r.unrouted < int(maxSilence/routeDelay):
		r.unrouted++
		time.AfterFunc(routeDelay, r.askAgain)
	default:
		r.end(fmt.Errorf("%w: consumer status: %s %s", ErrUnreachable, status, description))
	}
}

func (r *jetstreamReader) askAgain() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.asked = 0
	r.ask()
}

// Err implements Reader. It asks the connection too, whose end may not have been heeded yet.
func (r *jetstreamReader) Err() error {
	connected := r.nc.IsConnected() && r.nc.Stats().Reconnects == r.made
	r.mu.Lock()
	defer r.mu.Unlock()
	if !connected {
		r.end(fmt.Errorf("%w: the connection was lost", ErrUnreachable))
	}
	return r.err
}

func (r *jetstreamReader) lose(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.end(fmt.Errorf("%w: the reader lost its position: %s", ErrUnreachable, fmt.Sprintf(format, args...)))
}

// end lets nothing more arrive. The caller holds r.mu.
func (r *jetstreamReader) end(err error) {
	if r.err == nil {
		r.err = err
		r.quiet.Stop()
		r.wake()
	}
}

func (r *jetstreamReader) wake() {
	select {
	case r.arrived <- struct{}{}:
	default:
	}
}

// Next implements Reader.
func (r *jetstreamReader) Next(ctx context.Context, max int) ([]Message, error) {
	for {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if got, err := r.got(max); len(got) > 0 || err != nil {
			return got, err
		}
		select {
		case <-r.arrived:
		case <-ctx.Done():
		}
	}
}

// got returns what has arrived, at most max, or else why nothing will.
func (r *jetstreamReader) got(max int) ([]Message, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.ready) == 0 {
		return nil, r.err
	}
	got := r.shift(min(max, len(r.ready)))
	r.ask()
	return got, nil
}

// isAtEnd reports whether the server had nothing more to send after its last delivery.
func (r *jetstreamReader) isAtEnd() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pending == 0
}

// received returns the stream sequences that have arrived, from first to just before next.
func (r *jetstreamReader) received() (first, next uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.firstMsg, r.wantMsg
}

// first returns the first message, if one comes within the wait.
func (r *jetstreamReader) first(ctx context.Context, wait time.Duration) (Message, bool, error) {
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	got, err := r.Next(limited, 1)
	switch {
	case err == nil:
		return got[0], true, nil
	case ctx.Err() == nil && limited.Err() != nil:
		return Message{}, false, nil
	}
	return Message{}, false, err
}

// Close implements Reader.
func (r *jetstreamReader) Close() {
	_ = r.sub.Unsubscribe() // an error says that the connection is gone
	r.nc.RemoveStatusListener(r.state)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.end(errClosed)
}
