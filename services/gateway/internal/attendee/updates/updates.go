// Package updates streams changes in a wearer's data to their app.
//
// The data is divided into topics. When package watch reports that a topic may have changed, the stream rereads the topic with the same
// handler that serves a normal read RPC. The stream compares the result with hashes of the data that the app already has, and sends only
// what has changed.
package updates

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/platform/idle"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/sessionstore"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/attendee/email"
	"pinfold/services/gateway/internal/attendee/progress"
	"pinfold/services/gateway/internal/attendee/social"
	"pinfold/services/gateway/internal/attendee/trade"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/watch"
)

const (
	maxFastHeartbeatSeconds = 600
	// maxReads limits the concurrent reads of one topic by all streams. It bounds the memory that a change for everyone takes, and
	// the retries that an unavailable service receives.
	maxReads = 256
	// These size the batches of the queues for urgent reads, such as those after a tap, and for the others.
	urgentPerCPU, catchUpsPerCPU = 8, 1
	// checkInterval is how often the gateway checks whether the branding has changed or the vault has recovered.
	checkInterval = 500 * time.Millisecond
	// usualLag is how long a stream waits for an app's position before it checks that the log has it.
	usualLag = 500 * time.Millisecond
)

var topicsByName = map[string]watch.Topics{
	"face": watch.Face, "awards": watch.Awards, "days": watch.Days, "friends": watch.Friends, "requests": watch.Requests,
	"card": watch.Card, "design": watch.Design, "account": watch.Account, "games": watch.Games, "brand": watch.Brand, "scans": watch.Scans,
	"announcements": watch.Announcements, "editions": watch.Editions, "holdings": watch.Holdings | watch.Packs,
}

// optIn is the topics that released apps do not expect.
const optIn = watch.Scans | watch.Announcements | watch.Editions | watch.Holdings

// Options holds the dependencies of a Handler.
type Options struct {
	*core.App
	// The stream reads its topics with these handlers.
	Account  *account.Handler
	Social   *social.Handler
	Progress *progress.Handler
	Email    *email.Handler
	Trade    *trade.Handler
}

// Handler implements UpdateService.
type Handler struct {
	gatewayv1.UnsafeUpdateServiceServer
	Options
	slots            []chan struct{} // by reader; each holds one token per running read
	urgent, catchUps *idle.Queue
	brandVersion     brandVersion
	announced        atomic.Pointer[announced] // nil while the vault is unavailable
	profilesRead     prometheus.Counter
}

// New returns a Handler.
func New(o Options) *Handler {
	h := &Handler{Options: o, urgent: idle.NewQueue(urgentPerCPU), catchUps: idle.NewQueue(catchUpsPerCPU)}
	h.profilesRead = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "pinfold_update_cards_read_total", Help: "Number of cards that update streams have read for their friends lists and tap requests.",
	})
	for range readers {
		h.slots = append(h.slots, make(chan struct{}, maxReads))
	}
	return h
}

// Metrics returns the collector for the streams' reads.
func (h *Handler) Metrics() []prometheus.Collector { return []prometheus.Collector{h.profilesRead} }

// Run wakes streams when the branding, the announcements or the editions' labels change or the vault recovers, until the context ends.
func (h *Handler) Run(ctx context.Context) error {
	var announcing sync.WaitGroup
	defer announcing.Wait()
	announcing.Go(func() { h.runAnnouncements(ctx) })
	last, settings := &brand.Event{}, uint64(0)
	for retry.Sleep(ctx, checkInterval) {
		if event := h.Brand.Event(); event != last {
			if !event.SameMembers(last) {
				h.Hub.Updates.TeamsChanged()
			}
			last = event
			h.Hub.Updates.MarkAll(watch.Brand, 0)
		}
		if revision := settingstore.Revision(h.Vault); revision != settings {
			settings = revision
			h.Hub.Updates.MarkAll(watch.Editions, 0)
		}
		if h.Vault.Fresh(0) == nil {
			h.Hub.Updates.Resume()
		}
	}
	return nil
}

