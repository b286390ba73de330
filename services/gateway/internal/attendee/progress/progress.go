// Package progress serves the progress of wearers and of the Games: faces, awards, steps, leaderboards and totals. It reads these from
// the tap, rewards and steps services, and adds display names.
package progress

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/backend"
)

// Handler implements the GatewayService calls that show progress, and ChooseBackground.
type Handler struct {
	*core.App
	created atomic.Int64 // caches createdMs
}

// GetGames implements GatewayService.
func (h *Handler) GetGames(ctx context.Context, req *gatewayv1.GetGamesRequest) (*gatewayv1.GetGamesResponse, error) {
	games, err := h.GamesAt(ctx, 0)
	if err != nil || !req.GetWithZoneOffsets() {
		return games, err
	}
	named, err := h.Names()
	if err != nil {
		return nil, err
	}
	games.SetZoneOffsets(eventlog.RulesToProto(fact.Rules{Zone: named.Zone}).GetZone())
	return games, nil
}

// GamesAt is like GetGames, with the time zone at minSeq or later.
func (h *Handler) GamesAt(ctx context.Context, minSeq uint64) (*gatewayv1.GetGamesResponse, error) {
	b := gatewayv1.GetGamesResponse_builder{Games: h.Games, Epoch: h.Epoch, PublicUrl: h.PublicURL, CreatedMs: h.createdMs(ctx), SendsMail: h.Mail.SendsMail()}
	if err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		opens, closes := gateway.Schedule(r)
		b.QrTaps, b.OpensMs, b.ClosesMs = gateway.CheckQRTaps(r) == nil, int64(opens), int64(closes)
		b.CardsKeptUntilMs = int64(gateway.EarliestFinish(r))
		return nil
	}); err != nil {
		return nil, err
	}
	named, err := h.Names()
	if err != nil {
		return nil, err
	}
	b.Name = named.Games
	if h.Finish != nil {
		if b.Finished, err = h.Finish.Finished(); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, zoneTimeout)
	defer cancel()
	if day, err := h.Services.Steps.GetDay(ctx, stepsv1.GetDayRequest_builder{Wearer: fact.WearerID{}.String(), MinSeq: minSeq}.Build()); err == nil {
		b.Zone = day.GetZone()
	}
	b.TimeMs = int64(h.Now())
	return b.Build(), nil
}

// createdMs returns when the log stored its first fact, or 0 if that is unknown. GetGames must work while the log is unavailable.
func (h *Handler) createdMs(ctx context.Context) int64 {
	if h.created.Load() == 0 && h.Log != nil {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if first, found, err := h.Log.At(ctx, 1); err == nil && found {
			h.created.Store(int64(first.Stored))
		}
	}
	return h.created.Load()
}

// zoneTimeout is how long who asks for the time waits for a steps service that is away: the zone is left out then.
const zoneTimeout = time.Second

// The reads are those of the services. Where a service does not see the reported facts itself, but only what another
// one derived of them, min_seq is first settled there.

// GetOutcomes implements GatewayService. Nobody but operators is told how many halves a block has refused: whoever is blocked could tap,
// and look whether there are more. Nor when the oldest pending half came, which may be the only one.
func (h *Handler) GetOutcomes(ctx context.Context, req *tapv1.GetOutcomesRequest) (*tapv1.GetOutcomesResponse, error) {
	outcomes, err := h.Services.Tap.GetOutcomes(ctx, req)
	if err == nil && gate.CallerOf(ctx).Operator == nil {
		outcomes.SetRefused(withoutBlocks(outcomes.GetRefused()))
		outcomes.SetOldestPendingMs(0)
	}
	return outcomes, err
}

// withoutBlocks counts what a block has refused as refused because a friendship has ended.
func withoutBlocks(refused []*tapv1.RefusedCount) (list []*tapv1.RefusedCount) {
	ended := tapv1.RefusedCount_builder{Refusal: logv1.Refusal_REFUSAL_UNFRIENDED}.Build()
	for _, r := range refused {
		switch r.GetRefusal() {
		case logv1.Refusal_REFUSAL_BLOCKED, logv1.Refusal_REFUSAL_UNFRIENDED:
			ended.SetHalves(ended.GetHalves() + r.GetHalves())
		default:
			list = append(list, r)
		}
	}
	if ended.GetHalves() > 0 {
		list = append(list, ended)
	}
	return list
}

// GetAwards implements GatewayService.
func (h *Handler) GetAwards(ctx context.Context, req *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error) {
	return h.Awards(ctx, req)
}

// AwardsAt returns the awards at minSeq or later. Unlike GetAwards, it does not wait for derived facts.
func (h *Handler) AwardsAt(ctx context.Context, wearer fact.WearerID, minSeq uint64) (*rewardsv1.GetAwardsResponse, error) {
	return h.UnsettledAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: wearer.String(), MinSeq: minSeq}.Build())
}

// GetTotals implements GatewayService.
func (h *Handler) GetTotals(ctx context.Context, req *rewardsv1.GetTotalsRequest) (*rewardsv1.GetTotalsResponse, error) {
	if err := h.Services.Settle(ctx, req); err != nil {
		return nil, err
	}
	return h.Services.Rewards.GetTotals(ctx, req)
}

// GetDay implements GatewayService.
func (h *Handler) GetDay(ctx context.Context, req *stepsv1.GetDayRequest) (*stepsv1.GetDayResponse, error) {
	return h.Services.Steps.GetDay(ctx, req)
}

// ListDays implements GatewayService.
func (h *Handler) ListDays(ctx context.Context, req *stepsv1.ListDaysRequest) (*stepsv1.ListDaysResponse, error) {
	return h.Services.Steps.ListDays(ctx, req)
}

// ChooseBackground implements GatewayService.
func (h *Handler) ChooseBackground(ctx context.Context, req *gatewayv1.ChooseBackgroundRequest) (*gatewayv1.ChooseBackgroundResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	awards, err := h.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: req.GetWearer(), MinSeq: req.GetMinSeq()}.Build())
	if err != nil {
		return nil, err
	}
	if !backend.HasBackground(awards, req.GetBackground()) {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_UNLOCKED,
			"background %.80q: the wearer has not unlocked it", req.GetBackground())
	}
	seq, err := h.Committer.Write(ctx, fact.BackgroundChosen{
		Wearer: wearer, Background: req.GetBackground(), Order: fact.Order{Session: gate.CallerOf(ctx).Token.Session},
	})
	if err != nil {
		return nil, err
	}
	return gatewayv1.ChooseBackgroundResponse_builder{Seq: seq}.Build(), nil
}
