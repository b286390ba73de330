package live

import (
	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/social/card"
	"pinfold/internal/social/wall"
	"pinfold/internal/vault"
	"pinfold/services/gateway/internal/core/profile"
)

// consentOf returns what a wearer allows the wall to show, or nil if they may not appear. The vault must be ready.
func consentOf(v *vault.Vault, event *brand.Event, w fact.WearerID) (*wall.Card, error) {
	own, err := profile.Stored(v, w)
	if card.ForWall(own) == nil {
		return nil, err
	}
	public := card.InPublic(own)
	shown := &wall.Card{Name: public.GetName(), Organisation: public.GetOrganisation()}
	if !card.PinOnWall(own) {
		return shown, nil
	}
	p, err := profile.Of(v, event, w)
	if err != nil {
		return nil, err
	}
	d := p.Design
	shown.Design = enamel.Design{
		Shape: d.GetShape(), Metal: d.GetMetal(), Palette: d.GetPalette(), Pattern: d.GetPattern(), Motif: d.GetMotif(), Background: d.GetBackground(),
	}.Complete(w.String())
	shown.Team = p.Team
	return shown, nil
}
