package guests

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// deletion is the guests to delete.
type deletion struct {
	ids    []vault.InvitationID
	mailed []bool
}

func (d *deletion) add(g gueststore.Guest, epoch uint32) {
	d.ids, d.mailed = append(d.ids, g.ID), append(d.mailed, g.Link().GetMail().GetNextRound() > 0 || mayLackMailRecord(g, epoch))
}

// mayLackMailRecord reports whether a restore may have lost the record of a message with the guest's link.
func mayLackMailRecord(g gueststore.Guest, epoch uint32) bool {
	return max(g.Link().GetEpoch(), 1) < epoch // a restore also loses a link that was replaced after the backup
}

// deleteAll deletes the guests, and counts them. It skips those who have just joined.
func (h *Handler) deleteAll(ctx context.Context, d deletion, dryRun bool) (counts gatewayv1.DeleteGuestsResponse_builder, err error) {
	var done []bool
	if !dryRun && len(d.ids) > 0 {
		operator := gate.CallerOf(ctx).Operator
		options := invitationstore.InviteOptions{Operator: operator.Name, Token: codestore.TokenOf(operator), At: h.Now()}
		if done, err = invitationstore.Delete(ctx, h.Vault, d.ids, options); err != nil {
			return counts, guestlist.Error(err)
		}
	}
	for n, mailed := range d.mailed {
		if !dryRun && !done[n] {
			counts.Joined++
		} else if counts.Deleted++; mailed {
			counts.Mailed++
		}
	}
	return counts, nil
}

// DeleteGuests implements OrganiserService.
func (h *Handler) DeleteGuests(ctx context.Context, req *gatewayv1.DeleteGuestsRequest) (*gatewayv1.DeleteGuestsResponse, error) {
	if !req.HasSelection() {
		return nil, serve.Malformed("selection", errors.New("missing: want a selection, which is empty for everyone"))
	}
	begin := h.beginChange
	if req.GetDryRun() {
		begin = h.CheckOpen
	}
	if err := begin(ctx); err != nil {
		return nil, err
	}
	rows, err := h.Select(req.GetSelection())
	if err != nil {
		return nil, err
	}
	var d deletion
	var joined uint32
	for _, r := range rows {
		if r.State == guestlist.Joined {
			joined++
		} else if g, err := gueststore.Get(h.Vault, r.ID); err == nil {
			d.add(g, h.Vault.Epoch)
		} else if errors.Is(err, vault.ErrRetry) {
			return nil, guestlist.Error(err)
		}
	}
	if limit := int(req.GetAtMost()); limit > 0 && len(d.ids) > limit {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"at_most: the selection now has %d guests to delete, more than %d: check it again", len(d.ids), limit)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), importTime)
	defer cancel()
	counts, err := h.deleteAll(ctx, d, req.GetDryRun())
	if err != nil {
		return nil, err
	}
	if counts.Joined += joined; !req.GetDryRun() {
		h.Logger.Info("an organiser deleted guests", "operator", operatorOf(ctx), "deleted", counts.Deleted)
	}
	return counts.Build(), nil
}
