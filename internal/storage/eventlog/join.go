package eventlog

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
)

// joiner has what a process appends to a stream of its embedded server share batches: a batch of two facts takes the server a
// millisecond, and each more of them a hundredth of that. While one is stored, the appends that come meanwhile wait, and then go as
// one. To each of them it is as if it had been alone.
type joiner struct {
	publish func([]*nats.Msg) (fact.Seq, error)
	nc      *nats.Conn // by which it publishes

	mu      sync.Mutex
	waiting []*joined
	sending bool
}

// joined is one append. What became of it is set before done is closed.
type joined struct {
	msgs []*nats.Msg
	done chan struct{}
	last fact.Seq
	err  error
}

// append stores the messages whole or not at all, and returns the sequence of the last one.
func (j *joiner) append(ctx context.Context, msgs []*nats.Msg) (fact.Seq, error) {
	one := &joined{msgs: msgs, done: make(chan struct{})}
	j.mu.Lock()
	j.waiting = append(j.waiting, one)
	if !j.sending {
		j.sending = true
		go j.send()
	}
	j.mu.Unlock()
	select {
	case <-one.done:
		return one.last, one.err
	case <-ctx.Done():
		j.mu.Lock()
		defer j.mu.Unlock()
		j.waiting = slices.DeleteFunc(j.waiting, func(w *joined) bool { return w == one })
		return 0, ctx.Err()
	}
}

// send stores what waits, until nothing does.
func (j *joiner) send() {
	for group := j.next(); group != nil; group = j.next() {
		j.store(group)
		// Those who were answered mostly have more: they come first, or they would miss the next batch by microseconds.
		runtime.Gosched()
	}
}

// next removes the next batch from what waits.
func (j *joiner) next() (group []*joined) {
	j.mu.Lock()
	defer j.mu.Unlock()
	written, facts := map[string]bool{}, 0
	for _, one := range j.waiting {
		if facts += len(one.msgs); len(group) > 0 && (facts > MaxBatch || fencedBehind(written, one.msgs)) {
			break
		}
		for _, m := range one.msgs {
			written[m.Subject] = true
		}
		group = append(group, one)
	}
	j.waiting = j.waiting[len(group):]
	j.sending = len(group) > 0
	return group
}

// fencedBehind reports whether one of the messages expects something of a family that was written earlier in the same batch: the server
// takes that for a mistake.
func fencedBehind(written map[string]bool, msgs []*nats.Msg) bool {
	return slices.ContainsFunc(msgs, func(m *nats.Msg) bool {
		return written[m.Subject] && m.Header.Get(jetstream.ExpectedLastSubjSeqHeader) != ""
	})
}

// store stores a group as one batch, and where that fails by one of them, each by itself.
func (j *joiner) store(group []*joined) {
	var all []*nats.Msg
	for _, one := range group {
		all = append(all, one.msgs...)
	}
	last, err := j.publish(all)
	if err != nil && len(group) > 1 && !errors.Is(appendError(j.nc, err), ErrUnanswered) { // nothing was stored, and one may be to blame
		for _, one := range group {
			j.store([]*joined{one})
		}
		return
	}
	for _, one := range slices.Backward(group) {
		if one.err = err; err == nil {
			one.last = last
			last -= fact.Seq(len(one.msgs))
		}
		close(one.done)
	}
}
