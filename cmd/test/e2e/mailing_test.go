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
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func messageWith(round uint32, text string) *gatewayv1.MailMessage {
	return gatewayv1.MailMessage_builder{Round: round, Text: text}.Build()
}

// TestServerMailing follows an organiser from the test message to a reminder.
func TestServerMailing(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, guestHeader+anaRow+benRow+cleoRow+"103,4,Dai Sato,,Attending\n")
	for to, want := range map[string][]string{"me@example.org": {"mail_test_domain"}, "me@example.net": nil} {
		r, err := e.organiser.SendTestMail(t.Context(), to, nil)
		e.Must(err)
		if received := e.smtp.Take(t); len(received) != 1 || e.works(guestLink.FindString(received[0].Text)) || !slices.Equal(noticeCodes(r.GetNotices()), want) {
			t.Errorf("a test to %s: got %v and %v", to, r, received)
		}
	}
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: messageWith(0, "Subject: Hi\n\n{nane}")}.Build())
	wantReason(t, "a mistyped placeholder", err, "MALFORMED")
	_, err = e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{List: "Invitatoins"}.Build()}.Build())
	wantReason(t, "a mistyped list", err, "MALFORMED")
	for _, want := range [][]string{{"guests_without_address", "links_not_backed_up"}, {"guests_without_address"}} {
		plan, err := e.organiser.PreviewMailing(t.Context(), nil)
		if e.Must(err); len(plan.GetRecipients()) != 3 || !slices.Equal(noticeCodes(plan.GetNotices()), want) || !strings.Contains(plan.GetHtml(), "data:image/png") {
			t.Errorf("got %v and %v, want %v", plan.GetRecipients(), plan.GetNotices(), want)
		}
		harness.MustRun(t, "backup", "--data", e.Data, "--out", filepath.Join(t.TempDir(), "backups"))
	}

	invitation := gatewayv1.MailingOptions_builder{Message: messageWith(0, "\ufeffSubject: Doors at 8\r\n\r\nHello {name}\r\n")}
	first := e.mail(invitation)
	e.wantMailed(first, "Ana Ben Cleo")
	if m, ana := first[0], e.guest("ana"); !m.Encrypted || m.From.Name == "" || guestLink.FindString(m.Text) != ana.GetLink() || ana.GetMail() != gatewayv1.MailState_MAIL_STATE_SENT || e.settled().GetSent() != 3 {
		t.Errorf("got %+v and %v", m, ana)
	}
	e.wantMailed(e.mail(invitation), "")
	e.wantMailed(e.send(dir), "")

	holder := e.RedeemOnNewPhone(guestLink.FindString(first[1].Text))
	correction := gatewayv1.MailingOptions_builder{Message: messageWith(0, "Subject: Doors at 9\n\nHello {name}\n"), Resend: true}
	corrected := e.mail(correction)
	e.wantMailed(corrected, "Ana Cleo")
	if corrected[0].Header.Get("Message-Id") == first[0].Header.Get("Message-Id") || corrected[0].Subject != "Doors at 9" {
		t.Errorf("got %v", corrected[0].Header)
	}
	e.wantMailed(e.mail(correction), "")

	// Two organisers send the same reminder.
	e.wantMailed(e.send(dir, "--remind", "--limit", "1"), "Ana")
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{Message: messageWith(1, "")}), "Cleo")
	e.wantMailed(e.send(dir, "--remind"), "")

	// The command resends a corrected text, and everything after its record is deleted.
	message := filepath.Join(dir, "message.txt")
	harness.WriteFile(t, message, "Subject: Doors at 10\n\nHello\n")
	e.wantMailed(e.send(dir, "--resend"), "Ana Cleo")
	e.wantMailed(e.send(dir, "--resend"), "")
	e.Must(os.Remove(filepath.Join(dir, "sent.jsonl")))
	e.wantMailed(e.send(dir, "--preview"), "")
	e.wantMailed(e.send(dir, "--limit", "1"), "Ana")
	e.wantMailed(e.send(dir), "Cleo")
	e.wantMailed(e.send(dir), "")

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

// holdMessages makes the SMTP server wait before it accepts each message. It reports each arrival, and continues after a value on proceed.
func (e *guestEvent) holdMessages() (arrived <-chan string, proceed chan<- bool) {
	in, out := make(chan string, 100), make(chan bool, 100)
	e.smtp.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Data {
			in <- to
			select {
			case <-out:
			case <-e.T.Context().Done():
			}
		}
		return nil
	})
	return in, out
}

