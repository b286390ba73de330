package organiser_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

func saveMessages(t *testing.T, d eventtest.MailDesk, version uint64, b gatewayv1.MailMessages_builder) error {
	_, err := d.SaveMailMessages(t.Context(), gatewayv1.SaveMailMessagesRequest_builder{Messages: b.Build(), Version: version}.Build())
	return err
}

func mailText(subject, text string) *gatewayv1.MailText {
	return gatewayv1.MailText_builder{Subject: subject, Text: text}.Build()
}

// TestMailServerRules checks who may save which server, and where each password may go.
func TestMailServerRules(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	d, own := e.MailDesk(), eventtest.ServerAt(e.SMTP.Address, "team", 0)
	if s := d.Setup(); s.GetServerSaved() || !s.GetHasFlags() || s.HasProblem() || s.GetServer().GetAddress() != e.SMTP.Address {
		t.Errorf("got %v", s)
	}
	for _, server := range []*gatewayv1.MailServer{own, nil} {
		_, err := gatewayv1.NewMailServiceClient(e.Host).SaveMailServer(t.Context(), gatewayv1.SaveMailServerRequest_builder{Server: server, Password: "x"}.Build())
		eventtest.WantRefused(t, "without the role support", err, codes.PermissionDenied, "NOT_ALLOWED")
	}
	byName := strings.Replace(e.SMTP.Address, "127.0.0.1", "localhost", 1)
	for _, address := range []string{e.SMTP.Address, byName, "", "team@example.org"} {
		eventtest.WantField(t, d.Save(eventtest.ServerAt(address, "team", 0), "x"), "address")
	}

	e.Restart(allowPrivate(true))
	eventtest.WantField(t, d.Save(own, ""), "password") // not even the flags' own host gets their password
	eventtest.WantField(t, d.Save(eventtest.ServerAt(e.SMTP.Address, "", 0), "x"), "user")
	eventtest.WantField(t, d.Save(gatewayv1.MailServer_builder{Address: e.SMTP.Address, Sender: "nobody"}.Build(), ""), "sender")
	e.Must(d.Save(eventtest.ServerAt(e.SMTP.Address, "", 0), ""))
	d.WantTest("mail_login")
	e.Must(d.Save(eventtest.ServerAt(" smtp://"+e.SMTP.Address+"/ ", " team ", 0), "correct horse\n"))
	d.WantTest("")
	e.Must(d.Save(eventtest.ServerAt(e.SMTP.Address, "team", 30), ""))
	d.WantTest("")
	if received := e.SMTP.Take(t); len(received) != 2 || !received[0].Encrypted || received[0].From.Address != "board@example.org" {
		t.Errorf("got %v", received)
	}

	// The password stays with its host, and does not return with it.
	other := eventtest.StartBoardSMTP(t)
	eventtest.WantField(t, d.Save(eventtest.ServerAt(other.Address, "team", 0), ""), "password")
	eventtest.WantField(t, d.Save(eventtest.ServerAt(byName, "team", 0), ""), "password")
	e.Must(d.Save(eventtest.ServerAt(other.Address, "", 0), ""))
	d.WantTest("mail_certificate") // --smtp-ca does not have this server
	eventtest.WantField(t, d.Save(own, ""), "password")

	// Settings that were allowed once are checked again at each connection.
	e.Must(d.Save(own, "correct horse"))
	e.Restart(allowPrivate(false))
	d.WantTest("mail_private")
	e.WantMailed(e.SMTP.Take(t), "")
	e.Must(d.Save(nil, ""))
	d.WantTest("")
	if received := e.SMTP.Take(t); len(received) != 1 || received[0].From.Address != "team@example.org" || d.Setup().GetPasswordVersion() != 0 {
		t.Errorf("after a reset: got %v", received)
	}
}

