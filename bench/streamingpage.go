package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The constants of web/companion/model/sync.js and web/lib/courier.js.
const (
	fastHeartbeats     = 5 * time.Minute
	fastStall          = 9 * time.Second
	attemptsWithMinSeq = 3
	deliveryGrace      = 2 * time.Second
)

// alertTicks is how often a page that shows its QR code reconnects to extend the fast heartbeats.
const alertTicks = int(fastHeartbeats / refreshEvery)

// streamingPage is the current page, which follows WatchUpdates. Update it when the traffic of web/companion/model changes.
type streamingPage struct {
	*companion
	position      position
	versions      map[string]string
	attempts      int                              // to connect, since the last update
	friends       map[string]string                // names, by wearer
	requests      map[string]*gatewayv1.TapRequest // by wearer
	friendChunks  []listChanges[pageFriend]
	requestChunks []listChanges[json.RawMessage]
	previewed     client.PinID // of the latest scan whose preview arrived
	score         int          // the friends in the awards
	reloaded      bool         // a new score has loaded the leaderboard since the last tick
}

// position is an update's place in the log.
type position struct {
	Seq   uint64 `json:",string"`
	Epoch uint32
}

// pageUpdate has the fields of an update that the model uses.
type pageUpdate struct {
	position
	Versions map[string]string
	Face     *pageFace
	Awards   *struct{ Friends int }
	Friends  *listChanges[pageFriend]
	Requests *listChanges[json.RawMessage]
	Brand    *struct{}
	Holdings *pageHoldings
}

type listChanges[T any] struct {
	Replace, More, WithoutCards bool
	Changed                     []T
	Removed                     []string
}

type pageFriend struct {
	Wearer string
	Card   struct{ Name string }
}

func newStreamingPage(c *companion) pageModel {
	return &streamingPage{companion: c, versions: map[string]string{}, friends: map[string]string{}, requests: map[string]*gatewayv1.TapRequest{}}
}

func (p *streamingPage) method() string { return gatewayv1.UpdateService_WatchUpdates_FullMethodName }

func (p *streamingPage) begin() ([]byte, error) {
	request := gatewayv1.WatchUpdatesRequest_builder{
		Topics:               []string{"face", "awards", "days", "card", "design", "account", "games", "friends", "brand"},
		Versions:             p.versions,
		FastHeartbeatSeconds: uint32(fastHeartbeats / time.Second),
		ResumeFriends:        p.polls.enabled, // no release has only one of the two
	}
	if p.phonePin {
		request.Topics, request.BadgeRequests = append(request.Topics, "requests"), true
	}
	if p.album != nil {
		request.Topics = append(request.Topics, "editions", "holdings")
	}
	if p.attempts++; p.attempts <= attemptsWithMinSeq {
		request.MinSeq, request.Epoch = p.position.Seq, p.position.Epoch
	}
	p.friendChunks, p.requestChunks = nil, nil
	return protojson.Marshal(request.Build())
}

func (p *streamingPage) stallAfter(age time.Duration) time.Duration {
	if age+fastStall < fastHeartbeats {
		return fastStall
	}
	return laterStall
}

func (p *streamingPage) stalled() { p.switchConnection() }

func (p *streamingPage) apply(ctx context.Context, message []byte, first bool) error {
	var u pageUpdate
	if err := json.Unmarshal(message, &u); err != nil {
		return err
	}
	if u.Epoch == 0 {
		return errHeartbeat
	}
	if u.Brand != nil {
		go p.reloadBrand(ctx, u.Versions["brand"])
		delete(u.Versions, "brand")
	}
	p.position, p.attempts = u.position, 0
	maps.Copy(p.versions, u.Versions)
	if end := p.endDelivery; first && end != nil { // the courier repeats a delivery that may be on a dead connection
		time.AfterFunc(deliveryGrace, func() { end(errAborted) })
	}

	scored := p.tab == awardsTab && u.Awards != nil && u.Awards.Friends != p.score
	if scored {
		p.score, p.reloaded = u.Awards.Friends, p.score > 0 // the first score skips no tick, because real apps do not all open together
	}
	if wasOffline := first && p.liveSince.IsZero(); scored || wasOffline {
		p.loadLeaderboard(ctx)
	}
	if u.Holdings != nil {
		p.album.show(*u.Holdings)
	}
	if u.Face != nil {
		if err := p.show(*u.Face); err != nil {
			return err
		}
	}
	if err := p.mergeFriends(u.Friends); err != nil {
		return err
	}
	return p.mergeRequests(ctx, u.Requests)
}

