package phone

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// again is when what is left is to be delivered again.
type again int

const (
	never again = iota // nothing is left
	late               // the gateway said for how long it may be refused: there is no hurry
	soon               // it did not
)

// longest is the longest pause before what is left is delivered again.
func (a again) longest(poll time.Duration) time.Duration {
	if a == soon {
		return min(lastPause, poll)
	}
	return poll
}

// carry delivers what the pin holds, at once, each time that it says it holds more, and now and then: what it says may be
// lost on the link. What the gateway wants later is tried again with growing pauses.
func (p *contact) carry(ctx context.Context) error {
	for retries := 0; ; {
		left, err := p.deliverAll(ctx)
		if err != nil {
			return err
		}
		next := p.Poll
		if left == never {
			retries = 0
		} else {
			next = retry.Backoff{First: FirstPause, Max: left.longest(p.Poll)}.Delay(retries)
			retries++
		}
		timer := time.NewTimer(next)
		select {
		case <-timer.C:
		case <-p.more:
		case <-ctx.Done():
		}
		timer.Stop()
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// maxHeld is how many records a pin may say that it holds: many times what its flash has room for.
const maxHeld = 1 << 16

// eachHeld goes once through what the pin holds.
func (p *contact) eachHeld(ctx context.Context, do func([]record) error) error {
	count := 0
	for after := uint32(0); ; {
		held, err := p.link.Fetch(ctx, link.MaxFetch, after)
		if err != nil || len(held) == 0 {
			return err
		}
		if count += len(held); count > maxHeld {
			return fmt.Errorf("the pin sent more than %d records", maxHeld)
		}
		records := make([]record, len(held))
		for i, s := range held {
			if s.GetRecord() <= after { // it would go on without end
				return fmt.Errorf("the pin sent record %d after record %d", s.GetRecord(), after)
			}
			after = s.GetRecord()
			records[i] = record{number: after, signed: signedOf(s)}
		}
		if err := do(records); err != nil {
			return err
		}
	}
}

// deliverAll goes once through what the pin holds, and what a restored log lost, and returns when some of it has to be
// delivered again.
func (p *contact) deliverAll(ctx context.Context) (left again, err error) {
	seen := map[hash]bool{}
	if err := p.eachHeld(ctx, func(records []record) error {
		for _, r := range records {
			seen[hashOf(r.signed)] = true
		}
		kept, err := p.deliverHeld(ctx, records)
		left = max(left, kept)
		return err
	}); err != nil {
		return left, err
	}
	owed, err := p.deliverOwed(ctx)
	if err != nil {
		return left, err
	}
	return max(left, owed), p.memory.forgetOld(p.heardAt, seen)
}

// deliverHeld delivers statements that the pin holds, and lets it forget those that the gateway has answered for. It returns
// when those that the pin keeps are to be delivered again.
func (p *contact) deliverHeld(ctx context.Context, records []record) (kept again, err error) {
	v, err := p.settle(ctx, records)
	if err != nil {
		return soon, err
	}
	if len(v.done) > 0 {
		if err := p.same(p.link.Acknowledge(ctx, v.done...)); err != nil {
			return soon, err
		}
	}
	if err := p.sayMayDrop(ctx, v.mayDrop); err != nil {
		return soon, err
	}
	return v.left, p.pairAgain(v)
}

// settle delivers statements and remembers what became of them.
func (p *contact) settle(ctx context.Context, records []record) (verdict, error) {
	answers, err := p.deliver(ctx, records)
	if err != nil {
		return verdict{}, err
	}
	v, err := p.judge(records, answers)
	if err != nil {
		return verdict{}, err
	}
	return v, p.memory.settle(v)
}

// pairAgain forgets the session where the gateway says that the pin is not paired, as after a restore that has lost it: the pin is
// met anew then, and paired.
func (p *contact) pairAgain(v verdict) error {
	if !v.unpaired {
		return nil
	}
	return errors.Join(errors.New("the pin is no longer paired"), p.memory.forgetSession())
}

// record is a statement that the pin holds, or that it held once: then it has no number.
type record struct {
	number uint32
	signed client.Signed
}

// sayRefused tells the pin which of its records were refused for now before this contact: the gateway may be away for long,
// and strangers near.
func (p *contact) sayRefused(ctx context.Context) error {
	if any, err := p.memory.anyRefusal(); err != nil || !any {
		return err
	}
	return p.eachHeld(ctx, func(records []record) error {
		before, err := p.memory.refusals(records)
		if err != nil {
			return err
		}
		var numbers []uint32
		for i, r := range before {
			if r.reason != gatewayv1.Reason_REASON_UNSPECIFIED {
				numbers = append(numbers, records[i].number)
			}
		}
		return p.sayMayDrop(ctx, numbers)
	})
}

// sayMayDrop tells the pin which records it may drop when it needs room. A pin that cannot be told keeps them.
func (p *contact) sayMayDrop(ctx context.Context, numbers []uint32) error {
	if len(numbers) == 0 {
		return nil
	}
	info, err := p.link.MayDrop(ctx, numbers...)
	if link.IsFault(err, pinv1.Fault_FAULT_MALFORMED) { // of a firmware before this request
		return nil
	}
	return p.same(info, err)
}

// answers are what a gateway said of an upload.
type answers struct {
	each []*gatewayv1.Answer
	now  time.Time // the gateway's, or the phone's where it did not say it
}

// deliver hands statements to the gateway, and learns its time and its epoch from the answer.
func (p *contact) deliver(ctx context.Context, records []record) (a answers, err error) {
	var signed []client.Signed
	for _, r := range records {
		signed = append(signed, r.signed)
	}
	err = p.persist(ctx, "deliver", func(ctx context.Context) error {
		sent := p.Now()
		r, err := p.session.Deliver(ctx, signed...)
		if err != nil {
			return err
		}
		p.heard(sent, r.GetTimeMs())
		a = answers{each: r.GetAnswers(), now: p.now()}
		if told, ok := gatewayTime(r.GetTimeMs()); ok {
			a.now = told
		}
		p.heardAt = a.now
		owed, err := p.memory.inEpoch(r.GetEpoch(), a.now)
		if owed > 0 {
			p.Logger.Warn("the log was restored: redelivering the statements accepted in the last 48 hours", "epoch", r.GetEpoch(), "statements", owed)
		}
		return err
	})
	if ended := p.hasEnded(err); ended != nil {
		return a, ended
	}
	return a, err
}

// deliverOwed delivers again what a log before this one accepted. It returns when some of it has to be tried again.
func (p *contact) deliverOwed(ctx context.Context) (left again, err error) {
	if p.greet.Swap(false) {
		if _, err := p.deliver(ctx, nil); err != nil {
			p.greet.Store(true)
			return soon, err
		}
	}
	for after := (hash{}); ; {
		owed, last, err := p.memory.owed(after, client.MaxUpload)
		if err != nil || len(owed) == 0 {
			return left, err
		}
		after = last
		v, err := p.settle(ctx, owed)
		if err == nil {
			err = p.pairAgain(v)
		}
		if err != nil {
			return soon, err
		}
		left = max(left, v.left)
	}
}

// verdict is what follows from the answers to an upload.
type verdict struct {
	now      time.Time
	done     []uint32        // the pin may forget these
	mayDrop  []uint32        // it may drop these when it needs room
	stored   []record        // the log holds these
	dropped  []client.Signed // refused for good
	refused  []refusal       // for now; the first time for this reason
	unpaired bool            // the pin is not paired
	left     again           // of those that are neither
}

// judge says what follows from the answers. What the gateway may take later has an end: once the time is over for which trying
// again could help, counted from the first refusal for that reason, it was refused for good.
func (p *contact) judge(records []record, a answers) (verdict, error) {
	v := verdict{now: a.now}
	before, err := p.memory.refusals(records)
	if err != nil {
		return v, err
	}
	for i, answer := range a.each {
		r := records[i]
		log := p.Logger.With("record", r.number, "reason", answer.GetReason(), "detail", fmt.Sprintf("%.200s", answer.GetDetail()))
		refused := client.Refusal(answer)
		switch {
		case refused == nil:
			p.Logger.Info("delivered", "record", r.number, "seq", answer.GetSeq())
			if ahead := answer.GetClockAheadMs(); ahead > 0 {
				p.Logger.Warn("the pin's clock was ahead of the gateway's", "record", r.number, "ahead", time.Duration(ahead)*time.Millisecond)
			}
			v.stored = append(v.stored, r)
		case !client.Passes(refused):
			log.Warn("refused")
			v.dropped = append(v.dropped, r.signed)
		case p.over(&v, r, before[i], refused):
			log.Warn("statement refused, and its retry period has expired")
			v.dropped = append(v.dropped, r.signed)
		default:
			if p.newlyRefused(before[i], refused) {
				log.Warn("statement deferred, will retry")
			}
			continue
		}
		if r.number != 0 {
			v.done = append(v.done, r.number)
		}
	}
	return v, nil
}

// newlyRefused reports whether a refusal for now is to be said: it is the first of the statement for this reason, or one whose
// end nobody told, and which is not remembered.
func (p *contact) newlyRefused(before refusal, refused error) bool {
	why, ok := errors.AsType[*client.Error](refused)
	if ok && why.For > 0 && why.Reason != gatewayv1.Reason_REASON_UNPAIRED_PIN {
		return before.reason != why.Reason
	}
	return p.failures.again(failedDelivery, client.ReasonOf(refused).String())
}

// over reports whether a statement that was refused for now has been so for as long as trying again could help. If not, the
// pin keeps it, until it needs room. What the pin itself signed while it is not paired is kept in any case: it is about to be
// paired, and then it is taken.
func (p *contact) over(v *verdict, r record, before refusal, refused error) bool {
	why, ok := errors.AsType[*client.Error](refused)
	author, err := r.signed.Author()
	own := ok && why.Reason == gatewayv1.Reason_REASON_UNPAIRED_PIN && err == nil && author == p.pin
	v.unpaired = v.unpaired || own
	if !ok || own || why.For <= 0 { // without end
		v.left = soon
		return false
	}
	if before.reason != why.Reason {
		before = refusal{hash: hashOf(r.signed), reason: why.Reason, end: v.now.Add(why.For)}
		v.refused = append(v.refused, before)
	}
	if !v.now.Before(before.end) {
		return true
	}
	v.left = max(v.left, late)
	if r.number != 0 {
		v.mayDrop = append(v.mayDrop, r.number)
	}
	return false
}
