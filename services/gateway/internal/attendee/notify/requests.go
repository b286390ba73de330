package notify

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// request is a reason to check someone's requests up to a sequence. It has either a QR half or the wearer.
type request struct {
	half   *fact.Half
	wearer fact.WearerID
	seq    fact.Seq
	at     time.Time
}

// requestQueue holds requests during the delay, oldest first.
type requestQueue struct {
	wanted atomic.Bool // someone has chosen notices
	mu     sync.Mutex
	queue  []request
}

// read is called for every QR half, so it looks nothing up.
func (q *requestQueue) read(m eventlog.Message) {
	if !q.wanted.Load() {
		return
	}
	entry, _ := m.Decode() // the fold reports a corrupt message
	if reported, ok := entry.Fact.(fact.HalfReported); ok {
		q.add(request{half: &reported.Half, seq: m.Seq})
	}
}

func (q *requestQueue) add(r request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	r.at = time.Now()
	q.queue = append(q.queue, r)
}

// takeOlder removes and returns the requests that have waited for the delay.
func (q *requestQueue) takeOlder(delay time.Duration) (older []request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n, _ := slices.BinarySearchFunc(q.queue, time.Now().Add(-delay), func(r request, t time.Time) int { return r.at.Compare(t) })
	older, q.queue = q.queue[:n], q.queue[n:]
	return older
}

// shownRequests holds the latest badge request that each wearer's app has received, until it is stored.
type shownRequests struct {
	storing sync.Mutex
	mu      sync.Mutex
	latest  map[fact.WearerID]uint64
}

func (s *shownRequests) add(w fact.WearerID, seq uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.latest == nil {
		s.latest = map[fact.WearerID]uint64{}
	}
	s.latest[w] = max(s.latest[w], seq)
}

func (s *shownRequests) take() (latest map[fact.WearerID]uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	latest, s.latest = s.latest, nil
	return latest
}

// requestsShown notes that an app has received these requests. It does no I/O.
func (h *Handler) requestsShown(w fact.WearerID, requests []*gatewayv1.TapRequest) {
	e, _ := emailstore.Get(h.Vault, w) // at worst, a needless notice follows
	if len(e.GetConfirmed().GetRequests()) == 0 && len(e.GetPending().GetMailbox().GetRequests()) == 0 {
		return
	}
	for _, seq := range h.social.FromBadges(w, requests) {
		h.shown.add(w, seq)
	}
}

// storeShown tells the other gateways which requests need no notice.
func (h *Handler) storeShown(ctx context.Context) (err error) {
	h.shown.storing.Lock()
	defer h.shown.storing.Unlock()
	for w, seq := range h.shown.take() {
		if err == nil {
			err = emailstore.UpdateMailed(ctx, h.Vault, w, func(m *vaultv1.Mailed) { m.SetRequestShown(max(m.GetRequestShown(), seq)) })
		}
		if err != nil {
			h.shown.add(w, seq)
		}
	}
	return err
}