// collect adds a chunk, which may be nil, to the pending ones. It removes and returns them once they are complete.
func collect[T any](pending *[]listChanges[T], chunk *listChanges[T]) (complete []listChanges[T]) {
	if chunk == nil {
		return nil
	}
	if *pending = append(*pending, *chunk); !chunk.More {
		complete, *pending = *pending, nil
	}
	return complete
}

// prune deletes the items that a chunk replaces or removes.
func prune[T, V any](list map[string]V, chunk listChanges[T]) {
	if chunk.Replace {
		clear(list)
	}
	for _, wearer := range chunk.Removed {
		delete(list, wearer)
	}
}

// mergeFriends fails if a friend disappears, because no friendship ends in the benchmark.
func (p *streamingPage) mergeFriends(changes *listChanges[pageFriend]) error {
	chunks := collect(&p.friendChunks, changes)
	if chunks == nil {
		return nil
	}
	before := maps.Clone(p.friends)
	for _, chunk := range chunks {
		prune(p.friends, chunk)
		for _, friend := range chunk.Changed {
			if chunk.WithoutCards {
				friend.Card.Name = before[friend.Wearer]
			}
			p.friends[friend.Wearer] = friend.Card.Name
		}
	}
	for wearer := range before {
		if _, listed := p.friends[wearer]; !listed {
			return fmt.Errorf("the friends list lost %s", wearer)
		}
	}
	return nil
}

// mergeRequests also accepts the new requests.
func (p *streamingPage) mergeRequests(ctx context.Context, changes *listChanges[json.RawMessage]) error {
	for _, chunk := range collect(&p.requestChunks, changes) {
		prune(p.requests, chunk)
		for _, text := range chunk.Changed {
			request := &gatewayv1.TapRequest{}
			if err := protojson.Unmarshal(text, request); err != nil {
				return err
			}
			p.requests[request.GetWearer()] = request
		}
	}
	p.accept(ctx, slices.Collect(maps.Values(p.requests)))
	return nil
}

// reloadBrand stores the version only after a successful load, so that the next stream repeats a failed one.
func (p *streamingPage) reloadBrand(ctx context.Context, version string) {
	loaded := p.loadBrand(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	if loaded {
		p.versions["brand"] = version
	} else {
		delete(p.versions, "brand")
	}
}

// loadLeaderboard starts loading the open tab's leaderboard, if it has one.
func (p *streamingPage) loadLeaderboard(ctx context.Context) {
	switch p.tab {
	case awardsTab:
		go p.get(ctx, "GatewayService/GetStanding", `{"neighbours":3}`)
	case stepsTab:
		go p.get(ctx, "GatewayService/GetStepsStanding", `{"neighbours":3}`)
	}
}

func (p *streamingPage) tick(ctx context.Context, n int) {
	if n%tokenTicks == 0 {
		p.renew(ctx)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.streaming {
		return
	}
	if !p.reloaded {
		p.loadLeaderboard(ctx)
	}
	p.reloaded = false
	switch {
	case p.phonePin && n%alertTicks == 0: // always before the stream's token expires
		p.endStream(errReconnect)
	case n%tokenTicks == tokenTicks/2:
		p.endStream(errExpired)
	}
}

func (p *streamingPage) scan(ctx context.Context, pin client.PinID) {
	if p.preview(ctx, pin) != gatewayv1.Relation_RELATION_UNSPECIFIED {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.previewed = pin
	}
}

// connect repeats the preview if it has not arrived.
func (p *streamingPage) connect(ctx context.Context, to client.PinID, half client.Signed) {
	p.mu.Lock()
	if p.previewed != to {
		go p.preview(ctx, to)
	}
	p.mu.Unlock()
	p.deliver(ctx, half)
}

func (p *streamingPage) checkLists(friends map[string]string) error {
	if !maps.Equal(p.friends, friends) {
		return fmt.Errorf("it lists the friends %q, want %q", p.friends, friends)
	}
	if len(p.requests) > 0 {
		return fmt.Errorf("it still lists %d tap requests", len(p.requests))
	}
	return nil
}
