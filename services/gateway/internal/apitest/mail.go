package apitest

import (
	"crypto/x509"
	"net/mail"
	"os"
	"testing"
	"time"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/testkit/eventtest"
	"pinfold/services/gateway/server"
)

// PublicURL is the start of the links in mail.
const PublicURL = eventtest.PublicURL

// SMTP starts an SMTP server. The option sets PublicURL, and makes a gateway send through that server as team@example.org, without a rate
// limit. Notices and contacts wait 50 ms instead of two minutes.
func SMTP(t *testing.T, o smtptest.Options) (*smtptest.Server, Option) {
	t.Helper()
	smtp := smtptest.Start(t, o)
	certificate, err := os.ReadFile(smtp.CAFile)
	eventtest.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificate)
	to, err := mailer.ParseServer(smtp.Address)
	eventtest.NoError(t, err)
	to.User, to.Password = o.User, o.Password
	if o.Security != smtptest.Plain {
		to.Roots = roots
	}
	return smtp, func(c *server.Config) {
		c.PublicURL = PublicURL
		c.Mail = mailing.Flags{
			Rate: 1_000_000, Delay: 50 * time.Millisecond,
			Settings: func() (mailing.Settings, error) {
				return mailing.Settings{Server: to, From: &mail.Address{Address: "team@example.org"}}, nil
			},
		}
		if to.Roots != nil {
			c.Mail.Roots = func() (*x509.CertPool, error) { return roots, nil }
		}
	}
}

// Mail returns the helpers for the mail that this gateway sends to a server from [SMTP].
func (g *Gateway) Mail(smtp *smtptest.Server) eventtest.MailEvent {
	g.T.Helper()
	return eventtest.MailEvent{Event: g.Event, GuestList: eventtest.NewGuestList(g.T, g.Apps, smtp), HTTP: g.At.HTTP}
}
