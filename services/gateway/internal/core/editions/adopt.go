package editions

import (
	"context"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// maxAttempts limits how often other adoptions may overtake one.
const maxAttempts = 8

// ErrFinished refuses a change to the editions of a finished event.
var ErrFinished = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
	"trading: the event is finished, so its pins cannot change: start a new event")

// LastSave returns the adoption that was stored with the labels. It may not have reached the log.
func (c *Catalogue) LastSave() fact.EditionsAdopted {
	saved := c.Labels.GetRules()
	return fact.EditionsAdopted{Editions: eventlog.EditionsFromProto(saved), After: fact.Seq(saved.GetAfter()), Order: fact.Order{Operator: c.LabelsBy}}
}

// Replace adopts next in place of the rules in c, unless they are equal.
func (s *Source) Replace(ctx context.Context, c *Catalogue, next fact.Editions, operator string) error {
	if next.Equal(c.Editions) {
		return nil
	}
	_, _, err := s.Submit(ctx, fact.EditionsAdopted{Editions: next, After: c.Adopted, Order: fact.Order{Operator: operator}})
	return err
}

// IsStale reports whether a call failed because someone else changed the editions first.
func IsStale(err error) bool {
	return err != nil && serve.Reason(err) == serve.ReasonName(gatewayv1.Reason_REASON_STALE)
}

// RetryStale repeats a function that reads and replaces the editions while other adoptions overtake it.
func RetryStale(attempt func() error) (err error) {
	for range maxAttempts {
		if err = attempt(); !IsStale(err) {
			break
		}
	}
	return err
}
