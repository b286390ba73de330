package eventlog

import (
	"context"
	"time"

	"pinfold/internal/platform/retry"
)

// A cluster that has lost a server can take many seconds to create a consumer. It may place the consumer on that server, or may first have
// to elect a JetStream leader. Meanwhile, a reader polls the stream's leader for each message.
const (
	// pollAfter is how long a new reader waits for its consumer before it polls.
	pollAfter = 150 * time.Millisecond
	// pollInterval is the pause at the end of the log, after an error, and while the buffer is full.
	pollInterval = 20 * time.Millisecond
)

// createPromptly creates a consumer. If that takes longer than pollAfter, it returns a channel for the result instead.
func (l *JetStream) createPromptly(ctx context.Context, msg uint64) (_ creation, late <-chan creation) {
	created := l.startCreating(context.WithoutCancel(ctx), msg)
	select {
	case c := <-created:
		return c, nil
	case <-ctx.Done():
		return creation{err: ctx.Err()}, nil
	case <-time.After(pollAfter):
		return creation{}, created
	}
}

func (l *JetStream) startCreating(ctx context.Context, msg uint64) <-chan creation {
	created := make(chan creation, 1)
	go func() { created <- l.createConsumer(ctx, msg) }()
	return created
}

// poll reads the log until the reader has a consumer or has ended. It ends the reader if the stream's leader is unavailable too.
func (r *jetstreamReader) poll(ctx context.Context, created <-chan creation) {
	heard, retryAt := time.Now(), time.Time{}
	for {
		r.mu.Lock()
		next, full, ended := r.wantMsg, r.isFull(), r.err != nil
		r.mu.Unlock()
		if ended {
			return
		}
		select {
		case c := <-created:
			if c.err == nil {
				r.attach(c.info)
				return
			}
			created, retryAt = nil, time.Now().Add(pollAfter)
		default:
		}
		if created == nil && time.Now().After(retryAt) {
			created = r.log.startCreating(ctx, next)
		}
		var found bool
		var err error
		if !full {
			found, err = r.pollOnce(ctx, next)
		}
		if err == nil {
			heard = time.Now()
		} else if Final(err) || time.Since(heard) > maxSilence {
			r.mu.Lock()
			r.end(err)
			r.mu.Unlock()
		}
		if !found {
			retry.Sleep(ctx, pollInterval)
		}
	}
}

// pollOnce buffers a message if the stream has it.
func (r *jetstreamReader) pollOnce(ctx context.Context, msg uint64) (found bool, err error) {
	raw, err := r.log.get(ctx, getRequest{Seq: msg})
	if err != nil {
		return false, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if msg != r.wantMsg { // the consumer was faster
		return true, nil
	}
	if r.pending = 0; raw != nil && r.err == nil {
		r.pending = 1
		if err := r.add(raw); err != nil {
			r.end(err)
		}
		r.polledTo = r.wantMsg
	}
	r.wake()
	return raw != nil, nil
}
