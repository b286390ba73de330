package mailer_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"unicode"
	"unicode/utf8"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/organiser/notice"
)

// The steps that options control, instead of a script.
const (
	greeting smtptest.Step = -1 - iota
	login
)

// refuse sends a message to a server that gives a reply, such as "550 No", at one step.
func refuse(t *testing.T, at smtptest.Step, reply string, m *mailer.Message) *mailer.Failure {
	t.Helper()
	code, err := strconv.Atoi(reply[:3])
	if err != nil {
		t.Fatal(err)
	}
	refusal, options := smtptest.Reply(code, reply[4:]), smtptest.Options{User: "team", Password: password}
	switch at {
	case greeting:
		options.GreetingReply = refusal
	case login:
		options.LoginReply = refusal
	}
	server := smtptest.Start(t, options)
	server.Follow(func(step smtptest.Step, _ string) error {
		if step == at {
			return refusal
		}
		return nil
	})
	client := clientOf(t, server)
	client.Server.User, client.Server.Password = "team", password
	failure := client.Send(t.Context(), m)
	if failure == nil {
		t.Fatalf("%q: no failure", reply)
	}
	return failure
}

// TestReplies uses shortened replies of Microsoft 365, Gmail, Amazon SES, SendGrid, Mailgun, Brevo, Postfix and Exim, and variations.
func TestReplies(t *testing.T) {
	const mail, rcpt, data = smtptest.Mail, smtptest.Rcpt, smtptest.Data
	type replies map[smtptest.Step][]string
	for _, c := range []struct {
		kind       mailer.Kind
		code, text string
		replies    replies
	}{
		{mailer.BadRecipient, "mail_recipient", "", replies{
			rcpt: {
				"550 5.1.1 <ana@example.org>: Recipient address rejected: User unknown in relay recipient table",
				"550 5.1.10 RESOLVER.ADR.RecipientNotFound", "501 5.1.3 Invalid address", "550 Unrouteable address", "550 No Such User Here",
				"504 5.5.2 <ana@example.org>: Recipient address rejected: need fully-qualified address",
				"552 5.2.2 The email account that you tried to reach is over quota", "552 <ana@example.org>... Mail quota exceeded",
				"550 5.2.1 The user you are trying to contact is receiving mail at a rate that prevents delivery",
				"550 5.2.2 Your message bounced: mailbox full", "550 5.1.1 No such user, see https://example.net/spam/rate-limit",
			},
			data: {
				"550 5.1.1 User unknown", "552 5.2.2 <ana@example.org>: Mailbox full",
				"554 Transaction failed: Invalid domain name", "554 Transaction failed: Domain contains illegal character",
			},
		}},
		{mailer.Refused, "mail_refused", "", replies{rcpt: {
			"550 No", "550 5.1.0 Address rejected", "550 5.4.1 Recipient address rejected: Access denied",
			"554 5.7.1 <ana@example.org>: Recipient address rejected: Access denied",
		}}},
		{mailer.Deferred, "mail_deferred", "", replies{
			rcpt: {
				"450 4.7.1 <ana@example.org>: Recipient address rejected: Greylisted by policy", "452 4.2.2 Over quota",
				"450 4.2.1 The user you are trying to contact is receiving mail too quickly",
				"450 4.1.2 <ana@example.org>: Recipient address rejected: Domain not found",
			},
			data: {"451 Temporary service failure"},
		}},
		{mailer.Unavailable, "mail_unavailable", "", replies{
			greeting: {"421 4.7.0 Try again later, closing connection. (EHLO)"},
			login:    {"454 4.7.0 Temporary authentication failure"},
			mail:     {"421 4.4.5 Server busy"},
		}},
		{mailer.Unavailable, "mail_quota", "quota or rate limit", replies{
			login: {"451 Authentication failed: Maximum credits exceeded"},
			mail:  {"421 4.4.2 Message submission rate for this client has exceeded the configured limit"},
			rcpt:  {"450 4.2.1 Peak SMTP relay limit exceeded for customer", "450 4.7.1 Error: too much mail from 192.0.2.1"},
			data: {
				"454 Throttling failure: Daily message quota exceeded", "454 Throttling failure: Maximum sending rate exceeded",
				"421 Domain example.org is not allowed to send: recipient limit exceeded",
				"550 5.7.1 Rate limit exceeded", "432 4.3.2 STOREDRV.ClientSubmit; sender thread limit exceeded",
			},
		}},
		{mailer.Unavailable, "mail_policy", "", replies{
			rcpt: {"454 4.7.1 <ana@example.org>: Relay access denied"},
			data: {"421 Domain example.org is not allowed to send: Please activate your Mailgun account"},
		}},
		{mailer.Fatal, "mail_quota", "quota or rate limit", replies{
			mail: {"550 5.4.5 Daily user sending limit exceeded"},
			rcpt: {
				"554 5.7.1 <ana@example.org>: Recipient address rejected: You have exceeded your quota",
				"554 5.7.1 <ana@example.org>: Recipient address rejected: Policy Rejection- Quota Exceeded",
				"550 Domain example.org has exceeded the max emails per hour", "554 5.2.2 mailbox full; STOREDRV.Submission",
			},
			data: {
				"554 5.2.2 mailbox full; STOREDRV.Submission", "554 5.2.0 ", "552 5.2.2 Mailbox full", "550 5.1.90 Too much",
				"554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
			},
		}},
		{mailer.Fatal, "mail_sender", "refuses mail from team@example.org", replies{
			mail: {"550 5.1.1 No such user"},
			rcpt: {
				"550 5.1.0 <team@example.org>: Sender address rejected: User unknown", "550 Unrouteable address\nSender verify failed",
				"553 5.1.8 Domain not found", "550 5.1.1 team@example.org.",
			},
			data: {
				"554 5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException", "550 The from address does not match a verified Sender Identity",
				"554 5.2.252 SendAsDenied; other@example.org not allowed to send as team@example.org",
				"554 Message rejected: Email address is not verified. These identities failed the check: team@example.org",
			},
		}},
		{mailer.Fatal, "mail_policy", "", replies{
			login: {"525 5.7.1 Unauthorized IP address"},
			rcpt: {
				"554 5.7.1 <ana@example.org>: Relay access denied", "550 relay not permitted", "550 5.7.708 Traffic not accepted from this IP",
				"554 5.7.1 Service unavailable; Client host [192.0.2.1] blocked", "550 5.1.8 Access denied, bad outbound sender",
			},
			data: {
				"554 Transaction failed", "550 5.7.30 DKIM does not pass", "502 5.7.0 Your SMTP account is not yet activated",
				"554 5.2.0 STOREDRV.Submission.Exception:OutboundSpamException", "550 5.7.1 Message to ana@example.org rejected",
				"554 Message rejected: Email address is not verified. These identities failed the check: ana@example.org",
			},
		}},
		{mailer.Fatal, "mail_message", "too large", replies{data: {"552 5.3.4 Message size exceeds fixed limit"}}},
		{mailer.Fatal, "mail_greeting", "EHLO", replies{
			greeting: {"501 Syntax error"},
			mail:     {"550 Access denied - Invalid HELO name"},
			rcpt: {
				"504 5.5.2 <laptop>: Helo command rejected: need fully-qualified hostname", "504 5.5.2 ",
				"450 4.7.1 <pc.example.net>: Helo command rejected: Host not found",
			},
		}},
		{mailer.Fatal, "mail_password_disabled", "disabled password login", replies{login: {
			"550 5.7.30 Basic authentication is not supported for Client Submission", "550 5.7.30 ",
			"535 5.7.139 Authentication unsuccessful, SmtpClientAuthentication is disabled for the Tenant",
			"534 5.7.9 Application-specific password required", "534 5.7.14 Please log in via your web browser",
			"535 5.7.0 Application password is REQUIRED",
		}}},
		{mailer.Fatal, "mail_login", "check the user and the password", replies{login: {
			"535 5.7.8 Username and Password not accepted", "535 5.7.139 Authentication unsuccessful, the user credentials were incorrect",
		}}},
		{mailer.Fatal, "mail_login", "requires a login", replies{
			mail: {"530 5.7.57 Client not authenticated to send mail", "550 Unauthenticated senders not allowed"},
			rcpt: {"550 authentication required"},
		}},
	} {
		for at, all := range c.replies {
			for _, reply := range all {
				got := refuse(t, at, reply, messageTo("ana@example.org"))
				if got.Kind != c.kind || got.Notice().Code != c.code || !strings.Contains(got.Text, c.text) || !strings.Contains(got.Text, reply[:3]) {
					t.Errorf("%q at step %d: got kind %d, %s: %s", reply, at, got.Kind, got.Notice().Code, got.Text)
				}
			}
		}
	}
}

