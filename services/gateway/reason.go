package gateway

import (
	"fmt"
	"math"
	"time"

	"pinfold/internal/domain/fact"
)

// Reason is a code that says why a request was refused. Its values equal those of the protobuf enum pinfold.gateway.v1.Reason.
type Reason uint8

// These constants are the reasons for which this package refuses a request. UnknownMagic through RateLimited are listed in the order in
// which admission checks for them. See docs/reference/errors.md for details.
const (
	UnknownMagic     Reason = 2  // the statement does not start with a known type prefix
	Malformed        Reason = 3  // a field has an invalid length or value
	ReservedNotZero  Reason = 4  // a reserved byte of the statement is not zero
	SelfTap          Reason = 5  // the half names its own pin as the peer
	UnknownPin       Reason = 6  // the pin is not registered
	RetiredPin       Reason = 7  // the pin is retired, or the wearer has been erased
	UnpairedPin      Reason = 8  // the pin has no wearer, or the wearer never had a pin
	Closed           Reason = 16 // the Games are not open, or it is too early to finish them (see MayFinish)
	BadSignature     Reason = 9  // the signature does not verify
	UnknownPeer      Reason = 10 // the other pin of the tap is not registered or cannot make friends
	FromFuture       Reason = 11 // the step report covers a quarter hour that has not started
	ImplausibleSteps Reason = 12 // a quarter hour has more than MaxStepsPerSlot steps
	RateLimited      Reason = 13 // the client has exceeded a rate limit
	KeyMismatch      Reason = 20 // the public key does not match the pin's ID or registered key
	PairedElsewhere  Reason = 24 // the pin is already paired with a wearer
	ChallengeExpired Reason = 25 // the proof's challenge is wrong or no longer valid
	Stale            Reason = 28 // the rules have changed since the operator read them
	QRTapsOff        Reason = 40 // the rules in force do not enable QR taps
	Suspended        Reason = 46 // the help desk has suspended the caller's account
)

// Refusal is the error that a failed check returns. It says why the request was refused and whether a retry may succeed.
type Refusal struct {
	Reason Reason // why the request was refused
	Detail string // error message that names the invalid field, its value and the violated rule
	// RetryFor is how long the client should keep retrying the same request. A retry may succeed after more facts are in the log or more
	// time has passed. RetryFor is 0 if a retry cannot help, and also if a retry can help but no time limit is known. Use [Refusal.Retry]
	// to distinguish those two cases.
	RetryFor time.Duration
}

// Error returns r.Detail.
func (r *Refusal) Error() string { return r.Detail }

// Retry reports whether the same request may succeed later. That is the case if r.RetryFor is positive or the reason is [RateLimited].
func (r *Refusal) Retry() bool { return r.RetryFor > 0 || r.Reason == RateLimited }

// retryDay is how long it can take until an operator has registered a pin, a wearer has paired it, or the log's time was
// corrected (docs/reference/errors.md#retry-a-refused-statement).
const retryDay = 24 * time.Hour

func refuse(reason Reason, format string, args ...any) *Refusal {
	r := &Refusal{Reason: reason, Detail: fmt.Sprintf(format, args...)}
	switch reason {
	case UnknownPin, UnpairedPin, UnknownPeer, Closed, QRTapsOff:
		r.RetryFor = retryDay
	}
	return r
}

// until says that the same thing may be taken up to an instant.
func (r *Refusal) until(now, end fact.UnixMilli) *Refusal {
	r.RetryFor = between(now, end)
	return r
}

// between returns the time from one instant to a later one, at most the 292 years that a duration can be.
func between(from, to fact.UnixMilli) time.Duration {
	const most = fact.UnixMilli(math.MaxInt64 / time.Millisecond)
	return time.Duration(min(to-max(from, 0), most)) * time.Millisecond
}
