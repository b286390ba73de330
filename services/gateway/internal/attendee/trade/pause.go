package trade

import (
	"context"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/recent"
)

const (
	freeOffers   = 4 // how many offers in a row a friend can get without a pause
	firstPause   = time.Minute
	maxDoublings = 6
	forgetAfter  = 3 * time.Hour
	maxStreaks   = 20_000
	hubPoll      = 2 * time.Millisecond
)

type direction struct{ from, to fact.WearerID }

// terms leaves out the copy's number, because another copy of the edition is the same offer to its recipient.
type terms struct{ given, wanted fact.EditionID }

// A streak describes one person's offers to a friend since that friend last accepted or made an offer.
type streak struct {
	latest     terms
	ended      int // without a trade
	endedAt    fact.UnixMilli
	declined   terms
	declinedAt fact.UnixMilli
}

// pauses slows down unwanted offers. Every gateway reads the same facts, so they agree until one restarts.
type pauses struct {
	now     func() fact.UnixMilli
	streaks *recent.Cache[direction, streak]
}

func newPauses(now func() fact.UnixMilli) pauses {
	return pauses{now: now, streaks: recent.New[direction, streak](maxStreaks)}
}

// observe takes the facts in log order, from one goroutine.
func (p pauses) observe(f fact.Fact) {
	switch f := f.(type) {
	case fact.CopyOffered:
		p.update(direction{f.Wearer, f.Friend}, func(s *streak) { s.latest = terms{f.Copy.Edition, f.Wanted} })
		p.update(direction{f.Friend, f.Wearer}, (*streak).reset)
	case fact.CopiesTraded:
		p.update(direction{f.From, f.To}, (*streak).reset)
	case fact.OfferEnded:
		p.update(direction{f.From, f.To}, func(s *streak) {
			if p.now() > s.endedAt.Add(forgetAfter) {
				s.reset()
			}
			s.ended++
			s.endedAt = p.now()
			if f.Ending == fact.OfferDeclined {
				s.declined, s.declinedAt = s.latest, s.endedAt
			}
		})
	}
}

func (s *streak) reset() { *s = streak{latest: s.latest} }

func (p pauses) update(d direction, change func(*streak)) {
	s, _ := p.streaks.Get(d)
	change(&s)
	p.streaks.Put(d, s)
}

// until returns the end of an offer's pause, which may have passed, and whether the reason is that its terms were declined.
func (p pauses) until(f fact.CopyOffered) (end fact.UnixMilli, declined bool) {
	switch s, _ := p.streaks.Get(direction{f.Wearer, f.Friend}); {
	case p.now() < s.endedAt: // the clock was set back
	case s.ended >= freeOffers:
		return s.endedAt.Add(firstPause << min(s.ended-freeOffers, maxDoublings)), false
	case s.declined == terms{f.Copy.Edition, f.Wanted}:
		return s.declinedAt.Add(firstPause), true
	}
	return 0, false
}

// checkPause refuses an offer that must wait, given the log up to head.
func (h *Handler) checkPause(ctx context.Context, f fact.CopyOffered, head fact.Seq) error {
	for h.Hub.Position() < head {
		if !retry.Sleep(ctx, hubPoll) {
			return status.FromContextError(ctx.Err()).Err()
		}
	}
	end, declined := h.pauses.until(f)
	switch {
	case h.Now() >= end:
		return nil
	case declined:
		return h.refuseUntil("JUST_DECLINED", end, "the friend has just declined this trade")
	}
	return h.refuseUntil("OFFERS_PAUSED", end, "several offers to this friend have ended without a trade")
}

// refuseUntil returns a refusal that ends with time. Only gateways make these, so the log's enum lacks them.
func (h *Handler) refuseUntil(refusal string, due fact.UnixMilli, why string) error {
	metadata := map[string]string{
		"refusal": refusal, "due_ms": strconv.FormatInt(int64(due), 10), "wait_ms": strconv.FormatInt(int64(max(1, due-h.Now())), 10),
	}
	return serve.ErrorTelling(metadata, codes.FailedPrecondition, gatewayv1.Reason_REASON_TRADE_REFUSED, "trading: %s: try again at %v", why, due)
}
