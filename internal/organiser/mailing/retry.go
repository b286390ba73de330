package mailing

import (
	"cmp"
	"strings"
	"time"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/platform/retry"
)

// The retry policy of all mail. The times are in seconds.
const (
	// The longest backoff is short, so that a limit per minute is used soon after it resets.
	firstBackoff, maxBackoff = 2, 30
	// Nobody waits for background mail, and it never gives up.
	firstBackgroundBackoff, maxBackgroundBackoff = 30, 30 * 60
	// Transient failures become a problem once nothing has been accepted for this long. A limit per minute does not reach it.
	problemAfter = 120
	// While the server defers everyone, a sign-in link is back in the queue this soon.
	maxSignInDelay = 5

	// suspiciousStreak is the number of consecutive failures that points to the server or the sender, and not to the recipients.
	suspiciousStreak = 10
	// An urgent message stays at the front for this many failures of the server, which take over a minute. After that the message may
	// be their cause, so it lets others pass.
	keepsPlaceFor = 7
)

// Outcome says whether mail works.
type Outcome struct {
	// Number increases with each accepted message and each problem.
	Number uint64
	// Problem is nil after an accepted message. Otherwise it is a failure that affects all mail, or the latest of a long series.
	Problem *mailer.Failure
	// Settings are those of the attempt.
	Settings Settings
}

// health is the part of an Outbox that tracks the failures since the last accepted message.
type health struct {
	failingSince                time.Time
	outages, fatals, deferrals  int
	lastDeferred                string
	notBefore, backgroundBefore time.Time
	outcome                     Outcome
}

func (h *health) clear() { *h = health{outcome: h.outcome} }

func (h *health) backoff(p Priority, now time.Time) time.Duration {
	delay := max(0, h.notBefore.Sub(now))
	if p == Background {
		return max(delay, h.backgroundBefore.Sub(now))
	}
	return delay
}

func (o *Outbox) seconds(n time.Duration) time.Duration { return n * cmp.Or(o.Second, time.Second) }

// RetryDelay returns how long one message waits after a failure. failures counts its earlier ones.
func (o *Outbox) RetryDelay(p Priority, failures int) time.Duration {
	if p == Background {
		return retry.Backoff{First: o.seconds(firstBackgroundBackoff), Max: o.seconds(maxBackgroundBackoff)}.Delay(failures)
	}
	return retry.Backoff{First: o.seconds(firstBackoff), Max: o.seconds(maxBackoff)}.Delay(failures)
}

// urgentDelay returns how long an urgent message stays out of the queue after a failure, so that others can pass it. A sign-in link
// returns sooner if their mail is deferred too. Otherwise they could use up the server's next allowance in its absence.
func (o *Outbox) urgentDelay(p Priority, failures int) time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	delay := o.backoff(p, time.Now()) + o.RetryDelay(p, failures)
	if p == SignIn && o.deferrals >= suspiciousStreak {
		return min(delay, o.seconds(maxSignInDelay))
	}
	return delay
}

// record applies the result of an attempt.
func (o *Outbox) record(t *turn, s Settings, m *mailer.Message, failure *mailer.Failure) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if t.priority != Test {
		o.count(t, s.Rate, failure == nil)
	}
	switch {
	case failure == nil:
		o.clear()
	case t.priority == Test, failure.Kind == mailer.BadRecipient:
		return
	default:
		o.backOff(t, m, failure)
		if failure.Kind != mailer.Fatal && time.Since(o.failingSince) < o.seconds(problemAfter) {
			return
		}
	}
	o.outcome = Outcome{Number: o.outcome.Number + 1, Problem: failure, Settings: s}
}

// backOff delays the other messages if a failure would also affect them.
func (o *Outbox) backOff(t *turn, m *mailer.Message, failure *mailer.Failure) {
	now, outage := time.Now(), failure.Kind == mailer.Unavailable
	if o.failingSince.IsZero() {
		o.failingSince = now
	}
	switch failure.Kind {
	case mailer.Fatal:
		o.backgroundBefore = now.Add(o.RetryDelay(Background, o.fatals))
		o.fatals++
		if outage = failure.Connecting; outage { // a failed login for each waiting message could lock the account
			o.failUrgent(failure)
		}
	case mailer.Deferred, mailer.Unconfirmed:
		target := strings.ToLower(m.To.Address)
		if t.priority.isBulk() { // one domain that greylists must not slow a mailing down
			target = mailer.Domain(m.To)
		}
		if target != o.lastDeferred {
			o.lastDeferred = target
			o.deferrals++
			outage = o.deferrals%suspiciousStreak == 0
		}
	}
	if outage {
		o.notBefore = now.Add(o.RetryDelay(Mailing, o.outages))
		o.outages++
	}
}

// Backoff returns how long earlier failures still delay all messages of a priority.
func (o *Outbox) Backoff(p Priority) time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.backoff(p, time.Now())
}

// FailingFor returns for how long attempts have failed without any message being accepted.
func (o *Outbox) FailingFor() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.failingSince.IsZero() {
		return 0
	}
	return time.Since(o.failingSince)
}

// Outcome returns the latest outcome.
func (o *Outbox) Outcome() Outcome {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.outcome
}

// Retry ends all backoffs. Call it when an organiser asks for another attempt.
func (o *Outbox) Retry() { o.update(o.clear) }

// Reset is like [Outbox.Retry], but also forgets what has counted towards the rate. Call it when the settings change.
func (o *Outbox) Reset() {
	o.update(func() {
		o.clear()
		o.latest, o.accepted, o.used = share{}, nil, 0
	})
}
