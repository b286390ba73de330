package eventlog

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
)

// ConfirmShorterAfter sets how far apart a leader must have said twice that the log is shorter.
func ConfirmShorterAfter(l *JetStream, d time.Duration) { l.confirm = d }

// ConnOf returns the connection of the log.
func ConnOf(l *JetStream) *nats.Conn { return l.js.Conn() }

// NewDeserter returns what leaves a server, for the connection.
func NewDeserter(nc *nats.Conn) func(began time.Time, answered bool) (left bool) {
	return (&deserter{nc: nc}).note
}

// Deliver gives the reader a message as if the server had sent it.
func Deliver(r Reader, msg *nats.Msg) {
	own := sourceOf(r)
	msg.Sub = own.sub
	own.take(msg)
}

// Together reports whether the readers have one consumer among them.
func Together(readers ...Reader) bool {
	for _, r := range readers {
		if sourceOf(r) != sourceOf(readers[0]) {
			return false
		}
	}
	return true
}

// Alone returns the message as one reader alone has it.
func Alone(m Message) Message {
	m.decoding = nil
	return m
}

// KeepForReaders sets how many messages are kept for readers that are behind the others.
func KeepForReaders(l *JetStream, n int) { l.tail.kept = n }

// Starve makes a new reader look as if the server had more to send but nothing had arrived, and lets it try to take messages.
// It reports whether the reader then shares its consumer.
func Starve(r Reader) bool {
	source := sourceOf(r)
	source.mu.Lock()
	source.pending = 1000
	source.mu.Unlock()
	f := r.(*follower)
	_, _, _ = f.take(1)
	return f.with != nil
}

// Lose ends a reader's consumer as a lost connection does.
func Lose(r Reader) { sourceOf(r).lose("the connection is lost") }

func sourceOf(r Reader) *jetstreamReader {
	f := r.(*follower)
	f.log.tail.mu.Lock()
	defer f.log.tail.mu.Unlock()
	if f.alone != nil {
		return f.alone
	}
	return f.with.source
}

// DecodeMessage is Decode by way of the message of protobuf, whatever the form, and without a family.
func DecodeMessage(payload []byte) (fact.Record, error) { return decodeMessage(payload) }

// DecodePlain reports what the bytes are if they have the one form that is read without a message.
func DecodePlain(payload []byte) (r fact.Record, ok bool) {
	if f, ok := decodeHalf(payload); ok {
		return fact.Record{Fact: f}, true
	}
	f, d, ok := decodeFormed(payload)
	return fact.Record{Fact: f, Derivation: d}, ok
}

// The limits of a reader's buffer.
const (
	Prefetch      = prefetch
	PrefetchBytes = prefetchBytes
)

// Buffer is the state of a reader's prefetching.
type Buffer struct {
	Facts, Bytes int
	Asking       bool // a request is open
	Budget       int  // bytes that the latest request still allows
	MaxBytes     int  // of each request
}

// BufferOf returns the state of the reader's prefetching.
func BufferOf(r Reader) Buffer {
	source := sourceOf(r)
	source.mu.Lock()
	defer source.mu.Unlock()
	return Buffer{len(source.ready), payloadBytes(source.ready), source.asked > 0, source.budget, source.maxBytes}
}

// Share lets a reader that has returned all facts become or join the shared reader, and reports whether it did.
func Share(r Reader) bool {
	f := r.(*follower)
	_, _, _ = f.take(1)
	return f.with != nil
}

// LimitIndex sets how many marks the log's index holds.
func LimitIndex(l *JetStream, n int) {
	l.tail.index.mu.Lock()
	defer l.tail.index.mu.Unlock()
	l.tail.index.limit = n
}

// Marks returns the number of marks in the log's index.
func Marks(l *JetStream) int {
	l.tail.index.mu.Lock()
	defer l.tail.index.mu.Unlock()
	return l.tail.index.marks.Len()
}

// ParseHint parses a value of Pinfold-Hint. It also returns the value that a writer would send for the same mark.
func ParseHint(text string) (msg uint64, last fact.Seq, canonical string, ok bool) {
	m, ok := parseHint(text)
	return m.msg, m.last, m.hint(), ok
}

// ParseGetResponse is parseGetResponse.
var ParseGetResponse = parseGetResponse

// Await reports whether the shared reader numbers a message within the timeout.
func Await(ctx context.Context, l *JetStream, msg uint64, timeout time.Duration) bool {
	_, ok := l.tail.await(ctx, msg, timeout)
	return ok
}

// NoResponders gives the reader the status of a server that has no route to the consumer.
func NoResponders(r Reader) {
	Deliver(r, &nats.Msg{Subject: sourceOf(r).inbox, Header: nats.Header{"Status": {"503"}}})
}

// ReadPolling reads from the start of the log, as if the creation of its consumer hung until finish is called with its outcome.
func ReadPolling(t *testing.T, l *JetStream) (_ Reader, finish func(error)) {
	t.Helper()
	source, err := newReader(l, placed{mark: mark{identity: identity{msg: 1}}, first: 1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	created := make(chan creation, 1)
	go source.poll(t.Context(), created)
	r := newFollower(l, Position{}, source)
	t.Cleanup(r.Close)
	return r, func(err error) {
		if err != nil {
			created <- creation{err: err}
		} else {
			created <- l.createConsumer(t.Context(), 1)
		}
	}
}

// ReadLagging returns a reader from the start of the log, whose consumer delivers nothing until resume is called.
func ReadLagging(t *testing.T, l *JetStream) (_ Reader, resume func()) {
	r, err := newReader(l, placed{mark: mark{identity: identity{msg: 1}}, first: 1}, 1)
	created := l.createConsumer(t.Context(), 1)
	if err != nil || created.err != nil {
		t.Fatal(err, created.err)
	}
	t.Cleanup(r.Close)
	r.asked, r.pending = 1, 0
	go r.watchLag(t.Context())
	return r, func() {
		r.mu.Lock()
		r.asked = 0
		r.mu.Unlock()
		r.attach(created.info)
	}
}

// HasCaughtUp reports whether the consumer of a reader from ReadLagging has delivered everything that was polled.
func HasCaughtUp(reader Reader) bool {
	r := reader.(*jetstreamReader)
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.consumed == r.wantMsg-1
}
