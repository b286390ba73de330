package desk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// maxRevokedCodes limits each list in a response.
const maxRevokedCodes = 500

// ListRevokedCodes implements DeskService.
func (h *Handler) ListRevokedCodes(ctx context.Context, req *gatewayv1.ListRevokedCodesRequest) (*gatewayv1.ListRevokedCodesResponse, error) {
	if err := h.Barrier.CatchUp(ctx); err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	denials, err := h.denialsOf(req)
	if err != nil {
		return nil, err
	}
	r := gatewayv1.ListRevokedCodesResponse_builder{Revoked: len(denials) > 0}
	var used, voided []codestore.Code
	desks, now, staff := map[string]bool{}, h.Now(), h.Auth.Staff()
	for _, m := range staff.All() {
		desks[m.GetName()] = true
	}
	for _, m := range staff.EnrolledBy(denials) {
		r.Enrolled = append(r.Enrolled, m.GetName())
	}
	denials = append(denials, staff.Inherited(denials)...)
	codestore.EachDeskCode(h.Vault, func(c codestore.DeskCode) {
		desks[c.Operator] = true
		denied, _ := denials.Check(c.IssuedBy())
		switch spent := c.Use != (codestore.Use{}); {
		case !denied, !spent && (c.Obsolete || c.Ends <= now):
		case spent && c.Imported:
			r.ImportsUsed++
		case spent:
			used = append(used, c.Code)
		case !c.Imported:
			voided = append(voided, c.Code)
		case codestore.Void(h.Vault, c.Code):
			r.ImportsVoided++
		default:
			r.ImportsKept++
		}
	})
	r.Desks, r.UsedTotal, r.VoidedTotal = slices.Sorted(maps.Keys(desks)), uint32(len(used)), uint32(len(voided))
	if r.Used, err = h.describeAll(ctx, used); err != nil {
		return nil, err
	}
	if r.Voided, err = h.describeAll(ctx, voided); err != nil {
		return nil, err
	}
	return r.Build(), nil
}

// denialsOf returns the entries of the deny list that revoke the request's token or desk.
func (h *Handler) denialsOf(req *gatewayv1.ListRevokedCodesRequest) (found access.Denials, err error) {
	var token access.TokenID
	switch {
	case (req.GetToken() == "") == (req.GetDesk() == ""):
		return nil, serve.Malformed("token", errors.New("want either a token id or a desk"))
	case req.GetDesk() == "":
		if token, err = access.ParseTokenID(req.GetToken()); err != nil {
			return nil, serve.Malformed("token", err)
		}
	}
	for _, d := range h.Auth.ReloadDenials() {
		if d.Token == token && (req.GetDesk() == "" || d.Name == req.GetDesk()) {
			found = append(found, d)
		}
	}
	return found, nil
}

func kindOf(c codestore.Code) gatewayv1.IssuedKind {
	switch {
	case c.Kind == codestore.CodePair:
		return gatewayv1.IssuedKind_ISSUED_KIND_RECOVERY
	case c.Invited:
		return gatewayv1.IssuedKind_ISSUED_KIND_INVITATION
	}
	return gatewayv1.IssuedKind_ISSUED_KIND_JOIN
}

// describeAll sorts by kind first, so that a flood of join codes cannot push a recovery off the list.
func (h *Handler) describeAll(ctx context.Context, codes []codestore.Code) (list []*gatewayv1.IssuedCode, err error) {
	slices.SortFunc(codes, func(a, b codestore.Code) int {
		return cmp.Or(cmp.Compare(kindOf(a), kindOf(b)), cmp.Compare(b.Made, a.Made))
	})
	for _, c := range codes[:min(len(codes), maxRevokedCodes)] {
		one, err := h.describe(ctx, c)
		if err != nil {
			return nil, err
		}
		list = append(list, one)
	}
	return list, nil
}

func (h *Handler) describe(ctx context.Context, c codestore.Code) (*gatewayv1.IssuedCode, error) {
	b := gatewayv1.IssuedCode_builder{Kind: kindOf(c), Desk: c.Operator, IssuedMs: int64(c.Made)}
	pin := gateway.FoundPin{ID: c.Spender}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { pin.Pin, _ = roster.PinByID(r, pin.ID); return nil }); err != nil {
		return nil, err
	}
	wearer := cmp.Or(c.Wearer, pin.Wearer)
	if c.Spender != (fact.PinID{}) {
		b.Pin = c.Spender.String()
	}
	if pin.Paired != 0 && pin.Wearer == wearer {
		origin, err := h.Origins.Find(ctx, pin)
		if err != nil {
			return nil, err
		}
		b.UsedMs, b.PinActive = int64(origin.PairedAt), pin.Retired == 0
	}
	invited, err := invitationstore.Get(h.Vault, c.Invitation)
	if wearer != (fact.WearerID{}) {
		b.Wearer = wearer.String()
		invited, err = invitationstore.Of(h.Vault, wearer)
	}
	switch {
	case errors.Is(err, vault.ErrRetry):
		return nil, rpcerr.FromVault(err)
	case err == nil:
		b.Invitation, b.Name = invited.ID.String(), invitation.AttendeeOf(invited).GetName()
	}
	return b.Build(), nil
}
