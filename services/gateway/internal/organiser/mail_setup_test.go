package organiser_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

const boardPassword = "battery staple"

// mailDesk is an organiser who also has the role support.
type mailDesk struct {
	gatewayv1.MailServiceClient
	t        *testing.T
	operator *client.Operator
}

func (e *event) mailDesk() mailDesk {
	o := fullOrganiser(e.Gateway)
	return mailDesk{gatewayv1.NewMailServiceClient(o), e.T, o}
}

func (d mailDesk) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d mailDesk) setup() *gatewayv1.MailSetup {
	d.t.Helper()
	s, err := d.GetMailSetup(d.t.Context(), &gatewayv1.GetMailSetupRequest{})
	if d.must(err); strings.Contains(s.String(), "staple") || strings.Contains(s.String(), "horse") {
		d.t.Errorf("the response has a password: %v", s)
	}
	return s
}

func (d mailDesk) saveAt(version uint32, server *gatewayv1.MailServer, password string) error {
	_, err := d.SaveMailServer(d.t.Context(), gatewayv1.SaveMailServerRequest_builder{Server: server, Password: password, Version: version}.Build())
	return err
}

func (d mailDesk) save(server *gatewayv1.MailServer, password string) error {
	return d.saveAt(d.setup().GetServerVersion(), server, password)
}

// wantTest sends a test, and checks the code of its problem.
func (d mailDesk) wantTest(code string) {
	d.t.Helper()
	r, err := d.operator.SendTestMail(d.t.Context(), "me@example.net", nil)
	if d.must(err); r.GetProblem().GetCode() != code || strings.Contains(r.String(), "staple") {
		d.t.Fatalf("got %v, want the problem %q", r, code)
	}
}

func (d mailDesk) saveMessages(version uint64, b gatewayv1.MailMessages_builder) error {
	_, err := d.SaveMailMessages(d.t.Context(), gatewayv1.SaveMailMessagesRequest_builder{Messages: b.Build(), Version: version}.Build())
	return err
}

func mailText(subject, text string) *gatewayv1.MailText {
	return gatewayv1.MailText_builder{Subject: subject, Text: text}.Build()
}

func serverAt(address, user string, rate uint32) *gatewayv1.MailServer {
	return gatewayv1.MailServer_builder{Address: address, User: user, Sender: "Board <board@example.org>", Rate: rate}.Build()
}

func startBoardSMTP(t *testing.T) *smtptest.Server {
	return smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "board", Password: boardPassword})
}

// TestMailServerRules checks who may save which server, and where each password may go.
func TestMailServerRules(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	d, own := e.mailDesk(), serverAt(e.smtp.Address, "team", 0)
	if s := d.setup(); s.GetServerSaved() || !s.GetHasFlags() || s.HasProblem() || s.GetServer().GetAddress() != e.smtp.Address {
		t.Errorf("got %v", s)
	}
	for _, server := range []*gatewayv1.MailServer{own, nil} {
		_, err := gatewayv1.NewMailServiceClient(e.organiser).SaveMailServer(t.Context(), gatewayv1.SaveMailServerRequest_builder{Server: server, Password: "x"}.Build())
		eventtest.WantRefused(t, "without the role support", err, codes.PermissionDenied, "NOT_ALLOWED")
	}
	byName := strings.Replace(e.smtp.Address, "127.0.0.1", "localhost", 1)
	for _, address := range []string{e.smtp.Address, byName, "", "team@example.org"} {
		eventtest.WantField(t, d.save(serverAt(address, "team", 0), "x"), "address")
	}

	e.Restart(allowPrivate(true))
	eventtest.WantField(t, d.save(own, ""), "password") // not even the flags' own host gets their password
	eventtest.WantField(t, d.save(serverAt(e.smtp.Address, "", 0), "x"), "user")
	eventtest.WantField(t, d.save(gatewayv1.MailServer_builder{Address: e.smtp.Address, Sender: "nobody"}.Build(), ""), "sender")
	e.Must(d.save(serverAt(e.smtp.Address, "", 0), ""))
	d.wantTest("mail_login")
	e.Must(d.save(serverAt(" smtp://"+e.smtp.Address+"/ ", " team ", 0), "correct horse\n"))
	d.wantTest("")
	e.Must(d.save(serverAt(e.smtp.Address, "team", 30), ""))
	d.wantTest("")
	if received := e.smtp.Take(t); len(received) != 2 || !received[0].Encrypted || received[0].From.Address != "board@example.org" {
		t.Errorf("got %v", received)
	}

	// The password stays with its host, and does not return with it.
	other := startBoardSMTP(t)
	eventtest.WantField(t, d.save(serverAt(other.Address, "team", 0), ""), "password")
	eventtest.WantField(t, d.save(serverAt(byName, "team", 0), ""), "password")
	e.Must(d.save(serverAt(other.Address, "", 0), ""))
	d.wantTest("mail_certificate") // --smtp-ca does not have this server
	eventtest.WantField(t, d.save(own, ""), "password")

	// Settings that were allowed once are checked again at each connection.
	e.Must(d.save(own, "correct horse"))
	e.Restart(allowPrivate(false))
	d.wantTest("mail_private")
	e.wantMailed(e.smtp.Take(t), "")
	e.Must(d.save(nil, ""))
	d.wantTest("")
	if received := e.smtp.Take(t); len(received) != 1 || received[0].From.Address != "team@example.org" || d.setup().GetPasswordVersion() != 0 {
		t.Errorf("after a reset: got %v", received)
	}
}

