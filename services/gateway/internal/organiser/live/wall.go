// Package live serves what the organiser shows during the event: announcements, and the wall, the live display of friendships.
package live

import (
	"bytes"
	"context"
	crand "crypto/rand"
	"errors"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/social/wall"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/announcementstore"
	"pinfold/internal/vault/cardstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/rpcerr"
	"pinfold/services/gateway/internal/core/watch"
)

const (
	// frameEvery is how often the wall tells what has changed: often enough for the eye, and cheap where thousands look.
	frameEvery = 250 * time.Millisecond
	// wholeLasts is for how long who comes is told the wall as it was then, and what has changed since: all who come at once share one, of
	// which there are some MB of memory for each that somebody still reads.
	wholeLasts = time.Second
	// unheard is for how long what others have ended may be shown, but for a frame and what is on its way: together less than 5 s.
	unheard = 4 * time.Second
	// slowestWall is for how long who looks may take to read what has changed, or all of the wall: 3 MB at most.
	slowestWall = time.Minute
	// walkEvery is how often the leaderboard by steps is read, and walkAmong how many places of it: those who stand on the wall may be few.
	walkEvery, walkAmong = 2 * time.Second, 100
)

// Handler implements WallService. It reads from the start of the log, because no view orders friendships by time. That takes seconds
// for a large event, so it follows the log even without viewers. All viewers follow one linked list of frames, each at its own position.
type Handler struct {
	gatewayv1.UnimplementedWallServiceServer
	*core.App

	mu      sync.Mutex
	viewers int
	whole   *whole        // for who comes; nil = there is none
	coming  bool          // somebody waits for one
	drawn   chan struct{} // closed when there is one
}

// frame is what changed on the wall within frameEvery.
type frame struct {
	wall.Change
	announcement string // the text that the wall shows after this frame

	ready chan struct{} // closed when next is set, for good
	next  *frame        // nil = that was the last one
}

func newFrame(c wall.Change) *frame { return &frame{Change: c, ready: make(chan struct{})} }

// whole is the wall as it was at a frame.
type whole struct {
	wall.Change
	made time.Time
	at   *frame
}

// New returns a Handler. Viewers see nothing until Run is called.
func New(app *core.App) *Handler {
	return &Handler{App: app, drawn: make(chan struct{})}
}

// WatchWall implements WallService.
func (h *Handler) WatchWall(_ *gatewayv1.WatchWallRequest, stream grpc.ServerStreamingServer[gatewayv1.WatchWallResponse]) error {
	ctx := stream.Context()
	pollEnd, err := serve.PollEnd(ctx)
	if err != nil {
		return err
	}
	h.mu.Lock()
	h.viewers++
	h.mu.Unlock()
	defer func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.viewers--
	}()
	from, err := h.await(ctx)
	if err != nil {
		return err
	}
	var viewing wall.Viewing
	var announcement string
	for change, at := from.Change, from.at; ; {
		if err := tell(stream, withAnnouncement(viewing.Messages(change), announcement, at.announcement)); err != nil {
			return err
		}
		announcement = at.announcement
		select {
		case <-at.ready:
		case <-pollEnd:
			return nil
		case <-h.Hub.Context().Done():
			return watch.ErrStopping
		case <-ctx.Done():
			return status.FromContextError(ctx.Err()).Err()
		}
		if at.next == nil {
			return watch.ErrStopping
		}
		change, at = at.rest()
	}
}

// rest returns what has changed since the frame, as one, and the last frame.
func (f *frame) rest() (wall.Change, *frame) {
	var changes []wall.Change
	for {
		select {
		case <-f.ready:
			if f.next != nil {
				f = f.next
				changes = append(changes, f.Change)
				continue
			}
		default:
		}
		return wall.Merge(changes...), f
	}
}

// tell sends what follows from a change. Who takes nothing for a while is dropped, and who takes too long for all of it.
func tell(stream grpc.ServerStreamingServer[gatewayv1.WatchWallResponse], messages iter.Seq[*gatewayv1.WatchWallResponse]) error {
	end := time.Now().Add(slowestWall)
	for m := range messages {
		if time.Now().After(end) {
			return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_SLOW_READER,
				"the client has not read the wall within %v: call again and keep reading", slowestWall)
		}
		if err := stream.Send(m); err != nil {
			return err
		}
	}
	return nil
}

// await returns the wall once it is shown.
func (h *Handler) await(ctx context.Context) (*whole, error) {
	for {
		h.mu.Lock()
		there, drawn := h.whole, h.drawn
		h.coming = h.coming || there == nil
		h.mu.Unlock()
		if there != nil {
			return there, nil
		}
		select {
		case <-drawn:
		case <-h.Hub.Context().Done():
			return nil, watch.ErrStopping
		case <-ctx.Done():
			return nil, status.FromContextError(ctx.Err()).Err()
		}
	}
}

