package organiser_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	digitsSent     = gatewayv1.DigitsDelivery_DIGITS_DELIVERY_UNSPECIFIED
	digitsWaiting  = gatewayv1.DigitsDelivery_DIGITS_DELIVERY_WAITING
	digitsFailed   = gatewayv1.DigitsDelivery_DIGITS_DELIVERY_FAILED
	digitsRejected = gatewayv1.DigitsDelivery_DIGITS_DELIVERY_REJECTED
)

// mailbox follows the mail that attendees receive.
type mailbox struct{ eventtest.MailEvent }

func (e *event) mailbox() mailbox {
	return mailbox{eventtest.MailEvent{Event: e.Event, GuestList: e.GuestList, HTTP: e.At.HTTP}}
}

func (e mailbox) refuseAll(code int, text string) {
	e.SMTP.Follow(func(smtptest.Step, string) error { return smtptest.Reply(code, text) })
}

func (e mailbox) awaitDigits(h *eventtest.CodeHolder, want gatewayv1.DigitsDelivery) {
	e.T.Helper()
	eventtest.Await(e.T, want.String(), func() bool { return e.EmailOf(h).GetPendingDelivery() == want })
}

// wantMailProblem waits until the Mail page and the Overview have these codes, which are empty if mail works.
func (e mailbox) wantMailProblem(problem, attention string) {
	e.T.Helper()
	e.AwaitMail("the problem "+problem, func(m *gatewayv1.AttendeeMail) bool { return m.GetProblem().GetCode() == problem })
	o, err := gatewayv1.NewOverviewServiceClient(e.Host).GetOverview(e.T.Context(), &gatewayv1.GetOverviewRequest{})
	e.Must(err)
	got := ""
	for _, a := range o.GetAttention() {
		if strings.HasPrefix(a.GetCode(), "smtp_") {
			got += a.GetCode()
		}
	}
	if got != attention {
		e.T.Errorf("got %v on the Overview, want %q", o.GetAttention(), attention)
	}
}

func TestDigitsWaitForBusyServer(t *testing.T) {
	t.Parallel()
	g := startMailing(t, mailDelay(2*time.Second)) // the backoff is then longer than an attempt
	e := g.mailbox()
	ana, typo, cleo := e.JoinWithMail("ana", nil), e.JoinWithMail("typo", nil), e.JoinWithMail("cleo", nil)
	e.refuseAll(421, "4.4.2 Message submission rate exceeded")
	var group sync.WaitGroup
	for _, p := range []*eventtest.MailedPerson{ana, typo, cleo} {
		group.Go(func() {
			for range 4 { // more than the limit for an address
				if state, err := e.OfferEmail(p.CodeHolder, p.Name+"@example.org", eventtest.EveryUse); err != nil || state.GetPendingDelivery() != digitsWaiting {
					t.Errorf("%s: got %v, %v, want waiting digits", p.Name, state, err)
				}
			}
		})
	}
	group.Wait()
	e.wantMailProblem("mail_quota", "smtp_quota")

	t.Log("A restart loses none, and each attendee learns the result.")
	g.Stop()
	e.SMTP.Follow(func(_ smtptest.Step, to string) error {
		return map[string]error{"typo@example.org": smtptest.Reply(550, "5.1.1 No such user"), "cleo@example.org": smtptest.Reply(550, "No")}[to]
	})
	g.Restart()
	e.awaitDigits(ana.CodeHolder, digitsSent)
	e.awaitDigits(typo.CodeHolder, digitsRejected)
	e.awaitDigits(cleo.CodeHolder, digitsFailed)
	_, err := ana.Session.ConfirmEmail(t.Context(), eventtest.MailedDigits.FindString(e.MailTo(ana, "Confirm").Text))
	e.Must(err)
	e.wantMailProblem("", "")
}

// startFailingMail starts two gateways, and returns once the second shows that the first one's login was refused.
func startFailingMail(t *testing.T) (first, second *event) {
	t.Helper()
	first = startMailing(t, allowPrivate(true), mailDelay(2*time.Minute))
	second = first.another()
	a, ana := first.mailbox(), eventtest.People(1, 1)[0]
	a.Enrol(t, ana)
	a.SetEmail(&eventtest.CodeHolder{Person: *ana}, "ana@example.org", gatewayv1.EmailChoices_builder{SignIn: true}.Build())
	a.SetClosing(t, client.Now().Add(-time.Hour), 0)
	a.refuseAll(530, "5.7.0 Authentication required")
	a.Must(a.EmailLink(t.Context(), "ana@example.org"))
	second.mailbox().wantMailProblem("mail_login", "smtp_login")
	return first, second
}

