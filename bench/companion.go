package main

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/sleep"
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
	brandTicks   = 2  // brand.json: every minute
	rulesTicks   = 10 // the rules and the account reminder: every 5 minutes
	tokenTicks   = 20 // a token is renewed after 10 of its 15 minutes, so streams expire at the same interval
)

// companion makes the requests of one open companion page: web/companion/companion.js, with its views and libraries. Update it when the page's
// traffic changes.
type companion struct {
	pageClient
	session  *client.Session
	tab      tab
	phonePin bool          // the page is its own pin, and follows QR requests; otherwise it carries a hardware pin's halves
	legacy   bool          // it is the page of a release without QR taps, branding, accounts, heartbeats and a cached friends list
	online   chan struct{} // wakes the courier when the stream is back

	mu            sync.Mutex
	pin           *client.Pin
	authorization string
	brandTag      string
	face          pageFace
	shown         []time.Time             // when the face first showed one friend, two, and so on
	streaming     bool                    // the current stream has sent a face
	liveSince     time.Time               // the first face after the last failure; zero = none yet. A token's expiry is no failure.
	wrong         error                   // the first face that was corrupt or went back
	endStream     context.CancelCauseFunc // of the current stream
	endRequests   context.CancelCauseFunc // of the current ListTapRequests
	friendsLoaded bool
	sent          []client.PinID       // the pins whose offers wait for an answer
	accepted      map[string]time.Time // when the second half of a QR tap was due, by the scanner's pin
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

// retry repeats a call after transient errors, and reports whether it succeeded. The tally has the errors.
func retry(ctx context.Context, call func() error) bool {
	for delays := (backoff{}); ; {
		if err := call(); !isTransient(err) || !sleep.For(ctx, delays.next(err)) {
			return err == nil
		}
	}
}

// deliver hands in a half as web/lib/courier.js does.
func (c *companion) deliver(ctx context.Context, half client.Signed) {
	encode := base64.StdEncoding.EncodeToString
	for delays := (backoff{}); ctx.Err() == nil; {
		var r gatewayv1.DeliverResponse
		err := c.call(ctx, "GatewayService/Deliver", &r, `{"statements":[{"statement":%q,"signature":%q}]}`, encode(half.Statement), encode(half.Signature[:]))
		if err == nil {
			answer := r.GetAnswers()[0]
			if err = client.Refusal(answer); err != nil {
				c.tally.count("a half", err)
			}
			if !answer.GetRetry() {
				return
			}
		}
		select {
		case <-time.After(delays.next(err)):
		case <-c.online:
		case <-ctx.Done():
		}
	}
}

// preview is the call that a scanned QR code causes.
func (c *companion) preview(ctx context.Context, pin client.PinID) gatewayv1.Relation {
	var r gatewayv1.PreviewTapResponse
	_ = c.call(ctx, "QRService/PreviewTap", &r, `{"pin":"%v"}`, pin) // the tally has the error
	return r.GetRelation()
}

// connect delivers the half for a scanned offer.
func (c *companion) connect(ctx context.Context, to client.PinID, half client.Signed) {
	c.mu.Lock()
	c.sent = append(c.sent, to)
	c.mu.Unlock()
	c.deliver(ctx, half)
}

// watch keeps a WatchFace stream open until the context ends.
func (c *companion) watch(ctx context.Context) {
	for delays := (backoff{}); ; {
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
		c.tally.count(gatewayv1.GatewayService_WatchFace_FullMethodName, err)
		sleep.For(ctx, delays.next(err))
	}
}

// stream opens one stream, and returns why it ended.
func (c *companion) stream(ctx context.Context) error {
	const prefix, endOfStream = 5, 2 // a byte of flags and the length; the flag of the last message
	streaming, end := context.WithCancelCause(ctx)
	defer end(nil)
	stall := time.AfterFunc(firstFaceStall, func() { end(errors.New("the stream stalled")) })
	defer stall.Stop()

	c.mu.Lock()
	request, authorization, beat := "{}", c.authorization, heartbeat
	if f := c.face; f.Seq > 0 {
		request = fmt.Sprintf(`{"minSeq":"%d","seen":{"awards":%q,"steps":%q}}`, f.Seq, cmp.Or(f.Reflected.Awards, "0"), cmp.Or(f.Reflected.Steps, "0"))
	}
	c.endStream = end
	c.mu.Unlock()
	if c.legacy {
		beat = ""
		stall.Stop()
	}

	r := &response{onData: func(body []byte) []byte {
		if !c.legacy {
			stall.Reset(laterFaceStall)
		}
		for len(body) >= prefix && streaming.Err() == nil {
			size := prefix + int(binary.BigEndian.Uint32(body[1:]))
			if len(body) < size {
				break
			}
			if message := body[prefix:size]; body[0]&endOfStream != 0 {
				var last struct{ Error connectError }
				end(errors.Join(json.Unmarshal(message, &last), &last.Error))
			} else if string(message) != "{}" { // a heartbeat
				c.show(ctx, message)
			}
			body = body[size:]
		}
		return body
	}}
	body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
	err := c.send(streaming, r, gatewayv1.GatewayService_WatchFace_FullMethodName, body,
		header("content-type", "application/connect+json"), header("authorization", authorization), header("pinfold-heartbeat", beat))
	return cmp.Or(context.Cause(streaming), err, errors.New("the stream broke off"))
}

// show records a face, and starts the requests that it causes.
func (c *companion) show(ctx context.Context, message []byte) {
	now := time.Now()
	var face pageFace
	err := json.Unmarshal(message, &face)
	c.mu.Lock()
	defer c.mu.Unlock()
	before, first := c.face, !c.streaming
	if err == nil && face.Friends < before.Friends {
		err = fmt.Errorf("the face went back from %d friends to %d", before.Friends, face.Friends)
	}
	if err != nil {
		c.wrong = cmp.Or(c.wrong, err)
		return
	}
	for c.face = face; len(c.shown) < face.Friends; {
		c.shown = append(c.shown, now)
	}
	if first {
		c.streaming, c.liveSince = true, cmp.Or(c.liveSince, now)
		select {
		case c.online <- struct{}{}:
		default:
		}
	}

	opened, befriended := before.Seq == 0, face.Friends != before.Friends
	prepended := !c.legacy && c.friendsLoaded && face.Friends == before.Friends+1
	switch {
	case !befriended || opened:
	case c.legacy:
		go c.get(ctx, "GatewayService/ListFriends", `{"pageSize":1,"minSeq":"%d"}`, face.Seq)
	default:
		go func() {
			if c.call(ctx, "GatewayService/ListFriends", nil, `{"pageSize":2,"withDetails":true,"minSeq":"%d"}`, face.Seq) != nil && prepended {
				c.loadFriends(ctx)
			}
		}()
	}
	if c.tab == awardsTab && (opened || befriended) || c.tab == stepsTab && opened {
		go c.refreshTab(ctx, face)
	}
	if (befriended && !prepended || !c.friendsLoaded) && (!c.legacy || c.tab == friendsTab) {
		c.friendsLoaded = true
		go c.loadFriends(ctx)
	}
	if c.legacy {
		return
	}
	if c.phonePin && (first || face.TapRequestSeq > before.TapRequestSeq) {
		c.followRequests(ctx)
	} else if befriended {
		c.checkSent(ctx)
	}
	if face.Backgrounds > 0 && (face.Backgrounds != before.Backgrounds || face.Medal != before.Medal) {
		go retry(ctx, func() error {
			return c.call(ctx, "GatewayService/GetAwards", nil, `{"minSeq":%q}`, face.Reflected.Awards)
		})
	}
}

// loadFriends fetches the whole friends list. After a failure, the next face causes another attempt.
func (c *companion) loadFriends(ctx context.Context) {
	request := `{"withDetails":true,"pageSize":200,"pageToken":""}`
	if c.legacy {
		request = `{"pageToken":""}`
	}
	if c.call(ctx, "GatewayService/ListFriends", nil, "%s", request) != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.friendsLoaded = false
	}
}

