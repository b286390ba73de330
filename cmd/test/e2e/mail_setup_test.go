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
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// restartAllowingPrivate restarts the server with --smtp-allow-private.
func (e *guestEvent) restartAllowingPrivate() eventtest.MailDesk {
	e.Stop()
	e.mailFlags.SMTPAllowPrivate = true
	e.serve(e.Data)
	return e.MailDesk()
}

// TestSavedServerUsesFlagCA checks that --smtp-ca also applies to a server that an organiser saves.
func TestSavedServerUsesFlagCA(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	d := e.restartAllowingPrivate()
	e.Must(d.Save(eventtest.ServerAt(e.SMTP.Address, "team", 0), "correct horse"))
	d.WantTest("")
	if received := e.SMTP.Take(t); len(received) != 1 || !received[0].Encrypted {
		t.Errorf("got %v, want one encrypted message", received)
	}
	other := smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS})
	e.Must(d.Save(eventtest.ServerAt(other.Address, "", 0), ""))
	d.WantTest("mail_certificate")
}

// TestMailServerLife follows saved settings through a paused mailing, a restart, a restore and the finish.
func TestMailServerLife(t *testing.T) {
	t.Parallel()
	e := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, GuestList: eventtest.GuestList{SMTP: eventtest.StartBoardSMTP(t)}}
	noGrace := harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), strings.Replace(string(rules.Default()), `"upload_grace": "168h"`, `"upload_grace": "0s"`, 1))
	e.Start(t.TempDir(), func(c *servecmd.UpCommand) { c.Rules = cmdutil.RulesFile(noGrace) })
	server := eventtest.ServerAt(e.SMTP.Address, "board", 1_000_000)
	eventtest.WantField(t, eventtest.NewMailDesk(t, e.FullOrganiser(t)).Save(server, eventtest.BoardPassword), "address")
	d := e.restartAllowingPrivate()
	if p := d.Setup().GetProblem(); p.GetCode() != "mail_not_configured" || len(p.GetFixes()) > 0 {
		t.Errorf("got %v", p)
	}
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	e.Must(d.Save(server, "wrong staple"))
	_, err := e.Host.StartMailing(t.Context(), nil)
	if e.Must(err); e.Settled().GetProblem().GetCode() != "mail_login" {
		t.Fatalf("got %v", e.Settled())
	}
	e.Must(d.Save(server, eventtest.BoardPassword))
	messages := gatewayv1.MailMessages_builder{Language: "fr", Invitation: gatewayv1.MailText_builder{Subject: "Corrigé", Text: "Bonjour {name}"}.Build()}
	_, err = d.SaveMailMessages(t.Context(), gatewayv1.SaveMailMessagesRequest_builder{Messages: messages.Build()}.Build())
	e.Must(err)
	d = e.restartAllowingPrivate()
	d.WantTest("")
	e.SMTP.Take(t)

	backups, lost := filepath.Join(t.TempDir(), "backups"), e.Data
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.Stop()
	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)
	plan, err := e.Host.ResumeMailing(t.Context(), false)
	if e.Must(err); !slices.Contains(eventtest.NoticeCodes(plan.GetNotices()), "mail_may_repeat") {
		t.Errorf("got %v", plan.GetNotices())
	}
	e.Settled()
	received := e.SMTP.Take(t)
	if e.WantMailed(received, "Ben Ana"); received[0].Subject != "Corrigé" || !strings.Contains(received[0].HTML, `lang="fr"`) { // a failed guest goes last
		t.Errorf("got %+v", received[0])
	}
	for _, dir := range []string{backups, lost} {
		e.Must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			if bytes.Contains(content, []byte(eventtest.BoardPassword)) {
				t.Errorf("%s has the password", path)
			}
			return err
		}))
	}

	d = e.MailDesk()
	e.useToken(e.OperatorToken(t, "direct"))
	harness.MustRun(t, e.admin("wind-down", "--yes")...)
	_, _, err = d.Operator.CorrectTime(t.Context(), client.Now()) // the log's time would pass the closing only within a minute
	e.Must(err)
	harness.MustRun(t, e.admin("wind-down", "--yes", "--finish")...)
	if s := d.Setup(); s.GetServerSaved() || s.GetPasswordVersion() != 0 || s.GetProblem().GetCode() != "event_closed" || s.GetMessages().GetLanguage() != "fr" || e.Settled().HasOptions() {
		t.Errorf("after the finish: got %v", s)
	}
	d.WantTest("mail_not_configured")
	harness.WantRefused(t, "saving after the finish", d.Save(server, eventtest.BoardPassword), codes.FailedPrecondition, "CLOSED")
}
