// Package rulesform implements RulesService, with which an organiser edits the rules as a form and sees what a change does before applying it.
package rulesform

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/rpcerr"
	"pinfold/services/gateway/internal/core/schedule"
)

// Handler implements RulesService.
type Handler struct {
	gatewayv1.UnsafeRulesServiceServer
	*core.App
	ZoneName string // from the gateway's rules file, if it has one
}

// current is the rules in force, and what a change of them must replace.
type current struct {
	named
	seq     fact.Seq
	setting settingstore.Setting // the saved names of the zone
	version string

	anyJoined bool
}

func (h *Handler) current(ctx context.Context) (c current, err error) {
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		c.Rules, _ = gateway.RulesInForce(r) // a log begins with some
		c.seq, c.anyJoined = gateway.LastAdoption(r), roster.AnyPaired(r)
		return nil
	}); err != nil {
		return c, err
	}
	if c.setting, err = settingstore.Get(h.Vault, zoneSetting); err != nil {
		return c, err
	}
	c.zone = firstMatch(savedZones(c.setting), c.Zone, h.Now())
	c.version = fmt.Sprintf("%d %s", c.seq, c.zone) // without a guessed name, on which gateways may disagree
	if c.zone == "" {
		c.zone = guessZone(h.ZoneName, c.Zone, h.Now())
	}
	return c, nil
}

// GetRulesForm implements RulesService.
func (h *Handler) GetRulesForm(ctx context.Context, _ *gatewayv1.GetRulesFormRequest) (*gatewayv1.GetRulesFormResponse, error) {
	c, err := h.current(ctx)
	if err != nil {
		return nil, err
	}
	return gatewayv1.GetRulesFormResponse_builder{Form: c.form(), Version: c.version}.Build(), nil
}

var drawn = sync.OnceValue(func() []fact.Sport { return slices.Concat(rules.Collectibles(), rules.Tokyo2020().Sports) })

// ListDrawnCollectibles implements RulesService.
func (*Handler) ListDrawnCollectibles(context.Context, *gatewayv1.ListDrawnCollectiblesRequest) (*gatewayv1.ListDrawnCollectiblesResponse, error) {
	return gatewayv1.ListDrawnCollectiblesResponse_builder{Collectibles: collectibleForms(drawn())}.Build(), nil
}

func errStale() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "rules: someone else has changed them: review them and try again")
}

// ChangeRules implements RulesService.
func (h *Handler) ChangeRules(ctx context.Context, req *gatewayv1.ChangeRulesRequest) (*gatewayv1.ChangeRulesResponse, error) {
	if !req.GetDryRun() && !slices.Contains(gate.CallerOf(ctx).Operator.Roles, access.Direct) {
		return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "rules: changing them needs the role direct: ask another organiser")
	}
	if err := errors.Join(h.Barrier.CatchUp(ctx), h.Vault.CatchUp(ctx)); err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	old, err := h.current(ctx)
	if err != nil {
		return nil, err
	}
	next, problems := readForm(req.GetForm(), old.named)
	var b gatewayv1.ChangeRulesResponse_builder
	if len(problems) == 0 {
		if b.Differences = differences(old.named, next); len(b.Differences) == 0 {
			return b.Build(), nil
		}
	}
	if req.GetVersion() != old.version {
		return nil, errStale()
	}
	if len(problems) == 0 {
		if problems, err = h.refusals(ctx, old, next.Rules); err != nil {
			return nil, err
		}
	}
	if len(problems) > 0 {
		return gatewayv1.ChangeRulesResponse_builder{Problems: problems}.Build(), nil
	}
	b.Consequences = consequences(old.Rules, next.Rules, h.Now(), h.census(ctx, old, next.Rules))
	if b.Schedule, err = h.Schedule.Review(ctx, schedule.Change{Before: old.Rules, After: next.Rules, Keep: req.GetKeepSchedule()}); err != nil {
		return nil, err
	}
	if !req.GetDryRun() {
		if err := h.apply(ctx, old, next, req.GetKeepSchedule()); err != nil {
			return nil, err
		}
	}
	return b.Build(), nil
}

// refusals returns the problems of valid rules that this event can no longer adopt.
func (h *Handler) refusals(ctx context.Context, old current, next fact.Rules) (found problems, err error) {
	steps, _, err := h.Log.LastOf(ctx, fact.Step)
	if err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	adoption := gateway.Adoption{RulesAdopted: fact.RulesAdopted{Rules: next}, After: old.seq, Steps: steps.Stored}
	err = h.Barrier.Check(ctx, func(r kv.Reader) error {
		_, err := adoption.Facts(r)
		return err
	})
	if refusal, ok := errors.AsType[*gateway.Refusal](err); ok && refusal.Reason == gateway.Malformed {
		found.add("timeZone", "zone_locked")
	} else if err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	if now := h.Now(); isClosed(old.Rules, now) && !isClosed(next, now) {
		finished, err := h.isFinished(ctx)
		if err != nil {
			return nil, err
		}
		if finished {
			found.add("lastDay", "finished")
		}
	}
	return found, nil
}

// apply saves the zone's name before the rules, together with the name that it replaces. If the second write fails, the old name still
// matches the log.
func (h *Handler) apply(ctx context.Context, old current, next named, keepSchedule bool) error {
	if next.zone != old.zone {
		s := old.setting
		s.Saved, s.Value, s.By, s.At = true, []byte(next.zone+" "+old.zone), gate.CallerOf(ctx).Operator.Name, h.Now()
		if _, err := settingstore.Put(ctx, h.Vault, s); errors.Is(err, settingstore.ErrStale) {
			return errStale()
		} else if errors.Is(err, settingstore.ErrFull) {
			return serve.ErrorTelling(map[string]string{"field": "timeZone"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE, "%v", err)
		} else if err != nil {
			return rpcerr.FromVault(err)
		}
	}
	_, err := h.Adopt(ctx, gatewayv1.AdoptRulesRequest_builder{Rules: eventlog.RulesToProto(next.Rules), After: uint64(old.seq), KeepSchedule: keepSchedule}.Build())
	return err
}
