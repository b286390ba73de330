// Package collectionapi serves the enamel pins that wearers design and collect.
package collectionapi

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/sessionstore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/backend"
	"pinfold/services/gateway/internal/rpcerr"
)

var medalsByRibbon = map[string]logv1.Medal{
	"bronze": logv1.Medal_MEDAL_BRONZE, "silver": logv1.Medal_MEDAL_SILVER, "gold": logv1.Medal_MEDAL_GOLD,
}

// Options holds the dependencies of a Handler.
type Options struct {
	Log    eventlog.Log
	Tap    tapv1.TapServiceClient
	Vault  *vault.Vault
	Brand  *brand.Source
	Awards func(context.Context, *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error)
}

// Handler implements CollectionService.
type Handler struct {
	gatewayv1.UnsafeCollectionServiceServer
	Options
}

// New returns a Handler.
func New(o Options) *Handler { return &Handler{Options: o} }

// GetDesign implements CollectionService.
func (h *Handler) GetDesign(ctx context.Context, _ *gatewayv1.GetDesignRequest) (*gatewayv1.MyDesign, error) {
	t := gate.CallerOf(ctx).Token
	// A move clears the design before it opens the session, so a gateway that knows the session cannot show the earlier design.
	if _, err := sessionstore.Find(ctx, h.Vault, t.Session); errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	return h.myDesign(t.Wearer)
}

func (h *Handler) myDesign(w fact.WearerID) (*gatewayv1.MyDesign, error) {
	stored, err := storedDesign(h.Vault, w)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	design := toProto(fromProto(stored).Complete(w.String()))
	return gatewayv1.MyDesign_builder{Design: design, Chosen: stored != nil, PrintOnBadge: designstore.PrintOnBadge(h.Vault, w)}.Build(), nil
}

// SetDesign implements CollectionService.
func (h *Handler) SetDesign(ctx context.Context, req *gatewayv1.SetDesignRequest) (*gatewayv1.MyDesign, error) {
	w := gate.CallerOf(ctx).Token.Wearer
	if req.HasDesign() || !req.HasPrintOnBadge() {
		if err := h.replace(ctx, w, fromProto(req.GetDesign())); err != nil {
			return nil, err
		}
	}
	if req.HasPrintOnBadge() {
		if err := designstore.SetPrintOnBadge(ctx, h.Vault, w, req.GetPrintOnBadge()); err != nil {
			return nil, rpcerr.FromVault(err)
		}
	}
	return h.myDesign(w)
}

func (h *Handler) replace(ctx context.Context, w fact.WearerID, wanted enamel.Design) error {
	if err := wanted.Validate(); err != nil {
		return serve.Malformed("design", err)
	}
	if err := h.requireEarned(ctx, w, wanted); err != nil {
		return err
	}
	return h.store(ctx, w, toProto(wanted.Complete(w.String())))
}

// requireEarned reads the awards at the end of the log, because one may have been earned or revoked a moment ago.
func (h *Handler) requireEarned(ctx context.Context, w fact.WearerID, d enamel.Design) error {
	if d.Background == "" && d.Ribbon == "" {
		return nil
	}
	head, err := h.Log.Head(ctx)
	if err != nil {
		return rpcerr.Unavailable(err)
	}
	awards, err := h.Awards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: w.String(), MinSeq: uint64(head.Last)}.Build())
	if err != nil {
		return err
	}
	switch earned := earnedPart(d, awards); {
	case earned.Background != d.Background:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_EARNED,
			"design.background: %.80q: not unlocked: choose a background from GetAwards, or none", d.Background)
	case earned.Ribbon != d.Ribbon:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_EARNED,
			"design.ribbon: %.80q: the wearer does not have this medal: choose a medal from GetAwards, or none", d.Ribbon)
	}
	return nil
}

// DropRevoked removes a background or ribbon that is not among the awards from the wearer's design.
func (h *Handler) DropRevoked(ctx context.Context, w fact.WearerID, awards *rewardsv1.GetAwardsResponse) error {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return rpcerr.FromVault(err)
	}
	stored, err := storedDesign(h.Vault, w)
	if err != nil {
		return rpcerr.FromVault(err)
	}
	if earned := earnedPart(fromProto(stored), awards); earned != fromProto(stored) {
		return h.store(ctx, w, toProto(earned))
	}
	return nil
}

func earnedPart(d enamel.Design, awards *rewardsv1.GetAwardsResponse) enamel.Design {
	if !backend.HasBackground(awards, d.Background) {
		d.Background = ""
	}
	if !slices.ContainsFunc(awards.GetMedals(), func(m *rewardsv1.Medal) bool { return m.GetMedal() == medalsByRibbon[d.Ribbon] }) {
		d.Ribbon = ""
	}
	return d
}

func (h *Handler) store(ctx context.Context, w fact.WearerID, design *cardv1.Design) error {
	content, err := proto.Marshal(design)
	if err != nil {
		return err
	}
	return rpcerr.FromVault(designstore.Set(ctx, h.Vault, w, content))
}

// storedDesign returns nil if the wearer has chosen no design or the record is corrupt. It fails only with vault.ErrRetry.
func storedDesign(v *vault.Vault, w fact.WearerID) (*cardv1.Design, error) {
	content, err := designstore.Get(v, w)
	if errors.Is(err, vault.ErrRetry) {
		return nil, err
	}
	if len(content) == 0 {
		return nil, nil
	}
	if design := (&cardv1.Design{}); proto.Unmarshal(content, design) == nil {
		return design, nil
	}
	return nil, nil
}

func fromProto(d *cardv1.Design) enamel.Design {
	return enamel.Design{
		Shape: d.GetShape(), Metal: d.GetMetal(), Palette: d.GetPalette(), Pattern: d.GetPattern(), Motif: d.GetMotif(),
		Background: d.GetBackground(), Ribbon: d.GetRibbon(),
	}
}

func toProto(d enamel.Design) *cardv1.Design {
	return cardv1.Design_builder{
		Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif, Background: d.Background, Ribbon: d.Ribbon,
	}.Build()
}
