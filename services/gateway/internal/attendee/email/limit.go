package email

import (
	"errors"
	"hash/maphash"
	"net/mail"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// Each gateway limits the requests for one address. A new one is allowed before the last sign-in code expires, so a stranger who uses
	// up the limit has sent the owner a valid code.
	addressBurst, addressEvery = 3, 10 * time.Minute
	limitedAddresses           = 50_000
)

var seed = maphash.MakeSeed()

// limitKey keeps the limits of confirmations and links apart, so that one cannot use up the other.
type limitKey struct {
	address uint64
	link    bool
}

// addressLimit is a token bucket. Unlike rate.Limiter, it can take back a token that was already granted.
type addressLimit struct {
	mu   sync.Mutex
	full fact.UnixMilli // when the bucket is full again
}

func (l *addressLimit) take(now fact.UnixMilli) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.full > now.Add(24*time.Hour) { // the clock was set back
		l.full = now
	}
	next := max(l.full, now).Add(addressEvery)
	if next > now.Add(addressBurst*addressEvery) {
		return false
	}
	l.full = next
	return true
}

func (l *addressLimit) refund() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.full = l.full.Add(-addressEvery)
}

// admit checks that the gateway can send mail, and counts a message for the address. Call refund if the request leads to no message, so
// that it does not count against the address's owner.
func (h *Handler) admit(to *mail.Address, link bool) (refund func(), err error) {
	if err := h.Mail.CheckSendable(); err != nil {
		if _, ok := errors.AsType[notice.Notice](err); !ok {
			return nil, err
		}
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED, "mail: this event sends none: use a recovery link, or ask the help desk")
	}
	limit := h.limits.GetOrPut(limitKey{maphash.String(seed, mailer.FoldAddress(to.Address)), link}, func() *addressLimit { return &addressLimit{} })
	if limit.take(h.Now()) {
		return limit.refund, nil
	}
	return nil, serve.ErrorTelling(map[string]string{"field": "address"}, codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
		"address: too many requests: use the latest message, or try again in %v", addressEvery)
}
