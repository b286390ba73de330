package sendcmd

import (
	"cmp"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/platform/retry"
)

const (
	// The gateway confirms that an invitation is still usable at most checkAge before it is mailed, for checkBatchSize at a time.
	checkBatchSize = 50
	checkAge       = 5 * time.Second
	// suspiciousStreak is the number of consecutive failures that points to the server or the sender, and not to the recipients.
	suspiciousStreak = 10
)

var backoff = retry.Backoff{First: 2 * time.Second, Max: 2 * time.Minute}

// delivery sends one message at a time, and records each result before the next message. A kill therefore repeats at most one.
type delivery struct {
	*mailing

	pace     *rate.Limiter
	progress *progress

	deferred []*recipient // for the next pass
	// refused are the recipients whose messages were refused for an unclear reason since the last success. They count as rejected once
	// another success shows that the sender is not the cause, or when the run is complete.
	refused []*recipient

	// These describe the temporary failures since the last success.
	failingSince       time.Time
	deferrals, outages int
}

// deliver mails everyone once, and then makes further passes over the messages that were deferred.
func (m *mailing) deliver(queue []*recipient) error {
	d := &delivery{mailing: m, pace: rate.NewLimiter(rate.Limit(m.Rate)/60, 1), progress: newProgress(m.env, len(queue), m.Rate)}
	defer d.progress.close()
	err := d.pass(queue)
	for retries := 0; err == nil && len(d.deferred) > 0; retries++ {
		if err = d.wait(retries, "Deferred: "+d.deferred[len(d.deferred)-1].failure); err == nil {
			again := d.deferred
			d.deferred = nil
			err = d.pass(again)
		}
	}
	if err == nil {
		err = d.rejectRefused()
	}
	for _, r := range queue {
		if r.failure != "" {
			m.report.Deferred = append(m.report.Deferred, r.person(r.failure))
		}
	}
	return err
}

func (d *delivery) pass(queue []*recipient) error {
	var checkedAt time.Time
	for checked := 0; len(queue) > 0; {
		if err := d.pace.Wait(d.env.Ctx); err != nil {
			return err
		}
		if checked == 0 || time.Since(checkedAt) > checkAge {
			checked = min(checkBatchSize, len(queue))
			if err := d.check(queue[:checked]); err != nil {
				return err
			}
			checkedAt = time.Now()
		}
		next, err := d.attempt(queue[0])
		if err != nil {
			return err
		}
		if next {
			queue, checked = queue[1:], checked-1
		}
	}
	return nil
}

// attempt tries to mail one recipient, and reports whether the pass continues with the next one.
func (d *delivery) attempt(r *recipient) (next bool, err error) {
	if d.skipsUnusable(r) {
		d.finish(r)
		return true, nil
	}
	content, err := d.composer.Compose(*r.Invitation, r.sharedAddress)
	if err = cmp.Or(err, d.record(r, trying)); err != nil {
		return false, err
	}
	failure := d.smtp.Send(d.env.Ctx, &mailer.Message{
		Content: content, From: d.from, ReplyTo: d.replyTo, To: r.address, ID: fmt.Sprintf("%s.%d", r.key, d.round()),
	})
	if failure == nil {
		d.report.Sent++
		d.finish(r)
		d.failingSince, d.deferrals, d.outages = time.Time{}, 0, 0
		return true, cmp.Or(d.record(r, sent), d.rejectRefused())
	}
	if err := d.env.Ctx.Err(); err != nil {
		return false, err
	}
	if failure.Kind != mailer.Unavailable && failure.Kind != mailer.Fatal {
		r.failure = failure.Text
	}
	switch failure.Kind {
	case mailer.Unavailable:
		d.outages++
		return false, d.wait(d.outages-1, "Unavailable: "+failure.Text)
	case mailer.Deferred, mailer.Unconfirmed:
		return true, d.postpone(r, failure)
	case mailer.BadRecipient:
		d.reject(r)
		return true, d.record(r, rejected)
	case mailer.Refused:
		if d.refused = append(d.refused, r); len(d.refused) < suspiciousStreak {
			return true, nil
		}
		return false, d.serverError(fmt.Errorf("%d messages in a row were refused, so check the sender, the login and your quota: %w", suspiciousStreak, failure))
	default:
		return false, d.serverError(failure)
	}
}

// postpone leaves a message for the next pass. If the server defers one domain after another, the pass slows down.
func (d *delivery) postpone(r *recipient, failure *mailer.Failure) error {
	if failure.Kind == mailer.Unconfirmed {
		if r.unconfirmed { // each further attempt might deliver another copy
			return d.serverError(failure)
		}
		r.unconfirmed = true
	}
	sameDomain := len(d.deferred) > 0 && mailer.Domain(d.deferred[len(d.deferred)-1].address) == mailer.Domain(r.address)
	if d.deferred = append(d.deferred, r); sameDomain {
		return nil
	}
	if d.deferrals++; d.deferrals%suspiciousStreak == 0 {
		return d.wait(d.deferrals/suspiciousStreak-1, "Deferred: "+failure.Text)
	}
	return nil
}

// wait backs off after a temporary failure. It fails once the server has accepted nothing for RetryFor.
func (d *delivery) wait(failures int, reason string) error {
	if d.failingSince.IsZero() {
		d.failingSince = time.Now()
	}
	left := d.RetryFor - time.Since(d.failingSince)
	if left <= 0 {
		return d.serverError(fmt.Errorf("nothing was accepted for %v. %s", d.RetryFor, reason))
	}
	delay := min(backoff.Delay(failures), left)
	d.progress.note(fmt.Sprintf("%s. Waiting %v.", reason, delay.Round(time.Second)))
	retry.Sleep(d.env.Ctx, delay)
	return d.env.Ctx.Err()
}

func (d *delivery) reject(r *recipient) {
	d.report.Rejected = append(d.report.Rejected, r.person(r.failure))
	d.finish(r)
}

// finish counts a recipient for whom this run has nothing more to do.
func (d *delivery) finish(r *recipient) {
	r.failure = ""
	d.report.Remaining--
	d.progress.advance()
}

func (d *delivery) record(r *recipient, result string) error {
	return d.journal.add(record{Key: r.key, Round: d.round(), Result: result})
}

// rejectRefused reports the refused messages as rejected. Unless the server has accepted some message, the next run tries them again.
func (d *delivery) rejectRefused() error {
	for _, r := range d.refused {
		if d.reject(r); d.report.Sent == 0 {
			continue
		}
		if err := d.record(r, rejected); err != nil {
			return err
		}
	}
	d.refused = nil
	return nil
}
