package guests

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// artworkPageBytes ends a page of artwork. With one more picture, the page is still far below gRPC's message limit of 4 MiB.
const artworkPageBytes = 1 << 20

// PrintedDesign returns the design to print on a badge, or nil. An unknown or disabled badge has none.
func (h *Handler) PrintedDesign(ctx context.Context, id badge.ID) (*cardv1.Design, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	b, err := badgestore.Find(ctx, h.Vault, id)
	if errors.Is(err, vault.ErrNone) || errors.Is(err, vault.ErrEnded) {
		return nil, nil
	} else if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return profile.PrintedDesign(h.Vault, b.Wearer)
}

// artworkPage lists the event's teams and then its pictures of backgrounds. A page token is a position in that list.
func artworkPage(event *brand.Event, token string) (*gatewayv1.ListBadgeHoldersResponse, error) {
	first, err := strconv.ParseUint(token, 10, 16)
	if err != nil && token != "" {
		return nil, serve.Malformed("page_token", fmt.Errorf("%.40q: want the next_page_token of a page of artwork", token))
	}
	var all []*gatewayv1.PinArtwork
	for _, team := range event.Teams {
		all = append(all, gatewayv1.PinArtwork_builder{Team: team.ID, Name: team.Name, Picture: team.Picture}.Build())
	}
	for _, id := range slices.Sorted(maps.Keys(event.Pictures)) {
		all = append(all, gatewayv1.PinArtwork_builder{Background: id, Picture: event.Pictures[id]}.Build())
	}
	var page gatewayv1.ListBadgeHoldersResponse_builder
	for i, size := int(first), 0; i < len(all); i++ {
		if size >= artworkPageBytes {
			page.NextPageToken = strconv.Itoa(i)
			break
		}
		page.Artwork, size = append(page.Artwork, all[i]), size+len(all[i].GetPicture())
	}
	return page.Build(), nil
}
