package commit_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/permit"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/gatewaytest"
)

// The caller is revoked during the first attempt, which the log loses.
func TestRevokedCallerIsNotRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errRevoked := errors.New("revoked")
		live, revoke := context.WithCancelCause(t.Context())
		defer revoke(nil)
		log := gatewaytest.NewLog(t, eventlog.Faults{Append: func(b eventlog.Batch) eventlog.Fault {
			if _, registers := b.Records[0].Fact.(fact.PinRegistered); registers && live.Err() == nil {
				revoke(errRevoked)
				return eventlog.Lost
			}
			return eventlog.NoFault
		}})
		before := len(gatewaytest.Entries(t, log))
		ctx := permit.With(t.Context(), func(context.Context) error { return context.Cause(live) })
		_, fencedErr := gatewaytest.Register(ctx, startNode(t, log), gatewaytest.NewPerson("alice"))
		committer := commit.NewCommitter(log, gatewaytest.Logger)
		gatewaytest.Go(t, committer.Run)
		_, commandErr := committer.Write(ctx, fact.TimePassed{Time: gatewaytest.Now()})
		if added := len(gatewaytest.Entries(t, log)) - before; added > 0 || !errors.Is(fencedErr, errRevoked) || !errors.Is(commandErr, errRevoked) {
			t.Errorf("got %d new facts, %v and %v; want none, and two refusals", added, fencedErr, commandErr)
		}
	})
}
