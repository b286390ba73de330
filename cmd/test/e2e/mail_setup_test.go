package e2e

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const boardPassword = "battery staple"

// mailDesk is an organiser who also has the role support.
type mailDesk struct {
	gatewayv1.MailServiceClient
	t        *testing.T
	operator *client.Operator
}

func newMailDesk(t *testing.T, w *harness.Fixture, secrets string) mailDesk {
	t.Helper()
	token := strings.TrimSpace(harness.MustRun(t, "admin", "token", "--role", "register,support,direct", "--organiser", "--name", "organiser",
		"--key", filepath.Join(secrets, access.OperatorKeyFile)))
	o := w.Operator(func() (string, error) { return token, nil })
	return mailDesk{gatewayv1.NewMailServiceClient(o), t, o}
}

func (e *guestEvent) mailDesk() mailDesk {
	return newMailDesk(e.T, e.Fixture, filepath.Dir(e.At.Token))
}

// restartAllowing restarts the server with or without --smtp-allow-private.
func (e *guestEvent) restartAllowing(private bool) mailDesk {
	e.Stop()
	e.mailFlags.SMTPAllowPrivate = private
	e.serve(e.Data)
	return e.mailDesk()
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

func wantMailField(t *testing.T, err error, field string) {
	t.Helper()
	for _, d := range status.Convert(err).Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok && info.GetMetadata()["field"] == field {
			return
		}
	}
	t.Errorf("got %v, want an error of the field %s", err, field)
}

// TestMailServerRules checks who may save which server, and where each password may go.
func TestMailServerRules(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	d, own := e.mailDesk(), serverAt(e.smtp.Address, "team", 0)
	if s := d.setup(); s.GetServerSaved() || !s.GetHasFlags() || s.HasProblem() || s.GetServer().GetAddress() != e.smtp.Address {
		t.Errorf("got %v", s)
	}
	for _, server := range []*gatewayv1.MailServer{own, nil} {
		_, err := gatewayv1.NewMailServiceClient(e.organiser).SaveMailServer(t.Context(), gatewayv1.SaveMailServerRequest_builder{Server: server, Password: "x"}.Build())
		harness.WantRefused(t, "without the role support", err, codes.PermissionDenied, "NOT_ALLOWED")
	}
	byName := strings.Replace(e.smtp.Address, "127.0.0.1", "localhost", 1)
	for _, address := range []string{e.smtp.Address, byName, "", "team@example.org"} {
		wantMailField(t, d.save(serverAt(address, "team", 0), "x"), "address")
	}

	d = e.restartAllowing(true)
	wantMailField(t, d.save(own, ""), "password") // not even the flags' own host gets their password
	wantMailField(t, d.save(serverAt(e.smtp.Address, "", 0), "x"), "user")
	wantMailField(t, d.save(gatewayv1.MailServer_builder{Address: e.smtp.Address, Sender: "nobody"}.Build(), ""), "sender")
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
	wantMailField(t, d.save(serverAt(other.Address, "team", 0), ""), "password")
	wantMailField(t, d.save(serverAt(byName, "team", 0), ""), "password")
	e.Must(d.save(serverAt(other.Address, "", 0), ""))
	d.wantTest("mail_certificate") // --smtp-ca does not have this server
	wantMailField(t, d.save(own, ""), "password")

	// Settings that were allowed once are checked again at each connection.
	e.Must(d.save(own, "correct horse"))
	d = e.restartAllowing(false)
	d.wantTest("mail_private")
	e.wantMailed(e.smtp.Take(t), "")
	e.Must(d.save(nil, ""))
	d.wantTest("")
	if received := e.smtp.Take(t); len(received) != 1 || received[0].From.Address != "team@example.org" || d.setup().GetPasswordVersion() != 0 {
		t.Errorf("after a reset: got %v", received)
	}
}

