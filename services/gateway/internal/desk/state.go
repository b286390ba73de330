package desk

import (
	"context"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// stateTimeout is how long who asks how the Games are doing waits for what is away: that is left out then.
const stateTimeout = time.Second

// GetState implements OperatorService.
func (h *Handler) GetState(ctx context.Context, _ *gatewayv1.GetStateRequest) (*gatewayv1.GetStateResponse, error) {
	b := gatewayv1.GetStateResponse_builder{
		Problems: h.Problems(),
		Minutes:  h.taps.minutes(h.Now()),
	}
	asking, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	group, asking := serve.NewGroup(asking)
	group.Go(func() error { b.Parts = h.ownParts(asking); return nil })
	group.Go(func() error { b.Outcomes = h.outcomesInWords(asking); return nil })
	group.Go(func() error {
		b.Steps, _ = h.Services.Steps.GetTotals(asking, &stepsv1.GetTotalsRequest{}) // how the service stands is told beside it
		return nil
	})
	_ = group.Wait()
	b.Parts = append(b.Parts, h.Services.States()...)
	b.Seq, b.TimeMs = h.folded(), int64(h.Now())
	return b.Build(), nil
}

// ownParts returns how the log stands, and how this gateway does: behind is one that does not come in time to where the log ended.
func (h *Handler) ownParts(ctx context.Context) []*gatewayv1.PartState {
	log := gatewayv1.PartState_builder{Part: "log", Standing: gatewayv1.Standing_STANDING_FRESH}
	own := gatewayv1.PartState_builder{Part: "gateway", Standing: gatewayv1.Standing_STANDING_FRESH}
	head, err := h.Log.Head(ctx)
	if err != nil {
		log.Standing = gatewayv1.Standing_STANDING_SILENT
	} else if h.Runner.Wait(ctx, head.Last) != nil {
		folded := h.Runner.Progress().Seq
		own.Standing, own.Lag = gatewayv1.Standing_STANDING_BEHIND, uint64(head.Last-min(folded, head.Last))
	}
	return []*gatewayv1.PartState{log.Build(), own.Build()}
}

// outcomesInWords returns what became of all halves, with what each refusal means, or nil.
func (h *Handler) outcomesInWords(ctx context.Context) *tapv1.GetOutcomesResponse {
	outcomes, err := h.Services.Tap.GetOutcomes(ctx, &tapv1.GetOutcomesRequest{})
	if err != nil {
		return nil
	}
	for _, r := range outcomes.GetRefused() {
		r.SetText(evidence.RefusalInWords(fact.Refusal(r.GetRefusal())))
	}
	return outcomes
}
