package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestServerMailing follows an organiser from the preview to a reminder.
func TestServerMailing(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow+"103,4,Dai Sato,,Attending\n")
	for _, want := range [][]string{{"guests_without_address", "links_not_backed_up"}, {"guests_without_address"}} {
		plan, err := e.Host.PreviewMailing(t.Context(), nil)
		if e.Must(err); len(plan.GetRecipients()) != 3 || !slices.Equal(eventtest.NoticeCodes(plan.GetNotices()), want) || !strings.Contains(plan.GetHtml(), "data:image/png") {
			t.Errorf("got %v and %v, want %v", plan.GetRecipients(), plan.GetNotices(), want)
		}
		harness.MustRun(t, "backup", "--data", e.Data, "--out", filepath.Join(t.TempDir(), "backups"))
	}

	invitation := gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(0, "\ufeffSubject: Doors at 8\r\n\r\nHello {name}\r\n")}
	first := e.SendMailing(invitation)
	e.WantMailed(first, "Ana Ben Cleo")
	if m, ana := first[0], e.Guest("ana"); !m.Encrypted || m.From.Name == "" || eventtest.MailedLink.FindString(m.Text) != ana.GetLink() || ana.GetMail() != gatewayv1.MailState_MAIL_STATE_SENT || e.Settled().GetSent() != 3 {
		t.Errorf("got %+v and %v", m, ana)
	}
	e.WantMailed(e.SendMailing(invitation), "")
	e.WantMailed(e.send(dir), "")

	holder := e.RedeemOnNewPhone(eventtest.MailedLink.FindString(first[1].Text))
	correction := gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(0, "Subject: Doors at 9\n\nHello {name}\n"), Resend: true}
	corrected := e.SendMailing(correction)
	e.WantMailed(corrected, "Ana Cleo")
	if corrected[0].Header.Get("Message-Id") == first[0].Header.Get("Message-Id") || corrected[0].Subject != "Doors at 9" {
		t.Errorf("got %v", corrected[0].Header)
	}
	e.WantMailed(e.SendMailing(correction), "")

	// Two organisers send the same reminder.
	e.WantMailed(e.send(dir, "--remind", "--limit", "1"), "Ana")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(1, "")}), "Cleo")
	e.WantMailed(e.send(dir, "--remind"), "")

	// The command resends a corrected text, and everything after its record is deleted.
	message := filepath.Join(dir, "message.txt")
	harness.WriteFile(t, message, "Subject: Doors at 10\n\nHello\n")
	e.WantMailed(e.send(dir, "--resend"), "Ana Cleo")
	e.WantMailed(e.send(dir, "--resend"), "")
	e.Must(os.Remove(filepath.Join(dir, "sent.jsonl")))
	e.WantMailed(e.send(dir, "--preview"), "")
	e.WantMailed(e.send(dir, "--limit", "1"), "Ana")
	e.WantMailed(e.send(dir), "Cleo")
	e.WantMailed(e.send(dir), "")

	var export struct {
		Guest struct {
			Lists []string
			Mail  string
		}
	}
	file, err := holder.Session.ExportMe(t.Context())
	e.Must(err)
	if e.Must(json.Unmarshal(file, &export)); export.Guest.Mail != "MAIL_STATE_SENT" || len(export.Guest.Lists) != 1 {
		t.Errorf("the attendee's export has %+v", export.Guest)
	}
}

func TestCommandWaitsForMailing(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, eventtest.GuestHeader+eventtest.AnaRow)
	arrived, proceed := e.HoldMessages()
	_, err := e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	<-arrived
	command := harness.StartCommand(t, e.sendArgs(dir)...)
	command.AwaitStderr(t, "Waiting for the server's mailing")
	command.Stop()
	close(proceed)
	e.Settled()
	e.WantMailed(e.SMTP.Take(t), "Ana")
}

// TestMailingNeedsSettings starts servers that must not send, although they serve everything else.
func TestMailingNeedsSettings(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*servecmd.UpCommand){
		"on the Mail page":   func(c *servecmd.UpCommand) { c.SMTP = "" },
		"needs a password":   func(c *servecmd.UpCommand) { c.SMTPUser = "team" },
		"phones cannot open": func(c *servecmd.UpCommand) { c.PublicURL = "http://localhost:8080" },
	} {
		w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
			c.PublicURL, c.SMTP, c.MailFrom = eventtest.PublicURL, "smtp.invalid", "team@example.org"
			change(c)
		})
		_, err := w.Organiser(t).StartMailing(t.Context(), nil)
		if eventtest.WantReason(t, want, err, "NOT_CONFIGURED"); !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		w.Stop()
	}
}

func TestMailPasswordFileIsReadAgain(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	harness.WriteFile(t, e.mailFlags.SMTPPasswordFile, "wrong horse")
	r, err := e.Host.SendTestMail(t.Context(), "me@example.net", nil)
	if e.Must(err); r.GetProblem().GetCode() != "mail_login" || strings.Contains(r.String(), "horse") || len(r.GetProblem().GetFixes()) == 0 {
		t.Errorf("a wrong password: got %v", r)
	}
}
