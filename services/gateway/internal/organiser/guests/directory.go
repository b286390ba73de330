package guests

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/invitation"
)

func isOrganiser(ctx context.Context) bool { return gate.CallerOf(ctx).Operator.Organiser }

// FindList implements DirectoryService.
func (h *Handler) FindList(ctx context.Context, req *gatewayv1.FindListRequest) (*gatewayv1.FindListResponse, error) {
	name, err := h.ParseListName("name", req.GetName())
	if err != nil {
		return nil, err
	}
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	list, err := gueststore.List(h.Vault, name)
	return gatewayv1.FindListResponse_builder{List: list, Organiser: isOrganiser(ctx)}.Build(), guestlist.Error(err)
}

// SaveList implements DirectoryService.
func (h *Handler) SaveList(ctx context.Context, req *gatewayv1.SaveListRequest) (*gatewayv1.SaveListResponse, error) {
	return h.saveList(ctx, req, true)
}

func (h *Handler) saveList(ctx context.Context, req *gatewayv1.SaveListRequest, byCommand bool) (*gatewayv1.SaveListResponse, error) {
	const maxCreator, maxChoices = 32, 16 << 10
	name, err := h.ParseListName("list.name", req.GetList().GetName())
	if err != nil {
		return nil, err
	}
	choices := attendees.ChoicesOf(req.GetList().GetChoices()).Proto()
	if len(req.GetCreator()) > maxCreator || proto.Size(choices) > maxChoices {
		return nil, serve.Malformed("list", fmt.Errorf("want a creator of at most %d bytes, and choices of at most %d", maxCreator, maxChoices))
	}
	if err := h.CheckOpen(ctx); err != nil {
		return nil, err
	}
	if byCommand {
		if err := h.supersedeImport(ctx); err != nil {
			return nil, err
		}
	}
	if err := jobstore.Import.Outdate(ctx, h.Vault); err != nil {
		return nil, guestlist.Error(err)
	}
	list := gatewayv1.GuestList_builder{Name: name, Guests: req.GetList().GetGuests(), Choices: choices}.Build()
	taken, err := gueststore.SaveList(ctx, h.Vault, list, req.GetCreator())
	return gatewayv1.SaveListResponse_builder{Taken: taken}.Build(), guestlist.Error(err)
}

// parseLinks returns the links' ids, and normalises their codes.
func parseLinks(links []*gatewayv1.DirectoryLink) ([]vault.InvitationID, error) {
	ids := make([]vault.InvitationID, len(links))
	for n, link := range links {
		err := ids[n].UnmarshalText([]byte(link.GetId()))
		if code := link.GetCode(); err == nil && code != "" {
			code, err = access.ParseCode(code)
			link.SetCode(code)
		}
		if err != nil {
			return nil, serve.Malformed(fmt.Sprintf("links[%d]", n), err)
		}
	}
	return ids, nil
}

// describeAll calls describe for each guest who exists. The others get a result with only their id, and whether they were deleted.
func (h *Handler) describeAll(ids []vault.InvitationID, describe func(n int, g gueststore.Guest) *gatewayv1.DirectoryLink) ([]*gatewayv1.DirectoryLink, error) {
	results := make([]*gatewayv1.DirectoryLink, len(ids))
	for n, id := range ids {
		switch g, err := gueststore.Get(h.Vault, id); {
		case errors.Is(err, vault.ErrRetry):
			return nil, guestlist.Error(err)
		case err != nil:
			results[n] = gatewayv1.DirectoryLink_builder{Id: id.String(), Deleted: invitationstore.IsDeleted(h.Vault, id)}.Build()
		default:
			results[n] = describe(n, g)
		}
	}
	return results, nil
}

// flagsOf returns a guest's lists and flags, and the link's flags if the code is the stored one. It reveals no code or details.
func flagsOf(g gueststore.Guest, code string) *gatewayv1.DirectoryLink {
	b := gatewayv1.DirectoryLink_builder{
		Id: g.ID.String(), Lists: g.Record.GetLists(), Withheld: g.IsWithheld(), CancelledByHand: g.Record.GetCancelledByHand() && g.Cancelled,
	}
	if link := g.Link(); g.Code() != "" && g.IsCurrent(code) {
		b.Stored, b.Doubtful, b.NewAddress = true, link.GetDoubtful(), link.GetNewAddress()
		b.Unconfirmed, b.Movable = !g.IsConfirmed(guestlist.DetailsOf(g).Email), g.Movable
	}
	return b.Build()
}

// CheckLinks implements DirectoryService.
func (h *Handler) CheckLinks(ctx context.Context, req *gatewayv1.CheckLinksRequest) (*gatewayv1.CheckLinksResponse, error) {
	ids, err := parseLinks(req.GetLinks())
	if err == nil {
		err = h.CatchUp(ctx)
	}
	if err != nil {
		return nil, err
	}
	links, err := h.describeAll(ids, func(n int, g gueststore.Guest) *gatewayv1.DirectoryLink {
		return flagsOf(g, req.GetLinks()[n].GetCode())
	})
	return gatewayv1.CheckLinksResponse_builder{Links: links}.Build(), err
}

// ExportLinks implements DirectoryService.
func (h *Handler) ExportLinks(ctx context.Context, req *gatewayv1.ExportLinksRequest) (*gatewayv1.ExportLinksResponse, error) {
	const pageSize = 400
	ids, err := guestlist.ParseIDs("ids", req.GetIds())
	if err != nil {
		return nil, err
	}
	var after vault.InvitationID
	if token := req.GetPageToken(); token != "" && after.UnmarshalText([]byte(token)) != nil {
		return nil, serve.Malformed("page_token", errors.New("want the next_page_token of an earlier page"))
	}
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	var b gatewayv1.ExportLinksResponse_builder
	if req.GetList() != "" {
		if ids = gueststore.IDs(h.Vault, after, pageSize); len(ids) == pageSize {
			b.NextPageToken = ids[pageSize-1].String()
		}
	}
	links, err := h.describeAll(ids, func(_ int, g gueststore.Guest) *gatewayv1.DirectoryLink {
		if req.GetList() != "" && g.Membership(req.GetList()) == nil {
			return nil
		}
		return export(g)
	})
	for _, link := range links {
		if req.GetList() == "" || len(link.GetLists()) > 0 {
			b.Links = append(b.Links, link)
		}
	}
	return b.Build(), err
}

func export(g gueststore.Guest) *gatewayv1.DirectoryLink {
	link := flagsOf(g, g.Code())
	link.SetCode(g.Code())
	link.SetAttendee(invitation.AttendeeOf(g.Invitation))
	link.SetIdentities(g.Record.GetIdentities())
	link.SetAnonymous(g.Record.GetAnonymous())
	if g.Record.HasEdited() {
		link.SetListed(guestlist.ListedDetails(g).Proto())
	}
	switch {
	case g.Joined:
		link.SetState(gatewayv1.InvitationState_INVITATION_STATE_JOINED)
	case g.Cancelled:
		link.SetState(gatewayv1.InvitationState_INVITATION_STATE_CANCELLED)
	default:
		link.SetState(gatewayv1.InvitationState_INVITATION_STATE_UNUSED)
	}
	return link
}
