package eventlog

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// getRequest selects a message by its stream sequence, or the last message on a subject.
type getRequest struct {
	Seq    uint64 `json:"seq,omitempty"`
	LastOf string `json:"last_by_subj,omitempty"`
}

func (r getRequest) String() string {
	if r.LastOf != "" {
		return "the last message on " + r.LastOf
	}
	return fmt.Sprint("message ", r.Seq)
}

// get returns a message from the stream's leader, or nil if there is no such message.
func (l *JetStream) get(ctx context.Context, r getRequest) (*jetstream.RawStreamMsg, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	request, _ := json.Marshal(r) //nolint:errchkjson // a number and a string always encode
	response, err := l.js.Conn().RequestWithContext(ctx, "$JS.API.STREAM.MSG.GET."+l.Name(), request)
	var raw *jetstream.RawStreamMsg
	if err == nil {
		raw, err = parseGetResponse(response.Data)
	}
	if err != nil && !errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, l.readError(err, "get %s", r)
	}
	return raw, nil
}

// parseGetResponse reads the server's response to a getRequest. The client library would pass the payload through encoding/json, which
// takes most of a lookup's time if the message is large.
func parseGetResponse(response []byte) (*jetstream.RawStreamMsg, error) {
	var payload []byte
	if head, rest, found := bytes.Cut(response, []byte(`"data":"`)); found { // inside a string, the quotes would be escaped
		var tail []byte
		payload, tail, _ = bytes.Cut(rest, []byte(`"`))
		response = slices.Concat(head, []byte(`"data":""`), tail)
	}
	var r struct {
		Error   *jetstream.APIError `json:"error"`
		Message *struct {
			Subject string    `json:"subject"`
			Seq     uint64    `json:"seq"`
			Header  []byte    `json:"hdrs"`
			Time    time.Time `json:"time"`
		} `json:"message"`
	}
	switch err := json.Unmarshal(response, &r); {
	case err != nil:
		return nil, err
	case r.Error != nil:
		return nil, r.Error
	case r.Message == nil || r.Message.Seq == 0:
		return nil, jetstream.ErrInvalidJetStreamResponse
	}
	data, err := base64.StdEncoding.AppendDecode(nil, payload)
	if err != nil {
		return nil, fmt.Errorf("payload of message %d: %w", r.Message.Seq, err)
	}
	raw := &jetstream.RawStreamMsg{Subject: r.Message.Subject, Sequence: r.Message.Seq, Data: data, Time: r.Message.Time}
	if len(r.Message.Header) > 0 {
		raw.Header, _ = nats.DecodeHeadersMsg(r.Message.Header) // a subscription drops malformed headers too
	}
	return raw, nil
}

const (
	// maxFetchedBytes limits the memory of one fetched.
	maxFetchedBytes = 32 << 20
	// fetchedOverhead is roughly what a message needs besides its payload.
	fetchedOverhead = 1 << 10
	// shareFor is how long a LookupCache keeps messages.
	shareFor = 10 * time.Second
)

// fetched holds the messages that one search has fetched, or all searches that share a LookupCache.
type fetched struct {
	shared bool

	mu       sync.Mutex
	messages map[uint64]func() (*jetstream.RawStreamMsg, error)
	bytes    int
}

// LookupCache lets calls of At on one log share the messages that they fetch, for a few seconds. Facts that are close together in a packed
// log then cost one request. A cached message may since have been lost, so do not use it to check a position. The zero value is ready to use.
type LookupCache struct {
	mu      sync.Mutex
	current *fetched // nil once it has expired
}

type fetchedKey struct{}

// Context returns a context whose calls of At use the cache.
func (c *LookupCache) Context(ctx context.Context) context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		c.current = &fetched{shared: true}
		time.AfterFunc(shareFor, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.current = nil
		})
	}
	return context.WithValue(ctx, fetchedKey{}, c.current)
}

// get returns the message with that stream sequence, or nil if there is none. Concurrent calls for one message share a request.
func (f *fetched) get(ctx context.Context, l *JetStream, msg uint64) (*jetstream.RawStreamMsg, error) {
	f.mu.Lock()
	get := f.messages[msg]
	if get == nil {
		if f.messages == nil || f.bytes > maxFetchedBytes {
			f.messages, f.bytes = map[uint64]func() (*jetstream.RawStreamMsg, error){}, 0
		}
		get = sync.OnceValues(func() (*jetstream.RawStreamMsg, error) { return f.load(ctx, l, msg) })
		f.messages[msg] = get
	}
	f.mu.Unlock()
	return get()
}

// load fetches a message for get. Only a message that was found stays cached.
func (f *fetched) load(ctx context.Context, l *JetStream, msg uint64) (*jetstream.RawStreamMsg, error) {
	if f.shared { // other callers may be waiting for it
		ctx = context.WithoutCancel(ctx)
	}
	raw, err := l.get(ctx, getRequest{Seq: msg})
	f.mu.Lock()
	defer f.mu.Unlock()
	if raw == nil {
		delete(f.messages, msg)
	} else {
		f.bytes += len(raw.Data) + fetchedOverhead
	}
	return raw, err
}

// info returns the stream's state from its leader.
func (l *JetStream) info(ctx context.Context) (*jetstream.StreamInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	info, err := l.stream.Info(ctx)
	if err != nil {
		return nil, l.readError(err, "get the last sequence")
	}
	// A member of a group without a leader responds too, with its own state.
	if info.Cluster != nil && info.Cluster.Leader == "" {
		return nil, fmt.Errorf("%w: get the last sequence: the stream has no leader", ErrUnreachable)
	}
	return info, nil
}

// readError wraps the error of a request in ErrReplaced or ErrUnreachable.
func (l *JetStream) readError(err error, format string, args ...any) error {
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("%w: %s no longer exists", ErrReplaced, l.Name())
	}
	return unreachable(l.js.Conn(), err, format, args...)
}