// TestMailSetupOnTwoGateways has two organisers edit the same settings, and moves a running mailing to another SMTP server.
func TestMailSetupOnTwoGateways(t *testing.T) {
	t.Parallel()
	flagged, flags := apitest.SMTP(t, smtptest.Options{})
	first, second := startBoardSMTP(t), startBoardSMTP(t)
	var logged bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&logged, nil))
	e := start(t, allowPrivate(true))
	a := e.another(flags, allowPrivate(true), func(c *server.Config) { c.Logger = logger })
	one, other := a.mailDesk(), e.mailDesk()

	for range 2 {
		one.must(one.saveAt(0, serverAt(first.Address, "board", 1), boardPassword))
		one.must(one.saveMessages(0, gatewayv1.MailMessages_builder{Invitation: mailText("Subject: Doors at 8", "Hello {name}")}))
	}
	eventtest.WantRefused(t, "the second server", other.saveAt(0, serverAt(second.Address, "board", 1), boardPassword), codes.FailedPrecondition, "STALE")
	eventtest.WantRefused(t, "the second text", other.saveMessages(0, gatewayv1.MailMessages_builder{Language: "ja"}), codes.FailedPrecondition, "STALE")
	eventtest.WantField(t, other.saveMessages(1, gatewayv1.MailMessages_builder{Reminder: mailText("Hi", "{nane}")}), "reminder.text")
	eventtest.WantField(t, other.saveMessages(1, gatewayv1.MailMessages_builder{Invitation: mailText("", "Hi")}), "invitation.subject")
	other.wantTest("")
	if received := first.Take(t); len(received) != 1 || received[0].Subject != "[Test] Doors at 8" {
		t.Errorf("got %v", received)
	}

	e.importList("*", guestHeader+guestRows(3), into("Attendees", false))
	_, err := e.organiser.StartMailing(t.Context(), nil)
	e.Must(err)
	eventtest.Await(t, "the first message", func() bool {
		m, err := e.organiser.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})
	e.Must(one.save(serverAt(second.Address, "board", 1_000_000), boardPassword))
	e.settled()
	e.wantMailed(append(first.Take(t), flagged.Take(t)...), "Guest000")
	e.wantMailed(second.Take(t), "Guest001 Guest002")
	a.Stop()
	if log := logged.String(); !strings.Contains(log, "override --smtp") || strings.Contains(log, boardPassword) {
		t.Errorf("got the log %s", log)
	}
}

// TestMailServerOfRevokedOrganiser checks that a server gets no mail between the revocation of whoever saved it and the next save.
func TestMailServerOfRevokedOrganiser(t *testing.T) {
	t.Parallel()
	e := start(t, allowPrivate(true))
	e.smtp = startBoardSMTP(t)
	d, server := e.mailDesk(), serverAt(e.smtp.Address, "board", 1)
	owner := e.enrol(e.SignedStaffLink())
	member := e.enrol(e.link(owner, organiserGrant))
	e.Must(mailDesk{MailServiceClient: gatewayv1.NewMailServiceClient(e.Operator(member.Bearer)), t: t}.save(server, boardPassword))
	_, err := e.as(member).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
	e.Must(err)
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	_, err = e.organiser.StartMailing(t.Context(), nil)
	e.Must(err)
	eventtest.Await(t, "the first message", func() bool {
		m, err := e.organiser.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})

	e.revoke(owner, member.GetId())
	d.wantTest("mail_saver_revoked")
	if m := e.settled(); m.GetProblem().GetCode() != "mail_saver_revoked" || d.setup().GetProblem().GetCode() != "mail_saver_revoked" {
		t.Errorf("got %v and %v", m, d.setup())
	}
	if _, err = e.organiser.StartMailing(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "save it again") {
		t.Errorf("a new mailing: got %v", err)
	}
	e.wantMailed(e.smtp.Take(t), "Ana")

	e.Must(d.save(server, ""))
	d.wantTest("")
	e.Deny(access.Denial{Name: "organiser", Until: time.Now().Add(time.Second)})
	mailDesk{t: t, operator: e.Operator(owner.Bearer)}.wantTest("mail_saver_revoked")
}