// TestMailServerLife follows saved settings through a paused mailing, a restart, a restore and the finish.
func TestMailServerLife(t *testing.T) {
	t.Parallel()
	e := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, smtp: startBoardSMTP(t)}
	noGrace := harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), strings.Replace(string(rules.Default()), `"upload_grace": "168h"`, `"upload_grace": "0s"`, 1))
	e.Start(t.TempDir(), func(c *servecmd.UpCommand) { c.Rules = cmdutil.RulesFile(noGrace) })
	d, server := e.restartAllowing(true), serverAt(e.smtp.Address, "board", 1_000_000)
	if p := d.setup().GetProblem(); p.GetCode() != "mail_not_configured" || len(p.GetFixes()) > 0 {
		t.Errorf("got %v", p)
	}
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	e.Must(d.save(server, "wrong staple"))
	_, err := e.organiser.StartMailing(t.Context(), nil)
	if e.Must(err); e.settled().GetProblem().GetCode() != "mail_login" {
		t.Fatalf("got %v", e.settled())
	}
	e.Must(d.save(server, boardPassword))
	e.Must(d.saveMessages(0, gatewayv1.MailMessages_builder{Language: "fr", Invitation: mailText("Corrigé", "Bonjour {name}")}))
	d = e.restartAllowing(true)
	d.wantTest("")
	e.smtp.Take(t)

	backups, lost := filepath.Join(t.TempDir(), "backups"), e.Data
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.Stop()
	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)
	plan, err := e.organiser.ResumeMailing(t.Context(), false)
	if e.Must(err); !slices.Contains(noticeCodes(plan.GetNotices()), "mail_may_repeat") {
		t.Errorf("got %v", plan.GetNotices())
	}
	e.settled()
	received := e.smtp.Take(t)
	if e.wantMailed(received, "Ben Ana"); received[0].Subject != "Corrigé" || !strings.Contains(received[0].HTML, `lang="fr"`) { // a failed guest goes last
		t.Errorf("got %+v", received[0])
	}
	for _, dir := range []string{backups, lost} {
		e.Must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			if bytes.Contains(content, []byte(boardPassword)) {
				t.Errorf("%s has the password", path)
			}
			return err
		}))
	}

	d = e.mailDesk()
	e.useToken(e.OperatorToken(t, "direct"))
	harness.MustRun(t, e.admin("wind-down", "--yes")...)
	_, _, err = d.operator.CorrectTime(t.Context(), client.Now()) // the log's time would pass the closing only within a minute
	e.Must(err)
	harness.MustRun(t, e.admin("wind-down", "--yes", "--finish")...)
	if s := d.setup(); s.GetServerSaved() || s.GetPasswordVersion() != 0 || s.GetProblem().GetCode() != "event_closed" || s.GetMessages().GetLanguage() != "fr" || e.settled().HasOptions() {
		t.Errorf("after the finish: got %v", s)
	}
	d.wantTest("mail_not_configured")
	harness.WantRefused(t, "saving after the finish", d.save(server, boardPassword), codes.FailedPrecondition, "CLOSED")
}

