package main

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// tab is the view of the companion page that a wearer has open.
type tab int

const (
	tapTab tab = iota
	friendsTab
	awardsTab
	stepsTab
)

// refreshEvery is the period of the page's refresh. Its other periods are multiples of this one.
const (
	refreshEvery = 30 * time.Second
	tokenTicks   = 20 // a token is renewed after 10 of its 15 minutes, so streams expire at the same interval
)

var errStalled = errors.New("the stream stalled")

// The causes of a stream's end that are not failures.
var (
	errExpired   = fmt.Errorf("%w in place of TOKEN_EXPIRED", errAborted)
	errReconnect = fmt.Errorf("%w to reconnect without a backoff", errAborted)
	errPolled    = fmt.Errorf("%w after a complete poll", errAborted)
)

// pageModel is the part of a companion that differs between builds. The companion's lock protects its state.
type pageModel interface {
	// method returns the path of the page's stream.
	method() string
	// begin returns the request for a new stream. The caller holds the lock.
	begin() ([]byte, error)
	// stallAfter returns the silence that the page allows after a message, in a stream of that age.
	stallAfter(age time.Duration) time.Duration
	// stalled is called before the page replaces a stalled stream.
	stalled()
	// apply records a message of the stream, and starts the requests that it causes. The caller holds the lock.
	apply(ctx context.Context, message []byte, first bool) error
	// tick makes the requests of the page's timers for its nth refresh.
	tick(ctx context.Context, n int)
	// scan makes the requests for a scanned QR code.
	scan(ctx context.Context, pin client.PinID)
	// connect delivers the half for a scanned offer.
	connect(ctx context.Context, to client.PinID, half client.Signed)
	// checkLists compares the page's lists with the expected friends' names, by wearer. The caller holds the lock.
	checkLists(friends map[string]string) error
}

// companion makes the requests of one open companion page.
type companion struct {
	pageClient
	page        pageModel
	session     *client.Session
	tab         tab
	phonePin    bool          // the page is its own pin, and follows QR requests; otherwise it carries a hardware pin's halves
	courierWake chan struct{} // holds one token after a new half or a new stream
	polls       polls         // owned by watch

	mu            sync.Mutex
	pin           *client.Pin
	authorization string
	held          []client.Signed // the halves that wait for delivery
	brandTag      string
	face          pageFace
	album         *album                  // nil if the event has no trading
	shown         []time.Time             // when the face first showed one friend, two, and so on
	streaming     bool                    // the current stream has sent a message
	liveSince     time.Time               // the first message after the last failure; zero = none yet. A token's expiry is no failure.
	wrong         error                   // the first message that was corrupt or went back
	endStream     context.CancelCauseFunc // of the current stream
	endDelivery   context.CancelCauseFunc // of the latest Deliver; nil = there was none
	accepted      map[string]time.Time    // when the second half of a QR tap was due, by the scanner's pin
}

// pageFace has the fields of a face that decide what the page requests.
type pageFace struct {
	Seq           uint64 `json:",string"`
	TapRequestSeq uint64 `json:",string"`
	Friends       int
	Backgrounds   int
	Medal         string
	Reflected     struct{ Awards, Steps string }
}

// call makes one attempt at a call. The method is relative to the gateway's protobuf package.
func (c *companion) call(ctx context.Context, method string, reply proto.Message, format string, args ...any) error {
	c.mu.Lock()
	authorization := c.authorization
	c.mu.Unlock()
	return c.post(ctx, "/pinfold.gateway.v1."+method, authorization, fmt.Appendf(nil, format, args...), reply)
}

// get makes a call that the page does not retry, and discards the response.
func (c *companion) get(ctx context.Context, method, format string, args ...any) {
	_ = c.call(ctx, method, nil, format, args...) // the tally has the error
}

// repeatCall repeats a call after transient errors, and reports whether it succeeded. The tally has the errors.
func repeatCall(ctx context.Context, call func() error) bool {
	for delays := (backoff{}); ; {
		if err := call(); !isTransient(err) || !retry.Sleep(ctx, delays.next(err)) {
			return err == nil
		}
	}
}

// insist repeats a call after transient errors, and returns its last error.
func (c *companion) insist(ctx context.Context, method string, reply proto.Message, format string, args ...any) (err error) {
	if !repeatCall(ctx, func() error { err = c.call(ctx, method, reply, format, args...); return err }) {
		return fmt.Errorf("%s: %w", method, err)
	}
	return nil
}

// preview is the call that a scanned QR code causes.
func (c *companion) preview(ctx context.Context, pin client.PinID) gatewayv1.Relation {
	var r gatewayv1.PreviewTapResponse
	_ = c.call(ctx, "QRService/PreviewTap", &r, `{"pin":"%v"}`, pin) // the tally has the error
	return r.GetRelation()
}

