package importer

import (
	"context"
	"fmt"
	"sync"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
)

// span is the part of a slice that goes into one request.
type span struct{ from, to int }

// batches splits the items into the largest requests that a gateway accepts. size returns the bytes of an item's values.
func batches[T any](items []T, size func(T) int) (all []span) {
	const maxCount, framing = 200, 32 // framing exceeds the tags and lengths of one item, in bytes
	start, total := 0, 0
	for i, item := range items {
		n := framing + size(item)
		if total += n; i-start == maxCount || total > limits.MaxRequest && i > start {
			all, start, total = append(all, span{start, i}), i, n
		}
	}
	if start < len(items) {
		all = append(all, span{start, len(items)})
	}
	return all
}

func sizeOf(d attendees.Details) int {
	return len(d.Name) + len(d.Organisation) + len(d.Email) + len(d.Ticket)
}

// each makes one call for each span, and retries transient errors. progress may be nil.
func (g Gateway) each(spans []span, progress func(done, total int), call func(context.Context, Server, span) error) error {
	if len(spans) == 0 {
		return nil
	}
	return g.Connect(func(ctx context.Context, o Server) error {
		calls, ctx := serve.NewGroup(ctx)
		calls.SetLimit(max(g.Calls, 1))
		var mu sync.Mutex
		done := 0
		for _, b := range spans {
			calls.Go(func() error {
				err := g.Retry(ctx, func(ctx context.Context) error { return outdatedError(call(ctx, o, b)) })
				mu.Lock()
				defer mu.Unlock()
				if done += b.to - b.from; err == nil && progress != nil {
					progress(done, spans[len(spans)-1].to)
				}
				return err
			})
		}
		return calls.Wait()
	})
}

// once makes one call, and retries transient errors.
func (g Gateway) once(call func(context.Context, Server) error) error {
	return g.each([]span{{}}, nil, func(ctx context.Context, o Server, _ span) error { return call(ctx, o) })
}

// fill copies the results of one request.
func fill[T any](to, results []T) error {
	if len(results) != len(to) {
		return fmt.Errorf("%d results for %d invitations", len(results), len(to))
	}
	copy(to, results)
	return nil
}
