package rulesform

import (
	"context"
	"errors"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// censusTimeout limits the wait for the rewards service, because the rules can be changed without it.
const censusTimeout = 3 * time.Second

// census counts the people whom a change affects.
type census struct {
	anyJoined   bool
	unusedLinks int  // 0 if it is unknown
	counted     bool // whether the next two are known
	// By medal, from bronze to gold: its holders, and the wearers whose friends are enough only under the new rules.
	holders, qualified [3]int

	ownersCounted bool
	owners        int // of any removed background
}

func thresholds(m fact.Thresholds) [3]uint32 { return [3]uint32{m.Bronze, m.Silver, m.Gold} }

func (h *Handler) census(ctx context.Context, old current, next fact.Rules) census {
	c := census{anyJoined: old.anyJoined}
	if invited, joined, err := invitationstore.Counts(h.Vault); err == nil {
		c.unusedLinks = max(invited-joined, 0)
	}
	if removed := missingFrom(old.Sports, next.Sports); len(removed) > 0 {
		c.owners, c.ownersCounted = h.countOwners(ctx, removed)
	}
	if old.Medals == next.Medals {
		return c
	}
	ctx, cancel := context.WithTimeout(ctx, censusTimeout)
	defer cancel()
	totals, err := h.Services.Rewards.GetTotals(ctx, &rewardsv1.GetTotalsRequest{})
	if err != nil {
		return c
	}
	c.holders = [3]int{int(totals.GetBronze()), int(totals.GetSilver()), int(totals.GetGold())}
	c.qualified, err = h.countQualified(ctx, thresholds(old.Medals), thresholds(next.Medals))
	c.counted = err == nil
	return c
}

// countOwners counts the wearers who have any of the backgrounds. The rewards service has no such total, so it reads each wearer's awards.
func (h *Handler) countOwners(ctx context.Context, backgrounds []fact.Sport) (owners int, counted bool) {
	ctx, cancel := context.WithTimeout(ctx, censusTimeout)
	defer cancel()
	var wearers []fact.WearerID
	var seq fact.Seq
	if h.Runner.Query(func(at fact.Seq, r view.Reader) error {
		seq, wearers = at, roster.Present(r)
		return nil
	}) != nil {
		return 0, false
	}
	for _, w := range wearers {
		awards, err := h.Services.Rewards.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: w.String(), MinSeq: uint64(seq)}.Build())
		if err != nil {
			return 0, false
		}
		if slices.ContainsFunc(backgrounds, func(s fact.Sport) bool { return backend.HasBackground(awards, s.ID) }) {
			owners++
		}
	}
	return owners, true
}

// countQualified reads the leaderboard down to the lowest lowered threshold.
func (h *Handler) countQualified(ctx context.Context, old, next [3]uint32) (qualified [3]int, err error) {
	request := rewardsv1.ListLeaderboardRequest_builder{PageSize: 500}
	for {
		page, err := h.Services.Rewards.ListLeaderboard(ctx, request.Build())
		if err != nil {
			return [3]int{}, err
		}
		for _, place := range page.GetPlaces() {
			relevant := false
			for i := range next {
				enough := next[i] < old[i] && place.GetFriends() >= next[i]
				if relevant = relevant || enough; enough && place.GetFriends() < old[i] {
					qualified[i]++
				}
			}
			if !relevant {
				return qualified, nil
			}
		}
		if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
			return qualified, nil
		}
	}
}

// isFinished reports whether the event's data is destroyed. Earlier releases kept no record of that, but they also destroyed the
// invitations' secret.
func (h *Handler) isFinished(ctx context.Context) (bool, error) {
	if begun, err := lifecycle.FinishBegun(h.Vault); begun || err != nil {
		return begun, err
	}
	_, err := invitationstore.NewRecogniser(ctx, h.Vault)
	if errors.Is(err, vault.ErrEnded) {
		return true, nil
	}
	return false, rpcerr.FromVault(err)
}
