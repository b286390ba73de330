package e2e

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const boardPassword = "battery staple"

// mailDesk is an organiser who also has the role support.
type mailDesk struct {
	gatewayv1.MailServiceClient
	t        *testing.T
	operator *client.Operator
}

func (e *guestEvent) mailDesk() mailDesk {
	token := e.SignOperator(e.T, access.Operator{Name: "organiser", Organiser: true}, "register", "support", "direct")
	o := e.Operator(func() (string, error) { return token, nil })
	return mailDesk{gatewayv1.NewMailServiceClient(o), e.T, o}
}

// restartAllowingPrivate restarts the server with --smtp-allow-private.
func (e *guestEvent) restartAllowingPrivate() mailDesk {
	e.Stop()
	e.mailFlags.SMTPAllowPrivate = true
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

func (d mailDesk) save(server *gatewayv1.MailServer, password string) error {
	request := gatewayv1.SaveMailServerRequest_builder{Server: server, Password: password, Version: d.setup().GetServerVersion()}
	_, err := d.SaveMailServer(d.t.Context(), request.Build())
	return err
}

// wantTest sends a test, and checks the code of its problem.
func (d mailDesk) wantTest(code string) {
	d.t.Helper()
	r, err := d.operator.SendTestMail(d.t.Context(), "me@example.net", nil)
	if d.must(err); r.GetProblem().GetCode() != code || strings.Contains(r.String(), "staple") {
		d.t.Fatalf("got %v, want the problem %q", r, code)
	}
}

func serverAt(address, user string, rate uint32) *gatewayv1.MailServer {
	return gatewayv1.MailServer_builder{Address: address, User: user, Sender: "Board <board@example.org>", Rate: rate}.Build()
}

// TestMailServerLife follows saved settings through a paused mailing, a restart, a restore and the finish.
func TestMailServerLife(t *testing.T) {
	t.Parallel()
	e := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, smtp: smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "board", Password: boardPassword})}
	noGrace := harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), strings.Replace(string(rules.Default()), `"upload_grace": "168h"`, `"upload_grace": "0s"`, 1))
	e.Start(t.TempDir(), func(c *servecmd.UpCommand) { c.Rules = cmdutil.RulesFile(noGrace) })
	server := serverAt(e.smtp.Address, "board", 1_000_000)
	eventtest.WantField(t, e.mailDesk().save(server, boardPassword), "address")
	d := e.restartAllowingPrivate()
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
	messages := gatewayv1.MailMessages_builder{Language: "fr", Invitation: gatewayv1.MailText_builder{Subject: "Corrigé", Text: "Bonjour {name}"}.Build()}
	_, err = d.SaveMailMessages(t.Context(), gatewayv1.SaveMailMessagesRequest_builder{Messages: messages.Build()}.Build())
	e.Must(err)
	d = e.restartAllowingPrivate()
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
