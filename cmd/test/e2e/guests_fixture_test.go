package e2e

import (
	"encoding/csv"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	guestURL    = "https://pins.example.org"
	guestHeader = "Order #,Attendee #,Name,Email,Attendee Status\n"
	anaRow      = "100,1,Ana Díaz,ana@example.org,Attending\n"
	benRow      = "101,2,Ben Okri,ben@example.org,Attending\n"
	cleoRow     = "102,3,Cleo Park,cleo@example.org,Attending\n"
)

func refunded(row string) string { return strings.Replace(row, "Attending", "Refunded", 1) }

func guestRows(n int) string {
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "%d,%d,Guest%03d Lee,guest%[3]d@host%[3]d.example.org,Attending\n", 1000+i, 1000+i, i)
	}
	return rows.String()
}

// guestEvent is a server with an SMTP server that requires STARTTLS and a login, and an organiser with a client and the commands.
type guestEvent struct {
	harness.CodeEvent
	smtp      *smtptest.Server
	mailFlags servecmd.MailFlags
	organiser *client.Operator
	token     string // the file that the commands use
}

func startGuestEvent(t *testing.T) *guestEvent {
	t.Helper()
	e := &guestEvent{
		CodeEvent: harness.CodeEvent{T: t},
		smtp:      smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "team", Password: "correct horse"}),
		mailFlags: servecmd.MailFlags{MailFrom: "team@example.org", MailRate: 1_000_000},
	}
	f := &e.mailFlags
	f.SMTP, f.SMTPCA, f.SMTPUser = e.smtp.Address, e.smtp.CAFile, "team"
	f.SMTPPasswordFile = harness.WriteFile(t, filepath.Join(harness.PrivateDir(t), "password"), "correct horse\n")
	e.serve(t.TempDir())
	return e
}

func (e *guestEvent) serve(data string) {
	e.T.Helper()
	e.Start(data, withHTTP, func(c *servecmd.UpCommand) { c.PublicURL, c.MailFlags = guestURL, e.mailFlags })
	e.organiser = e.Organiser(e.T)
	e.useToken(e.OrganiserToken(e.T))
}

func (e *guestEvent) useToken(token string) {
	e.token = harness.WriteFile(e.T, filepath.Join(e.T.TempDir(), "token"), token)
}

func (e *guestEvent) admin(args ...string) []string {
	return slices.Concat([]string{"admin"}, args, []string{"--gateway", e.At.Gateway, "--token", e.token})
}

type inviteReport struct {
	List              string
	New, Existing     int
	Attendees         int
	Kept, Deactivated []struct{ Name string }
	Notices           []struct{ Code string }
	OtherCode         []struct{ Name string } `json:"other_code"`
}

// invite imports with the command. If the list is empty, the command gets no file.
func (e *guestEvent) invite(dir, list string, flags ...string) (r inviteReport) {
	e.T.Helper()
	if list != "" {
		flags = append(flags, harness.WriteFile(e.T, filepath.Join(e.T.TempDir(), "list.csv"), list))
	}
	harness.RunJSON(e.T, &r, e.admin(append([]string{"invite", "--yes", "--out", dir}, flags...)...)...)
	return r
}

func (e *guestEvent) sendArgs(dir string, flags ...string) []string {
	f := e.mailFlags
	return e.admin(append([]string{
		"send", dir, "--from", f.MailFrom, "--rate", "1000000", "--smtp", f.SMTP, "--smtp-ca", f.SMTPCA, "--smtp-user", f.SMTPUser,
		"--smtp-password-file", f.SMTPPasswordFile,
	}, flags...)...)
}

// send mails with the command, and returns the messages.
func (e *guestEvent) send(dir string, flags ...string) []smtptest.Message {
	e.T.Helper()
	harness.MustRun(e.T, e.sendArgs(dir, flags...)...)
	return e.smtp.Take(e.T)
}

func into(list string, sync bool) *gatewayv1.ImportOptions {
	return gatewayv1.ImportOptions_builder{List: list, Sync: sync}.Build()
}

