package collectionapi

import (
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/restrictionstore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	"pinfold/services/gateway/internal/cardapi"
	"pinfold/services/gateway/internal/rpcerr"
)

// PrintedDesign returns the complete design to print on a wearer's badge. It returns nil if they have not chosen that, are restricted or may
// be in ghost mode, and for the zero id. The vault must be ready.
func PrintedDesign(v *vault.Vault, w fact.WearerID) (*cardv1.Design, error) {
	if !designstore.PrintOnBadge(v, w) || restrictionstore.Get(v, w) != vault.Unrestricted {
		return nil, nil
	}
	own, cardErr := cardapi.Stored(v, w)
	stored, designErr := storedDesign(v, w)
	switch err := errors.Join(cardErr, designErr); {
	case errors.Is(err, vault.ErrRetry):
		return nil, rpcerr.FromVault(err)
	case err == nil && !cardapi.MayBeGhost(v, own):
		return toProto(fromProto(stored).Complete(w.String())), nil
	}
	return nil, nil
}
