// Package badges has the checks and conversions that all calls about printed badges and NFC tags share.
package badges

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// CheckOpen refuses new badges once no tap can be delivered. From then on, the vault may be wound down at any time.
func CheckOpen(ctx context.Context, barrier *commit.Barrier, now fact.UnixMilli) error {
	return barrier.Check(ctx, func(r kv.Reader) error {
		if end := gateway.EarliestFinish(r); end != 0 && now >= end {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
				"badge: the event stopped accepting taps at %v: an organiser can extend it under \"Dates and awards\" on the board", end)
		}
		return nil
	})
}

// HasJoined reports whether the log knows a badge's owner. The vault records a join before the log does.
func HasJoined(ctx context.Context, barrier *commit.Barrier, w fact.WearerID) (joined bool, err error) {
	if w == (fact.WearerID{}) {
		return false, nil
	}
	err = barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, w) })
	if _, refused := errors.AsType[*gateway.Refusal](err); refused {
		return false, nil
	}
	return err == nil, err
}

// ParseID parses the badge id in a request's field.
func ParseID(field, text string) (badge.ID, error) {
	id, err := badge.ParseID(text)
	if err != nil {
		return id, serve.Malformed(field, err)
	}
	return id, nil
}

// Proto converts a badge for the API.
func Proto(b badgestore.Badge) *gatewayv1.Badge {
	m := gatewayv1.Badge_builder{Id: b.ID.String(), CreatedMs: int64(b.Made)}
	if b.Invitation != (vault.InvitationID{}) {
		m.Invitation = b.Invitation.String()
	}
	if b.Wearer != (fact.WearerID{}) {
		m.Wearer = b.Wearer.String()
	}
	return m.Build()
}

// Error converts an error from an operation on one badge.
func Error(err error) error {
	switch {
	case errors.Is(err, badgestore.ErrTooManyBadges):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_TOO_MANY_BADGES, "%v", err)
	case errors.Is(err, vault.ErrNone), errors.Is(err, vault.ErrEnded):
		return serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_UNKNOWN_BADGE, "badge: not in use at this event: ask the help desk for a new badge")
	case errors.Is(err, vault.ErrOther):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_BADGE_TAKEN, "badge: belongs to someone else: ask the help desk for a new badge")
	}
	return rpcerr.FromVault(err)
}

// ParseInvitation returns the zero id for empty text.
func ParseInvitation(field, text string) (id vault.InvitationID, err error) {
	if text == "" {
		return id, nil
	}
	if err := id.UnmarshalText([]byte(text)); err != nil {
		return id, serve.Malformed(field, err)
	}
	return id, nil
}
