package desk

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// GetNames implements NameService. The role support gets what FindInvitations and GetModeration return, and the role audit gets what
// ListConsents returns. A corrupt record counts as empty.
func (h *Handler) GetNames(ctx context.Context, req *gatewayv1.GetNamesRequest) (*gatewayv1.GetNamesResponse, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	read := h.wallName
	if slices.Contains(gate.CallerOf(ctx).Operator.Roles, access.Support) {
		read = h.deskNames
	}
	var b gatewayv1.GetNamesResponse_builder
	for i, text := range req.GetWearers() {
		w, err := serve.Wearer(fmt.Sprintf("wearers[%d]", i), text)
		if err != nil {
			return nil, err
		}
		names := gatewayv1.WearerNames_builder{Wearer: w.String(), Erased: h.Vault.Roster.Erased(w)}
		if !names.Erased {
			if names.PublicName, names.InvitationName, err = read(w); errors.Is(err, vault.ErrRetry) {
				return nil, rpcerr.FromVault(err)
			}
		}
		b.Names = append(b.Names, names.Build())
	}
	return b.Build(), nil
}

func (h *Handler) wallName(w fact.WearerID) (public, invited string, err error) {
	shown, err := profile.OnWall(h.Vault, w)
	return shown.GetName(), "", err
}

func (h *Handler) deskNames(w fact.WearerID) (public, invited string, err error) {
	own, cardErr := profile.Unmoderated(h.Vault, w)
	i, invitationErr := invitationstore.Of(h.Vault, w)
	return card.InPublic(own).GetName(), invitation.AttendeeOf(i).GetName(), errors.Join(cardErr, invitationErr)
}
