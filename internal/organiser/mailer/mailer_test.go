package mailer_test

import (
	"crypto/x509"
	"net/mail"
	"os"
	"strings"
	"testing"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
)

const password = "correct horse"

func clientOf(t *testing.T, s *smtptest.Server) *mailer.Client {
	t.Helper()
	server, err := mailer.ParseServer(s.Address)
	if err != nil {
		t.Fatal(err)
	}
	c := &mailer.Client{Server: server}
	t.Cleanup(c.Close)
	return c
}

func rootsOf(t *testing.T, s *smtptest.Server) *x509.CertPool {
	t.Helper()
	roots := x509.NewCertPool()
	if pem, err := os.ReadFile(s.CAFile); err != nil || !roots.AppendCertsFromPEM(pem) {
		t.Fatal("no certificate:", err)
	}
	return roots
}

func messageTo(address string) *mailer.Message {
	return &mailer.Message{
		Content: mailer.Content{Subject: "Hello", Text: "Hello\n.\nthere\n", HTML: "<p>Hello"},
		From:    &mail.Address{Address: "team@example.org"}, To: &mail.Address{Address: address}, ID: "1",
	}
}

// TestSecurity treats a server on loopback as a remote one by clearing Server.Loopback.
func TestSecurity(t *testing.T) {
	remote := func(s *mailer.Server, _ *x509.CertPool) { s.Loopback = false }
	trusted := func(s *mailer.Server, roots *x509.CertPool) { s.Loopback, s.Roots = false, roots }
	local := func(*mailer.Server, *x509.CertPool) {}
	for _, c := range []struct {
		name     string
		security smtptest.Security
		change   func(*mailer.Server, *x509.CertPool)
		want     string
	}{
		{"STARTTLS", smtptest.StartTLS, trusted, ""},
		{"implicit TLS", smtptest.ImplicitTLS, trusted, ""},
		{"no TLS", smtptest.Plain, remote, "does not offer TLS"},
		{"STARTTLS with an unknown CA", smtptest.StartTLS, remote, "--smtp-ca"},
		{"implicit TLS with an unknown CA", smtptest.ImplicitTLS, remote, "--smtp-ca"},
		{"another name", smtptest.StartTLS, func(s *mailer.Server, r *x509.CertPool) { s.Host, s.Roots = "localhost", r }, "host name on the certificate"},
		{"loopback without TLS", smtptest.Plain, local, ""},
		{"loopback with an unknown CA", smtptest.StartTLS, local, ""},
		{"loopback with a CA, and no TLS", smtptest.Plain, func(s *mailer.Server, r *x509.CertPool) { s.Roots = r }, "does not offer TLS"},
		{"implicit TLS on a STARTTLS port", smtptest.StartTLS, func(s *mailer.Server, _ *x509.CertPool) { s.ImplicitTLS = true }, "omit smtps://"},
		{"wrong password", smtptest.StartTLS, func(s *mailer.Server, _ *x509.CertPool) { s.Password += "!" }, "login as team failed: 535"},
		{"no login", smtptest.StartTLS, func(s *mailer.Server, _ *x509.CertPool) { s.User = "" }, "requires a login"},
	} {
		t.Run(c.name, func(t *testing.T) {
			server := smtptest.Start(t, smtptest.Options{Security: c.security, User: "team", Password: password})
			client := clientOf(t, server)
			client.Server.User, client.Server.Password = "team", password
			c.change(&client.Server, rootsOf(t, server))
			message := messageTo("ana@example.org")
			failure, got := client.Send(t.Context(), message), server.Take(t)
			if c.want == "" {
				if failure != nil || len(got) != 1 || got[0].Text != message.Text || got[0].Encrypted != (c.security != smtptest.Plain) {
					t.Errorf("got %v and %+v", failure, got)
				}
			} else if failure == nil || failure.Kind != mailer.Fatal || !strings.Contains(failure.Error(), c.want) ||
				strings.Contains(failure.Text, "--") || strings.Contains(failure.Error(), password) || len(got) > 0 {
				t.Errorf("got %#v and %d messages, want %q", failure, len(got), c.want)
			}
		})
	}
}

