package moderationapi

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/social/card"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// maxHandles is the limit in card.proto.
const maxHandles = 10

// copyOfCard returns the card of a complaint as it is stored, or nil if it is empty. It drops links, which the reporter could point
// anywhere. It accepts text that SetCard would refuse, because the reported person may have written it into a QR link.
func copyOfCard(seen *cardv1.Shown) (*cardv1.Shown, error) {
	if n := len(seen.GetHandles()); n > maxHandles {
		return nil, fmt.Errorf("%d handles: want at most %d", n, maxHandles)
	}
	b := cardv1.Shown_builder{Name: seen.GetName(), Organisation: seen.GetOrganisation(), Note: seen.GetNote()}
	for _, h := range seen.GetHandles() {
		b.Handles = append(b.Handles, cardv1.ShownHandle_builder{Label: h.GetLabel(), Text: h.GetText(), Kind: h.GetKind()}.Build())
	}
	kept := b.Build()
	switch size := proto.Size(kept); {
	case size > card.MaxSize:
		return nil, fmt.Errorf("%d bytes: want at most %d", size, card.MaxSize)
	case size == 0:
		return nil, nil
	}
	return kept, nil
}

// isPartOf reports whether seen has text, and the stored card offers all of it to friends. A stranger sees only some fields. It
// turns off the stored card's ghost mode, which the reported person may have just turned on.
func isPartOf(seen *cardv1.Shown, stored *cardv1.Card) bool {
	if seen == nil || stored == nil {
		return false
	}
	stored.SetGhost(false)
	whole := card.ForFriends(stored)
	for _, h := range seen.GetHandles() {
		same := func(other *cardv1.ShownHandle) bool {
			return h.GetLabel() == other.GetLabel() && h.GetText() == other.GetText()
		}
		if !slices.ContainsFunc(whole.GetHandles(), same) {
			return false
		}
	}
	matches := func(part, of string) bool { return part == "" || part == of }
	return matches(seen.GetName(), whole.GetName()) && matches(seen.GetOrganisation(), whole.GetOrganisation()) && matches(seen.GetNote(), whole.GetNote())
}
