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

func messageWith(round uint32, text string) *gatewayv1.MailMessage {
	return gatewayv1.MailMessage_builder{Round: round, Text: text}.Build()
}

// holdMessages makes the SMTP server wait before it accepts each message. It reports each arrival, and continues after a value on proceed.
func (e *event) holdMessages() (arrived <-chan string, proceed chan<- bool) {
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
	e := startMailing(t)
	e.importList("*", guestHeader+anaRow+benRow+cleoRow+"103,4,Dai Sato,dai@example.org,Attending\n104,5,Eve New,eve@example.org,Attending\n", into("Attendees", false))
	arrived, proceed := e.holdMessages()
	for range 2 { // the second organiser starts the same mailing
		_, err := e.organiser.StartMailing(t.Context(), nil)
		e.Must(err)
	}
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: messageWith(1, "")}.Build())
	eventtest.WantReason(t, "another mailing", err, "STALE")

	// While Ana's message is in flight, Ben is cancelled, and Cleo joins and is erased.
	<-arrived
	e.change("ben", cancelGuest)
	e.Must(e.RedeemOnNewPhone(e.guest("cleo").GetLink()).Session.EraseMe(t.Context()))
	proceed <- true
	if to := <-arrived; to != "dai@example.org" {
		t.Fatalf("mailing %s", to)
	}
	_, err = e.organiser.PauseMailing(t.Context())
	e.Must(err)
	close(proceed)
	eventtest.Await(t, "the result of the message in flight", func() bool { return e.settled().GetSent() == 2 })
	if m := e.settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_PAUSED || m.GetRemaining() != 1 || m.HasProblem() {
		t.Errorf("got %v", m)
	}
	e.wantMailed(e.smtp.Take(t), "Ana Dai")

	e.Restart()
	_, err = e.organiser.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.settled()
	e.wantMailed(e.smtp.Take(t), "Eve")
}

func TestMailingFailures(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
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
}

// TestMailingOfSelection pauses a mailing whose only recipient no longer has the selected mail state.
func TestMailingOfSelection(t *testing.T) {
	t.Parallel()
	e := startMailing(t, mailDelay(2*time.Minute))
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
	eventtest.Await(t, "the backoff", func() bool {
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
	e.Restart()
	_, err = e.organiser.ResumeMailing(t.Context(), false)
	e.Must(err)
	e.settled()
	e.wantMailed(e.smtp.Take(t), "Ana")
}

func TestUndeliverableAddress(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	r := e.importList("*", guestHeader+strings.Replace(anaRow, "example.org", "gmail", 1)+benRow, into("Attendees", false))
	if !strings.Contains(r.String(), "undeliverable_address") {
		t.Errorf("got %v, want a notice", r)
	}
	e.smtp.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Data && to == "ana@gmail" {
			return smtptest.Reply(554, "Transaction failed: Invalid domain name: 'gmail'.")
		}
		return nil
	})
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Ben")
	if m := e.settled(); m.HasProblem() || m.GetRejected() != 1 {
		t.Errorf("got %v", m)
	}
}

func TestNextReminder(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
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

func TestChecksBeforeAMailing(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.importList("*", guestHeader+anaRow, into("Invitations", false))
	for to, want := range map[string][]string{"me@example.org": {"mail_test_domain"}, "me@example.net": nil} {
		r, err := e.organiser.SendTestMail(t.Context(), to, nil)
		e.Must(err)
		if received := e.smtp.Take(t); len(received) != 1 || e.works(eventtest.MailedLink.FindString(received[0].Text)) || !slices.Equal(noticeCodes(r.GetNotices()), want) {
			t.Errorf("a test to %s: got %v and %v", to, r, received)
		}
	}
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Message: messageWith(0, "Subject: Hi\n\n{nane}")}.Build())
	eventtest.WantReason(t, "a mistyped placeholder", err, "MALFORMED")
	_, err = e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{List: "Invitatoins"}.Build()}.Build())
	eventtest.WantReason(t, "a mistyped list", err, "MALFORMED")
}
