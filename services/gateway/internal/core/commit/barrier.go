package commit

import (
	"context"
	"errors"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// BarrierInterval is the minimum time between a Barrier's requests to the log. Callers who name unknown pins therefore cause at
// most ten requests a second, and wait up to this much longer for a response.
const BarrierInterval = 100 * time.Millisecond

// Barrier is a read barrier for one family of facts. It waits until this gateway has folded what other gateways have already
// written. Concurrent callers share one request to the log.
type Barrier struct {
	log    eventlog.Log
	runner *fold.Runner
	family fact.Family

	mu    sync.Mutex
	next  *look // that has not begun; nil = none
	began time.Time
}

// look is one question to the log.
type look struct {
	done chan struct{} // closed when last and err are set
	last fact.Seq      // of the family
	err  error
}

// NewBarrier returns a barrier for the family.
func NewBarrier(log eventlog.Log, runner *fold.Runner, family fact.Family) *Barrier {
	return &Barrier{log: log, runner: runner, family: family}
}

// Check runs on against the folded state. If on reports an unknown or unpaired pin, Check catches up and runs it once more.
func (l *Barrier) Check(ctx context.Context, on func(kv.Reader) error) error {
	query := func() error { return l.runner.Query(func(_ fact.Seq, r view.Reader) error { return on(r) }) }
	if err := query(); !NotInRoster(err) {
		return err
	}
	if err := l.CatchUp(ctx); err != nil {
		return rpcerr.Unavailable(err)
	}
	return query()
}

// CatchUp waits until this gateway has folded every fact that the family held when it was called.
func (l *Barrier) CatchUp(ctx context.Context) error {
	look := l.join()
	select {
	case <-look.done:
	case <-ctx.Done():
		return ctx.Err()
	}
	if look.err != nil {
		return look.err
	}
	return l.runner.Wait(ctx, look.last)
}

// join returns the look that begins next.
func (l *Barrier) join() *look {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.next == nil {
		l.next = &look{done: make(chan struct{})}
		time.AfterFunc(time.Until(l.began.Add(BarrierInterval)), l.ask)
	}
	return l.next
}

func (l *Barrier) ask() {
	l.mu.Lock()
	look := l.next
	l.next, l.began = nil, time.Now() // who comes from here on needs a later one
	l.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), appendTimeout)
	defer cancel()
	m, _, err := l.log.LastOf(ctx, l.family)
	look.last, look.err = m.Seq, err
	close(look.done)
}

// NotInRoster reports whether err is a refusal that facts not yet folded could resolve.
func NotInRoster(err error) bool {
	var r *gateway.Refusal
	if !errors.As(err, &r) {
		return false
	}
	switch r.Reason {
	case gateway.UnknownPin, gateway.UnknownPeer, gateway.UnpairedPin:
		return true
	}
	return false
}
