package desk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxQuery = 1024 // bytes

type match struct {
	wearer fact.WearerID
	rank   invitation.Rank
	name   string
}

// FindAccounts implements ModerationService. It decrypts every card, because an index would hold names in plain text after an erasure.
func (h *Handler) FindAccounts(ctx context.Context, req *gatewayv1.FindAccountsRequest) (*gatewayv1.FindAccountsResponse, error) {
	query := strings.TrimSpace(req.GetQuery())
	switch {
	case query == "" && !req.GetRestricted():
		return nil, serve.Malformed("query", errors.New("empty: want part of a name or organisation, or set restricted"))
	case len(query) > maxQuery:
		return nil, serve.Malformed("query", fmt.Errorf("%d bytes: want at most %d", len(query), maxQuery))
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	candidates := restrictionstore.Restricted(h.Vault)
	if !req.GetRestricted() {
		cards, _ := cardstore.Revisions(h.Vault, 0)
		candidates = slices.Collect(maps.Keys(cards))
	}
	found, err := h.search(candidates, query)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	matches, near := invitation.SplitNear(found, func(m match) invitation.Rank { return m.rank })
	b := gatewayv1.FindAccountsResponse_builder{Total: uint32(len(matches))}
	if b.Accounts, err = h.accounts(matches[:min(len(matches), maxListed)]); err != nil {
		return nil, err
	}
	b.Near, err = h.accounts(near)
	return b.Build(), err
}

func (h *Handler) accounts(matches []match) (list []*gatewayv1.Moderation, err error) {
	for _, m := range matches {
		account, err := h.account(m.wearer)
		if err != nil {
			return nil, err
		}
		list = append(list, account)
	}
	return list, nil
}

// search returns the candidates whose public fields match or nearly match, best first. An empty query matches all of them.
func (h *Handler) search(candidates []fact.WearerID, query string) (matches []match, err error) {
	compare := invitation.NameMatcher(query)
	for _, w := range candidates {
		own, err := profile.Unmoderated(h.Vault, w)
		if errors.Is(err, vault.ErrRetry) {
			return nil, err
		}
		public := card.InPublic(own)
		if rank := compare(public.GetName(), public.GetOrganisation()); rank != invitation.NoMatch {
			matches = append(matches, match{wearer: w, rank: rank, name: invitation.SortName(public.GetName())})
		}
	}
	slices.SortFunc(matches, func(a, b match) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), strings.Compare(a.name, b.name), slices.Compare(a.wearer[:], b.wearer[:]))
	})
	return matches, nil
}
