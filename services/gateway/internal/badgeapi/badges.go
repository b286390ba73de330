// Package badgeapi manages printed badges and NFC tags. It also looks up a scanned badge, and returns the data that the scanning app needs
// to send a tap request to the badge's owner.
package badgeapi

import (
	"context"
	"errors"
	"log/slog"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/commit"
	"pinfold/services/gateway/internal/pinorigin"
	"pinfold/services/gateway/internal/qrapi"
	"pinfold/services/gateway/internal/rpcerr"
)

// Options holds the dependencies of a Handler.
type Options struct {
	Now     func() fact.UnixMilli
	Logger  *slog.Logger
	Barrier *commit.Barrier
	Vault   *vault.Vault
	Origins *pinorigin.Finder
	QR      *qrapi.Handler
	Event   func() *brand.Event
}

// Handler implements BadgeService.
type Handler struct {
	gatewayv1.UnsafeBadgeServiceServer
	Options
}

// New returns a Handler.
func New(o Options) *Handler { return &Handler{Options: o} }

// checkOpen refuses new badges once no tap can be delivered. From then on, the vault may be wound down at any time.
func (h *Handler) checkOpen(ctx context.Context) error {
	return h.Barrier.Check(ctx, func(r kv.Reader) error {
		if end := gateway.EarliestFinish(r); end != 0 && h.Now() >= end {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
				"badge: the event stopped accepting taps at %v: an organiser can extend it under \"Dates and awards\" on the board", end)
		}
		return nil
	})
}

// hasJoined reports whether the log knows a badge's owner. The vault records a join before the log does.
func (h *Handler) hasJoined(ctx context.Context, w fact.WearerID) (joined bool, err error) {
	if w == (fact.WearerID{}) {
		return false, nil
	}
	err = h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, w) })
	if _, refused := errors.AsType[*gateway.Refusal](err); refused {
		return false, nil
	}
	return err == nil, err
}

func parseID(field, text string) (badge.ID, error) {
	id, err := badge.ParseID(text)
	if err != nil {
		return id, serve.Malformed(field, err)
	}
	return id, nil
}

func toProto(b badgestore.Badge) *gatewayv1.Badge {
	m := gatewayv1.Badge_builder{Id: b.ID.String(), CreatedMs: int64(b.Made)}
	if b.Invitation != (vault.InvitationID{}) {
		m.Invitation = b.Invitation.String()
	}
	if b.Wearer != (fact.WearerID{}) {
		m.Wearer = b.Wearer.String()
	}
	return m.Build()
}

// fromVault converts an error from an operation on one badge.
func fromVault(err error) error {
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
