package guests

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"google.golang.org/grpc"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/organiser/surname"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault/badgestore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/profile"
)

// document is a file to send.
type document struct {
	name  string
	write func(io.Writer) error
}

var sheetKinds = map[gatewayv1.PrintKind]sheets.Kind{
	gatewayv1.PrintKind_PRINT_KIND_BADGES:  sheets.NameBadges,
	gatewayv1.PrintKind_PRINT_KIND_BUTTONS: sheets.Buttons,
}

// PrintGuests implements GuestService.
func (h *Handler) PrintGuests(req *gatewayv1.PrintGuestsRequest, stream grpc.ServerStreamingServer[gatewayv1.PrintGuestsResponse]) error {
	ctx, event := stream.Context(), h.Brand.Event()
	o := sheets.Options{
		Look: event.Look, Artwork: sheets.ArtworkOf(event),
		Paper: slips.Paper(cmp.Or(req.GetPaper(), string(slips.A4))), Language: cmp.Or(req.GetLanguage(), "en"),
	}
	if err := slips.Write(io.Discard, o.Look, o.Paper, o.Language, nil); err != nil {
		return serve.Malformed("paper or language", err)
	}
	kind := req.GetKind()
	if err := h.CheckURL(); err != nil && kind != gatewayv1.PrintKind_PRINT_KIND_LIST {
		return err
	}
	if err := h.CatchUp(ctx); err != nil {
		return err
	}
	rows, uninvited, err := h.rowsToPrint(ctx, req, o.Language)
	if err != nil {
		return err
	}
	var documents []document
	var printed int
	switch o.Kind = sheetKinds[kind]; {
	case kind < gatewayv1.PrintKind_PRINT_KIND_SLIPS || kind > gatewayv1.PrintKind_PRINT_KIND_LIST:
		err = serve.Malformed("kind", fmt.Errorf("%v: want a kind of file", kind))
	case req.GetSample():
		documents, printed = h.sample(rows, o, kind)
	case kind == gatewayv1.PrintKind_PRINT_KIND_LIST:
		documents, printed = []document{{"guests.csv", func(w io.Writer) error { return writeList(w, event, rows) }}}, len(rows)
	case o.Kind != "":
		documents, printed, err = h.badgeDocuments(ctx, event, rows, o)
	default:
		documents, printed, err = h.linkDocuments(rows, o, kind == gatewayv1.PrintKind_PRINT_KIND_TABLE)
	}
	if err != nil {
		return err
	}
	if !req.GetSample() {
		h.Logger.Info("an organiser printed guests", "operator", operatorOf(ctx), "kind", kind.String(), "guests", printed)
	}
	summary := gatewayv1.PrintGuestsResponse_builder{
		Printed: uint32(printed), LeftOut: uint32(len(rows) - printed + uninvited), Uninvited: uint32(uninvited),
		Notices: notice.Protos(mailing.LocalLinks(h.URL)),
	}
	if err := stream.Send(summary.Build()); err != nil {
		return err
	}
	for _, d := range documents {
		w := bufio.NewWriterSize(fileSender{stream, d.name}, maxPart)
		if err := d.write(w); err != nil {
			return err
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
	return nil
}

// rowsToPrint returns the selected guests in the requested order, and how many selected wearers it left out because they have no
// invitation. Those have no link, and have not agreed to a badge with their public name.
func (h *Handler) rowsToPrint(ctx context.Context, req *gatewayv1.PrintGuestsRequest, language string) (rows []*guestlist.Row, uninvited int, err error) {
	if req.GetEveryone() {
		rows, err = h.SelectEveryone(ctx, req.GetSelection())
	} else {
		rows, err = h.Select(req.GetSelection())
	}
	selected := len(rows)
	if req.GetKind() != gatewayv1.PrintKind_PRINT_KIND_LIST {
		rows = slices.DeleteFunc(rows, func(r *guestlist.Row) bool { return !r.IsInvited() })
	}
	if req.GetBySurname() && !req.GetSample() {
		surname.Sort(rows, language, func(r *guestlist.Row) string { return cmp.Or(r.Name, r.PublicName) })
	}
	return rows, selected - len(rows), err
}

// sample returns the image of a fictitious guest, and the number of rows that the real files would have.
func (h *Handler) sample(rows []*guestlist.Row, o sheets.Options, kind gatewayv1.PrintKind) (documents []document, printed int) {
	const file, name, organisation, code = "sample.svg", "Ana Silva", "Example Ltd", "aaaabbbbccccdddd"
	included := func(r *guestlist.Row) bool {
		return r.State == guestlist.Ready || kind == gatewayv1.PrintKind_PRINT_KIND_LIST
	}
	switch {
	case o.Kind != "":
		included = h.getsBadge
		one := sheets.Badge{Name: name, Organisation: organisation, Link: badge.ID{}.Link(h.URL)}
		one.Design = cardv1.Design_builder{Shape: "shield", Metal: "gold", Motif: "fox"}.Build()
		if len(o.Teams) > 0 {
			one.Team, one.Organisation = o.Teams[0].ID, o.Teams[0].Name
		}
		documents = []document{{file, func(w io.Writer) error { return sheets.WriteSVG(w, o, one) }}}
	case kind == gatewayv1.PrintKind_PRINT_KIND_SLIPS:
		one := slips.Slip{Name: name, Organisation: organisation, Code: code, Link: mailing.Link(h.URL, code), Movable: true}
		documents = []document{{file, func(w io.Writer) error { return slips.WriteSVG(w, o.Look, o.Paper, o.Language, one) }}}
	}
	for _, r := range rows {
		if included(r) {
			printed++
		}
	}
	return documents, printed
}

// getsBadge reports whether a guest has a badge to print, or may get their first.
func (h *Handler) getsBadge(r *guestlist.Row) bool {
	enabled, disabled := badgestore.OfInvitation(h.Vault, r.ID)
	return r.Name != "" && r.State != guestlist.Cancelled && r.State != guestlist.Withheld && (len(enabled) > 0 || !disabled)
}

func (h *Handler) linkDocuments(rows []*guestlist.Row, o sheets.Options, table bool) (documents []document, printed int, err error) {
	var all []attendees.Invitation
	for _, r := range rows {
		_, invitation, err := h.Get(r.ID)
		if err != nil {
			return nil, 0, guestlist.Error(err)
		}
		if invitation.Link != "" {
			all = append(all, invitation)
		}
	}
	if table {
		return []document{{attendees.FileName, func(w io.Writer) error { return attendees.WriteCSV(w, all) }}}, len(all), nil
	}
	for some := range slices.Chunk(all, slips.PerFile) {
		documents = append(documents, document{slips.FileName(o.Paper, len(documents), len(all)), func(w io.Writer) error {
			return slips.Write(w, o.Look, o.Paper, o.Language, slips.Of(some))
		}})
	}
	return documents, len(all), nil
}

func (h *Handler) badgeDocuments(ctx context.Context, event *brand.Event, rows []*guestlist.Row, o sheets.Options) (documents []document, printed int, err error) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *guestlist.Row) bool { return !h.getsBadge(r) })
	var missing []*gatewayv1.NewBadge
	for _, r := range rows {
		if enabled, _ := badgestore.OfInvitation(h.Vault, r.ID); len(enabled) == 0 {
			missing = append(missing, gatewayv1.NewBadge_builder{Id: badge.NewID().String(), Invitation: r.ID.String()}.Build())
		}
	}
	for batch := range slices.Chunk(missing, badgestore.MaxNewBadges) {
		if _, err := h.CreateBadges(ctx, gatewayv1.CreateBadgesRequest_builder{Badges: batch}.Build()); err != nil {
			return nil, 0, err
		}
	}
	var all []sheets.Badge
	for _, r := range rows {
		if enabled, _ := badgestore.OfInvitation(h.Vault, r.ID); len(enabled) > 0 {
			one := sheets.Badge{Name: r.Name, Organisation: r.Organisation, Link: enabled[0].ID.Link(h.URL), Team: event.TeamOf(r.Organisation)}
			if one.Design, err = profile.PrintedDesign(h.Vault, enabled[0].Wearer); err != nil {
				return nil, 0, err
			}
			all = append(all, one)
		}
	}
	for some := range slices.Chunk(all, sheets.PerFile) {
		documents = append(documents, document{o.FileName(len(documents), len(all)), func(w io.Writer) error { return sheets.Write(w, o, some) }})
	}
	return documents, len(all), nil
}

// maxPart is the most bytes of a file in one message.
const maxPart = 64 << 10

// fileSender writes a file to the stream.
type fileSender struct {
	stream grpc.ServerStreamingServer[gatewayv1.PrintGuestsResponse]
	name   string
}

func (s fileSender) Write(data []byte) (int, error) {
	for part := range slices.Chunk(data, maxPart) {
		if err := s.stream.Send(gatewayv1.PrintGuestsResponse_builder{File: s.name, Data: slices.Clone(part)}.Build()); err != nil {
			return 0, err
		}
	}
	return len(data), nil
}
