package organiser_test

import (
	"fmt"
	"strings"

	"pinfold/client"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	guestHeader = "Order #,Attendee #,Name,Email,Attendee Status\n"
	anaRow      = "100,1,Ana Díaz,ana@example.org,Attending\n"
	benRow      = "101,2,Ben Okri,ben@example.org,Attending\n"
	cleoRow     = "102,3,Cleo Park,cleo@example.org,Attending\n"
)

const (
	cancelGuest    = gatewayv1.GuestAction_GUEST_ACTION_CANCEL
	reinstateGuest = gatewayv1.GuestAction_GUEST_ACTION_REINSTATE
	newGuestLink   = gatewayv1.GuestAction_GUEST_ACTION_NEW_LINK
)

func refunded(row string) string { return strings.Replace(row, "Attending", "Refunded", 1) }

func guestRows(n int) string {
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "%d,%d,Guest%03d Lee,guest%[3]d@host%[3]d.example.org,Attending\n", 1000+i, 1000+i, i)
	}
	return rows.String()
}

func into(list string, sync bool) *gatewayv1.ImportOptions {
	return gatewayv1.ImportOptions_builder{List: list, Sync: sync}.Build()
}

func (e *event) preview(file string, o *gatewayv1.ImportOptions) *gatewayv1.ImportGuestsResponse {
	e.T.Helper()
	r, err := e.organiser.PreviewImport(e.T.Context(), []byte(file), o)
	e.Must(err)
	return r
}

// importList previews and applies an import, and checks that both report these changes.
func (e *event) importList(want, file string, o *gatewayv1.ImportOptions) *gatewayv1.ImportGuestsResponse {
	e.T.Helper()
	preview := e.preview(file, o)
	r, err := e.organiser.ApplyImport(e.T.Context(), []byte(file), o, preview.GetToken())
	e.Must(err)
	if got := changesIn(r); got != changesIn(preview) || want != "*" && got != want {
		e.T.Fatalf("previewed %q and applied %q, want %q", changesIn(preview), got, want)
	}
	return r
}

func changesIn(r *gatewayv1.ImportGuestsResponse) string {
	var parts []string
	for _, g := range r.GetGroups() {
		for _, p := range g.GetPeople() {
			parts = append(parts, strings.TrimSpace(g.GetResult()+" "+firstName(p.GetAttendee().GetName())))
		}
	}
	return strings.Join(parts, ", ")
}

func firstName(name string) string { return strings.Split(name, " ")[0] }

func (e *event) guests(s gatewayv1.GuestSelection_builder) (all []*gatewayv1.Guest) {
	e.T.Helper()
	for g, err := range e.organiser.Guests(e.T.Context(), s.Build()) {
		e.Must(err)
		all = append(all, g)
	}
	return all
}

func (e *event) guest(query string) *gatewayv1.Guest {
	e.T.Helper()
	all := e.guests(gatewayv1.GuestSelection_builder{Query: query})
	if len(all) != 1 {
		e.T.Fatalf("%q matches %v", query, all)
	}
	return all[0]
}

// wantStates checks every guest's state, and that exactly those who are ready have a link, which works.
func (e *event) wantStates(want string) {
	e.T.Helper()
	var got []string
	for _, g := range e.guests(gatewayv1.GuestSelection_builder{}) {
		state := strings.ToLower(strings.TrimPrefix(g.GetState().String(), "GUEST_STATE_"))
		if got = append(got, firstName(g.GetAttendee().GetName())+" "+state); (state == "ready") != (g.GetLink() != "") || state == "ready" && !e.works(g.GetLink()) {
			e.T.Errorf("wrong link: %v", g)
		}
	}
	if strings.Join(got, ", ") != want {
		e.T.Fatalf("got %q, want %q", strings.Join(got, ", "), want)
	}
}

func (e *event) change(query string, action gatewayv1.GuestAction) int {
	e.T.Helper()
	n, err := e.organiser.ChangeGuests(e.T.Context(), gatewayv1.GuestSelection_builder{Query: query}.Build(), action)
	e.Must(err)
	return n
}

func (e *event) works(link string) bool {
	_, err := e.InspectCode(e.T.Context(), link)
	return err == nil
}

// settled waits until the mailing no longer runs.
func (e *event) settled() (m *gatewayv1.Mailing) {
	e.T.Helper()
	eventtest.Await(e.T, "the end of the mailing", func() bool {
		var err error
		m, err = e.organiser.Mailing(e.T.Context())
		e.Must(err)
		return m.GetState() != gatewayv1.MailingState_MAILING_STATE_RUNNING
	})
	return m
}

// mail has the server send a mailing, and returns the messages.
func (e *event) mail(o gatewayv1.MailingOptions_builder) []smtptest.Message {
	e.T.Helper()
	_, err := e.organiser.StartMailing(e.T.Context(), o.Build())
	e.Must(err)
	if m := e.settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_DONE {
		e.T.Fatalf("got %v", m)
	}
	return e.smtp.Take(e.T)
}

func (e *event) wantMailed(received []smtptest.Message, want string) {
	e.T.Helper()
	var got []string
	for _, m := range received {
		got = append(got, firstName(m.To.Name))
	}
	if strings.Join(got, " ") != want {
		e.T.Fatalf("mailed %q, want %q", got, want)
	}
}

func noticeCodes(notices []*gatewayv1.Notice) (codes []string) {
	for _, n := range notices {
		codes = append(codes, n.GetCode())
	}
	return codes
}

// importHashes creates invitations as an earlier release does. The server gets no links.
func (e *event) importHashes(file string) {
	e.T.Helper()
	var b gatewayv1.CreateInvitationsRequest_builder
	list, err := attendees.Parse([]byte(file), attendees.Options{})
	e.Must(err)
	for _, a := range list.Attendees {
		b.Invitations = append(b.Invitations, gatewayv1.NewInvitation_builder{Identity: a.Identity, Code: client.NewCode(), Attendee: a.Proto()}.Build())
	}
	_, err = gatewayv1.NewInvitationServiceClient(e.organiser).CreateInvitations(e.T.Context(), b.Build())
	e.Must(err)
}

// divert changes a guest's address with the register role alone.
func (e *event) divert(query string) {
	e.T.Helper()
	g := e.guest(query)
	g.GetAttendee().SetEmail("mallory@example.org")
	changes := []*gatewayv1.InvitationChange{gatewayv1.InvitationChange_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build()}
	_, err := gatewayv1.NewImportServiceClient(e.OperatorWith(e.T, "register")).UpdateInvitations(e.T.Context(), gatewayv1.UpdateInvitationsRequest_builder{Changes: changes}.Build())
	e.Must(err)
}
