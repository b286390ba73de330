package job

import (
	"context"
	"errors"
	"time"

	"pinfold/internal/platform/retry"
)

// PollInterval is how often [Poll] checks a component.
const PollInterval = 5 * time.Second

// Poll returns a job for a component that tracks its own state. The job fails while reasons returns any.
func Poll(reasons func() []string) func(context.Context) error {
	return func(ctx context.Context) error {
		for retry.Sleep(ctx, PollInterval) {
			Begin(ctx)
			var failure error
			if all := reasons(); len(all) > 0 {
				failure = errors.New(all[0])
			}
			Report(ctx, failure)
		}
		return nil
	}
}