func TestMailingPauses(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, guestHeader+anaRow+benRow+cleoRow+"103,4,Dai Sato,dai@example.org,Attending\n104,5,Eve New,eve@example.org,Attending\n")
	arrived, proceed := e.holdMessages()
	for range 2 { // the second organiser starts the same mailing
		_, err := e.organiser.StartMailing(t.Context(), nil)
		e.Must(err)
	}
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: messageWith(1, "")}.Build())
	wantReason(t, "another mailing", err, "STALE")

	// While Ana's message is in flight, Ben is cancelled, Cleo joins and is erased, and a command waits for its turn.
	<-arrived
	e.change("ben", cancelGuest)
	e.Must(e.RedeemOnNewPhone(e.guest("cleo").GetLink()).Session.EraseMe(t.Context()))
	command := harness.StartCommand(t, e.sendArgs(dir)...)
	command.AwaitStderr(t, "Waiting for the server's mailing")
	command.Stop()
	proceed <- true
	if to := <-arrived; to != "dai@example.org" {
		t.Fatalf("mailing %s", to)
	}
	_, err = e.organiser.PauseMailing(t.Context())
	e.Must(err)
	close(proceed)
	harness.Await(t, "the result of the message in flight", func() bool { return e.settled().GetSent() == 2 })
	if m := e.settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_PAUSED || m.GetRemaining() != 1 || m.HasProblem() {
		t.Errorf("got %v", m)
	}
	e.wantMailed(e.smtp.Take(t), "Ana Dai")

	e.Stop()
	e.serve(e.Data)
	_, err = e.organiser.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.settled()
	e.wantMailed(e.smtp.Take(t), "Eve")
}

func TestMailingFailures(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	e.importList("*", guestHeader+guestRows(6), into("Attendees", false))
	quota := 2
	replies := map[string]error{"guest0@host0.example.org": smtptest.Reply(550, "5.1.1 No such user"), "guest5@host5.example.org": smtptest.Reply(550, "No")}
	script := func(step smtptest.Step, to string) error {
		switch {
		case step == smtptest.Rcpt:
			return replies[to]
		case step == smtptest.Data && quota == 0:
			return smtptest.Reply(554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException")
		case step == smtptest.Data:
			quota--
		}
		return nil
	}
	e.smtp.Follow(script)
	_, err := e.organiser.StartMailing(t.Context(), nil)
	e.Must(err)
	if m := e.settled(); m.GetProblem().GetCode() != "mail_quota" || m.GetSent() != 2 || m.GetRejected() != 1 || m.GetRemaining() != 3 {
		t.Fatalf("got %v", m)
	}
	e.wantMailed(e.smtp.Take(t), "Guest001 Guest002")

	quota = 100
	e.smtp.Follow(script)
	_, err = e.organiser.ResumeMailing(t.Context(), false)
	e.Must(err)
	if m, g := e.settled(), e.guest("guest000"); m.HasProblem() || m.GetSent() != 4 || m.GetRejected() != 2 || g.GetMailFailure() != "550 5.1.1 No such user" {
		t.Errorf("got %v and %v", m, g)
	}
	e.wantMailed(e.smtp.Take(t), "Guest004 Guest003")
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "")

	// An unclear refusal at the end counts only if the server still accepts another recipient.
	delete(replies, "guest0@host0.example.org")
	e.smtp.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Stored {
			replies[to] = smtptest.Reply(550, "No")
		}
		return script(step, to)
	})
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{RetryRejected: true}), "Guest000")
	if m, g := e.settled(), e.guest("guest005"); m.GetProblem().GetCode() != "mail_refused" || g.GetMail() != gatewayv1.MailState_MAIL_STATE_FAILED {
		t.Errorf("got %v and %v", m, g)
	}

	harness.WriteFile(t, e.mailFlags.SMTPPasswordFile, "wrong horse")
	r, err := e.organiser.SendTestMail(t.Context(), "me@example.net", nil)
	if e.Must(err); r.GetProblem().GetCode() != "mail_login" || strings.Contains(r.String(), "horse") || len(r.GetProblem().GetFixes()) == 0 {
		t.Errorf("a wrong password: got %v", r)
	}
}

// TestMailingOfSelection pauses a mailing whose only recipient no longer has the selected mail state.
func TestMailingOfSelection(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	e.smtp.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Rcpt {
			return smtptest.Reply(450, "4.2.0 <"+to+">: Recipient address rejected: Greylisted")
		}
		return nil
	})
	selection := gatewayv1.GuestSelection_builder{Query: "ana díaz", Mail: []gatewayv1.MailState{gatewayv1.MailState_MAIL_STATE_NOT_SENT}}
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: selection.Build()}.Build())
	e.Must(err)
	var m *gatewayv1.Mailing
	harness.Await(t, "the backoff", func() bool {
		m, err = e.organiser.Mailing(t.Context())
		return err == nil && m.HasProblem()
	})
	if text := m.String(); !strings.Contains(text, "Greylisted") || strings.Contains(text, "ana@") || strings.Contains(text, "díaz") {
		t.Errorf("want the reason without personal data, got %s", text)
	}
	_, err = e.organiser.PauseMailing(t.Context())
	e.Must(err)
	e.Stop()
	e.smtp.Follow(nil)
	e.serve(e.Data)
	_, err = e.organiser.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.settled()
	e.wantMailed(e.smtp.Take(t), "Ana")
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
			c.PublicURL, c.SMTP, c.MailFrom = guestURL, "smtp.invalid", "team@example.org"
			change(c)
		})
		_, err := w.Organiser(t).StartMailing(t.Context(), nil)
		if wantReason(t, want, err, "NOT_CONFIGURED"); !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		w.Stop()
	}
}
