// Package profile decides what others may see of a wearer: their card, pin design and team, after ghost mode and moderation.
package profile

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/restrictionstore"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// Shown returns the part of the wearer's card that the filter to lets others see, or nil if there is none. The vault must be
// ready.
func Shown(v *vault.Vault, w fact.WearerID, to func(*cardv1.Card) *cardv1.Shown) (*cardv1.Shown, error) {
	own, err := Stored(v, w)
	if own == nil {
		return nil, err
	}
	return to(own), nil
}

// Stored returns the wearer's whole card with their restriction applied, or nil if there is neither. Everything that shows a card to
// other wearers or the public reads it here. The vault must be ready.
func Stored(v *vault.Vault, w fact.WearerID) (*cardv1.Card, error) {
	own, err := Unmoderated(v, w)
	restriction := restrictionstore.Get(v, w)
	if err != nil || restriction == vault.Unrestricted {
		return own, err
	}
	ghost := restriction == vault.Suspended || MayBeGhost(v, own)
	if own == nil {
		own = &cardv1.Card{}
	}
	own.SetGhost(ghost)
	own.SetUnlisted(true)
	own.SetOnWall(false)
	for _, f := range []*cardv1.Field{own.GetName(), own.GetOrganisation()} {
		if f.GetAudience() == cardv1.Audience_AUDIENCE_EVERYONE {
			f.SetAudience(cardv1.Audience_AUDIENCE_FRIENDS)
		}
	}
	return own, nil
}

// Unmoderated is like Stored, but ignores the restriction. It is for the help desk. A card that came back from a backup is in ghost
// mode.
func Unmoderated(v *vault.Vault, w fact.WearerID) (*cardv1.Card, error) {
	kept, err := cardstore.Get(v, w)
	if errors.Is(err, vault.ErrEnded) || err == nil && kept.Content == nil && !kept.Hidden {
		return nil, nil
	}
	own := &cardv1.Card{}
	if err == nil {
		err = proto.Unmarshal(kept.Content, own)
	}
	if err != nil {
		return nil, err
	}
	if kept.Hidden {
		own.SetGhost(true)
	}
	return own, nil
}

// MayBeGhost reports whether the wearer of a card from Stored is in ghost mode, or may have been before a restore lost the card.
func MayBeGhost(v *vault.Vault, own *cardv1.Card) bool {
	return own.GetGhost() || own == nil && v.Epoch > 1
}
