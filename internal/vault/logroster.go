package vault

import (
	"context"
	"slices"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// logRoster is a roster that is folded from the log's beginning, in memory.
type logRoster struct {
	view *view.Memory

	mu    sync.Mutex
	at    eventlog.Position
	lives map[fact.PinID]fact.SessionID // of retired pins, the session that lives on, zero = none
	moved chan struct{}                 // closed when it has folded more
}

func newLogRoster() *logRoster {
	return &logRoster{view: view.NewMemory(), lives: map[fact.PinID]fact.SessionID{}, moved: make(chan struct{})}
}

// follow folds the log until the context ends.
func (r *logRoster) follow(ctx context.Context, log eventlog.Log) error {
	for ctx.Err() == nil {
		err := r.read(ctx, log)
		if eventlog.Final(err) {
			return err
		}
		retry.Sleep(ctx, watchAgain)
	}
	return nil
}

func (r *logRoster) read(ctx context.Context, log eventlog.Log) error {
	reader, err := log.Read(ctx, r.at)
	if err != nil {
		return err
	}
	defer reader.Close()
	for {
		messages, err := reader.Next(ctx, eventlog.MaxBatch)
		if err != nil {
			return err
		}
		if err := r.view.Update(func(tx kv.Tx) error { return r.enter(tx, messages) }); err != nil {
			return err
		}
		r.mu.Lock()
		r.at = messages[len(messages)-1].Position(r.at.Epoch)
		close(r.moved)
		r.moved = make(chan struct{})
		r.mu.Unlock()
	}
}

// enter folds the facts of the roster. Of the others it is enough that they came by.
func (r *logRoster) enter(tx kv.Tx, messages []eventlog.Message) error {
	for _, m := range messages {
		if m.Family != fact.Roster {
			continue
		}
		e, err := m.Decode()
		if err != nil {
			return err
		}
		if retired, ok := e.Fact.(fact.PinRetired); roster.Apply(tx, e) && ok {
			r.mu.Lock()
			r.lives[retired.Pin] = retired.Session
			r.mu.Unlock()
		}
	}
	return nil
}

func (r *logRoster) Folded() fact.Seq {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.at.Seq
}

func (r *logRoster) Wait(ctx context.Context, seq fact.Seq) error {
	for {
		r.mu.Lock()
		there, moved := r.at.Seq >= seq, r.moved
		r.mu.Unlock()
		if there {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *logRoster) look(f func(kv.Reader)) {
	_ = r.view.View(func(v view.Reader) error { f(v); return nil }) // memory does not fail
}

func (r *logRoster) Erased(w fact.WearerID) (erased bool) {
	r.look(func(v kv.Reader) { erased = roster.Erased(v, w) })
	return erased
}

func (r *logRoster) Retired(id fact.PinID) (lives fact.SessionID, retired bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	lives, retired = r.lives[id]
	return lives, retired
}

func (r *logRoster) AllErased() (all []fact.WearerID) {
	r.look(func(v kv.Reader) { all = slices.Collect(roster.AllErased(v)) })
	return all
}
