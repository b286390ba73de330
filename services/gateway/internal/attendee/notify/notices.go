package notify

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault/phonestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	dailyNotices = 2
	// unreadGap separates two notices if the page was not opened between them, so that a busy hour does not use up the day's notices.
	unreadGap = 6 * time.Hour
)

// nextAllowed returns when a message may follow those sent at the given times, if at most n may be sent in 24 hours.
func nextAllowed(times []int64, n int) fact.UnixMilli {
	if len(times) < n {
		return 0
	}
	return fact.UnixMilli(times[len(times)-n]).Add(24 * time.Hour)
}

// withTime adds a time to the last n, unless it is already there.
func withTime(times []int64, at fact.UnixMilli, n int) []int64 {
	if !slices.Contains(times, int64(at)) {
		times = append(times, int64(at))
	}
	return times[max(0, len(times)-n):]
}

func nextNotice(m *vaultv1.Mailed) fact.UnixMilli {
	times := m.GetNoticeTimes()
	next := nextAllowed(times, dailyNotices)
	if len(times) > 0 && m.GetRequestShown() < m.GetRequestMailed() {
		next = max(next, fact.UnixMilli(times[len(times)-1]).Add(unreadGap))
	}
	return next
}

// planNotice counts the badge requests that the wearer has not seen, at the phone to which their badge leads.
func (s *sender) planNotice(ctx context.Context, r recipient, life *gatewayv1.Lifecycle) (plan, error) {
	pin, ok := phonestore.Get(s.Vault, r.wearer)
	if !ok || r.notices == "" || r.isRejected() || life.GetStage() > gatewayv1.Stage_STAGE_UPLOADING {
		return plan{}, nil
	}
	if next := nextNotice(r.mailed); s.Now() < next {
		return plan{notBefore: next}, nil
	}
	requests, err := s.social.BadgeRequests(ctx, r.wearer, pin)
	if err != nil {
		return plan{}, err
	}
	seen := max(r.mailed.GetRequestShown(), r.box.GetRequestsAfter())
	requests = slices.DeleteFunc(requests, func(seq uint64) bool { return seq <= seen || seq > uint64(s.delayed) })
	if len(requests) == 0 || slices.Max(requests) <= r.mailed.GetRequestMailed() {
		return plan{}, nil
	}
	newest := slices.Max(requests)
	content, err := s.composer.Requests(r.box.GetLanguage(), len(requests), s.URL, s.unsubscribeLink(r, noticeMail))
	return plan{content: &content, id: fmt.Sprint(newest), sent: func(m *vaultv1.Mailed, at fact.UnixMilli) {
		if m.GetRequestMailed() < newest {
			m.SetRequestMailed(newest)
			m.SetNotices(m.GetNotices() + 1)
			m.SetNoticeTimes(withTime(m.GetNoticeTimes(), at, dailyNotices))
		}
	}}, err
}
