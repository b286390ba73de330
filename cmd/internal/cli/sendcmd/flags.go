package sendcmd

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/mail"
	"os"
	"strings"
	"time"

	"pinfold/internal/input/text"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/platform/file"
)

// PasswordVariable can hold the SMTP password. It has no flag, because other users can read a command line.
const PasswordVariable = "PINFOLD_SMTP_PASSWORD"

// Flags are the arguments and flags of a mailing, apart from those that reach the gateway.
type Flags struct {
	Dir string `arg:"" help:"Directory that 'pinfold admin invite' wrote. Edit the message.txt and reminder.txt that --preview creates there." type:"path" placeholder:"DIR"`

	Preview bool   `help:"Send nothing. Show who would be mailed, and write a sample to preview.html in the directory." aliases:"dry-run" xor:"sample" env:"-"`
	Test    string `help:"Send only a sample, with a link that does not work, to this address." xor:"sample" placeholder:"ADDRESS" env:"-"`
	Remind  bool   `help:"Send a reminder to those who were mailed their link and have not joined. Each person gets one for each --round." env:"-"`
	Round   *int   `help:"Number of the reminder. The default is 1. Use 2 to remind people a second time." placeholder:"N" env:"-"`

	From             string `help:"Sender, such as 'Event team <team@example.org>'. Without a name, the event's name is used." placeholder:"ADDRESS" env:"PINFOLD_MAIL_FROM"`
	ReplyTo          string `help:"Address for replies. The default is the sender." placeholder:"ADDRESS" env:"PINFOLD_MAIL_REPLY_TO"`
	SMTP             string `name:"smtp" help:"Your SMTP server. The default port is 587. Port 465 and smtps://HOST:PORT start with TLS, and other ports use STARTTLS. TLS is required except on loopback." placeholder:"HOST:PORT"`
	SMTPUser         string `name:"smtp-user" help:"User name for the SMTP server." placeholder:"NAME"`
	SMTPPasswordFile string `name:"smtp-password-file" help:"File containing the SMTP password. Without this flag, the password is read from the variable PINFOLD_SMTP_PASSWORD." type:"path" placeholder:"FILE"`
	SMTPCA           string `name:"smtp-ca" help:"CA certificate file for verifying the SMTP server. With this flag, TLS is required on loopback too." type:"path" placeholder:"FILE"`

	Rate          int           `help:"Send at most N messages per minute." default:"60" placeholder:"N" env:"PINFOLD_MAIL_RATE"`
	Limit         *int          `help:"Stop after N messages, for example to stay within a daily quota. The next run continues." placeholder:"N" env:"-"`
	RetryFor      time.Duration `help:"Stop retrying temporary failures once the server has accepted nothing for this long." default:"15m" env:"-"`
	RetryRejected bool          `help:"Also mail the addresses that the server rejected in earlier runs." env:"-"`
}

// Validate implements kong.Validatable.
func (f *Flags) Validate() error {
	switch {
	case f.Rate < 1:
		return fmt.Errorf("--rate=%d: want at least 1 message per minute", f.Rate)
	case f.Limit != nil && *f.Limit < 1:
		return fmt.Errorf("--limit=%d: want at least 1", *f.Limit)
	case f.RetryFor <= 0 || f.RetryFor > 24*time.Hour:
		return fmt.Errorf("--retry-for=%v: want a duration of up to 24h", f.RetryFor)
	case f.Round != nil && (*f.Round < 1 || !f.Remind):
		return fmt.Errorf("--round=%d: want at least 1, together with --remind", *f.Round)
	case f.SMTP == "" && !f.Preview:
		return errors.New("give --smtp HOST:PORT, your mail provider's SMTP server, or --preview to send nothing")
	case f.From == "" && !f.Preview:
		return errors.New("give --from ADDRESS, the sender of the messages")
	case f.SMTPPasswordFile != "" && f.SMTPUser == "":
		return errors.New("--smtp-password-file needs --smtp-user")
	}
	if _, err := mailer.ParseServer(f.SMTP); f.SMTP != "" && err != nil {
		return fmt.Errorf("--smtp: %w", err)
	}
	_, err := f.addresses()
	return err
}

// round is 0 for the invitation, and counts the reminders.
func (f *Flags) round() int {
	switch {
	case !f.Remind:
		return 0
	case f.Round == nil:
		return 1
	}
	return *f.Round
}

// addresses are the parsed address flags. Each is nil if its flag is not set.
type addresses struct{ from, replyTo, test *mail.Address }

func (f *Flags) addresses() (addresses, error) {
	var errs []error
	parse := func(flag, value string) *mail.Address {
		a, err := mailer.ParseAddress(value)
		if value != "" && err != nil {
			errs = append(errs, fmt.Errorf("%s %w", flag, err))
		}
		return a
	}
	a := addresses{parse("--from", f.From), parse("--reply-to", f.ReplyTo), parse("--test", f.Test)}
	return a, errors.Join(errs...)
}

func (f *Flags) server() (mailer.Server, error) {
	const maxCAFile = 1 << 20
	server, err := mailer.ParseServer(f.SMTP)
	if err != nil {
		return server, err
	}
	if f.SMTPCA != "" {
		certificates, err := file.Read(f.SMTPCA, maxCAFile)
		if err != nil {
			return server, fmt.Errorf("--smtp-ca: %w", err)
		}
		if server.Roots = x509.NewCertPool(); !server.Roots.AppendCertsFromPEM(text.Tidy(certificates)) {
			return server, fmt.Errorf("--smtp-ca: %s contains no certificate in PEM format", f.SMTPCA)
		}
	}
	if server.User = strings.TrimSpace(f.SMTPUser); server.User != "" {
		server.Password, err = f.password()
	}
	return server, err
}

func (f *Flags) password() (string, error) {
	const maxFile = 1 << 14
	if f.SMTPPasswordFile == "" {
		if password := strings.TrimRight(os.Getenv(PasswordVariable), "\r\n"); password != "" {
			return password, nil
		}
		return "", fmt.Errorf("--smtp-user needs a password: give --smtp-password-file FILE, or set %s", PasswordVariable)
	}
	content, err := file.ReadSecret(f.SMTPPasswordFile, maxFile)
	if err != nil {
		return "", fmt.Errorf("--smtp-password-file: %w", err)
	}
	decoded, err := text.Decode(content) // its errors can quote the file
	if password := strings.TrimSpace(decoded); err == nil && password != "" && !strings.Contains(password, "\n") {
		return password, nil
	}
	return "", fmt.Errorf("--smtp-password-file: %s must contain only the password, on one line, in UTF-8", f.SMTPPasswordFile)
}
