package profile

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// OnWall returns the name and organisation that the wall shows of a wearer, or nil if they may not appear there. The vault must be ready.
func OnWall(v *vault.Vault, w fact.WearerID) (*cardv1.Shown, error) {
	own, err := Stored(v, w)
	if card.ForWall(own) == nil {
		return nil, err
	}
	return card.InPublic(own), nil
}
