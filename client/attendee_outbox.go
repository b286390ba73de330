package client

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"pinfold/internal/platform/retry"
)

// resendPeriod is how long a half is stored after it was signed or accepted, in case a restore loses it.
const resendPeriod = 48 * time.Hour

// resendBackoff spaces the attempts to deliver halves that the server has deferred.
var resendBackoff = retry.Backoff{First: 100 * time.Millisecond, Max: time.Minute}

// sign calls f with the pin and the outbox, and stores the halves that f returns together with the pin's new counter.
func (a *Attendee) sign(ctx context.Context, f func(*Pin, []storedHalf) ([]Signed, error)) (halves []Signed, err error) {
	_, err = a.store.update(ctx, func(account *storedAccount) (err error) {
		pin := account.pin()
		if pin.ID() != a.pin.ID() {
			return fmt.Errorf("the keys in %s were deleted or replaced: join again", a.store.dir)
		}
		if halves, err = f(pin, account.Outbox); err != nil {
			return err
		}
		account.Counter = pin.Counter()
		for _, h := range halves {
			stored := storedHalf{Statement: h.Statement, Signature: h.Signature[:], Expires: Now().Add(resendPeriod)}
			account.Outbox = append(account.Outbox, stored)
		}
		return nil
	})
	return halves, err
}

// send delivers newly signed halves, and returns the server's refusals. Refused halves are discarded. If send fails, the remaining
// halves are delivered in the background.
func (a *Attendee) send(ctx context.Context, halves []Signed) (refusals []error, err error) {
	refusals, err = a.deliver(ctx, halves, func(error) bool { return false })
	if err != nil {
		a.wakeResend()
	}
	return refusals, err
}

// deliver sends stored halves until each is accepted or refused, and records the results. A refused half stays in the outbox only if
// keep returns true. Refusals that have no known end, such as RATE_LIMITED, are retried here.
func (a *Attendee) deliver(ctx context.Context, halves []Signed, keep func(refusal error) bool) (refusals []error, err error) {
	for batch := range slices.Chunk(halves, MaxUpload) {
		if err := a.Do(ctx, func(ctx context.Context, session *Session) error {
			response, err := session.Deliver(ctx, batch...)
			if err != nil {
				return err
			}
			var again []Signed
			var transient error
			accepted, discarded := map[string]bool{}, map[string]bool{}
			for i, answer := range response.GetAnswers() {
				switch refusal := Refusal(answer); {
				case refusal == nil:
					accepted[string(batch[i].Statement)] = true
				case Passes(refusal) && answer.GetRetryForMs() == 0:
					again, transient = append(again, batch[i]), refusal
				default:
					refusals = append(refusals, refusal)
					discarded[string(batch[i].Statement)] = !keep(refusal)
				}
			}
			if err := a.record(ctx, response.GetEpoch(), accepted, discarded); err != nil {
				return err
			}
			a.observeEpoch(response.GetEpoch())
			batch = again
			return transient
		}); err != nil {
			return nil, err
		}
	}
	return refusals, nil
}

// record updates the outbox after a delivery. The maps are keyed by statement.
func (a *Attendee) record(ctx context.Context, epoch uint32, accepted, discarded map[string]bool) error {
	if len(accepted)+len(discarded) == 0 {
		return nil
	}
	_, err := a.store.update(ctx, func(account *storedAccount) error {
		account.Outbox = slices.DeleteFunc(account.Outbox, func(h storedHalf) bool { return discarded[string(h.Statement)] })
		for i := range account.Outbox {
			if h := &account.Outbox[i]; accepted[string(h.Statement)] {
				h.Epoch, h.Expires = epoch, Now().Add(resendPeriod)
			}
		}
		return nil
	})
	return err
}

// observeEpoch starts a resend if a response shows that the log's epoch has changed.
func (a *Attendee) observeEpoch(epoch uint32) {
	if a.epoch.Swap(epoch) != epoch {
		a.wakeResend()
	}
}

func (a *Attendee) wakeResend() {
	select {
	case a.resend <- struct{}{}:
	default:
	}
}

// resendLoop runs resendMissing at the start, whenever it is woken, and with a backoff while halves remain.
func (a *Attendee) resendLoop(ctx context.Context) {
	defer close(a.stopped)
	for attempts := 0; ; attempts++ {
		deferred, err := a.resendMissing(ctx)
		if err != nil && ctx.Err() == nil && attempts == 0 {
			slog.WarnContext(ctx, "could not resend stored taps to the Pinfold server; still retrying", "error", err)
		}
		var again <-chan time.Time
		if deferred || err != nil {
			again = time.After(resendBackoff.Delay(attempts))
		}
		select {
		case <-again:
		case <-a.resend:
			attempts = -1
		case <-ctx.Done():
			return
		}
	}
}

// resendMissing delivers the stored halves that the current log has not accepted. It reports whether the server deferred any, as it
// does until the other pin has rejoined a restored log.
func (a *Attendee) resendMissing(ctx context.Context) (deferred bool, err error) {
	account, err := a.store.read()
	if err != nil || len(account.Outbox) == 0 {
		return false, err
	}
	var epoch uint32
	if err := persistLogged(ctx, func(ctx context.Context) error {
		games, err := a.gateway.Games(ctx)
		epoch = games.GetEpoch()
		return err
	}); err != nil {
		return false, err
	}
	if account, err = a.store.read(); err != nil { // the wait may have been long
		return false, err
	}
	var missing []Signed
	for _, h := range account.Outbox {
		if h.Epoch != epoch {
			missing = append(missing, Signed{Statement: h.Statement, Signature: Signature(h.Signature)})
		}
	}
	refusals, err := a.deliver(ctx, missing, Passes)
	return slices.ContainsFunc(refusals, Passes), err
}
