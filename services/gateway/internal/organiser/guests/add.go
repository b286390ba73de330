package guests

import (
	"context"
	"crypto/rand"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/organiser/importer"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// AddGuest implements GuestService.
func (h *Handler) AddGuest(ctx context.Context, req *gatewayv1.AddGuestRequest) (*gatewayv1.AddGuestResponse, error) {
	d, _, err := parseDetails(req.GetAttendee())
	if err == nil && d.Name == "" && d.Email == "" {
		err = badDetail("attendee.name", "missing", "enter a name or an email address")
	}
	if err == nil {
		err = h.beginChange(ctx)
	}
	if err == nil {
		err = h.checkNew(d)
	}
	if err != nil {
		return nil, err
	}
	identity, code := "guest "+rand.Text(), importer.NewCode()
	link := gatewayv1.DirectoryLink_builder{Identities: []string{identity}, Code: code, Attendee: d.Proto()}.Build()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), importTime)
	defer cancel()
	if err := h.StorePending(ctx, "", []*gatewayv1.DirectoryLink{link}); err != nil {
		return nil, err
	}
	created, err := h.CreateInvitations(ctx, gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{
		gatewayv1.NewInvitation_builder{Identity: identity, Code: code, Attendee: d.Proto(), Movable: true}.Build(),
	}}.Build())
	if err != nil {
		return nil, err
	}
	ids, err := guestlist.ParseIDs("id", []string{created.GetResults()[0].GetId()})
	if err != nil {
		return nil, err
	}
	h.Logger.Info("an organiser added a guest", "operator", operatorOf(ctx))
	guest, err := h.guest(ids[0])
	return gatewayv1.AddGuestResponse_builder{Guest: guest}.Build(), err
}

// checkNew fails if the person is already a guest. Without an address, another organisation or ticket tells namesakes apart.
func (h *Handler) checkNew(d attendees.Details) error {
	rows, err := h.Select(nil)
	if err != nil {
		return err
	}
	name := attendees.Fold(d.Name)
	i := slices.IndexFunc(rows, func(r *guestlist.Row) bool {
		return attendees.Fold(r.Name) == name && match.SamePerson(r.Details, d) &&
			(d.Email != "" || r.Organisation == d.Organisation && r.Ticket == d.Ticket)
	})
	switch {
	case i < 0:
		return nil
	case rows[i].State == guestlist.Cancelled:
		return badDetail("attendee.name", "cancelled", "this person has a cancelled invitation: reinstate it instead")
	}
	return badDetail("attendee.name", "listed", "this person is already on the guest list")
}