func TestMailProblemOnTwoGateways(t *testing.T) {
	t.Parallel()
	first, second := startFailingMail(t)
	a, b := first.mailbox(), second.mailbox()

	t.Log("Trying again keeps the problem, and a message through the other gateway ends it.")
	m, err := b.AttendeeMail().ResumeAttendeeMail(t.Context(), &gatewayv1.ResumeAttendeeMailRequest{})
	if b.Must(err); !m.HasProblem() {
		t.Errorf("got %v", m)
	}
	a.SMTP.Follow(nil)
	b.AskForLink("ana@example.org")
	a.wantMailProblem("", "")
	b.wantMailProblem("", "")
}

func TestOtherSettingsEndMailProblem(t *testing.T) {
	t.Parallel()
	first, second := startFailingMail(t)
	first.mailbox().wantMailProblem("mail_login", "smtp_login")
	eventtest.NoError(t, second.MailDesk().Save(eventtest.ServerAt(smtptest.Start(t, smtptest.Options{}).Address, "", 60), ""))
	first.mailbox().wantMailProblem("", "")
}

func TestConfirmationRules(t *testing.T) {
	t.Parallel()
	e, ctx := startMailing(t).mailbox(), t.Context()
	eve, alice := e.JoinWithMail("eve", nil), e.JoinWithMail("alice", nil)
	digitsFor := func(address string) string {
		t.Helper()
		_, err := e.OfferEmail(eve.CodeHolder, address, eventtest.EveryUse)
		e.Must(err)
		return eventtest.MailedDigits.FindString(e.Received(1)[0].Text)
	}
	// The same digits come up by chance once in a million.
	for _, pair := range [][2]string{{"alİce@example.net", "alice@example.net"}, {"Bob@example.net", "bob@example.net"}} {
		digits := digitsFor(pair[0])
		digitsFor(pair[1])
		_, err := eve.Session.ConfirmEmail(ctx, digits)
		eventtest.WantField(t, err, "digits")
	}

	t.Log("Requests that send nothing do not count against the address.")
	for i := range 6 {
		digitsFor(fmt.Sprint("eve", i, "@example.org"))
	}
	for range 3 {
		_, err := e.OfferEmail(eve.CodeHolder, "alice@example.org", eventtest.EveryUse)
		eventtest.WantReason(t, "too many addresses", err, "RATE_LIMITED")
	}
	e.refuseAll(550, "Not your address")
	for range 3 {
		_, err := e.OfferEmail(alice.CodeHolder, "alice@example.org", eventtest.EveryUse)
		eventtest.WantReason(t, "a refused sender", err, "NOT_CONFIGURED")
	}
	e.SMTP.Follow(nil)
	e.Choose(alice, eventtest.EveryUse)
}

func TestContactsInAttendeesLanguage(t *testing.T) {
	t.Parallel()
	e := startMailing(t).mailbox()
	ana, ben := e.JoinWithMail("ana", eventtest.OnlyContacts), e.JoinWithMail("ben", nil)
	e.App(ana).Meet(e.App(ben))
	_, err := ana.Session.SetNote(t.Context(), ben.Wearer, "Tang")
	e.Must(err)
	_, err = ana.Session.SetEmail(t.Context(), gatewayv1.SetEmailRequest_builder{Address: "ana@example.org", Choices: eventtest.OnlyContacts, Language: "de-AT"}.Build())
	e.Must(err)
	e.SetClosing(t, client.Now(), time.Hour)
	files := e.Received(1)[0].Files
	cards, table := strings.ReplaceAll(string(files["contacts.vcf"]), "\r\n ", ""), string(files["contacts.csv"])
	if strings.Contains(cards, "Met at") || !strings.Contains(cards, `Tokyo 2020`) || !strings.Contains(cards, "Private Notiz: Tang") || !strings.Contains(table, "Kontaktdaten") {
		t.Errorf("want German in %s and %s", cards, table)
	}
}
