package harness

import (
	"time"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/organiser/mailer/smtptest"
)

// MailDelay replaces the two minutes for which a notice of requests or a contacts mail waits. Set it as UpCommand.MailDelay.
const MailDelay = 50 * time.Millisecond

// QuickMail makes an event send through a plain SMTP server, without a rate limit and after MailDelay. The event also needs a public URL.
func QuickMail(smtp *smtptest.Server) func(*servecmd.UpCommand) {
	return func(c *servecmd.UpCommand) {
		c.SMTP, c.MailFrom, c.MailRate, c.MailDelay = smtp.Address, "team@example.org", 1_000_000, MailDelay
	}
}