// WatchUpdates implements UpdateService.
func (h *Handler) WatchUpdates(req *gatewayv1.WatchUpdatesRequest, out grpc.ServerStreamingServer[gatewayv1.Update]) error {
	var s *stream
	if err := serve.Aside(func() (err error) { s, err = h.open(req, out); return err }); err != nil {
		return err
	}
	defer s.close()
	if err := s.run(); !errors.Is(err, errPolled) {
		return err
	}
	return nil
}

// open validates the request and subscribes to its topics.
func (h *Handler) open(req *gatewayv1.WatchUpdatesRequest, out grpc.ServerStreamingServer[gatewayv1.Update]) (*stream, error) {
	topics, err := parseTopics(req.GetTopics())
	if err != nil {
		return nil, err
	}
	if req.GetBadgeRequests() {
		topics |= watch.BadgePhone
	}
	fast := req.GetFastHeartbeatSeconds()
	if fast > maxFastHeartbeatSeconds {
		return nil, serve.Malformed("fast_heartbeat_seconds", fmt.Errorf("%d: want at most %d", fast, maxFastHeartbeatSeconds))
	}
	pollEnd, err := serve.PollEnd(out.Context())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(out.Context(), watch.ReadTimeout)
	defer cancel()
	defer context.AfterFunc(h.Hub.Context(), cancel)()
	minSeq := h.resumeSeq(ctx, req)
	if err := serve.WaitSeq(ctx, h.Runner, minSeq); h.Hub.Context().Err() != nil {
		return nil, watch.ErrStopping
	} else if err != nil {
		return nil, err
	}
	s := &stream{
		out: out, versions: map[string]string{}, results: make(chan *reading, len(readers)),
		fastUntil: time.Now().Add(time.Duration(fast) * time.Second), pollEnd: pollEnd,
		Handler: h, subscriber: subscriber{token: gate.CallerOf(ctx).Token, topics: topics, resumeFriends: req.GetResumeFriends()},
	}
	for name := range topicsByName {
		if version := req.GetVersions()[name]; len(version) == versionLength {
			s.versions[name] = version
		}
	}
	req.Reset() // it would stay in memory for as long as the stream
	s.changes = h.Hub.Updates.Add(s.token, topics)
	s.seq = max(minSeq, uint64(h.Hub.Position()))
	return s, nil
}

// resumeSeq returns the sequence that a stream must reflect. It ignores an app's position that a restore or a rollback has lost.
func (h *Handler) resumeSeq(ctx context.Context, req *gatewayv1.WatchUpdatesRequest) uint64 {
	seq := req.GetMinSeq()
	if req.GetEpoch() != 0 && req.GetEpoch() != h.Epoch {
		return 0
	}
	if req.GetEpoch() == 0 || uint64(h.Runner.Progress().Seq) >= seq {
		return seq
	}
	lag, cancel := context.WithTimeout(ctx, usualLag)
	defer cancel()
	if h.Runner.Wait(lag, fact.Seq(seq)) == nil {
		return seq
	}
	if head, err := h.Log.Head(ctx); err == nil && uint64(head.Last) < seq {
		return 0
	}
	return seq
}

func parseTopics(names []string) (topics watch.Topics, err error) {
	all := slices.Sorted(maps.Keys(topicsByName))
	if len(names) == 0 {
		names = slices.DeleteFunc(slices.Clone(all), func(name string) bool { return topicsByName[name]&optIn != 0 })
	}
	for _, name := range names {
		topic, known := topicsByName[name]
		if !known {
			return 0, serve.Malformed("topics", fmt.Errorf("%.80q: want one of %s", name, strings.Join(all, ", ")))
		}
		topics |= topic
	}
	return topics, nil
}

// checkSession returns an error if the session may no longer read the wearer's data.
func (h *Handler) checkSession(t *access.Token) error {
	switch lostPin, err := auth.CheckSession(h.Runner, *t); {
	case err != nil:
		return err
	case sessionstore.HasEnded(h.Vault, t.Session):
		return serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_SESSION_ENDED, "session: ended: open a new session with a pin")
	case lostPin:
		return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_SESSION_ENDED,
			"session: its pin was reported lost: this session can only pair another pin, export or erase")
	}
	return nil
}
