package commit

import (
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// These are one account's limits for one day. A person would need hours of pressing buttons to reach them.
const (
	// DailyCommands applies to each kind of command separately, so that trading cannot prevent a block.
	DailyCommands = 1000
	// DailyOffers is lower, so that declining all of one person's offers cannot use up the recipient's answers.
	DailyOffers = DailyCommands / 2
	// DailyStatements is five times the backlog of a pin that was offline for a whole Games.
	DailyStatements = 10_000
)

// Budget names one of an account's daily limits. The zero Budget is unlimited.
type Budget struct {
	Wearer fact.WearerID
	Kind   string // a plural noun
	Limit  int
}

// budgetOf returns the budget that a command counts against. Operators' commands have none.
func budgetOf(command fact.Fact) Budget {
	switch f := command.(type) {
	case fact.CopyOffered:
		return Budget{f.Wearer, "offers", DailyOffers}
	case fact.OfferAnswered:
		if f.Operator == "" {
			return Budget{f.Wearer, "answers to offers", DailyCommands}
		}
	case fact.PackOpened:
		return Budget{f.Wearer, "packs", DailyCommands}
	case fact.PlaceVisited:
		return Budget{f.Wearer, "visits", DailyCommands}
	case fact.BackgroundChosen:
		return Budget{f.Wearer, "background changes", DailyCommands}
	case fact.Unfriended:
		return Budget{f.Wearer, "removed friends", DailyCommands}
	case fact.Blocked:
		return Budget{f.Wearer, "blocks", DailyCommands}
	case fact.Unblocked:
		return Budget{f.Wearer, "unblocks", DailyCommands}
	}
	return Budget{}
}

// Explain says that the budget is used up, and what to do.
func (b Budget) Explain() string {
	return fmt.Sprintf("account: reached the limit of %d %s per day: try again tomorrow", b.Limit, b.Kind)
}

// refusal does not use RESOURCE_EXHAUSTED, which clients retry within seconds.
func (b Budget) refusal() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_ACCOUNT_LIMIT, "%s", b.Explain())
}

// Quota counts what each account has added to the log through this gateway today. It is safe for concurrent use.
type Quota struct {
	Today func() (fact.Day, error)

	mu   sync.Mutex
	day  fact.Day
	used map[Budget]*atomic.Int64
}

// newQuota returns a Quota whose day never ends until Today is set.
func newQuota() *Quota {
	return &Quota{Today: func() (fact.Day, error) { return 0, nil }, used: map[Budget]*atomic.Int64{}}
}

// Refresh resets the counts if the day has changed. Call it once per request, outside any query of the view.
func (q *Quota) Refresh() {
	day, err := q.Today()
	q.mu.Lock()
	defer q.mu.Unlock()
	if err == nil && day != q.day {
		q.day = day
		clear(q.used)
	}
}

// Take counts one fact, unless the budget is used up. Call refund if the log does not store the fact.
func (q *Quota) Take(b Budget) (refund func(), ok bool) {
	if b == (Budget{}) {
		return func() {}, true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.used[b] == nil {
		q.used[b] = new(atomic.Int64)
	}
	used := q.used[b]
	if used.Load() >= int64(b.Limit) {
		return nil, false
	}
	used.Add(1)
	return func() { used.Add(-1) }, true
}
