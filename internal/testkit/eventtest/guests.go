package eventtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The header and three rows of a ticket export.
const (
	GuestHeader = "Order #,Attendee #,Name,Email,Attendee Status\n"
	AnaRow      = "100,1,Ana Díaz,ana@example.org,Attending\n"
	BenRow      = "101,2,Ben Okri,ben@example.org,Attending\n"
	CleoRow     = "102,3,Cleo Park,cleo@example.org,Attending\n"
)

// Actions for ChangeGuests.
const (
	CancelGuest    = gatewayv1.GuestAction_GUEST_ACTION_CANCEL
	ReinstateGuest = gatewayv1.GuestAction_GUEST_ACTION_REINSTATE
	NewGuestLink   = gatewayv1.GuestAction_GUEST_ACTION_NEW_LINK
)

// GuestList imports, changes and mails guests as an organiser. Every error fails the test.
type GuestList struct {
	Host *client.Operator // the organiser
	SMTP *smtptest.Server // nil unless the gateway sends mail

	t    *testing.T
	apps *Apps
}

// NewGuestList returns the guest list of a gateway that sends mail to this server, which may be nil.
func NewGuestList(t *testing.T, a *Apps, smtp *smtptest.Server) GuestList {
	t.Helper()
	return GuestList{Host: a.Organiser(t), SMTP: smtp, t: t, apps: a}
}

// Refunded returns a row with its ticket refunded.
func Refunded(row string) string { return strings.Replace(row, "Attending", "Refunded", 1) }

// GuestRows returns the rows of n numbered guests.
func GuestRows(n int) string {
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "%d,%d,Guest%03d Lee,guest%[3]d@host%[3]d.example.org,Attending\n", 1000+i, 1000+i, i)
	}
	return rows.String()
}

// Into returns the options for an import into a list.
func Into(list string, sync bool) *gatewayv1.ImportOptions {
	return gatewayv1.ImportOptions_builder{List: list, Sync: sync}.Build()
}

// ChangesIn lists the result and first name of everyone in an import.
func ChangesIn(r *gatewayv1.ImportGuestsResponse) string {
	var parts []string
	for _, g := range r.GetGroups() {
		for _, p := range g.GetPeople() {
			parts = append(parts, strings.TrimSpace(g.GetResult()+" "+FirstName(p.GetAttendee().GetName())))
		}
	}
	return strings.Join(parts, ", ")
}

// FirstName returns the first word of a name.
func FirstName(name string) string { return strings.Split(name, " ")[0] }

// NoticeCodes returns the code of each notice.
func NoticeCodes(notices []*gatewayv1.Notice) (codes []string) {
	for _, n := range notices {
		codes = append(codes, n.GetCode())
	}
	return codes
}

// Preview previews an import.
func (e GuestList) Preview(file string, o *gatewayv1.ImportOptions) *gatewayv1.ImportGuestsResponse {
	e.t.Helper()
	r, err := e.Host.PreviewImport(e.t.Context(), []byte(file), o)
	NoError(e.t, err)
	return r
}

// ImportList previews and applies an import, and checks that both report these changes. "*" accepts any changes.
func (e GuestList) ImportList(want, file string, o *gatewayv1.ImportOptions) *gatewayv1.ImportGuestsResponse {
	e.t.Helper()
	preview := e.Preview(file, o)
	r, err := e.Host.ApplyImport(e.t.Context(), []byte(file), o, preview.GetToken())
	NoError(e.t, err)
	if got := ChangesIn(r); got != ChangesIn(preview) || want != "*" && got != want {
		e.t.Fatalf("previewed %q and applied %q, want %q", ChangesIn(preview), got, want)
	}
	return r
}

// Guests returns the selected guests.
func (e GuestList) Guests(s gatewayv1.GuestSelection_builder) (all []*gatewayv1.Guest) {
	e.t.Helper()
	for g, err := range e.Host.Guests(e.t.Context(), s.Build()) {
		NoError(e.t, err)
		all = append(all, g)
	}
	return all
}

// Guest returns the only guest who matches a query.
func (e GuestList) Guest(query string) *gatewayv1.Guest {
	e.t.Helper()
	all := e.Guests(gatewayv1.GuestSelection_builder{Query: query})
	if len(all) != 1 {
		e.t.Fatalf("%q matches %v", query, all)
	}
	return all[0]
}