// TestMailSetupOnTwoGateways has two organisers edit the same settings, and moves a running mailing to another SMTP server.
func TestMailSetupOnTwoGateways(t *testing.T) {
	t.Parallel()
	flagged, flags := apitest.SMTP(t, smtptest.Options{})
	first, second := eventtest.StartBoardSMTP(t), eventtest.StartBoardSMTP(t)
	var logged bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&logged, nil))
	e := start(t, allowPrivate(true))
	a := e.another(flags, allowPrivate(true), func(c *server.Config) { c.Logger = logger })
	one, other := a.MailDesk(), e.MailDesk()

	for range 2 {
		e.Must(one.SaveAt(0, eventtest.ServerAt(first.Address, "board", 1), eventtest.BoardPassword))
		e.Must(saveMessages(t, one, 0, gatewayv1.MailMessages_builder{Invitation: mailText("Subject: Doors at 8", "Hello {name}")}))
	}
	eventtest.WantRefused(t, "the second server", other.SaveAt(0, eventtest.ServerAt(second.Address, "board", 1), eventtest.BoardPassword), codes.FailedPrecondition, "STALE")
	eventtest.WantRefused(t, "the second text", saveMessages(t, other, 0, gatewayv1.MailMessages_builder{Language: "ja"}), codes.FailedPrecondition, "STALE")
	eventtest.WantField(t, saveMessages(t, other, 1, gatewayv1.MailMessages_builder{Reminder: mailText("Hi", "{nane}")}), "reminder.text")
	eventtest.WantField(t, saveMessages(t, other, 1, gatewayv1.MailMessages_builder{Invitation: mailText("", "Hi")}), "invitation.subject")
	other.WantTest("")
	if received := first.Take(t); len(received) != 1 || received[0].Subject != "[Test] Doors at 8" {
		t.Errorf("got %v", received)
	}

	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(3), eventtest.Into("Attendees", false))
	_, err := e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	eventtest.Await(t, "the first message", func() bool {
		m, err := e.Host.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})
	e.Must(one.Save(eventtest.ServerAt(second.Address, "board", 1_000_000), eventtest.BoardPassword))
	e.Settled()
	e.WantMailed(append(first.Take(t), flagged.Take(t)...), "Guest000")
	e.WantMailed(second.Take(t), "Guest001 Guest002")
	a.Stop()
	if log := logged.String(); !strings.Contains(log, "override --smtp") || strings.Contains(log, eventtest.BoardPassword) {
		t.Errorf("got the log %s", log)
	}
}

// TestMailServerOfRevokedOrganiser checks that a server gets no mail between the revocation of whoever saved it and the next save.
func TestMailServerOfRevokedOrganiser(t *testing.T) {
	t.Parallel()
	e := start(t, allowPrivate(true))
	e.SMTP = eventtest.StartBoardSMTP(t)
	d, server := e.MailDesk(), eventtest.ServerAt(e.SMTP.Address, "board", 1)
	owner := e.EnrolStaff(e.SignedStaffLink())
	member := e.EnrolStaff(e.StaffLink(owner, eventtest.OrganiserGrant))
	e.Must(eventtest.NewMailDesk(t, e.Operator(member.Bearer)).Save(server, eventtest.BoardPassword))
	_, err := e.AsStaff(member).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
	e.Must(err)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	_, err = e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	eventtest.Await(t, "the first message", func() bool {
		m, err := e.Host.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})

	e.revoke(owner, member.GetId())
	d.WantTest("mail_saver_revoked")
	if m := e.Settled(); m.GetProblem().GetCode() != "mail_saver_revoked" || d.Setup().GetProblem().GetCode() != "mail_saver_revoked" {
		t.Errorf("got %v and %v", m, d.Setup())
	}
	if _, err = e.Host.StartMailing(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "save it again") {
		t.Errorf("a new mailing: got %v", err)
	}
	e.WantMailed(e.SMTP.Take(t), "Ana")

	e.Must(d.Save(server, ""))
	d.WantTest("")
	e.Deny(access.Denial{Name: "organiser", Until: time.Now().Add(time.Second)})
	eventtest.NewMailDesk(t, e.Operator(owner.Bearer)).WantTest("mail_saver_revoked")
}
