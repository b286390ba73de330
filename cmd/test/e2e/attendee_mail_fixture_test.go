package e2e

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
)

// mailedEvent is an event that sends notices and contacts almost at once.
type mailedEvent struct{ *guestEvent }

func startMailedEvent(t *testing.T) mailedEvent {
	t.Helper()
	e, c := mailedEvent{&guestEvent{CodeEvent: harness.CodeEvent{T: t}, smtp: smtptest.Start(t, smtptest.Options{UTF8: true})}}, &servecmd.UpCommand{}
	harness.QuickMail(e.smtp)(c)
	e.mailFlags = c.MailFlags
	e.mailFlags.SMTPAllowPrivate = true
	e.serve(t.TempDir())
	return e
}

// mailbox returns the helpers for mail. They are valid until the next restart.
func (e *guestEvent) mailbox() eventtest.MailEvent {
	return eventtest.MailEvent{Event: e.Event(), SMTP: e.smtp, Host: e.organiser, HTTP: e.At.HTTP}
}