// followRequests reloads the received and sent QR requests as web/lib/taps.js does. The caller holds the lock.
func (c *companion) followRequests(ctx context.Context) {
	if c.endRequests != nil {
		c.endRequests(errAborted)
	}
	loading, end := context.WithCancelCause(ctx)
	c.endRequests = end
	minSeq := max(c.face.Seq, c.face.TapRequestSeq)
	go func() {
		defer end(nil)
		var list gatewayv1.ListTapRequestsResponse
		if retry(loading, func() error {
			return c.call(loading, "QRService/ListTapRequests", &list, `{"minSeq":"%d","pageToken":"","pageSize":500}`, minSeq)
		}) {
			c.accept(ctx, list.GetRequests())
		}
	}()
	c.checkSent(ctx)
}

// checkSent drops the sent QR requests that became friendships. The caller holds the lock.
func (c *companion) checkSent(ctx context.Context) {
	for _, pin := range c.sent {
		go func() {
			if c.preview(ctx, pin) == gatewayv1.Relation_RELATION_FRIEND {
				c.mu.Lock()
				defer c.mu.Unlock()
				c.sent = slices.DeleteFunc(c.sent, func(other client.PinID) bool { return other == pin })
			}
		}()
	}
}

// accept signs and delivers the second half for each new request.
func (c *companion) accept(ctx context.Context, requests []*gatewayv1.TapRequest) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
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

