package event

import (
	"context"
	"fmt"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/report"
	"pinfold/internal/serve"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// stepLookups limits one report's concurrent calls to the steps service.
const stepLookups = 8

// addSteps gets each wearer's days from the steps service, once it has applied the log up to seq. The daily leaderboards would
// take fewer calls, but they omit erased wearers and so would not add up to the service's total.
func (h *Handler) addSteps(ctx context.Context, seq fact.Seq, fold *report.Fold) error {
	var mu sync.Mutex
	group, ctx := serve.NewGroup(ctx)
	group.SetLimit(stepLookups)
	for _, wearer := range fold.StepReporters() {
		group.Go(func() error {
			days, err := h.stepDays(ctx, seq, wearer)
			mu.Lock()
			defer mu.Unlock()
			fold.AddSteps(days)
			return err
		})
	}
	return group.Wait()
}

func (h *Handler) stepDays(ctx context.Context, seq fact.Seq, wearer fact.WearerID) ([]report.StepDay, error) {
	var days []report.StepDay
	req := stepsv1.ListDaysRequest_builder{Wearer: wearer.String(), MinSeq: uint64(seq)}
	for ctx.Err() == nil {
		page, err := h.Services.Steps.ListDays(ctx, req.Build())
		if err != nil {
			return nil, err
		}
		for _, d := range page.GetDays() {
			date, err := time.Parse(time.DateOnly, d.GetDay())
			if err != nil {
				return nil, fmt.Errorf("parse a day from the steps service: %w", err)
			}
			days = append(days, report.StepDay{Date: fact.Day(date.Unix() / (24 * 60 * 60)), Steps: d.GetSteps(), GoalReached: d.GetGoalReached()})
		}
		if req.PageToken = page.GetNextPageToken(); req.PageToken == "" {
			return days, nil
		}
	}
	return nil, ctx.Err()
}