func TestFailures(t *testing.T) {
	server := smtptest.Start(t, smtptest.Options{})
	client := clientOf(t, server)
	for _, c := range []struct {
		step  smtptest.Step
		reply error
		want  mailer.Kind
	}{
		{smtptest.Mail, smtptest.Reply(451, "4.7.0 Slow down"), mailer.Unavailable},
		{smtptest.Mail, smtptest.Reply(421, "Closing"), mailer.Unavailable},
		{smtptest.Mail, smtptest.ErrHangUp, mailer.Unavailable},
		{smtptest.Mail, smtptest.Reply(550, "No"), mailer.Fatal},
		{smtptest.Rcpt, smtptest.Reply(450, "4.2.0 Greylisted"), mailer.Deferred},
		{smtptest.Rcpt, smtptest.ErrHangUp, mailer.Deferred},
		{smtptest.Rcpt, smtptest.Reply(550, "5.1.1 No such user"), mailer.BadRecipient},
		{smtptest.Rcpt, smtptest.Reply(553, "5.7.1 <team@example.org>: not your address"), mailer.Fatal},
		{smtptest.Rcpt, smtptest.Reply(554, "5.7.1 <ana@example.org>: no relaying"), mailer.Fatal},
		{smtptest.Data, smtptest.Reply(452, "4.3.1 Disk full"), mailer.Deferred},
		{smtptest.Data, smtptest.Reply(552, "5.2.2 Mailbox full"), mailer.Fatal},
		{smtptest.Data, smtptest.Reply(554, "5.2.252 May not send as that user"), mailer.Fatal},
		{smtptest.Data, smtptest.Reply(550, "5.4.5 Daily quota used"), mailer.Fatal},
		{smtptest.Data, smtptest.ErrHangUp, mailer.Unconfirmed},
	} {
		server.Follow(func(step smtptest.Step, _ string) error {
			if step == c.step {
				return c.reply
			}
			return nil
		})
		if got := client.Send(t.Context(), messageTo("ana@example.org")); got == nil || got.Kind != c.want {
			t.Errorf("%v at step %d: got %#v, want kind %d", c.reply, c.step, got, c.want)
		}
		server.Follow(nil)
		if failure, got := client.Send(t.Context(), messageTo("ben@example.org")), server.Take(t); failure != nil || len(got) != 1 || got[0].Recipient != "ben@example.org" {
			t.Errorf("after %v: got %v and %+v", c.reply, failure, got)
		}
	}
	if got := client.Send(t.Context(), messageTo("josé@example.org")); got == nil || got.Kind != mailer.Refused {
		t.Errorf("without SMTPUTF8: got %#v", got)
	}
	m := messageTo("ana@example.org")
	m.From.Address = "équipe@example.org"
	if got := client.Send(t.Context(), m); got == nil || got.Kind != mailer.Fatal || got.Notice().Code != "mail_sender" {
		t.Errorf("a sender that needs SMTPUTF8: got %#v", got)
	}
}

func TestGreetsWithFullNameOrAddress(t *testing.T) {
	server := smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS})
	failure, got := clientOf(t, server).Send(t.Context(), messageTo("ana@example.org")), server.Take(t)
	if failure != nil || len(got) != 1 || !strings.Contains(got[0].Greeting, ".") {
		t.Errorf("got %v and %+v", failure, got)
	}
}

func TestReconnectsAtOnce(t *testing.T) {
	server := smtptest.Start(t, smtptest.Options{})
	client, transactions := clientOf(t, server), 0
	server.Follow(func(step smtptest.Step, _ string) error {
		if step == smtptest.Mail {
			if transactions++; transactions%3 == 0 {
				return smtptest.Reply(421, "Too many messages on this connection")
			}
		}
		return nil
	})
	for range 5 {
		if failure := client.Send(t.Context(), messageTo("ana@example.org")); failure != nil {
			t.Fatal(failure)
		}
	}
	if got := len(server.Take(t)); got != 5 {
		t.Errorf("%d messages, want 5", got)
	}
}

