package guests

import (
	"bytes"
	"context"
	"errors"

	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/invitation"
)

// CorrectName implements OrganiserService.
func (h *Handler) CorrectName(ctx context.Context, req *gatewayv1.CorrectNameRequest) (*gatewayv1.CorrectNameResponse, error) {
	var id vault.InvitationID
	if err := id.UnmarshalText([]byte(req.GetId())); err != nil {
		return nil, serve.Malformed("id", err)
	}
	name := card.TidyName(req.GetName())
	if name == "" {
		return nil, badDetail("name", "missing", "enter the name to print")
	}
	if err := checkLength("name", name); err != nil {
		return nil, err
	}
	g, err := h.beginEdit(ctx, id)
	if err != nil {
		return nil, err
	}
	was := guestlist.DetailsOf(g)
	if was.Name != req.GetWas() && was.Name != name {
		return nil, errStale
	}
	want := was
	want.Name = name
	encoded, err := invitation.EncodeDetails(want.Proto())
	if err != nil {
		return nil, err
	}
	c := editOf(g, was, want, true)
	c.SetDetails, c.Details, c.Traces = true, encoded, match.Traces(want)
	switch outcomes, err := h.applyChanges(ctx, []change{c}); {
	case err != nil:
		return nil, err
	case outcomes[0] == invitationstore.UpdateJoined:
		if err := h.correctJoined(ctx, c); err != nil {
			return nil, err
		}
	case outcomes[0] != invitationstore.UpdateApplied:
		return nil, errStale
	}
	h.Logger.Info("an operator corrected a name", "operator", operatorOf(ctx))
	return &gatewayv1.CorrectNameResponse{}, nil
}

// correctJoined replaces the details of a guest who has joined, unless they have changed since they were read. It adjusts the record first,
// because after the details are replaced, a retry could no longer tell what the attendee list has.
func (h *Handler) correctJoined(ctx context.Context, c change) error {
	if c.adjust != nil {
		if err := gueststore.Update(ctx, h.Vault, []vault.InvitationID{c.ID}, func(_ int, g gueststore.Guest) { c.adjust(g) }); err != nil {
			return guestlist.Error(err)
		}
	}
	err := invitationstore.Correct(ctx, h.Vault, c.ID, c.Traces, func(stored []byte) ([]byte, error) {
		if !bytes.Equal(stored, c.was) && !bytes.Equal(stored, c.Details) {
			return nil, errStale
		}
		return c.Details, nil
	})
	if errors.Is(err, errStale) || errors.Is(err, vault.ErrEnded) {
		return errStale
	}
	return guestlist.Error(err)
}
