package organiser_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestMailingPauses(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow+"103,4,Dai Sato,dai@example.org,Attending\n104,5,Eve New,eve@example.org,Attending\n", eventtest.Into("Attendees", false))
	arrived, proceed := e.HoldMessages()
	for range 2 { // the second organiser starts the same mailing
		_, err := e.Host.StartMailing(t.Context(), nil)
		e.Must(err)
	}
	_, err := e.Host.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(1, "")}.Build())
	eventtest.WantReason(t, "another mailing", err, "STALE")

	// While Ana's message is in flight, Ben is cancelled, and Cleo joins and is erased.
	<-arrived
	e.ChangeGuests("ben", eventtest.CancelGuest)
	e.Must(e.RedeemOnNewPhone(e.Guest("cleo").GetLink()).Session.EraseMe(t.Context()))
	proceed <- true
	if to := <-arrived; to != "dai@example.org" {
		t.Fatalf("mailing %s", to)
	}
	_, err = e.Host.PauseMailing(t.Context())
	e.Must(err)
	close(proceed)
	eventtest.Await(t, "the result of the message in flight", func() bool { return e.Settled().GetSent() == 2 })
	if m := e.Settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_PAUSED || m.GetRemaining() != 1 || m.HasProblem() {
		t.Errorf("got %v", m)
	}
	e.WantMailed(e.SMTP.Take(t), "Ana Dai")

	e.Restart()
	_, err = e.Host.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.Settled()
	e.WantMailed(e.SMTP.Take(t), "Eve")
}

func TestMailingFailures(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(6), eventtest.Into("Attendees", false))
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
	e.SMTP.Follow(script)
	_, err := e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	if m := e.Settled(); m.GetProblem().GetCode() != "mail_quota" || m.GetSent() != 2 || m.GetRejected() != 1 || m.GetRemaining() != 3 {
		t.Fatalf("got %v", m)
	}
	e.WantMailed(e.SMTP.Take(t), "Guest001 Guest002")

	quota = 100
	e.SMTP.Follow(script)
	_, err = e.Host.ResumeMailing(t.Context(), false)
	e.Must(err)
	if m, g := e.Settled(), e.Guest("guest000"); m.HasProblem() || m.GetSent() != 4 || m.GetRejected() != 2 || g.GetMailFailure() != "550 5.1.1 No such user" {
		t.Errorf("got %v and %v", m, g)
	}
	e.WantMailed(e.SMTP.Take(t), "Guest004 Guest003")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "")

	// An unclear refusal at the end counts only if the server still accepts another recipient.
	delete(replies, "guest0@host0.example.org")
	e.SMTP.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Stored {
			replies[to] = smtptest.Reply(550, "No")
		}
		return script(step, to)
	})
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{RetryRejected: true}), "Guest000")
	if m, g := e.Settled(), e.Guest("guest005"); m.GetProblem().GetCode() != "mail_refused" || g.GetMail() != gatewayv1.MailState_MAIL_STATE_FAILED {
		t.Errorf("got %v and %v", m, g)
	}
}

// TestMailingOfSelection pauses a mailing whose only recipient no longer has the selected mail state.
func TestMailingOfSelection(t *testing.T) {
	t.Parallel()
	e := startMailing(t, mailDelay(2*time.Minute))
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	e.SMTP.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Rcpt {
			return smtptest.Reply(450, "4.2.0 <"+to+">: Recipient address rejected: Greylisted")
		}
		return nil
	})
	selection := gatewayv1.GuestSelection_builder{Query: "ana díaz", Mail: []gatewayv1.MailState{gatewayv1.MailState_MAIL_STATE_NOT_SENT}}
	_, err := e.Host.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: selection.Build()}.Build())
	e.Must(err)
	var m *gatewayv1.Mailing
	eventtest.Await(t, "the backoff", func() bool {
		m, err = e.Host.Mailing(t.Context())
		return err == nil && m.HasProblem()
	})
	if text := m.String(); !strings.Contains(text, "Greylisted") || strings.Contains(text, "ana@") || strings.Contains(text, "díaz") {
		t.Errorf("want the reason without personal data, got %s", text)
	}
	_, err = e.Host.PauseMailing(t.Context())
	e.Must(err)
	e.Stop()
	e.SMTP.Follow(nil)
	e.Restart()
	_, err = e.Host.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.Settled()
	e.WantMailed(e.SMTP.Take(t), "Ana")
}

func TestUndeliverableAddress(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	r := e.ImportList("*", eventtest.GuestHeader+strings.Replace(eventtest.AnaRow, "example.org", "gmail", 1)+eventtest.BenRow, eventtest.Into("Attendees", false))
	if !strings.Contains(r.String(), "undeliverable_address") {
		t.Errorf("got %v, want a notice", r)
	}
	e.SMTP.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Data && to == "ana@gmail" {
			return smtptest.Reply(554, "Transaction failed: Invalid domain name: 'gmail'.")
		}
		return nil
	})
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ben")
	if m := e.Settled(); m.HasProblem() || m.GetRejected() != 1 {
		t.Errorf("got %v", m)
	}
}

func TestNextReminder(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	d := e.MailDesk()
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow, eventtest.Into("Attendees", false))
	want := func(invitations, reminders, round uint32) {
		t.Helper()
		c, err := d.CountRecipients(t.Context(), &gatewayv1.CountRecipientsRequest{})
		if e.Must(err); c.GetInvitations() != invitations || c.GetReminders() != reminders || c.GetReminderRound() != round {
			t.Fatalf("got %v, want %d invitations and %d reminders of round %d", c, invitations, reminders, round)
		}
	}
	want(3, 0, 1)
	e.SendMailing(gatewayv1.MailingOptions_builder{})
	e.RedeemOnNewPhone(e.Guest("cleo").GetLink())
	want(0, 2, 1)
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(1, ""), Selection: gatewayv1.GuestSelection_builder{Query: "ana"}.Build()}), "Ana")
	want(0, 1, 1) // Ana has just had this one
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(1, "")}), "Ben")
	want(0, 2, 2)
}

func TestChecksBeforeAMailing(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Invitations", false))
	for to, want := range map[string][]string{"me@example.org": {"mail_test_domain"}, "me@example.net": nil} {
		r, err := e.Host.SendTestMail(t.Context(), to, nil)
		e.Must(err)
		if received := e.SMTP.Take(t); len(received) != 1 || e.Works(eventtest.MailedLink.FindString(received[0].Text)) || !slices.Equal(eventtest.NoticeCodes(r.GetNotices()), want) {
			t.Errorf("a test to %s: got %v and %v", to, r, received)
		}
	}
	_, err := e.Host.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: eventtest.MessageWith(0, "Subject: Hi\n\n{nane}")}.Build())
	eventtest.WantReason(t, "a mistyped placeholder", err, "MALFORMED")
	_, err = e.Host.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{List: "Invitatoins"}.Build()}.Build())
	eventtest.WantReason(t, "a mistyped list", err, "MALFORMED")
}
