package client

import (
	"context"
	"fmt"
	"iter"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MaxCreateBadges is the maximum number of badges in one call to [Operator.CreateBadges].
const MaxCreateBadges = 200

// CreateBadges stores up to [MaxCreateBadges] badges and returns one result for each. The caller generates the ids with [NewBadgeID]. Save
// the ids before the call: repeating the call with the same ids is safe, for example with [Persist]. The call requires the "register" role.
func (o *Operator) CreateBadges(ctx context.Context, badges ...*gatewayv1.NewBadge) ([]gatewayv1.BadgeOutcome, error) {
	r, err := gatewayv1.NewBadgeServiceClient(o).CreateBadges(ctx, gatewayv1.CreateBadgesRequest_builder{Badges: badges}.Build())
	if err == nil && len(r.GetOutcomes()) != len(badges) {
		return nil, &Error{Detail: fmt.Sprintf("received %d outcomes for %d badges", len(r.GetOutcomes()), len(badges))}
	}
	return r.GetOutcomes(), callError(err)
}

// BadgeHolders yields one entry per invitation, with the details to print on that attendee's badge. An error ends the iteration. The call
// requires the "support" role.
func (o *Operator) BadgeHolders(ctx context.Context) iter.Seq2[*gatewayv1.BadgeHolder, error] {
	return func(yield func(*gatewayv1.BadgeHolder, error) bool) {
		b := gatewayv1.ListBadgeHoldersRequest_builder{PageSize: 500}
		for {
			r, err := gatewayv1.NewBadgeServiceClient(o).ListBadgeHolders(ctx, b.Build())
			if err != nil {
				yield(nil, callError(err))
				return
			}
			for _, holder := range r.GetHolders() {
				if !yield(holder, nil) {
					return
				}
			}
			if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
				return
			}
		}
	}
}

// BadgeOwner identifies the owner of a badge. Set at most one field. The zero value stands for a blank badge, which has no owner.
type BadgeOwner struct {
	Invitation string   // id of the owner's invitation
	Wearer     WearerID // owner's wearer id
}

func (b BadgeOwner) wearerText() string {
	if b.Wearer == (WearerID{}) {
		return ""
	}
	return b.Wearer.String()
}

// IssueBadge creates one badge for owner and returns the badge's id. If owner is the zero value, the badge is blank, and a wearer can claim
// it with [Session.ClaimBadge]. The call requires the "support" role.
func (o *Operator) IssueBadge(ctx context.Context, owner BadgeOwner) (BadgeID, error) {
	request := gatewayv1.IssueBadgeRequest_builder{Invitation: owner.Invitation, Wearer: owner.wearerText()}
	issued, err := gatewayv1.NewBadgeServiceClient(o).IssueBadge(ctx, request.Build())
	if err != nil {
		return BadgeID{}, callError(err)
	}
	return ParseBadge(issued.GetId())
}

// Badges returns the enabled badges of an invitation or a wearer, oldest first. The call requires the "support" role.
func (o *Operator) Badges(ctx context.Context, owner BadgeOwner) ([]*gatewayv1.Badge, error) {
	request := gatewayv1.FindBadgesRequest_builder{Invitation: owner.Invitation, Wearer: owner.wearerText()}
	r, err := gatewayv1.NewBadgeServiceClient(o).FindBadges(ctx, request.Build())
	return r.GetBadges(), callError(err)
}

// FindBadge returns the badge with the given id, including its owner. The result is nil if the badge is unknown or disabled. The call
// requires the "support" role.
func (o *Operator) FindBadge(ctx context.Context, id BadgeID) (*gatewayv1.Badge, error) {
	r, err := gatewayv1.NewBadgeServiceClient(o).FindBadges(ctx, gatewayv1.FindBadgesRequest_builder{Id: id.String()}.Build())
	if len(r.GetBadges()) == 0 {
		return nil, callError(err)
	}
	return r.GetBadges()[0], nil
}

// DisableBadge permanently disables a badge, whoever owns it. The call is idempotent and requires the "support" role.
func (o *Operator) DisableBadge(ctx context.Context, id BadgeID) error {
	_, err := gatewayv1.NewBadgeServiceClient(o).DisableBadge(ctx, gatewayv1.DisableBadgeRequest_builder{Id: id.String()}.Build())
	return callError(err)
}