// WantStates checks every guest's state, and that exactly those who are ready have a link, which works.
func (e GuestList) WantStates(want string) {
	e.t.Helper()
	var got []string
	for _, g := range e.Guests(gatewayv1.GuestSelection_builder{}) {
		state := strings.ToLower(strings.TrimPrefix(g.GetState().String(), "GUEST_STATE_"))
		if got = append(got, FirstName(g.GetAttendee().GetName())+" "+state); (state == "ready") != (g.GetLink() != "") || state == "ready" && !e.Works(g.GetLink()) {
			e.t.Errorf("wrong link: %v", g)
		}
	}
	if strings.Join(got, ", ") != want {
		e.t.Fatalf("got %q, want %q", strings.Join(got, ", "), want)
	}
}

// ChangeGuests applies an action to the guests who match a query, and returns how many changed.
func (e GuestList) ChangeGuests(query string, action gatewayv1.GuestAction) int {
	e.t.Helper()
	n, err := e.Host.ChangeGuests(e.t.Context(), gatewayv1.GuestSelection_builder{Query: query}.Build(), action)
	NoError(e.t, err)
	return n
}

// Works reports whether a link can be opened.
func (e GuestList) Works(link string) bool {
	_, err := e.apps.InspectCode(e.t.Context(), link)
	return err == nil
}

// RowsOf reads an attendee list.
func (e GuestList) RowsOf(file string) []attendees.Attendee {
	e.t.Helper()
	list, err := attendees.Parse([]byte(file), attendees.Options{})
	NoError(e.t, err)
	return list.Attendees
}

// ImportHashes creates invitations as an earlier release does, and returns their codes. The server gets no links.
func (e GuestList) ImportHashes(file string) (codes []string) {
	e.t.Helper()
	var b gatewayv1.CreateInvitationsRequest_builder
	for i, a := range e.RowsOf(file) {
		codes = append(codes, client.NewCode())
		b.Invitations = append(b.Invitations, gatewayv1.NewInvitation_builder{Identity: a.Identity, Code: codes[i], Attendee: a.Proto()}.Build())
	}
	_, err := gatewayv1.NewInvitationServiceClient(e.Host).CreateInvitations(e.t.Context(), b.Build())
	NoError(e.t, err)
	return codes
}

// WantEditsKept edits guests, and checks that the edits survive later imports. The function must sync a file with the list "Attendees".
func (e GuestList) WantEditsKept(sync func(file string)) {
	t := e.t
	edit := func(query, name, email string) {
		g := e.Guest(query)
		g.GetAttendee().SetName(name)
		g.GetAttendee().SetEmail(email)
		_, err := e.Host.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build())
		NoError(e.t, err)
	}
	list := GuestHeader + AnaRow + BenRow + CleoRow
	sync(list)
	edit("ana", "Ana Díaz", "typo@example.org")
	edit("ana", "Ana Díaz", "right@example.org")
	edit("cleo", "Dora New", "dora@example.org")
	e.ChangeGuests("ben", CancelGuest)
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana Dora")
	if r := e.Preview(list, Into("Attendees", true)); ChangesIn(r) != "" || !slices.Equal(NoticeCodes(r.GetNotices()), []string{"edits_kept"}) {
		t.Errorf("got %v", r)
	}
	// The export may also catch up with an edit.
	for _, file := range []string{list, strings.Replace(list, "Cleo Park,cleo@", "Dora New,dora@", 1)} {
		sync(file)
		e.WantStates("Ana ready, Ben cancelled, Dora ready")
		e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "")
	}

	e.ChangeGuests("ben", ReinstateGuest)
	if ben := e.Guest("ben"); len(ben.GetLists()) != 1 {
		t.Errorf("got %v, want Ben on his list", ben)
	}
	sync(strings.Replace(list, "ana@", "newer@", 1))
	received := e.SendMailing(gatewayv1.MailingOptions_builder{})
	if e.WantMailed(received, "Ana Ben"); received[0].Recipient != "newer@example.org" {
		t.Errorf("the file's new address lost to the edit: mailed %s", received[0].Recipient)
	}
}
