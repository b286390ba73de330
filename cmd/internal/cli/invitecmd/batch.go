package invitecmd

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/security/limits"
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

// each makes one call for each span, a few at a time, and retries transient errors. progress may be nil.
func (g Gateway) each(s *cmdutil.Env, spans []span, progress func(done, total int), call func(context.Context, *client.Operator, span) error) error {
	const concurrentCalls = 4
	if len(spans) == 0 {
		return nil
	}
	return g.Call(s, func(ctx context.Context, o *client.Operator) error {
		calls, ctx := errgroup.WithContext(ctx)
		calls.SetLimit(concurrentCalls)
		var mu sync.Mutex
		done := 0
		for _, b := range spans {
			calls.Go(func() error {
				err := client.Persist(ctx, func(ctx context.Context) error { return call(ctx, o, b) }, g.Retrying)
				mu.Lock()
				defer mu.Unlock()
				if done += b.to - b.from; err == nil && progress != nil {
					progress(done, spans[len(spans)-1].to)
				}
				return CallError(err)
			})
		}
		return calls.Wait()
	})
}

// fill copies the results of one request.
func fill[T any](to, results []T) error {
	if len(results) != len(to) {
		return fmt.Errorf("%d results for %d invitations", len(results), len(to))
	}
	copy(to, results)
	return nil
}