// TestAddressesAreNotWords checks that nobody pauses a mailing by the choice of an address.
func TestAddressesAreNotWords(t *testing.T) {
	for _, to := range []string{"myteam@example.org", "team@example.org", "team@example.org.uk", "helo@example.org", "a@throttle.example", "o'credits@spam.example"} {
		_, domain, _ := strings.Cut(to, "@")
		if got := refuse(t, smtptest.Rcpt, "550 5.1.1 <"+to+">: rejected by "+domain, messageTo(to)); got.Kind != mailer.BadRecipient {
			t.Errorf("%s: got kind %d: %v", to, got.Kind, got)
		}
	}
}

func TestMalformedAddressMayBeTheSenders(t *testing.T) {
	for from, want := range map[string]mailer.Kind{"team@example.org": mailer.BadRecipient, "team@example": mailer.Fatal} {
		m := messageTo("ana@gmail")
		m.From.Address = from
		if got := refuse(t, smtptest.Data, "554 Transaction failed: Invalid domain name", m); got.Kind != want {
			t.Errorf("%s: got kind %d: %v", from, got.Kind, got)
		}
	}
}

func TestBlockedPort(t *testing.T) {
	timeout := &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
	for _, c := range []struct {
		port    int
		err     error
		blocked bool
	}{
		{25, timeout, true},
		{465, timeout, true},
		{587, timeout, true},
		{2525, timeout, false},
		{587, &net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}}, false},
	} {
		client := &mailer.Client{Server: mailer.Server{Host: "smtp.example.org", Port: c.port}, Dial: func(context.Context) (net.Conn, error) { return nil, c.err }}
		got := client.Send(t.Context(), messageTo("ana@example.org"))
		if got.Kind != mailer.Fatal || strings.Contains(got.Text, "Use port 2525") != c.blocked || strings.Contains(got.Text, "smtps://") == c.blocked {
			t.Errorf("port %d: got kind %d: %v", c.port, got.Kind, got)
		}
	}
}

