package progress

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/restrictionstore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	"pinfold/services/gateway/internal/core/profile"
)

// ListLeaderboard implements GatewayService.
func (h *Handler) ListLeaderboard(ctx context.Context, req *rewardsv1.ListLeaderboardRequest) (*rewardsv1.ListLeaderboardResponse, error) {
	if err := h.Services.Settle(ctx, req); err != nil {
		return nil, err
	}
	list, err := h.Services.Rewards.ListLeaderboard(ctx, req)
	if req.GetWithNames() {
		nameForDesk(ctx, h.Vault, list.GetPlaces())
	}
	nameAll(ctx, h, list.GetPlaces(), func(p *rewardsv1.Place) { p.SetFriends(0) })
	return list, err
}

// GetStanding implements GatewayService.
func (h *Handler) GetStanding(ctx context.Context, req *rewardsv1.GetStandingRequest) (*rewardsv1.GetStandingResponse, error) {
	if err := h.Services.Settle(ctx, req); err != nil {
		return nil, err
	}
	list, err := h.Services.Rewards.GetStanding(ctx, req)
	nameAll(ctx, h, list.GetPlaces(), func(p *rewardsv1.Place) { p.SetFriends(0) })
	return list, err
}

// ListStepsLeaderboard implements GatewayService.
func (h *Handler) ListStepsLeaderboard(ctx context.Context, req *stepsv1.ListLeaderboardRequest) (*stepsv1.ListLeaderboardResponse, error) {
	list, err := h.Services.Steps.ListLeaderboard(ctx, req)
	if req.GetWithNames() {
		nameForDesk(ctx, h.Vault, list.GetPlaces())
	}
	nameAll(ctx, h, list.GetPlaces(), func(p *stepsv1.Place) { p.SetSteps(0) })
	return list, err
}

// GetStepsStanding implements GatewayService.
func (h *Handler) GetStepsStanding(ctx context.Context, req *stepsv1.GetStandingRequest) (*stepsv1.GetStandingResponse, error) {
	list, err := h.Services.Steps.GetStanding(ctx, req)
	nameAll(ctx, h, list.GetPlaces(), func(p *stepsv1.Place) { p.SetSteps(0) })
	return list, err
}

// place is a line of a leaderboard.
type place interface {
	GetWearer() string
	SetWearer(v string)
	SetName(v string)
	SetOrganisation(v string)
	SetHidden(v bool)
	SetInvitationName(v string)
	SetUnlisted(v bool)
	SetRestricted(v bool)
	SetUnreadable(v bool)
}

// nameAll writes into the lines of a leaderboard what their wearers show to everyone, and takes out of it who does not want to be listed,
// and who may not want it, where that cannot be read for now. One's own line stays, and operators see who it is.
func nameAll[P place](ctx context.Context, h *Handler, places []P, clearNumber func(P)) {
	caller := gate.CallerOf(ctx)
	if caller.Token == nil {
		return
	}
	ready := h.Vault.Ready() == nil
	for _, p := range places {
		w, err := fact.ParseWearerID(p.GetWearer())
		if err != nil {
			continue
		}
		s, listed := h.listed(w, ready)
		if !listed && w != caller.Token.Wearer {
			p.SetWearer("")
			p.SetHidden(true)
			clearNumber(p)
			continue
		}
		p.SetName(s.GetName())
		p.SetOrganisation(s.GetOrganisation())
	}
}

// listed returns what the wearer shows to everyone, and whether leaderboards may name them.
func (h *Handler) listed(w fact.WearerID, ready bool) (s *cardv1.Shown, listed bool) {
	if !ready {
		return nil, !cardstore.Has(h.Vault, w) && restrictionstore.Get(h.Vault, w) == vault.Unrestricted
	}
	listed = true
	s, err := profile.Shown(h.Vault, w, func(c *cardv1.Card) *cardv1.Shown {
		listed = !c.GetUnlisted() && !c.GetGhost()
		return card.ForEveryone(c)
	})
	return s, listed && err == nil
}