func TestEncodedWordsStayText(t *testing.T) {
	const word = "=?utf-8?q?x=0D=0Ay?="
	for _, text := range []string{word, `Ana, "` + word, strings.Repeat("山 "+word, 9)} {
		m := messageTo("ana@example.org")
		m.Subject, m.From.Name, m.To.Name, m.ReplyTo = text, text, text, m.From
		data, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		got, err := smtptest.Parse(data)
		if err != nil || got.Subject != text || *got.From != *m.From || *got.To != *m.To ||
			got.Header.Get("Reply-To") != got.Header.Get("From") || strings.Contains(string(data), word) {
			t.Errorf("got the subject %q and %v from\n%s", got.Subject, err, data)
		}
	}
}

func TestParseServer(t *testing.T) {
	for text, want := range map[string]mailer.Server{
		" SMTP.example.org ":        {Host: "smtp.example.org", Port: 587},
		"smtp.example.org:465":      {Host: "smtp.example.org", Port: 465, ImplicitTLS: true},
		"smtps://smtp.example.org/": {Host: "smtp.example.org", Port: 465, ImplicitTLS: true},
		"localhost.example.org:25":  {Host: "localhost.example.org", Port: 25},
		"localhost:25":              {Host: "localhost", Port: 25, Loopback: true},
		"smtps://[::1]:2465":        {Host: "::1", Port: 2465, ImplicitTLS: true, Loopback: true},

		"": {}, ":25": {}, "example.org:0": {}, "example.org:smtp": {}, "https://example.org": {}, "smtp://team:secret@example.org": {},
	} {
		if got, err := mailer.ParseServer(text); got != want || (err == nil) != (want.Host != "") || err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %#v, %v", text, got, err)
		}
	}
}

func TestParseAddress(t *testing.T) {
	for text, want := range map[string]mail.Address{
		" team@Example.org ":                   {Address: "team@example.org"},
		"Days, Inc. <o'neill+a@example.org>":   {Name: "Days, Inc.", Address: "o'neill+a@example.org"},
		"\u202eAna <ana@example.org>":          {Name: "Ana", Address: "ana@example.org"},
		`"Zoë" <zoe@bücher.example>`:           {Name: "Zoë", Address: "zoe@xn--bcher-kva.example"},
		"A\r\nBcc: b <old..style.@example.jp>": {Name: "A Bcc: b", Address: "old..style.@example.jp"},

		"team": {}, "team@": {}, "@example.org": {}, "a@example..org": {}, "a@example.org, b@example.org": {}, "a b@example.org": {},
		"=?utf-8?q?ben?=@example.org": {},
	} {
		if got, err := mailer.ParseAddress(text); (err == nil) != (want.Address != "") || err == nil && *got != want {
			t.Errorf("%q: got %v, %v", text, got, err)
		}
	}
}

// FuzzHeaders checks that no name or address adds a header or a recipient.
func FuzzHeaders(f *testing.F) {
	for _, name := range []string{`Silva, Ana "Nina"`, `José \ Díaz`, "山田 太郎", "A\r\nBcc: eve@example.org", "<eve@example.org>, é", strings.Repeat("é", 100)} {
		f.Add(name + " <ana@example.org>")
	}
	f.Fuzz(func(t *testing.T, text string) {
		to, err := mailer.ParseAddress(text)
		if err != nil || strings.ToValidUTF8(text, "") != text {
			return
		}
		m := messageTo("")
		m.To, m.Subject = to, to.Name
		data, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		got, err := smtptest.Parse(data)
		if err != nil || *got.To != *to || got.Subject != to.Name || len(got.Header) != 8 {
			t.Fatalf("got %+v, %v from\n%s", got, err, data)
		}
	})
}

func FuzzParseServer(f *testing.F) {
	f.Add("smtps://[::1]:2465")
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := mailer.ParseServer(text); err == nil && (s.Host == "" || s.Port < 1 || s.Port > 65535) {
			t.Errorf("got %#v", s)
		}
	})
}
