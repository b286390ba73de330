// Package guests serves the guest list: importing, editing and printing it, and creating its invitations and badges. The board calls
// GuestService. The CLI's import directories use ImportService and DirectoryService.
package guests

import (
	"cmp"
	"context"
	"slices"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/guestlist"
)

// Handler implements GuestService, ImportService and DirectoryService, and the calls that create invitations and badges.
type Handler struct {
	gatewayv1.UnsafeGuestServiceServer
	gatewayv1.UnsafeImportServiceServer
	gatewayv1.UnsafeDirectoryServiceServer
	*core.App
	*guestlist.List
	traits traitIndex
	turn   chan struct{} // admits one import at a time, which bounds memory
}

// New returns a Handler.
func New(app *core.App) *Handler {
	return &Handler{App: app, List: app.Guests, turn: make(chan struct{}, 1)}
}

func operatorOf(ctx context.Context) string { return gate.CallerOf(ctx).Operator.Name }

// ListGuests implements GuestService.
func (h *Handler) ListGuests(ctx context.Context, req *gatewayv1.ListGuestsRequest) (*gatewayv1.ListGuestsResponse, error) {
	size, err := serve.PageSize(req.GetPageSize())
	if err == nil {
		err = h.CatchUp(ctx)
	}
	if err != nil {
		return nil, err
	}
	page, err := h.SelectPage(ctx, req, size)
	if err != nil {
		return nil, err
	}
	b := gatewayv1.ListGuestsResponse_builder{
		NextPageToken: page.Next, PreviousPageToken: page.Previous, Offset: uint32(page.Offset), Total: uint32(page.Total),
	}
	for s, n := range page.Counts {
		b.Counts = append(b.Counts, gatewayv1.GuestCount_builder{State: s.State, Mail: s.Mail, Problem: s.Problem, Guests: uint32(n)}.Build())
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(b.Counts, func(x, y *gatewayv1.GuestCount) int {
		return cmp.Or(cmp.Compare(x.GetState(), y.GetState()), cmp.Compare(x.GetMail(), y.GetMail()), rank[x.GetProblem()]-rank[y.GetProblem()])
	})
	for _, r := range page.Rows {
		if !r.IsInvited() {
			b.Guests = append(b.Guests, r.Proto(h.Vault))
			continue
		}
		g, err := h.guest(r.ID)
		if err != nil {
			return nil, err
		}
		if g != nil {
			g.SetPublicName(r.PublicName)
			b.Guests = append(b.Guests, g)
		}
	}
	return b.Build(), nil
}

// guest returns a guest with their link, or nil if they have just been removed.
func (h *Handler) guest(id vault.InvitationID) (*gatewayv1.Guest, error) {
	r, invitation, err := h.Get(id)
	if err != nil || r.State == gatewayv1.GuestState_GUEST_STATE_UNSPECIFIED {
		return nil, guestlist.Error(err)
	}
	g := r.Proto(h.Vault)
	g.SetLink(invitation.Link)
	g.SetTeam(teamName(h.Brand.Event(), r.Organisation))
	return g, nil
}

// teamName returns the name of the team that an organisation matches, or "".
func teamName(e *brand.Event, organisation string) string {
	id := e.TeamOf(organisation)
	if i := slices.IndexFunc(e.Teams, func(t brand.Team) bool { return t.ID == id }); i >= 0 {
		return e.Teams[i].Name
	}
	return ""
}

// ListGuestLists implements GuestService.
func (h *Handler) ListGuestLists(ctx context.Context, _ *gatewayv1.ListGuestListsRequest) (*gatewayv1.ListGuestListsResponse, error) {
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	importing, latest, err := h.importState()
	if err != nil {
		return nil, err
	}
	lists, err := gueststore.Lists(h.Vault)
	return gatewayv1.ListGuestListsResponse_builder{Lists: lists, Importing: importing, LatestImport: latest}.Build(), guestlist.Error(err)
}

// DeleteGuestList implements GuestService.
func (h *Handler) DeleteGuestList(ctx context.Context, req *gatewayv1.DeleteGuestListRequest) (*gatewayv1.DeleteGuestListResponse, error) {
	name, err := h.ParseListName("name", req.GetName())
	if err == nil {
		err = h.beginChange(ctx)
	}
	if err != nil {
		return nil, err
	}
	if err := gueststore.DeleteList(ctx, h.Vault, name); err != nil {
		return nil, guestlist.Error(err)
	}
	h.Logger.Info("an organiser deleted a list", "operator", operatorOf(ctx))
	return &gatewayv1.DeleteGuestListResponse{}, nil
}

// beginChange checks that the guest list may be changed, and outdates the previews of imports.
func (h *Handler) beginChange(ctx context.Context) error {
	if err := h.CheckOpen(ctx); err != nil {
		return err
	}
	return guestlist.Error(jobstore.Import.Outdate(ctx, h.Vault))
}