// TestMailSetupOnTwoGateways has two organisers edit the same settings, and moves a running mailing to another SMTP server.
func TestMailSetupOnTwoGateways(t *testing.T) {
	t.Parallel()
	nats, flagged, first, second := harness.StartNATS(t, t.TempDir()), smtptest.Start(t, smtptest.Options{}), startBoardSMTP(t), startBoardSMTP(t)
	t.Cleanup(nats.Stop)
	flags := []string{"--public-url", guestURL, "--smtp-allow-private", "--log-level", "info"}
	a := harness.StartGateway(t, nats.URL(), t.TempDir(), append(flags, "--begin", "--smtp", flagged.Address, "--mail-from", "team@example.org")...)
	b := harness.StartGateway(t, nats.URL(), t.TempDir(), append(flags, "--join")...)
	one, other := newMailDesk(t, a.Fixture, harness.SecretsOf(t)), newMailDesk(t, b.Fixture, harness.SecretsOf(t))

	for range 2 {
		one.must(one.saveAt(0, serverAt(first.Address, "board", 1), boardPassword))
		one.must(one.saveMessages(0, gatewayv1.MailMessages_builder{Invitation: mailText("Subject: Doors at 8", "Hello {name}")}))
	}
	harness.WantRefused(t, "the second server", other.saveAt(0, serverAt(second.Address, "board", 1), boardPassword), codes.FailedPrecondition, "STALE")
	harness.WantRefused(t, "the second text", other.saveMessages(0, gatewayv1.MailMessages_builder{Language: "ja"}), codes.FailedPrecondition, "STALE")
	wantMailField(t, other.saveMessages(1, gatewayv1.MailMessages_builder{Reminder: mailText("Hi", "{nane}")}), "reminder.text")
	wantMailField(t, other.saveMessages(1, gatewayv1.MailMessages_builder{Invitation: mailText("", "Hi")}), "invitation.subject")
	other.wantTest("")
	if received := first.Take(t); len(received) != 1 || received[0].Subject != "[Test] Doors at 8" {
		t.Errorf("got %v", received)
	}

	e := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, organiser: other.operator}
	e.importList("*", guestHeader+guestRows(3), into("Attendees", false))
	_, err := e.organiser.StartMailing(t.Context(), nil)
	e.Must(err)
	harness.Await(t, "the first message", func() bool {
		m, err := e.organiser.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})
	e.Must(one.save(serverAt(second.Address, "board", 1_000_000), boardPassword))
	e.settled()
	e.wantMailed(append(first.Take(t), flagged.Take(t)...), "Guest000")
	e.wantMailed(second.Take(t), "Guest001 Guest002")
	if _, log := a.Stop(); !strings.Contains(log, "override --smtp") || strings.Contains(log, boardPassword) {
		t.Errorf("got the log %s", log)
	}
}

// TestMailServerOfRevokedOrganiser checks that a server gets no mail between the revocation of whoever saved it and the next save.
func TestMailServerOfRevokedOrganiser(t *testing.T) {
	t.Parallel()
	e := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, smtp: startBoardSMTP(t)}
	e.mailFlags.SMTPAllowPrivate = true
	e.serve(t.TempDir())
	g, d, server := staffAt{e.Fixture, t}, e.mailDesk(), serverAt(e.smtp.Address, "board", 1)
	owner := g.enrol(signedStaffLink(t, filepath.Dir(e.At.Token)))
	member := g.enrol(g.link(owner, organiserGrant))
	e.Must(mailDesk{MailServiceClient: gatewayv1.NewMailServiceClient(e.Operator(member.Bearer)), t: t}.save(server, boardPassword))
	_, err := g.as(member).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
	e.Must(err)
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	_, err = e.organiser.StartMailing(t.Context(), nil)
	e.Must(err)
	harness.Await(t, "the first message", func() bool {
		m, err := e.organiser.Mailing(t.Context())
		return err == nil && m.GetSent() == 1
	})

	g.revoke(owner, member.GetId(), false)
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
	deny(t, []string{"organiser", "--data", e.Data})
	mailDesk{t: t, operator: e.Operator(owner.Bearer)}.wantTest("mail_saver_revoked")
}

func TestNextReminder(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	d := e.mailDesk()
	e.importList("*", guestHeader+anaRow+benRow+cleoRow, into("Attendees", false))
	want := func(invitations, reminders, round uint32) {
		t.Helper()
		c, err := d.CountRecipients(t.Context(), &gatewayv1.CountRecipientsRequest{})
		if e.Must(err); c.GetInvitations() != invitations || c.GetReminders() != reminders || c.GetReminderRound() != round {
			t.Fatalf("got %v, want %d invitations and %d reminders of round %d", c, invitations, reminders, round)
		}
	}
	want(3, 0, 1)
	e.mail(gatewayv1.MailingOptions_builder{})
	e.RedeemOnNewPhone(e.guest("cleo").GetLink())
	want(0, 2, 1)
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{Message: messageWith(1, ""), Selection: gatewayv1.GuestSelection_builder{Query: "ana"}.Build()}), "Ana")
	want(0, 1, 1) // Ana has just had this one
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{Message: messageWith(1, "")}), "Ben")
	want(0, 2, 2)
}
