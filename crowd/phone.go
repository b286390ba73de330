package crowd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"pinfold/client"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// phone carries what its wearer's pin holds to the gateway.
type phone struct {
	app     *client.App
	pin     *client.Pin
	name    int             // the number of the person's [Name]
	session *client.Session // once it was let in
	times   int             // that it delivers each upload; 0 = once
	batch   int             // as in Config
	habits

	mu     sync.Mutex
	outbox []client.Signed
	busy   bool        // it delivers, or is queued to
	kept   keeping     // of a real phone
	failed func(error) // as in Config

	dealing  sync.Mutex // held during a deal
	lastPack uint32     // the last one that the gateway confirmed; guarded by dealing
}

// countsSteps reports whether the pin reports steps: one whose clock was never set does not know when they were, and
// those of a phone that is never online come to nobody.
func (p *phone) countsSteps() bool { return !p.unset && !p.never }

// put adds statements to the outbox and reports whether the phone is to be queued for delivery.
func (p *phone) put(statements []client.Signed) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outbox = append(p.outbox, statements...)
	if p.busy || len(p.outbox) == 0 || !p.real && len(p.outbox) < p.batch || p.real && p.rng.Float64() >= comesOnline {
		return false
	}
	p.busy = true
	return true
}

// wakeUp reports whether the phone is to be queued for delivery because it holds something.
func (p *phone) wakeUp() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.busy || len(p.outbox) == 0 {
		return false
	}
	p.busy = true
	return true
}

// take removes the next upload from the outbox. An empty one means that the phone is no longer busy.
func (p *phone) take() []client.Signed {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := min(len(p.outbox), client.MaxUpload)
	if p.real && n > 0 {
		p.rng.Shuffle(len(p.outbox), func(i, j int) { p.outbox[i], p.outbox[j] = p.outbox[j], p.outbox[i] })
		n = 1 + p.rng.IntN(n)
	}
	upload := p.outbox[:n:n]
	p.outbox = p.outbox[n:]
	p.busy = n > 0
	return upload
}

// answerLost reports whether the answer to an upload does not arrive.
func (p *phone) answerLost() bool {
	if !p.real {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rng.Float64() < losesAnswer
}

// press signs a challenge, as a pin does when its button is pressed.
func (p *phone) press(c client.Challenge) client.Signed { return p.pin.Prove(c, Midnight) }

// enter proves to the gateway that the wearer has the pin.
func (p *phone) enter(ctx context.Context, gateway *client.Gateway) (err error) {
	if p.session, err = gateway.Enter(ctx, p.app, p.pin.ID(), p.press, p.failed); err != nil {
		return fmt.Errorf("pair pin %v: %w", p.pin.ID(), err)
	}
	return nil
}

// deliver uploads the statements until each one has its final answer, which it hands to done.
func (p *phone) deliver(ctx context.Context, upload []client.Signed, done func(client.Signed, *gatewayv1.Answer)) error {
	for retries := 0; ; retries++ {
		var answers []*gatewayv1.Answer
		var epoch uint32
		for range max(p.times, 1) {
			err := client.Persist(ctx, func(ctx context.Context) error {
				r, err := p.session.Deliver(ctx, upload...)
				if err == nil && p.answerLost() {
					return errLost
				}
				answers, epoch = r.GetAnswers(), r.GetEpoch()
				return err
			}, func(err error) {
				if p.failed != nil && !errors.Is(err, errLost) {
					p.failed(err)
				}
			})
			if err != nil {
				return fmt.Errorf("deliver for pin %v: %w", p.pin.ID(), err)
			}
		}
		if err := p.deliverOwed(ctx, epoch); err != nil {
			return err
		}
		var again []client.Signed
		for i, a := range answers {
			if a.GetReason() == gatewayv1.Reason_REASON_CLOSED { // a crowd's days are played at once: it waits for no opening
				return fmt.Errorf("deliver for pin %v: the Games are %s", p.pin.ID(), a.GetDetail())
			}
			if a.GetStatus() == gatewayv1.Status_STATUS_REFUSED && a.GetRetry() {
				again = append(again, upload[i])
				continue
			}
			p.keep(upload[i], a)
			done(upload[i], a)
		}
		if len(again) == 0 {
			return nil
		}
		upload = again
		if !redelivery.Wait(ctx, retries) {
			return ctx.Err()
		}
	}
}

// keeping is what a real phone keeps of what a log has accepted, in case that it is restored from a backup that is older. The days of a
// crowd go by in minutes, so nothing becomes too old.
type keeping struct {
	epoch    uint32 // of the log; 0 = not heard yet
	accepted []client.Signed
}

func (p *phone) keep(s client.Signed, a *gatewayv1.Answer) {
	if p.real && a.GetStatus() != gatewayv1.Status_STATUS_REFUSED {
		p.kept.accepted = append(p.kept.accepted, s)
	}
}

// deliverOwed delivers again what the log accepted before it was restored. Whose pins that lost, it refuses: nobody waits for them.
func (p *phone) deliverOwed(ctx context.Context, epoch uint32) error {
	before := p.kept.epoch
	if epoch != 0 {
		p.kept.epoch = epoch
	}
	if before == 0 || before == p.kept.epoch {
		return nil
	}
	for some := range slices.Chunk(p.kept.accepted, client.MaxUpload) {
		if err := client.Persist(ctx, func(ctx context.Context) error {
			_, err := p.session.Deliver(ctx, some...)
			return err
		}, p.failed); err != nil {
			return fmt.Errorf("redeliver for pin %v: %w", p.pin.ID(), err)
		}
	}
	return nil
}

// errLost stands for an answer that the radio swallowed.
var errLost = &client.Error{Detail: "the response was lost", Passes: true}

// redelivery spaces the uploads of statements that the gateway asked to have again.
var redelivery = retry.Backoff{First: 10 * time.Millisecond, Max: time.Second}