func (e *guestEvent) preview(file string, o *gatewayv1.ImportOptions) *gatewayv1.ImportGuestsResponse {
	e.T.Helper()
	r, err := e.organiser.PreviewImport(e.T.Context(), []byte(file), o)
	e.Must(err)
	return r
}

// importList previews and applies an import, and checks that both report these changes.
func (e *guestEvent) importList(want, file string, o *gatewayv1.ImportOptions) {
	e.T.Helper()
	preview := e.preview(file, o)
	r, err := e.organiser.ApplyImport(e.T.Context(), []byte(file), o, preview.GetToken())
	e.Must(err)
	if got := changesIn(r); got != changesIn(preview) || want != "*" && got != want {
		e.T.Fatalf("previewed %q and applied %q, want %q", changesIn(preview), got, want)
	}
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

func (e *guestEvent) guests(s gatewayv1.GuestSelection_builder) (all []*gatewayv1.Guest) {
	e.T.Helper()
	for g, err := range e.organiser.Guests(e.T.Context(), s.Build()) {
		e.Must(err)
		all = append(all, g)
	}
	return all
}

func (e *guestEvent) guest(query string) *gatewayv1.Guest {
	e.T.Helper()
	all := e.guests(gatewayv1.GuestSelection_builder{Query: query})
	if len(all) != 1 {
		e.T.Fatalf("%q matches %v", query, all)
	}
	return all[0]
}

// wantStates checks every guest's state, and that exactly those who are ready have a link, which works.
func (e *guestEvent) wantStates(want string) {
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

func (e *guestEvent) change(query string, action gatewayv1.GuestAction) {
	e.T.Helper()
	_, err := e.organiser.ChangeGuests(e.T.Context(), gatewayv1.GuestSelection_builder{Query: query}.Build(), action)
	e.Must(err)
}

func (e *guestEvent) works(link string) bool {
	_, err := e.InspectCode(e.T.Context(), link)
	return err == nil
}

// linksIn returns the links of a directory by first name.
func (e *guestEvent) linksIn(dir string) map[string]string {
	e.T.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(e.T, filepath.Join(dir, "invitations.csv")))).ReadAll()
	e.Must(err)
	links := map[string]string{}
	for _, row := range rows[1:] {
		links[firstName(row[0])] = row[2]
	}
	return links
}

// settled waits until the mailing no longer runs.
func (e *guestEvent) settled() (m *gatewayv1.Mailing) {
	e.T.Helper()
	harness.Await(e.T, "the end of the mailing", func() bool {
		var err error
		m, err = e.organiser.Mailing(e.T.Context())
		e.Must(err)
		return m.GetState() != gatewayv1.MailingState_MAILING_STATE_RUNNING
	})
	return m
}

// mail has the server send a mailing, and returns the messages.
func (e *guestEvent) mail(o gatewayv1.MailingOptions_builder) []smtptest.Message {
	e.T.Helper()
	_, err := e.organiser.StartMailing(e.T.Context(), o.Build())
	e.Must(err)
	if m := e.settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_DONE {
		e.T.Fatalf("got %v", m)
	}
	return e.smtp.Take(e.T)
}

func (e *guestEvent) wantMailed(received []smtptest.Message, want string) {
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

// rowsOf reads an attendee list.
func (e *guestEvent) rowsOf(file string) []attendees.Attendee {
	e.T.Helper()
	list, err := attendees.Parse([]byte(file), attendees.Options{})
	e.Must(err)
	return list.Attendees
}

// importHashes creates invitations as an earlier release does, and returns their codes. The server gets no links.
func (e *guestEvent) importHashes(file string) (codes []string) {
	e.T.Helper()
	var b gatewayv1.CreateInvitationsRequest_builder
	for i, a := range e.rowsOf(file) {
		codes = append(codes, client.NewCode())
		b.Invitations = append(b.Invitations, gatewayv1.NewInvitation_builder{Identity: a.Identity, Code: codes[i], Attendee: a.Proto()}.Build())
	}
	_, err := gatewayv1.NewInvitationServiceClient(e.organiser).CreateInvitations(e.T.Context(), b.Build())
	e.Must(err)
	return codes
}
