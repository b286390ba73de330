package guests

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/importer"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// change is what happens to one guest.
type change struct {
	invitationstore.InvitationUpdate
	was []byte // the encoded details on which the change is based
	// adjust, if not nil, changes the guest's record after the update. If a crash prevents that, a changed address stays unconfirmed.
	adjust func(gueststore.Guest)
}

func changeOf(g gueststore.Guest) change {
	return change{InvitationUpdate: invitationstore.InvitationUpdate{ID: g.ID, CodeKey: g.CodeKey}, was: g.Details}
}

func (c *change) replaceLink() { c.NewCode, c.Movable = importer.NewCode(), true }

// applyChanges applies a batch of changes, and returns their outcomes.
func (h *Handler) applyChanges(ctx context.Context, changes []change) ([]invitationstore.UpdateOutcome, error) {
	ids, updates := make([]vault.InvitationID, len(changes)), make([]invitationstore.InvitationUpdate, len(changes))
	for n, c := range changes {
		ids[n], updates[n] = c.ID, c.InvitationUpdate
	}
	if err := gueststore.Update(ctx, h.Vault, ids, func(n int, g gueststore.Guest) {
		if c := changes[n]; c.NewCode != "" {
			address, doubtful := guestlist.DetailsOf(g).Email, g.Link().GetDoubtful()
			link, _ := g.AddLink(c.NewCode, fact.UnixMilli(time.Now().UnixMilli()), h.Vault.Epoch)
			if link.SetDoubtful(doubtful); g.IsConfirmed(address) {
				gueststore.Release(link, address)
			}
		}
	}); err != nil {
		return nil, guestlist.Error(err)
	}
	operator := gate.CallerOf(ctx).Operator
	options := invitationstore.InviteOptions{Operator: operator.Name, Token: codestore.TokenOf(operator), At: h.Now()}
	outcomes, err := invitationstore.Update(ctx, h.Vault, updates, options)
	if err != nil {
		return nil, guestlist.Error(err)
	}
	return outcomes, guestlist.Error(gueststore.Update(ctx, h.Vault, ids, func(n int, g gueststore.Guest) {
		if c := changes[n]; c.adjust != nil && outcomes[n] == invitationstore.UpdateApplied && (g.CodeKey == c.CodeKey || g.IsCurrent(c.NewCode)) {
			c.adjust(g)
		}
	}))
}

// actionStates has the states to which each action applies.
var actionStates = map[gatewayv1.GuestAction][]gatewayv1.GuestState{
	gatewayv1.GuestAction_GUEST_ACTION_CANCEL:    {guestlist.Ready, guestlist.Withheld, guestlist.Doubtful, guestlist.Unconfirmed, guestlist.NoLink},
	gatewayv1.GuestAction_GUEST_ACTION_REINSTATE: {guestlist.Cancelled},
	gatewayv1.GuestAction_GUEST_ACTION_CONFIRM:   {guestlist.Withheld, guestlist.Doubtful, guestlist.Unconfirmed},
	gatewayv1.GuestAction_GUEST_ACTION_NEW_LINK:  {guestlist.Ready, guestlist.Withheld, guestlist.Doubtful, guestlist.Unconfirmed, guestlist.NoLink},
}

func changeFor(action gatewayv1.GuestAction, g gueststore.Guest) change {
	c := changeOf(g)
	switch action {
	case gatewayv1.GuestAction_GUEST_ACTION_CANCEL:
		c.Cancel, c.adjust = true, func(g gueststore.Guest) { g.Record.SetCancelledByHand(true) }
	case gatewayv1.GuestAction_GUEST_ACTION_REINSTATE:
		c.Reinstate, c.adjust = true, func(g gueststore.Guest) { g.Record.SetWithheld(false) }
	case gatewayv1.GuestAction_GUEST_ACTION_CONFIRM:
		address := guestlist.DetailsOf(g).Email
		c.adjust = func(g gueststore.Guest) {
			g.Record.SetWithheld(false)
			confirm(g, address)
		}
	default:
		c.replaceLink()
	}
	return c
}

func confirm(g gueststore.Guest, address string) {
	link := g.Link()
	if g.Confirm(link, address); link != nil {
		link.SetDoubtful(false)
	}
}

// ChangeGuests implements GuestService.
func (h *Handler) ChangeGuests(ctx context.Context, req *gatewayv1.ChangeGuestsRequest) (*gatewayv1.ChangeGuestsResponse, error) {
	states, known := actionStates[req.GetAction()]
	switch {
	case !known:
		return nil, serve.Malformed("action", fmt.Errorf("%v: want an action", req.GetAction()))
	case !req.HasSelection():
		return nil, serve.Malformed("selection", errors.New("missing: want a selection, which is empty for everyone"))
	}
	if err := h.beginChange(ctx); err != nil {
		return nil, err
	}
	rows, err := h.Select(req.GetSelection())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), importTime)
	defer cancel()
	changed := 0
	rows = slices.DeleteFunc(rows, func(r *guestlist.Row) bool { return !slices.Contains(states, r.State) })
	for batch := range slices.Chunk(rows, invitationstore.MaxInvitations) {
		var changes []change
		for _, r := range batch {
			if g, err := gueststore.Get(h.Vault, r.ID); err == nil {
				changes = append(changes, changeFor(req.GetAction(), g))
			} else if errors.Is(err, vault.ErrRetry) {
				return nil, guestlist.Error(err)
			}
		}
		outcomes, err := h.applyChanges(ctx, changes)
		if err != nil {
			return nil, err
		}
		for _, outcome := range outcomes {
			if outcome == invitationstore.UpdateApplied {
				changed++
			}
		}
	}
	h.Logger.Info("an organiser changed guests", "operator", operatorOf(ctx), "action", req.GetAction().String(), "changed", changed)
	return gatewayv1.ChangeGuestsResponse_builder{Changed: uint32(changed)}.Build(), nil
}
