package core

import (
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/rulesfile"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
	"pinfold/services/gateway/internal/core/schedule"
)

// OrderOf returns the calling operator as the author of a fact.
func OrderOf(ctx context.Context) fact.Order {
	return fact.Order{Operator: gate.CallerOf(ctx).Operator.Name}
}

// Adopt writes new rules to the log, unless they are already in force.
func (a *App) Adopt(ctx context.Context, req *gatewayv1.AdoptRulesRequest) (*gatewayv1.ActResponse, error) {
	if !req.HasRules() {
		return nil, serve.Malformed("rules", errors.New("missing: want the complete rules"))
	}
	adopted, err := eventlog.RulesFromProto(req.GetRules())
	if err != nil {
		return nil, serve.Malformed("rules", err)
	}
	steps, _, err := a.Log.LastOf(ctx, fact.Step)
	if err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	adoption := gateway.Adoption{
		RulesAdopted: fact.RulesAdopted{Rules: adopted, Order: OrderOf(ctx)}, After: fact.Seq(req.GetAfter()), Steps: steps.Stored,
	}
	var before fact.Rules
	already := false
	if err := a.Barrier.Check(ctx, func(r kv.Reader) error {
		facts, err := adoption.Facts(r)
		before, _ = gateway.RulesInForce(r)
		already = len(facts) == 0
		return err
	}); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	if err := rulesfile.CheckNewNames(adopted, before); err != nil {
		return nil, serve.Malformed("rules", err)
	}
	var seq fact.Seq
	change := schedule.Change{Before: before, After: adopted, Keep: req.GetKeepSchedule()}
	if err := a.Schedule.Apply(ctx, change, adoption.Operator, func() (err error) {
		seq, _, err = a.Roster.Write(ctx, adoption.Facts)
		return rpcerr.FromRefusal(err)
	}); err != nil {
		return nil, err
	}
	return gatewayv1.ActResponse_builder{Seq: uint64(seq), Already: already}.Build(), nil
}
