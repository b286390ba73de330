package limits

import (
	"context"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
)

const (
	// maxCallers is how many callers are remembered who have not all of their allowances: those with tokens, and addresses, each
	// by themselves. That takes 25 MB. Beyond it the one who came longest ago is forgotten, and has all of them again: to be it, a
	// caller needs as many others, sessions or addresses. The Games have 20,000 pins.
	maxCallers = 100_000
	// maxBegun is of how many pins it is remembered when pairings and sessions were begun for them.
	maxBegun = 100_000
	// begun is how many pairings and sessions may be begun for one pin within begunWithin, for as long as a ticket is good. Whoever
	// wants a pin to show the digits of another challenge has so many tries at 1 in a million.
	begun, begunWithin = 30, 5 * time.Minute
	// retry is after which time trying again can help where a caller has too many calls that go on, and retryWatch where those last.
	retry, retryWatch = time.Second, 10 * time.Second
)

// tries is the allowance for what a caller gets wrong: bad signatures, proofs and tokens, and sessions that are not there. One costs
// a tenth of a millisecond to check, so who brings nothing else takes a tenth of a second, and then a thousandth of a core. A phone
// whose pin is broken has two uploads full of them.
var tries = allowance{every: 100 * time.Millisecond, burst: 1000}

// Calls bounds what callers do, by what it costs. Its methods may be called at the same time.
type Calls struct {
	now  func() time.Duration // monotonic clock
	dear *turns

	mu        sync.Mutex
	tokens    *ledger[Caller, account] // of those who bring one
	addresses *ledger[Caller, account]
	begun     *ledger[fact.PinID, []time.Duration]
	atOnce    [costs]int
}

// account is what a caller has taken.
type account struct {
	whole  [costs]time.Duration // when the allowance is whole again
	tries  [2]time.Duration     // the same of what was wrong: badProofs and badCodes
	atOnce [costs]int32         // calls that go on
}

// NewCalls returns the bounds for the calls of one gateway.
func NewCalls() *Calls {
	began := time.Now()
	return NewCallsWithClock(func() time.Duration { return time.Since(began) })
}

// NewCallsWithClock is NewCalls with rate limits that refill by the given monotonic clock.
func NewCallsWithClock(now func() time.Duration) *Calls {
	return &Calls{
		now: now, dear: newTurns(),
		tokens:    newLedger[Caller](maxCallers, worthOfAccount),
		addresses: newLedger[Caller](maxCallers, worthOfAccount),
		begun:     newLedger[fact.PinID](maxBegun, worthOfBegun),
	}
}

func worthOfAccount(a *account, now time.Duration) worth {
	if a.atOnce != [costs]int32{} {
		return goesOn
	}
	last := max(a.tries[badProofs], a.tries[badCodes])
	for _, whole := range a.whole {
		last = max(last, whole)
	}
	if last > now {
		return something
	}
	return nothing
}

// account returns what the caller has taken. The caller of it holds c.mu.
func (c *Calls) account(who Caller, now time.Duration) *account {
	if who.kind == anAddress || who.kind == aVenue {
		return c.addresses.at(who, now)
	}
	return c.tokens.at(who, now)
}

// Enter lets the caller make a call of that method, named as gRPC does. Leave is to be called once, when the call is over. It is
// an *Over if the caller is over a bound. A dear call may wait for its turn; if the context ends before that, its error is returned.
func (c *Calls) Enter(ctx context.Context, who Caller, method string) (leave func(), err error) {
	cost, ok := methods[method]
	if !ok {
		cost = dear
	}
	a, err := c.take(who, cost)
	if err != nil {
		return nil, err
	}
	if cost != dear {
		return func() { c.leave(a, cost) }, nil
	}
	done, err := c.dear.enter(ctx, who)
	if err != nil {
		c.leave(a, cost)
		return nil, err
	}
	return func() { done(); c.leave(a, cost) }, nil
}

// take counts a call that begins.
func (c *Calls) take(who Caller, cost cost) (*account, error) {
	class := classes[cost].of(who.times())
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now() // under the lock: with an earlier time, a delayed call would look like part of a burst
	a := c.account(who, now)
	again := retry
	if class.all > 0 {
		again = retryWatch
		free := class.all - c.atOnce[cost]
		if free <= 0 {
			return nil, &Over{class.name + " calls in progress across all callers", class.all, again}
		}
		class.atOnce = min(class.atOnce, 1+free*scarce*who.times()/class.all)
	}
	if int(a.atOnce[cost]) >= class.atOnce {
		return nil, &Over{class.name + " calls in progress from one caller", class.atOnce, again}
	}
	allowed := allowance{class.every, class.burst}
	if wait := allowed.wait(a.whole[cost], now); wait > 0 {
		return nil, &Over{class.name + " calls in a burst from one caller, refilled at one every " + class.every.String(), class.burst, wait}
	}
	a.whole[cost] = allowed.take(a.whole[cost], now)
	a.atOnce[cost]++
	c.atOnce[cost]++
	return a, nil
}

// scarce makes room scarce for each before it is gone for all: while a part of it is free, a caller may have that part of scarce
// calls, and one more. So the last of it is for those who have none.
const scarce = 25

func (c *Calls) leave(a *account, cost cost) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a.atOnce[cost]--
	c.atOnce[cost]--
}

// Begun notes that a pairing or a session is begun for the pin, whoever asks. It is an *Over if that was too often lately. The pin
// is to be one of the roster: names that callers make up would push out the others.
func (c *Calls) Begun(pin fact.PinID) error { return c.begin(pin, c.now()) }

func (c *Calls) begin(pin fact.PinID, now time.Duration) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	times := c.begun.at(pin, now)
	for len(*times) > 0 && (*times)[0] <= now-begunWithin {
		*times = (*times)[1:]
	}
	if len(*times) >= begun {
		return &Over{"pairings and sessions started for this pin in " + begunWithin.String(), begun, (*times)[0] + begunWithin - now}
	}
	*times = append(*times, now)
	return nil
}

func worthOfBegun(times *[]time.Duration, now time.Duration) worth {
	if n := len(*times); n == 0 || (*times)[n-1] <= now-begunWithin {
		return nothing
	}
	return something
}

// Tries are what a caller may yet get wrong.
type Tries struct {
	of   *Calls
	who  Caller
	kind int
}

// The kinds of failed tries. Each has its own rate limit.
const (
	badProofs = iota
	badCodes
)

// Tries returns those of the caller: of the token if it was good, else of the address.
func (c *Calls) Tries(who Caller) Tries { return Tries{c, who, badProofs} }

// Guesses returns the caller's limit on unknown one-time codes. It is separate from Tries, so that someone who guesses codes does
// not stop others at the same address from signing in.
func (c *Calls) Guesses(who Caller) Tries { return Tries{c, who, badCodes} }

func (t Tries) allowance() allowance {
	n := t.who.times()
	return allowance{tries.every / time.Duration(n), tries.burst * n}
}

// Allowed reports whether a signature of the caller may be checked. Good ones take nothing.
func (t Tries) Allowed() bool {
	now := t.of.now()
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	return t.allowance().wait(t.of.account(t.who, now).tries[t.kind], now) == 0
}

// Failed notes that one was bad. Of what is checked at once, more may fail than was allowed: then the caller waits for longer, but
// not for ever.
func (t Tries) Failed() {
	now := t.of.now()
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	a, allowed := t.of.account(t.who, now), t.allowance()
	a.tries[t.kind] = min(allowed.take(a.tries[t.kind], now), now+2*allowed.depth())
}
