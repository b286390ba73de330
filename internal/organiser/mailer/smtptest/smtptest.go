// Package smtptest runs an SMTP server on loopback, and reads its messages as a mail program would. Only tests import it.
package smtptest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// Security is the kind of TLS that a server offers.
type Security int

// The kinds of TLS.
const (
	Plain Security = iota
	StartTLS
	ImplicitTLS
)

// Step is a point in the dialogue at which a [Script] is called.
type Step int

// The steps of one message.
const (
	Mail   Step = iota
	Rcpt        // this and the next steps have the recipient's address, and Mail has the sender's
	Data        // the message has arrived
	Stored      // the message is in the inbox, and the client has no reply yet
)

// Script decides on a reply. It returns nil to continue, the result of [Reply], or [ErrHangUp].
type Script func(step Step, address string) error

// ErrHangUp makes the server close the connection without a reply.
var ErrHangUp = errors.New("hang up")

// Reply returns an SMTP error. The text may start with an enhanced status code.
func Reply(code int, text string) error {
	return &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: text}
}

// Options configure a server.
type Options struct {
	Security Security
	// User and Password are required from clients, unless User is empty.
	User, Password string
	// UTF8 offers the extension SMTPUTF8.
	UTF8 bool
	// Discard drops the messages instead of storing them.
	Discard bool
	// GreetingReply and LoginReply are results of [Reply] that refuse every greeting or login.
	GreetingReply, LoginReply error
	// Connections, if not zero, limits the concurrent connections. Further ones are greeted with 421.
	Connections int
	// PerConnection, if not zero, limits the messages on a connection. It then stays open, and MAIL gets 452, as from OpenSMTPD.
	PerConnection int
	// Latency, if not nil, returns how long the server takes over a recipient's message.
	Latency func(to string) time.Duration
	// InMemory makes the server reachable only through [Server.Dial], so that it works in virtual time.
	InMemory bool
}

// Server is a running server.
type Server struct {
	// Address is the value for --smtp.
	Address string
	// CAFile contains the server's certificate.
	CAFile string

	options Options
	limited *limitedListener
	pipes   *pipeListener
	mu      sync.Mutex
	script  Script
	inbox   []envelope
}

type envelope struct {
	to        string
	greeting  string
	encrypted bool
	data      []byte
}

// Start starts a server that runs until the test ends.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	s := &Server{CAFile: filepath.Join(t.TempDir(), "smtp-ca.pem"), options: o}
	listener := s.listen(t)
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		return &session{server: s, conn: c}, o.GreetingReply
	}))
	server.EnableSMTPUTF8 = o.UTF8
	server.Domain, server.AllowInsecureAuth, server.ErrorLog = "localhost", o.Security == Plain, log.New(io.Discard, "", 0)
	switch config := selfSigned(t, s.CAFile); o.Security {
	case StartTLS:
		server.TLSConfig = config
	case ImplicitTLS:
		listener, s.Address = tls.NewListener(listener, config), "smtps://"+s.Address
	}
	go func() { _ = server.Serve(listener) }() // it returns when the listener is closed
	t.Cleanup(func() { _, _ = server.Close(), listener.Close() })
	return s
}

// selfSigned creates a certificate for 127.0.0.1, and writes it to a file.
func selfSigned(t testing.TB, path string) *tls.Config {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotAfter: time.Now().Add(24 * time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err == nil {
		err = os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}}
}

// Follow makes the server follow a script, which is never called concurrently. With nil, the server accepts everything.
func (s *Server) Follow(script Script) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.script = script
}

// Take empties the inbox, and returns its messages in the order of arrival.
func (s *Server) Take(t testing.TB) (messages []Message) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.inbox {
		m, err := Parse(e.data)
		if err != nil {
			t.Fatalf("%v in\n%s", err, e.data)
		}
		m.Recipient, m.Greeting, m.Encrypted = e.to, e.greeting, e.encrypted
		messages = append(messages, m)
	}
	s.inbox = nil
	return messages
}

type session struct {
	server   *Server
	conn     *smtp.Conn
	loggedIn bool
	to       string
	messages int
}

func (s *session) consult(step Step, address string) error {
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	if s.server.script == nil {
		return nil
	}
	err := s.server.script(step, address)
	if errors.Is(err, ErrHangUp) {
		_ = s.conn.Conn().Close()
	}
	return err
}

func (*session) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *session) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if reply := s.server.options.LoginReply; reply != nil {
			return reply
		}
		if s.loggedIn = user == s.server.options.User && password == s.server.options.Password; !s.loggedIn {
			return Reply(535, "5.7.8 Wrong password "+password) // a client must not print this as it is
		}
		return nil
	}), nil
}

func (s *session) Mail(from string, _ *smtp.MailOptions) error {
	if s.server.options.User != "" && !s.loggedIn {
		return Reply(530, "5.7.0 Authentication required")
	}
	s.messages++
	if limit := s.server.options.PerConnection; limit > 0 && s.messages > limit {
		return Reply(452, "4.5.3 Too many recipients: Too many messages sent")
	}
	return s.consult(Mail, from)
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	if s.to != "" {
		return Reply(452, "4.5.3 One recipient only")
	}
	s.to = to
	return s.consult(Rcpt, to)
}

func (s *session) Data(r io.Reader) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	if latency := s.server.options.Latency; latency != nil {
		<-time.After(latency(s.to))
	}
	if err := s.consult(Data, s.to); err != nil {
		return err
	}
	if _, encrypted := s.conn.TLSConnectionState(); !s.server.options.Discard {
		s.server.mu.Lock()
		s.server.inbox = append(s.server.inbox, envelope{s.to, s.conn.Hostname(), encrypted, data})
		s.server.mu.Unlock()
	}
	return s.consult(Stored, s.to)
}

func (s *session) Reset()      { s.to = "" }
func (*session) Logout() error { return nil }
