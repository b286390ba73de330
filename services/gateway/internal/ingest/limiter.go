package ingest

import (
	"time"

	"golang.org/x/time/rate"

	"pinfold/internal/domain/fact"
	"pinfold/services/gateway/internal/core/recent"
)

// maxLimited bounds the number of pins whose rate is remembered. A forgotten pin has its whole burst again.
const maxLimited = 100_000

// limiter bounds the statements of each pin.
type limiter struct {
	perSecond float64
	burst     int
	pins      *recent.Cache[fact.PinID, *rate.Limiter]
}

func newLimiter(perSecond float64, burst int) *limiter {
	return &limiter{perSecond: perSecond, burst: burst, pins: recent.New[fact.PinID, *rate.Limiter](maxLimited)}
}

// giveBack takes back that a statement of the pin was allowed (docs/reference/errors.md#rate-limits): the log did not take it.
func (l *limiter) giveBack(pin fact.PinID) {
	if one, ok := l.pins.Get(pin); ok {
		one.AllowN(time.Now(), -1) // never above its burst: time adds no more than up to that
	}
}

func (l *limiter) allow(pin fact.PinID) bool {
	return l.pins.GetOrPut(pin, func() *rate.Limiter {
		return rate.NewLimiter(rate.Limit(l.perSecond), l.burst)
	}).Allow()
}