// count returns how many look.
func (h *Handler) count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.viewers
}

// Run keeps the wall up to date until the context ends.
func (h *Handler) Run(ctx context.Context) error {
	h.awaitStart(ctx)
	for failures := 0; ; failures++ {
		err := h.show(ctx)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // it was asked to end, which is why it did
		}
		if job.Report(ctx, err); eventlog.Noteworthy(failures) {
			h.Logger.Warn("updating the wall failed, restarting it", "error", err)
		}
		retry.Default.Wait(ctx, failures)
	}
}

// awaitStart returns when the wall has a viewer or the tap service responds. Until then, reading the log would slow the server's start.
func (h *Handler) awaitStart(ctx context.Context) {
	for h.count() == 0 && retry.Sleep(ctx, frameEvery) {
		if _, err := h.Services.Tap.GetOutcomes(ctx, &tapv1.GetOutcomesRequest{}); err == nil {
			return
		}
	}
}

// show folds the log from its start, and makes frames until an error occurs.
func (h *Handler) show(ctx context.Context) error {
	head, err := h.Log.Head(ctx)
	if err != nil {
		return err
	}
	var seed [32]byte
	_, _ = crand.Read(seed[:]) // never fails
	s := &showing{
		Handler: h, end: head.Last, at: eventlog.Position{Epoch: head.Epoch}, wall: wall.New(rand.New(rand.NewChaCha8(seed))),
		heard: time.Now(), cards: map[fact.WearerID]uint64{}, event: h.Brand.Event(), last: newFrame(wall.Change{}),
	}
	s.heed() // so that those who allow it are no sparks while the log is read
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.read(ctx) })
	group.Go(func() error { return s.draw(ctx) })
	group.Go(func() error { return s.walk(ctx) })
	group.Go(func() error { return s.followRare(ctx) })
	group.Go(func() error { return s.followWorn(ctx) })
	err = group.Wait()
	h.mu.Lock()
	h.whole = nil
	h.mu.Unlock()
	close(s.last.ready)
	return err
}

// showing is a wall that is kept up to date.
type showing struct {
	*Handler
	end fact.Seq // of the log when it began

	mu     sync.Mutex // taken before Handler.mu
	wall   *wall.Wall
	at     eventlog.Position        // up to which the log was read
	heard  time.Time                // when all had been read that any gateway had answered a command with
	cards  map[fact.WearerID]uint64 // the revisions that the wall goes by
	newest uint64                   // of all cards that were looked at; 0 = they are to be looked at again
	event  *brand.Event             // from which the cards' teams were derived
	feed   announcementstore.Feed
	last   *frame
}

// read folds the log, until the context ends.
func (s *showing) read(ctx context.Context) error {
	for failures := 0; ; failures++ {
		before := s.at.Seq
		err := s.readOn(ctx)
		if ctx.Err() != nil || eventlog.Final(err) {
			return err
		}
		if s.at.Seq > before {
			failures = 0
		}
		if job.Report(ctx, err); eventlog.Noteworthy(failures) {
			s.Logger.Warn("reading the log for the wall failed, retrying", "failures", failures+1, "error", err)
		}
		if !retry.Default.Wait(ctx, failures) {
			return ctx.Err()
		}
	}
}

func (s *showing) readOn(ctx context.Context) error {
	reader, err := s.Log.Read(ctx, s.at)
	if err != nil {
		return err
	}
	defer reader.Close()
	for {
		messages, err := reader.Next(ctx, watch.MaxRead)
		if err != nil {
			return err
		}
		entries := make([]fact.Entry, 0, len(messages))
		for _, m := range messages {
			if !wall.Heeds(m.Family) {
				continue
			}
			e, err := m.Decode()
			if err != nil {
				return err
			}
			entries = append(entries, e)
		}
		s.fold(entries, messages[len(messages)-1].Position(s.at.Epoch))
		job.Report(ctx, nil)
	}
}

// fold takes what was read up to the position. What stood in the log at the start happened when it was stored, and the rest now.
func (s *showing) fold(entries []fact.Entry, to eventlog.Position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range entries {
		if e.Seq <= s.end {
			s.wall.Pass(e.Stored)
		} else {
			s.wall.Pass(s.Now())
		}
		s.wall.Step(e)
	}
	s.at = to
}

