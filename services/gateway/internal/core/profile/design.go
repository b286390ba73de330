package profile

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/restrictionstore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// PrintedDesign returns the complete design to print on a wearer's badge. It returns nil if they have not chosen that, are restricted or may
// be in ghost mode, and for the zero id. The vault must be ready.
func PrintedDesign(v *vault.Vault, w fact.WearerID) (*cardv1.Design, error) {
	if !designstore.PrintOnBadge(v, w) || restrictionstore.Get(v, w) != vault.Unrestricted {
		return nil, nil
	}
	own, cardErr := Stored(v, w)
	stored, designErr := StoredDesign(v, w)
	switch err := errors.Join(cardErr, designErr); {
	case errors.Is(err, vault.ErrRetry):
		return nil, rpcerr.FromVault(err)
	case err == nil && !MayBeGhost(v, own):
		return DesignToProto(DesignFromProto(stored).Complete(w.String())), nil
	}
	return nil, nil
}

var medalsByRibbon = map[string]logv1.Medal{
	"bronze": logv1.Medal_MEDAL_BRONZE, "silver": logv1.Medal_MEDAL_SILVER, "gold": logv1.Medal_MEDAL_GOLD,
}

// DropRevoked removes a background or ribbon that is not among the awards from the wearer's design.
func DropRevoked(ctx context.Context, v *vault.Vault, w fact.WearerID, awards *rewardsv1.GetAwardsResponse) error {
	if err := v.CatchUp(ctx); err != nil {
		return rpcerr.FromVault(err)
	}
	stored, err := StoredDesign(v, w)
	if err != nil {
		return rpcerr.FromVault(err)
	}
	if earned := EarnedPart(DesignFromProto(stored), awards); earned != DesignFromProto(stored) {
		return StoreDesign(ctx, v, w, DesignToProto(earned))
	}
	return nil
}

// EarnedPart returns the design without a background or ribbon that is not among the awards.
func EarnedPart(d enamel.Design, awards *rewardsv1.GetAwardsResponse) enamel.Design {
	if !backend.HasBackground(awards, d.Background) {
		d.Background = ""
	}
	if !slices.ContainsFunc(awards.GetMedals(), func(m *rewardsv1.Medal) bool { return m.GetMedal() == medalsByRibbon[d.Ribbon] }) {
		d.Ribbon = ""
	}
	return d
}

// StoreDesign replaces the wearer's design.
func StoreDesign(ctx context.Context, v *vault.Vault, w fact.WearerID, design *cardv1.Design) error {
	content, err := proto.Marshal(design)
	if err != nil {
		return err
	}
	return rpcerr.FromVault(designstore.Set(ctx, v, w, content))
}

// StoredDesign returns nil if the wearer has chosen no design or the record is corrupt. It fails only with vault.ErrRetry.
func StoredDesign(v *vault.Vault, w fact.WearerID) (*cardv1.Design, error) {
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

// DesignFromProto converts a design from the API.
func DesignFromProto(d *cardv1.Design) enamel.Design {
	return enamel.Design{
		Shape: d.GetShape(), Metal: d.GetMetal(), Palette: d.GetPalette(), Pattern: d.GetPattern(), Motif: d.GetMotif(),
		Background: d.GetBackground(), Ribbon: d.GetRibbon(),
	}
}

// DesignToProto converts a design for the API.
func DesignToProto(d enamel.Design) *cardv1.Design {
	return cardv1.Design_builder{
		Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif, Background: d.Background, Ribbon: d.Ribbon,
	}.Build()
}
