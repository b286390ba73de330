package desk

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// tapCounter counts the halves that the log stored in each minute of the last hour. It counts what this gateway reads from the
// log, so all gateways agree. The zero value is ready to use.
type tapCounter struct {
	mu   sync.Mutex
	ring [60]minute
}

type minute struct {
	began  fact.UnixMilli
	halves uint32
}

// count adds the halves among the messages.
func (p *tapCounter) count(msgs []eventlog.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range msgs {
		if !m.Half() {
			continue
		}
		began := m.Stored - m.Stored%fact.UnixMilli(time.Minute.Milliseconds())
		at := &p.ring[int(m.Stored/fact.UnixMilli(time.Minute.Milliseconds()))%len(p.ring)]
		if began > at.began {
			*at = minute{began: began}
		}
		if began == at.began { // else it is of a restored log, and long ago
			at.halves++
		}
	}
}

// minutes returns those that have begun within an hour, the oldest first.
func (p *tapCounter) minutes(now fact.UnixMilli) (list []*gatewayv1.Minute) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.ring {
		if m.began > now.Add(-time.Hour) {
			list = append(list, gatewayv1.Minute_builder{BeganMs: int64(m.began), Halves: m.halves}.Build())
		}
	}
	slices.SortFunc(list, func(a, b *gatewayv1.Minute) int { return cmp.Compare(a.GetBeganMs(), b.GetBeganMs()) })
	return list
}
