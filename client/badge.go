package client

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// BadgeID identifies a printed badge or an NFC tag. The id is public and consists of 12 random bytes, written as 24 hex digits. Its Link
// method returns the URL to print on the badge. docs/reference/badges.md describes how badges are used.
type BadgeID = badge.ID

// NewBadgeID returns a random id for [Operator.CreateBadges].
func NewBadgeID() BadgeID { return badge.NewID() }

// ParseBadge parses a badge id or a badge link. A link may be surrounded by other text, and only the first badge link is used. ParseBadge
// does not check the link's host.
func ParseBadge(text string) (BadgeID, error) { return badge.ParseID(text) }

// ErrBadgeWaiting is returned by [Pin.ConnectBadge] if the badge's owner cannot receive tap requests yet. Either the owner has not joined,
// or the owner has no phone pin that accepts requests from badges. Call [Session.ResolveBadge] again later.
var ErrBadgeWaiting = errors.New("the badge's owner cannot receive requests yet: resolve the badge again later")

// ResolveBadge looks up a scanned badge, so that the app can show its owner before calling [Pin.ConnectBadge]. It fails with reason
// UNKNOWN_BADGE if the badge is unknown or disabled, or if its owner was erased.
func (s *Session) ResolveBadge(ctx context.Context, id BadgeID) (*gatewayv1.ResolveBadgeResponse, error) {
	r, err := gatewayv1.NewBadgeServiceClient(s).ResolveBadge(ctx, gatewayv1.ResolveBadgeRequest_builder{Id: id.String()}.Build())
	return r, callError(err)
}

// ConnectBadge is like [Pin.Connect], but signs a tap request to the owner of a scanned badge. To obtain r, call [Session.ResolveBadge] in
// a session of this pin's wearer. The response contains a nonce that is valid only for that wearer. ConnectBadge returns [ErrBadgeWaiting]
// if the owner cannot receive requests yet.
//
// The request is addressed to one of the owner's pins. If a later call to ResolveBadge returns a different pin and the owner has not
// accepted yet, call ConnectBadge again with the new response.
func (p *Pin) ConnectBadge(r *gatewayv1.ResolveBadgeResponse, at UnixMilli) (Signed, error) {
	switch {
	case r.GetRelation() == gatewayv1.Relation_RELATION_SELF:
		return Signed{}, errors.New("connect: this is the wearer's own badge: scan the other person's badge")
	case r.GetState() == gatewayv1.BadgeState_BADGE_STATE_BLANK:
		return Signed{}, errors.New("connect: the badge has no owner: claim it, or scan another badge")
	case r.GetState() == gatewayv1.BadgeState_BADGE_STATE_WAITING:
		return Signed{}, ErrBadgeWaiting
	}
	peer, err := ParsePinID(r.GetPin())
	if err != nil || len(r.GetNonce()) != len(Nonce{}) {
		return Signed{}, errors.New("connect: the response has no pin and nonce: resolve the badge again")
	}
	return p.Connect(Offer{Pin: peer, Nonce: Nonce(r.GetNonce())}, at)
}

// AcceptBadge is like [Pin.Accept], but accepts a tap request from someone who scanned the wearer's badge. It fails unless r.GetBadge() is
// true, which the gateway sets for requests that came through an enabled badge.
//
// Do not accept every such request automatically, because a stranger can photograph a badge unnoticed. Call AcceptBadge only if the wearer
// agrees, or has already sent a request to the same person.
func (p *Pin) AcceptBadge(r *gatewayv1.TapRequest, at UnixMilli) (Signed, error) {
	peer, err := ParsePinID(r.GetPin())
	if err != nil {
		return Signed{}, fmt.Errorf("accept badge request %d: %w", r.GetSeq(), err)
	}
	if !r.GetBadge() || peer == p.id || len(r.GetNonce()) != len(Nonce{}) || len(r.GetPeerNonce()) != len(Nonce{}) {
		return Signed{}, fmt.Errorf("accept badge request %d: it does not come from an enabled badge: ignore it", r.GetSeq())
	}
	p.counter++
	return p.signQR(peer, Nonce(r.GetPeerNonce()), Nonce(r.GetNonce()), at), nil
}

// Badges returns the wearer's enabled badges, oldest first.
func (s *Session) Badges(ctx context.Context) ([]*gatewayv1.Badge, error) {
	r, err := gatewayv1.NewBadgeServiceClient(s).ListMyBadges(ctx, &gatewayv1.ListMyBadgesRequest{})
	return r.GetBadges(), callError(err)
}

// ClaimBadge makes the wearer the owner of a blank badge. It is idempotent. It fails with reason BADGE_TAKEN if someone else owns the
// badge, UNKNOWN_BADGE if the badge is unknown or disabled, and TOO_MANY_BADGES if the wearer already has the maximum number of badges.
func (s *Session) ClaimBadge(ctx context.Context, id BadgeID) error {
	_, err := gatewayv1.NewBadgeServiceClient(s).ClaimBadge(ctx, gatewayv1.ClaimBadgeRequest_builder{Id: id.String()}.Build())
	return callError(err)
}

// CreateBadge creates a new badge for the wearer, for example to write to an NFC tag. It fails with reason TOO_MANY_BADGES if the wearer
// already has the maximum number of badges.
func (s *Session) CreateBadge(ctx context.Context) (BadgeID, error) {
	r, err := gatewayv1.NewBadgeServiceClient(s).CreateMyBadge(ctx, &gatewayv1.CreateMyBadgeRequest{})
	if err != nil {
		return BadgeID{}, callError(err)
	}
	return ParseBadge(r.GetCreated())
}

// DisableBadge permanently disables one of the wearer's badges. It is idempotent.
func (s *Session) DisableBadge(ctx context.Context, id BadgeID) error {
	_, err := gatewayv1.NewBadgeServiceClient(s).DisableMyBadge(ctx, gatewayv1.DisableMyBadgeRequest_builder{Id: id.String()}.Build())
	return callError(err)
}