// TestSilentPort checks that the advice is the same if the port has replied before. Only then is the message retried.
func TestSilentPort(t *testing.T) {
	for _, reached := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			conn, _ := net.Pipe()
			client := &mailer.Client{
				Server: mailer.Server{Host: "localhost", Port: 25}, Reached: reached, Dial: func(context.Context) (net.Conn, error) { return conn, nil },
			}
			got := client.Send(t.Context(), messageTo("ana@example.org"))
			if got.Notice().Code != "mail_connection" || !strings.Contains(got.Text, "check the host and the port") || got.IsTransient() != reached {
				t.Errorf("reached %v: got kind %d: %v", reached, got.Kind, got)
			}
		})
	}
}

func TestNoticeThroughWrapping(t *testing.T) {
	failure := refuse(t, login, "534 5.7.9 No", messageTo("ana@example.org"))
	err := fmt.Errorf("send: %w", failure)
	n := notice.Of(err, "other")
	if n.Code != "mail_password_disabled" || n.Text != "send: "+failure.Text || len(n.Fixes) != 2 || n.Fixes[0].Setting != "smtp-password-file" {
		t.Errorf("got %#v", n)
	}
	if got, _ := errors.AsType[*mailer.Failure](err); got != failure || strings.Contains(n.Text, "--") || !strings.Contains(err.Error(), "--smtp-password-file FILE") {
		t.Errorf("got %v", err)
	}
}

func TestSecretsAreHidden(t *testing.T) {
	m := messageTo("ana@example.org")
	m.Text = "https://pins.example.org/#pin=abcdefghijklmnop"
	for reply, want := range map[string]string{
		"550 5.1.1 Not https://pins.example.org/#pin=abcdefgh\n5.1.1 ijklmnop here": "550 5.1.1 Not xxxxx here",
		"550 5.1.1 Not AHRlYW0AY29ycmVjdCBob3JzZQ== here":                           "550 5.1.1 Not xxxxx here",
	} {
		if got := refuse(t, smtptest.Rcpt, reply, m); got.Text != want {
			t.Errorf("got %q, want %q", got.Text, want)
		}
	}

	// Some providers use one token as the user and the password.
	client := clientOf(t, smtptest.Start(t, smtptest.Options{User: "team", Password: password}))
	client.Server.User, client.Server.Password = "token123", "token123"
	if got := client.Send(t.Context(), m); got == nil || strings.Contains(got.Error(), "token123") {
		t.Errorf("got %v", got)
	}
}

// FuzzReply checks the promises about Failure.Text, and the kinds that a reply to DATA can have.
func FuzzReply(f *testing.F) {
	const code = "abcdefghijklmnop"
	const link = "https://pins.example.org/#pin=" + code
	for _, text := range []string{
		"5.7.1 Spam URL <" + link + ">", "5.7.1 " + link[:38] + "\n5.7.1 " + link[38:], "#pin=3D" + code, "%23pin%3D" + code, "ABCD-EFGH-IJKL-MNOP",
		"https://other.example/#pin=other", "correct\nhorse", "\xff\x1b[2J\u202e", "5.2.0 " + strings.Repeat("é", 600),
		"5.1.1 " + strings.Repeat("a", 476) + password, "basic auth " + strings.Repeat("山", 300),
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		m := messageTo("ana@example.org")
		m.Text = "Open " + link + "\n"
		got := refuse(t, smtptest.Data, "554 "+text, m)
		if len(got.Text) > 500 || !utf8.ValidString(got.Text) || strings.ContainsFunc(got.Text, unicode.IsControl) || got.Kind == mailer.Refused {
			t.Errorf("got kind %d and %q", got.Kind, got.Text)
		}
		joined := strings.NewReplacer(" ", "", "-", "").Replace(strings.ToLower(got.Text))
		if strings.Contains(got.Text, password) || strings.Contains(got.Text, "#pin=") || strings.Contains(joined, code) {
			t.Errorf("a secret is in %q", got.Text)
		}
	})
}