// walk tells the wall who has walked most today, until the context ends. While no steps service answers, nobody has.
func (s *showing) walk(ctx context.Context) error {
	for more := true; more; more = retry.Sleep(ctx, walkEvery) {
		list, _ := s.Services.Steps.ListLeaderboard(ctx, stepsv1.ListLeaderboardRequest_builder{PageSize: walkAmong}.Build()) // /readyz says why
		var places []wall.Walked
		for _, p := range list.GetPlaces() {
			id, err := fact.ParseWearerID(p.GetWearer())
			if err != nil {
				return err
			}
			places = append(places, wall.Walked{Rank: p.GetRank(), Steps: p.GetSteps(), Wearer: id})
		}
		s.mu.Lock()
		s.wall.Walk(places)
		s.mu.Unlock()
	}
	return ctx.Err()
}

// draw makes frames until the context ends.
func (s *showing) draw(ctx context.Context) error {
	ticker := time.NewTicker(frameEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		s.heed()
		s.frame()
	}
}

// frame makes one of what has changed, and a whole if somebody waits for it.
func (s *showing) frame() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.at.Seq < s.end { // nobody sees how it comes about
		return
	}
	s.wall.Pass(s.Now())
	announcement := s.announcement()
	if change, news := s.wall.Next(); news || announcement != s.last.announcement {
		next := newFrame(change)
		next.announcement = announcement
		s.last.next = next
		close(s.last.ready)
		s.last = next
	}
	h := s.Handler
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.whole != nil && time.Since(h.whole.made) > wholeLasts {
		h.whole = nil
	}
	if h.coming && h.whole == nil {
		h.whole = &whole{Change: s.wall.Whole(), made: time.Now(), at: s.last}
		close(h.drawn)
		h.drawn = make(chan struct{})
		h.coming = false
	}
}

// heed brings the wall up to date with the cards. Where what others have withdrawn may not have come here, it shows nobody.
func (s *showing) heed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hears() {
		for id := range s.cards {
			s.wall.Withdraw(id)
		}
		clear(s.cards)
		s.newest = 0
		return
	}
	if event := s.Brand.Event(); event != s.event {
		for id := range s.cards {
			s.cards[id] = 0
		}
		s.event, s.newest = event, 0
	}
	cards, newest := cardstore.Revisions(s.Vault, s.newest)
	if cards == nil {
		return
	}
	s.newest = newest
	for id := range s.cards {
		if _, there := cards[id]; !there {
			s.wall.Withdraw(id)
			delete(s.cards, id)
		}
	}
	for id, revision := range cards {
		if s.cards[id] == revision {
			continue
		}
		s.cards[id] = revision
		shown, err := consentOf(s.Vault, s.event, id)
		if errors.Is(err, vault.ErrRetry) {
			s.cards[id], s.newest = 0, 0
		}
		if shown == nil {
			s.wall.Withdraw(id)
			continue
		}
		s.wall.Allow(id, *shown)
	}
}

// hears reports whether the wall knows of all that anybody has withdrawn, but for the last seconds: of cards, and of friendships.
func (s *showing) hears() bool {
	if s.Vault.Fresh(frameEvery) != nil {
		return false
	}
	if s.at.Seq < s.end || s.at.Seq >= s.Vault.Answered() {
		s.heard = time.Now()
	}
	return time.Since(s.heard) < unheard
}

// Metrics returns the collector for open wall streams.
func (h *Handler) Metrics() []prometheus.Collector {
	return []prometheus.Collector{serve.Gauge("pinfold_wall_watchers", "Number of open streams watching the wall.", h.count)}
}

// ListConsents implements WallService. A page token is the wearer behind whom the page begins.
func (h *Handler) ListConsents(_ context.Context, req *gatewayv1.ListConsentsRequest) (*gatewayv1.ListConsentsResponse, error) {
	limit, err := serve.PageSize(req.GetPageSize())
	if err != nil {
		return nil, err
	}
	var after fact.WearerID
	if token := req.GetPageToken(); token != "" {
		if after, err = fact.ParseWearerID(token); err != nil {
			return nil, serve.BadToken(token)
		}
	}
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	cards, _ := cardstore.Revisions(h.Vault, 0)
	compare := func(a, b fact.WearerID) int { return bytes.Compare(a[:], b[:]) }
	var list []*gatewayv1.Consent
	for _, w := range slices.SortedFunc(maps.Keys(cards), compare) {
		if compare(w, after) <= 0 {
			continue
		}
		shown, err := consentOf(h.Vault, h.Brand.Event(), w)
		if err != nil {
			return nil, rpcerr.FromVault(err)
		}
		if shown != nil {
			list = append(list, gatewayv1.Consent_builder{
				Wearer: w.String(), Name: shown.Name, Organisation: shown.Organisation, Design: shown.DesignMessage(), Team: shown.Team,
			}.Build())
		}
		if len(list) > limit {
			break
		}
	}
	page, more := serve.Page(list, limit)
	b := gatewayv1.ListConsentsResponse_builder{Consents: page}
	if more {
		b.NextPageToken = page[limit-1].GetWearer()
	}
	return b.Build(), nil
}