// watch keeps the page's stream open until the context ends.
func (c *companion) watch(ctx context.Context) {
	for delays := (backoff{}); c.awaitNetwork(ctx); {
		began := time.Now()
		err := c.stream(ctx)
		if ctx.Err() != nil {
			return
		}
		c.mu.Lock()
		if c.streaming {
			delays, c.streaming = backoff{}, false
		}
		if !errors.Is(err, errAborted) {
			c.liveSince = time.Time{}
		}
		c.mu.Unlock()
		c.tally.count(c.page.method(), err)
		if errors.Is(err, errStalled) {
			c.page.stalled()
		}
		if errors.Is(err, errPolled) {
			retry.Sleep(ctx, time.Until(began.Add(pollSpacing)))
		}
		if !errors.Is(err, errReconnect) {
			retry.Sleep(ctx, delays.next(err))
		}
	}
}

// stream opens one stream, and returns why it ended.
func (c *companion) stream(ctx context.Context) (err error) {
	const prefix, endOfStream = 5, 2 // a byte of flags and the length; the flag of the last message
	streaming, end := context.WithCancelCause(ctx)
	defer end(nil)
	poll, pollSeconds := c.polls.next(), ""
	if poll > 0 {
		pollSeconds = strconv.Itoa(int(poll.Seconds()))
	}
	stall := time.AfterFunc(firstStall+poll, func() { end(errStalled) })
	defer stall.Stop()
	var heard time.Time // of the first heartbeat; guarded by c.mu
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.polls.ended(errors.Is(err, errPolled), errors.Is(err, errStalled), heard)
	}()

	c.mu.Lock()
	request, err := c.page.begin()
	began, authorization := time.Now(), c.authorization
	c.endStream = end
	c.mu.Unlock()
	if err != nil {
		return err
	}

	r := &response{onData: func(body []byte) []byte {
		stall.Reset(c.page.stallAfter(time.Since(began)))
		for len(body) >= prefix && streaming.Err() == nil {
			size := prefix + int(binary.BigEndian.Uint32(body[1:]))
			if len(body) < size {
				break
			}
			if message := body[prefix:size]; body[0]&endOfStream != 0 {
				end(endOf(message))
			} else if string(message) != "{}" {
				c.receive(ctx, message)
			} else {
				c.mu.Lock()
				heard = cmp.Or(heard, time.Now())
				c.mu.Unlock()
			}
			body = body[size:]
		}
		return body
	}}
	body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
	err = c.send(streaming, r, c.page.method(), body,
		header("content-type", "application/connect+json"), header("authorization", authorization), header("pinfold-heartbeat", heartbeat),
		header(pollHeader, pollSeconds))
	return cmp.Or(context.Cause(streaming), err, errors.New("the stream broke off"))
}

// endOf returns why a stream ended, from its last message. Only a poll ends without an error.
func endOf(message []byte) error {
	var last struct{ Error *connectError }
	if err := json.Unmarshal(message, &last); err != nil {
		return err
	}
	if last.Error == nil {
		return errPolled
	}
	return last.Error
}

// errHeartbeat is returned by [pageModel.apply] for a message without content.
var errHeartbeat = errors.New("heartbeat")

// receive handles a message of the stream.
func (c *companion) receive(ctx context.Context, message []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.page.apply(ctx, message, !c.streaming)
	if errors.Is(err, errHeartbeat) {
		return
	}
	c.wrong = cmp.Or(c.wrong, err)
	if !c.streaming {
		c.streaming, c.liveSince = true, cmp.Or(c.liveSince, time.Now())
		c.wakeCourier()
	}
}

// show records a face. The caller holds the lock.
func (c *companion) show(face pageFace) error {
	if face.Friends < c.face.Friends {
		return fmt.Errorf("the face went back from %d friends to %d", c.face.Friends, face.Friends)
	}
	for c.face = face; len(c.shown) < face.Friends; {
		c.shown = append(c.shown, time.Now())
	}
	return nil
}

// accept signs and delivers the second half for each new request. The caller holds the lock.
func (c *companion) accept(ctx context.Context, requests []*gatewayv1.TapRequest) {
	now := time.Now()
	for _, request := range requests {
		if _, answered := c.accepted[request.GetPin()]; answered {
			continue
		}
		half, err := c.pin.Accept(request, client.Now())
		if err != nil {
			c.wrong = cmp.Or(c.wrong, err)
			continue
		}
		c.accepted[request.GetPin()] = now
		go c.deliver(ctx, half)
	}
}

// loadBrand revalidates the browser's copy of brand.json, and reports whether that succeeded.
func (c *companion) loadBrand(ctx context.Context) bool {
	const path = "/web/brand.json?current"
	c.mu.Lock()
	tag := c.brandTag
	c.mu.Unlock()
	r := &response{}
	err := c.send(ctx, r, path, nil, header("if-none-match", tag))
	if c.tally.count(path, err); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.brandTag = r.etag
	}
	return err == nil
}

// renew replaces the access token. After a failure the old one stays in use.
func (c *companion) renew(ctx context.Context) {
	if token, err := c.session.Over(client.New(&c.pageClient)).AccessToken(ctx); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.authorization = "Bearer " + token
	}
}

// markDown makes the app count as not live until its next stream sends a message.
func (c *companion) markDown() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.liveSince = time.Time{}
}

// live returns since when the app has been live without a failure, or the zero time.
func (c *companion) live() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.liveSince
}

// showed returns when the face first showed that many friends, or the zero time.
func (c *companion) showed(friends int) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.shown) < friends {
		return time.Time{}
	}
	return c.shown[friends-1]
}
