package commit

import (
	"errors"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestDailyCommands uses up one kind of command after another, which also shows that the kinds and the wearers are independent.
func TestDailyCommands(t *testing.T) {
	q := newQuota()
	for _, w := range []fact.WearerID{{1}, {2}} {
		for command, want := range map[fact.Fact]int{
			fact.CopyOffered{Wearer: w}: 500, fact.OfferAnswered{Wearer: w}: 1000, fact.PackOpened{Wearer: w}: 1000,
			fact.PlaceVisited{Wearer: w}: 1000, fact.BackgroundChosen{Wearer: w}: 1000, fact.Unfriended{Wearer: w}: 1000,
			fact.Blocked{Wearer: w}: 1000, fact.Unblocked{Wearer: w}: 1000, fact.AwardRevoked{}: 2000,
		} {
			got := 0
			for range 2000 {
				if _, ok := q.Take(budgetOf(command)); ok {
					got++
				}
			}
			if got != want {
				t.Errorf("%T: %d allowed, want %d", command, got, want)
			}
		}
	}
}

func TestOnlyStoredCommandsCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Append: gatewaytest.FaultSequence(eventlog.NotStored)})
		c, command := NewCommitter(log, gatewaytest.Logger), fact.BackgroundChosen{Wearer: fact.WearerID{1}, Background: "judo"}
		gatewaytest.Go(t, c.Run)
		_, err := c.Write(t.Context(), command)
		gatewaytest.WantError(t, err, codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE)
		fail := func() error { return errors.ErrUnsupported }
		if _, err := c.WriteAfter(t.Context(), command, fail); !errors.Is(err, errors.ErrUnsupported) {
			t.Fatalf("got %v, want the error of the preparation", err)
		}
		for i := range DailyCommands {
			if _, err := c.Write(t.Context(), command); err != nil {
				t.Fatalf("command %d: %v", i, err)
			}
		}
		_, err = c.WriteAfter(t.Context(), command, fail)
		gatewaytest.WantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_ACCOUNT_LIMIT)
	})
}