// tick makes the requests of the page's timers for its nth refresh.
func (c *companion) tick(ctx context.Context, n int) {
	c.mu.Lock()
	face := c.face
	if len(c.sent) > 0 {
		c.followRequests(ctx)
	}
	if n%tokenTicks == tokenTicks/2 {
		c.endStream(errAborted) // in place of TOKEN_EXPIRED
	}
	c.mu.Unlock()
	if n%tokenTicks == 0 {
		c.renew(ctx)
	}
	if n%brandTicks == 0 {
		go c.loadBrand(ctx)
	}
	if n%rulesTicks == 0 && c.tab == tapTab && !c.legacy {
		go c.get(ctx, "AccountService/GetAccount", "{}")
		go c.get(ctx, "GatewayService/ListActs", "{}")
		if c.phonePin {
			go c.get(ctx, "GatewayService/GetGames", "{}")
		}
	}
	c.refreshTab(ctx, face)
}

// refreshTab fetches what the open tab shows.
func (c *companion) refreshTab(ctx context.Context, face pageFace) {
	switch c.tab {
	case friendsTab:
		c.loadFriends(ctx)
	case awardsTab:
		go c.loadBrand(ctx)
		c.get(ctx, "GatewayService/GetAwards", `{"minSeq":"%d"}`, face.Seq)
		c.get(ctx, "GatewayService/GetStanding", `{"neighbours":3}`)
	case stepsTab:
		go c.get(ctx, "GatewayService/GetStepsStanding", `{"neighbours":3}`)
		c.get(ctx, "GatewayService/ListDays", `{"pageSize":14,"minSeq":"%d"}`, face.Seq)
	}
}

// loadBrand revalidates the browser's copy of brand.json.
func (c *companion) loadBrand(ctx context.Context) {
	const path = "/web/brand.json?current"
	if c.legacy {
		return
	}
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
}

// renew replaces the access token. After a failure the old one stays in use.
func (c *companion) renew(ctx context.Context) {
	if token, err := c.session.Over(client.New(&c.pageClient)).AccessToken(ctx); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.authorization = "Bearer " + token
	}
}

// markDown makes the app count as not live until its next stream sends a face.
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
