package e2e

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
)

// startMailedEvent starts an event that sends notices and contacts almost at once.
func startMailedEvent(t *testing.T) *guestEvent {
	t.Helper()
	e, c := &guestEvent{CodeEvent: harness.CodeEvent{T: t}, GuestList: eventtest.GuestList{SMTP: smtptest.Start(t, smtptest.Options{UTF8: true})}}, &servecmd.UpCommand{}
	harness.QuickMail(e.SMTP)(c)
	e.mailFlags = c.MailFlags
	e.mailFlags.SMTPAllowPrivate = true
	e.serve(t.TempDir())
	return e
}

// mailbox returns the helpers for mail. They are valid until the next restart.
func (e *guestEvent) mailbox() eventtest.MailEvent {
	return eventtest.MailEvent{Event: e.Event(), GuestList: e.GuestList, HTTP: e.At.HTTP}
}
