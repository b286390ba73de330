// Package desk serves the help desk and operators: registering pins, issuing codes, finding attendees, moderation, correcting mistakes
// and the state of the system. Its subpackage audit serves auditors.
package desk

import (
	"context"

	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/notary"
	"pinfold/internal/proof/witness"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/logindex"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/desk/audit"
)

// Options holds the dependencies of a Handler.
type Options struct {
	*core.App
	Index    *logindex.Index
	Notary   *notary.Notary
	Cosigner *witness.Cosigner
	Problems func() []string // what GetState reports as wrong with this gateway
}

// Handler implements OperatorService and DeskService, and the desk's calls of InvitationService, BadgeService and ModerationService.
type Handler struct {
	gatewayv1.UnsafeOperatorServiceServer
	gatewayv1.UnsafeDeskServiceServer
	gatewayv1.UnsafeNameServiceServer
	Options
	// DropRevoked is [profile.DropRevoked], except in tests.
	DropRevoked func(context.Context, *vault.Vault, fact.WearerID, *rewardsv1.GetAwardsResponse) error
	taps        tapCounter
}

// New returns a Handler, which counts the taps that the hub reads.
func New(o Options) *Handler {
	h, previous := &Handler{Options: o, DropRevoked: profile.DropRevoked}, o.Hub.OnRead
	o.Hub.OnRead = func(msgs []eventlog.Message) {
		previous(msgs)
		h.taps.count(msgs)
	}
	return h
}

// Register registers the services that this audience implements alone.
func (h *Handler) Register(s grpc.ServiceRegistrar) {
	gatewayv1.RegisterOperatorServiceServer(s, h)
	gatewayv1.RegisterDeskServiceServer(s, h)
	gatewayv1.RegisterNameServiceServer(s, h)
	gatewayv1.RegisterAuditServiceServer(s, audit.New(audit.Options{
		Games: h.Games, Log: h.Log, Notary: h.Notary, Cosigner: h.Cosigner, Awards: h.Awards, Editions: h.Editions, Brand: h.Brand,
	}))
}
