package e2e

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestContactsMailAtFinish follows the contacts mail from the closing to the finish.
func TestContactsMailAtFinish(t *testing.T) {
	t.Parallel()
	e, ctx := startMailedEvent(t), t.Context()
	ana, ben := e.mailbox().JoinWithMail("ana", eventtest.OnlyContacts), e.mailbox().JoinWithMail("ben", gatewayv1.EmailChoices_builder{SignIn: true}.Build())
	e.mailbox().App(ana).Meet(e.mailbox().App(ben))
	e.SetClosing(t, client.Now(), 0)
	first := e.mailbox().MailTo(ana, "Your contact from")
	eventtest.WantContacts(t, first, "ben")
	e.mailbox().WantContactsDone(1)

	t.Log("The settings can still be saved. Finishing warns of unsent mail, and ends it.")
	e.SMTP.Follow(func(_ smtptest.Step, to string) error {
		return map[string]error{"ben@example.org": smtptest.Reply(550, "5.4.5 Daily sending quota exceeded")}[to]
	})
	e.mailbox().Choose(ben, eventtest.OnlyContacts)
	d := e.MailDesk()
	eventtest.NoError(t, d.Save(eventtest.ServerAt(e.SMTP.Address, "", 1_000_000), ""))
	e.useToken(e.OperatorToken(t, "direct"))
	_, _, err := e.OperatorWith(t, "direct").CorrectTime(ctx, client.Now()) // the log's time would pass the closing only within a minute
	e.Must(err)
	code, stdout, stderr := harness.Run(t, e.admin("wind-down", "--finish", "--yes", "--output", "json")...)
	if code != 0 || len(harness.OneObject(t, stdout)) != 2 || !strings.Contains(stderr, "waiting for their contacts by mail: 1.") {
		t.Errorf("got code %d, %s and %s", code, stdout, stderr)
	}
	e.mailbox().AwaitMail("the finish", (*gatewayv1.AttendeeMail).GetFinished)
	eventtest.WantReason(t, "a link after the finish", e.EmailLink(ctx, "ana@example.org"), "NOT_CONFIGURED")
	e.mailbox().FollowLink(http.MethodPost, e.mailbox().UnsubscribeLink(first), http.StatusOK, "already ended")
}

func TestAttendeeMailAfterRestore(t *testing.T) {
	t.Parallel()
	e := startMailedEvent(t)
	ana, ben, cleo := e.mailbox().JoinWithMail("ana", eventtest.EveryUse), e.mailbox().JoinWithMail("ben", eventtest.EveryUse), e.mailbox().JoinWithMail("cleo", nil)
	e.mailbox().App(ana).Meet(e.mailbox().App(ben))
	e.mailbox().App(ana).Meet(e.mailbox().App(cleo))
	backups, lost := filepath.Join(t.TempDir(), "backups"), e.Data
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.mailbox().Scan(cleo, ben)
	e.mailbox().FollowLink(http.MethodPost, e.mailbox().UnsubscribeLink(e.mailbox().MailTo(ben, "1 request")), http.StatusOK, "no more")
	e.mailbox().Choose(ben, gatewayv1.EmailChoices_builder{SignIn: true}.Build())
	e.Stop()

	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)
	closed := client.Now()
	e.SetClosing(t, closed, time.Hour)
	e.mailbox().App(ben).Rename("ben")
	if m := e.mailbox().AwaitMail("the closing", func(m *gatewayv1.AttendeeMail) bool { return m.GetContactsWaiting() > 0 }); !m.GetPaused() ||
		m.GetContactsWaiting() != 1 || m.GetNoticesChosen() != 1 || m.GetHiddenCards() != 2 {
		t.Errorf("got %v, want only Ana's paused mail, and two hidden cards", m)
	}
	if e.mailbox().AskForLink("ana@example.org") == "" {
		t.Error("want a sign-in link during the pause")
	}
	_, err := e.mailbox().AttendeeMail().ResumeAttendeeMail(t.Context(), &gatewayv1.ResumeAttendeeMailRequest{})
	e.Must(err)
	m := e.mailbox().MailTo(ana, "Your 2 contacts")
	if eventtest.WantContacts(t, m, "ben"); !strings.Contains(m.Text, "details are missing: 1.") {
		t.Errorf("want a note about the hidden card in %s", m.Text)
	}

	t.Log("A card that returns before the uploads end causes an update.")
	e.mailbox().App(cleo).Rename("cleo")
	e.SetClosing(t, closed, time.Millisecond)
	eventtest.WantContacts(t, e.mailbox().MailTo(ana, "updated contacts"), "cleo", "ben")
}

func TestEmailAfterRestore(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	links := e.mailbox().MailedLinks(eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow)
	ana, ben, cleo := e.RedeemOnNewPhone(links["Ana"]), e.RedeemOnNewPhone(links["Ben"]), e.RedeemOnNewPhone(links["Cleo"])
	e.mailbox().SetEmail(ana, "ana@example.org", eventtest.EveryUse)
	e.mailbox().SetEmail(ben, "ben@example.org", eventtest.EveryUse)
	e.mailbox().SetEmail(cleo, "cleo@example.org", eventtest.EveryUse)
	dai := e.RedeemOnNewPhone(e.JoinCode())
	backups, lost := filepath.Join(t.TempDir(), "backups"), e.Data
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.mailbox().SetEmail(dai, "shared@example.org", eventtest.EveryUse)
	intruder := e.RedeemOnNewPhone(e.mailbox().AskForLink("shared@example.org"))
	tablet := e.RedeemOnNewPhone(e.mailbox().AskForLink("ana@example.org"))
	e.mailbox().SetEmail(ana, "ana@example.org", gatewayv1.EmailChoices_builder{SignIn: true, Contacts: true}.Build())
	e.mailbox().SetEmail(ben, "", nil)
	e.Stop()

	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)
	e.Returns("a device that signed in after the backup", tablet)
	if c := e.mailbox().EmailOf(tablet).GetChoices(); !c.GetSignIn() || c.GetRequests() || !c.GetContacts() {
		t.Errorf("got %v, want the notices to stay off", c)
	}
	e.mailbox().WantNoLink("ben@example.org")
	if e.RedeemOnNewPhone(e.mailbox().AskForLink("cleo@example.org")).Wearer != cleo.Wearer {
		t.Error("Cleo's link opened another account")
	}

	t.Log("Dai's address is gone but its device is not, as after an interrupted change. That device cannot complete the change.")
	e.Returns("the intruder", intruder)
	e.mailbox().SetEmail(intruder, "", nil)
	e.mailbox().SetEmail(dai, "", nil)
	e.mailbox().WantSignedOut("the intruder", intruder)
	e.Stop()

	restored, _ = e.Restore(backups, lost, "--without-withdrawals")
	e.serve(restored)
	e.mailbox().WantNoLink("ben@example.org")
}
