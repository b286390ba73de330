package event

import (
	"context"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// collectorsTimeout limits the wait for the tap service, because the teams can be changed without it.
const collectorsTimeout = 3 * time.Second

// teamLosses returns the current teams that lose joined members under the teams of next. Like countInvited, it reads no cards.
func (h *Handler) teamLosses(ctx context.Context, next *brand.Event) ([]*gatewayv1.TeamLoss, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	old := h.Brand.Event()
	if len(old.Teams) == 0 || old.SameMembers(next) {
		return nil, nil
	}
	leaving, members := map[string][]fact.WearerID{}, map[string][]fact.WearerID{} // by team; members are those of next
	if err := invitationstore.Each(h.Vault, func(i invitationstore.Invitation) {
		if i.Wearer == (fact.WearerID{}) {
			return
		}
		organisation := invitation.AttendeeOf(i).GetOrganisation()
		before, after := old.TeamOf(organisation), next.TeamOf(organisation)
		members[after] = append(members[after], i.Wearer)
		if before != after {
			leaving[before] = append(leaving[before], i.Wearer)
		}
	}); err != nil {
		return nil, rpcerr.FromVault(err)
	}

	// The counts for small teams reveal who met whom, which only the roles that read timelines may know.
	roles := gate.CallerOf(ctx).Operator.Roles
	mayCount := slices.Contains(roles, access.Support) || slices.Contains(roles, access.Audit)
	ctx, cancel := context.WithTimeout(ctx, collectorsTimeout)
	defer cancel()
	var losses []*gatewayv1.TeamLoss
	for _, team := range old.Teams {
		if len(leaving[team.ID]) == 0 {
			continue
		}
		loss := gatewayv1.TeamLoss_builder{
			Name: team.Name, Members: uint32(len(leaving[team.ID])),
			Removed: !slices.ContainsFunc(next.Teams, func(t brand.Team) bool { return t.ID == team.ID }),
		}
		if mayCount {
			loss.Attendees, loss.Counted = h.countLosers(ctx, leaving[team.ID], members[team.ID])
		}
		losses = append(losses, loss.Build())
	}
	return losses, nil
}

// countLosers counts the wearers who have a team's pin through the leaving members, and would not have it through the others.
func (h *Handler) countLosers(ctx context.Context, leaving, members []fact.WearerID) (n uint32, counted bool) {
	losers := map[string]bool{}
	counted = h.eachCollector(ctx, leaving, func(wearer string) { losers[wearer] = true }) == nil &&
		h.eachCollector(ctx, members, func(wearer string) { delete(losers, wearer) }) == nil
	if !counted {
		return 0, false
	}
	return uint32(len(losers)), true
}

// eachCollector visits the members and their friends, possibly more than once.
func (h *Handler) eachCollector(ctx context.Context, members []fact.WearerID, visit func(wearer string)) error {
	for _, member := range members {
		visit(member.String())
		page := tapv1.ListFriendsRequest_builder{Wearer: member.String(), MinSeq: uint64(h.Vault.Answered()), PageSize: 500}
		for more := true; more; more = page.PageToken != "" {
			list, err := h.Services.Tap.ListFriends(ctx, page.Build())
			if err != nil {
				return err
			}
			for _, f := range list.GetFriends() {
				visit(f.GetWearer())
			}
			page.PageToken = list.GetNextPageToken()
		}
	}
	return nil
}
