package guests

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/badges"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

var badgeOutcomes = map[badgestore.BadgeOutcome]gatewayv1.BadgeOutcome{
	badgestore.BadgeCreated:      gatewayv1.BadgeOutcome_BADGE_OUTCOME_CREATED,
	badgestore.BadgeUnchanged:    gatewayv1.BadgeOutcome_BADGE_OUTCOME_UNCHANGED,
	badgestore.BadgeTaken:        gatewayv1.BadgeOutcome_BADGE_OUTCOME_TAKEN,
	badgestore.BadgeDead:         gatewayv1.BadgeOutcome_BADGE_OUTCOME_DISABLED,
	badgestore.BadgeNoInvitation: gatewayv1.BadgeOutcome_BADGE_OUTCOME_NO_INVITATION,
	badgestore.BadgeMissing:      gatewayv1.BadgeOutcome_BADGE_OUTCOME_CLOSED,
}

// CreateBadges implements BadgeService.
func (h *Handler) CreateBadges(ctx context.Context, req *gatewayv1.CreateBadgesRequest) (*gatewayv1.CreateBadgesResponse, error) {
	batch, err := parseBadges(req.GetBadges())
	if err != nil {
		return nil, err
	}
	apply := badgestore.Create
	if err := badges.CheckOpen(ctx, h.Barrier, h.Now()); serve.Reason(err) == "CLOSED" { // the organiser can still remove erased people from the printed files
		apply = badgestore.Check
	} else if err != nil {
		return nil, err
	}
	results, err := apply(ctx, h.Vault, batch, h.Now())
	if errors.Is(err, vault.ErrEnded) {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "badge: the event is finished: start a new event")
	} else if err != nil {
		return nil, badges.Error(err)
	}
	var r gatewayv1.CreateBadgesResponse_builder
	created := 0
	for _, result := range results {
		r.Outcomes = append(r.Outcomes, badgeOutcomes[result])
		if result == badgestore.BadgeCreated {
			created++
		}
	}
	if created > 0 {
		h.Logger.Info("an operator created badges", "operator", gate.CallerOf(ctx).Operator.Name, "count", created)
	}
	return r.Build(), nil
}

func parseBadges(given []*gatewayv1.NewBadge) (batch []badgestore.NewBadge, err error) {
	seen := map[badge.ID]bool{{}: true}
	for n, g := range given {
		var one badgestore.NewBadge
		field := fmt.Sprintf("badges[%d]", n)
		if one.ID, err = badges.ParseID(field+".id", g.GetId()); err != nil {
			return nil, err
		}
		if seen[one.ID] {
			return nil, serve.Malformed(field+".id", fmt.Errorf("%v: zero or repeated: generate each id from 12 random bytes", one.ID))
		}
		if one.Invitation, err = badges.ParseInvitation(field+".invitation", g.GetInvitation()); err != nil {
			return nil, err
		}
		batch, seen[one.ID] = append(batch, one), true
	}
	return batch, nil
}

// ListBadgeHolders implements BadgeService.
func (h *Handler) ListBadgeHolders(ctx context.Context, req *gatewayv1.ListBadgeHoldersRequest) (*gatewayv1.ListBadgeHoldersResponse, error) {
	if req.GetArtwork() {
		return artworkPage(h.Brand.Event(), req.GetPageToken())
	}
	size, err := serve.PageSize(req.GetPageSize())
	if err != nil {
		return nil, err
	}
	after, err := badges.ParseInvitation("page_token", req.GetPageToken())
	if err != nil {
		return nil, err
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	page, more, total, err := badgestore.Holders(h.Vault, after, size)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	r, event := gatewayv1.ListBadgeHoldersResponse_builder{Total: uint32(total)}, h.Brand.Event()
	for _, holder := range page {
		if more {
			r.NextPageToken = holder.ID.String()
		}
		if g, err := gueststore.Get(h.Vault, holder.ID); errors.Is(err, vault.ErrRetry) {
			return nil, rpcerr.FromVault(err)
		} else if g.IsWithheld() {
			continue
		}
		attendee := invitation.AttendeeOf(holder.Invitation)
		one := gatewayv1.BadgeHolder_builder{
			Invitation: holder.ID.String(), Name: attendee.GetName(), Organisation: attendee.GetOrganisation(), Disabled: holder.Disabled,
			Team: event.TeamOf(attendee.GetOrganisation()),
		}
		if one.Design, err = profile.PrintedDesign(h.Vault, holder.Wearer); err != nil {
			return nil, err
		}
		if len(holder.Badges) > 0 {
			one.Badge = holder.Badges[0].ID.String()
		}
		r.Holders = append(r.Holders, one.Build())
	}
	return r.Build(), nil
}
