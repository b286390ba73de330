package guests

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/invitation"
)

var errStale = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "guest: changed by someone else: read the guest again")

// badDetail is like [guestlist.BadField]. Its metadata also names the problem, so that a form can word it in its own language.
func badDetail(field, problem, format string, args ...any) error {
	return serve.ErrorTelling(map[string]string{"field": field, "problem": problem}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
		"%s: %s", field, fmt.Sprintf(format, args...))
}

func checkLength(field, text string) error {
	if len(text) > attendees.MaxDetail {
		return badDetail(field, "too_long", "too long: shorten it from %d to %d bytes", len(text), attendees.MaxDetail)
	}
	return nil
}

// parseDetails tidies details as people type them.
func parseDetails(a *gatewayv1.Attendee) (d attendees.Details, encoded []byte, err error) {
	d = attendees.Details{
		Name: card.TidyName(a.GetName()), Organisation: card.TidyName(a.GetOrganisation()),
		Email: card.TidyName(a.GetEmail()), Ticket: card.TidyName(a.GetTicket()),
	}
	if d.Email = strings.TrimPrefix(d.Email, "mailto:"); d.Email != "" {
		address, err := mailer.ParseAddress(d.Email)
		if err != nil {
			return d, nil, badDetail("attendee.email", "not_an_address", "%.80q is not an email address: write it like ana@example.org", d.Email)
		}
		if strings.HasSuffix(d.Email, ">") {
			d.Email = address.Address
		}
	}
	for field, text := range map[string]string{"name": d.Name, "organisation": d.Organisation, "email": d.Email, "ticket": d.Ticket} {
		if err := checkLength("attendee."+field, text); err != nil {
			return d, nil, err
		}
	}
	if encoded, err = invitation.EncodeDetails(d.Proto()); err != nil {
		return d, nil, serve.Malformed("attendee", err)
	}
	return d, encoded, nil
}

// EditGuest implements GuestService.
func (h *Handler) EditGuest(ctx context.Context, req *gatewayv1.EditGuestRequest) (*gatewayv1.EditGuestResponse, error) {
	var id vault.InvitationID
	if err := id.UnmarshalText([]byte(req.GetId())); err != nil {
		return nil, serve.Malformed("id", err)
	}
	if !req.HasAttendee() {
		return nil, serve.Malformed("attendee", errors.New("missing: want all of the guest's details"))
	}
	want, encoded, err := parseDetails(req.GetAttendee())
	if err != nil {
		return nil, err
	}
	g, err := h.beginEdit(ctx, id)
	if err != nil {
		return nil, err
	}
	was := guestlist.DetailsOf(g)
	if req.HasWas() && attendees.DetailsOf(req.GetWas()) != was && want != was {
		return nil, errStale
	}
	c := editOf(g, was, want, req.GetKeepLink())
	c.SetDetails, c.Details, c.Traces = true, encoded, match.Traces(want)
	switch outcomes, err := h.applyChanges(ctx, []change{c}); {
	case err != nil:
		return nil, err
	case outcomes[0] == invitationstore.UpdateJoined:
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "guest: has joined, so only the name can change: call CorrectName")
	case outcomes[0] != invitationstore.UpdateApplied:
		return nil, errStale
	}
	h.Logger.Info("an organiser edited a guest", "operator", operatorOf(ctx), "new_link", c.NewCode != "")
	guest, err := h.guest(id)
	return gatewayv1.EditGuestResponse_builder{Guest: guest}.Build(), err
}

// beginEdit is beginChange for one guest, whom it returns.
func (h *Handler) beginEdit(ctx context.Context, id vault.InvitationID) (gueststore.Guest, error) {
	if err := h.beginChange(ctx); err != nil {
		return gueststore.Guest{}, err
	}
	g, err := gueststore.Get(h.Vault, id)
	if err != nil && !errors.Is(err, vault.ErrRetry) {
		return g, badDetail("id", "removed", "no such guest: list the guests again")
	}
	return g, guestlist.Error(err)
}

// editOf decides what happens to the link. It stays if the edit only undoes an unconfirmed change of the address.
func editOf(g gueststore.Guest, was, want attendees.Details, keepLink bool) change {
	c := changeOf(g)
	if want == was { // recording an edit would protect the guest from an undo
		return c
	}
	otherMailbox := match.NewAddress(was, want) && (g.Link() == nil || !gueststore.IsReleased(g.Link(), want.Email))
	if otherMailbox && !keepLink {
		c.replaceLink()
	} else {
		c.StopMoving = !match.SamePerson(was, want)
	}
	listed := guestlist.ListedDetails(g)
	c.adjust = func(g gueststore.Guest) {
		g.Record.SetListed(listed.Proto())
		g.Record.SetEdited(want.Proto())
		if !mailer.SameAddress(was.Email, want.Email) {
			confirm(g, want.Email)
		}
		if link := g.Link(); link != nil && otherMailbox && keepLink {
			link.SetNewAddress(true)
		}
	}
	return c
}
