// Package mailer submits email to an SMTP server, one message at a time, and classifies the server's replies.
package mailer

import (
	"context"
	"crypto/tls"
	"net"
	"net/netip"
	"os"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
)

const (
	connectTimeout = 30 * time.Second
	// sendTimeout is long because a server may scan a message before it replies, and giving up would send the message twice.
	sendTimeout = 5 * time.Minute
	// closeTimeout limits the wait for a message in flight after a cancellation, and for the reply to QUIT.
	closeTimeout = 5 * time.Second
)

// Client keeps one connection to a server, and reconnects when necessary. It is not safe for concurrent use.
type Client struct {
	Server Server
	// Reached is set once the server has replied. A failure to connect is then transient, because the address is right.
	Reached bool
	// Dial, if not nil, replaces the network. Only tests set it.
	Dial func(context.Context) (net.Conn, error)

	conn    net.Conn
	session *smtp.Client // nil while there is no connection
}

// IsConnected reports whether the client has a connection that is ready for the next message.
func (c *Client) IsConnected() bool { return c.session != nil }

// Send returns nil if the server has accepted the message. A cancelled context leaves the message in flight a few seconds to finish.
func (c *Client) Send(ctx context.Context, m *Message) *Failure {
	data, err := m.Encode()
	if err != nil {
		return c.fail(Fatal, badMessage, err.Error(), m)
	}
	reused := c.session != nil
	failure := c.attempt(ctx, m, data)
	if failure != nil && reused && failure.mayBeConnectionLimit() {
		failure = c.attempt(ctx, m, data)
	}
	return failure
}

func (c *Client) attempt(ctx context.Context, m *Message, data []byte) *Failure {
	if c.session == nil {
		if err := c.connect(ctx); err != nil {
			return c.connectFailure(err, m)
		}
	}
	international := needsUTF8(m.From) || needsUTF8(m.To)
	if supported, _ := c.session.Extension("SMTPUTF8"); international && !supported {
		const detail = "the server does not support addresses with non-ASCII characters before the @"
		if needsUTF8(m.From) {
			return c.fail(Fatal, badSender, detail, m)
		}
		return c.fail(Refused, unclear, detail, m)
	}
	conn := c.conn
	_ = conn.SetDeadline(time.Now().Add(sendTimeout)) // on a closed connection, the next command fails too
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now().Add(closeTimeout)) })()

	c.session.SkipSMTPUTF8(!international) // a relay may bounce such a message if the next server lacks the extension
	at, complete, err := c.transmit(m, data)
	if err == nil {
		return nil
	}
	c.reset(err)
	if _, replied := replyIn(err); complete && !replied {
		return c.fail(Unconfirmed, unconfirmed, describe(err), m)
	}
	failure := c.failureAt(at, err, m)
	if failure.mayBeConnectionLimit() {
		c.Close()
	}
	return failure
}

// Check returns nil if the server accepts a new login, and the sender and the recipient of a message. It sends no content.
func (c *Client) Check(ctx context.Context, m *Message) *Failure {
	c.Close()
	if err := c.connect(ctx); err != nil {
		return c.connectFailure(err, m)
	}
	conn := c.conn
	_ = conn.SetDeadline(time.Now().Add(connectTimeout)) // on a closed connection, the next command fails too
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()
	at, err := atMail, c.session.Mail(path(m.From))
	if err == nil {
		at, err = atRcpt, c.session.Rcpt(path(m.To))
	}
	if c.session.Reset() != nil {
		c.drop()
	}
	if err != nil {
		return c.failureAt(at, err, m)
	}
	return nil
}

// transmit sends the addresses and the content. It also reports the last step, and whether the server may have received everything.
func (c *Client) transmit(m *Message, data []byte) (at step, complete bool, err error) {
	if err := c.session.Mail(path(m.From)); err != nil {
		return atMail, false, err
	}
	if err := c.session.Rcpt(path(m.To)); err != nil {
		return atRcpt, false, err
	}
	w, err := c.session.Data()
	if err != nil {
		return atData, false, err
	}
	if _, err := w.Write(data); err != nil {
		return atData, false, err
	}
	return atData, true, w.Close()
}

// reset prepares the connection for the next message after an error, or drops it.
func (c *Client) reset(err error) {
	if reply, ok := replyIn(err); !ok || reply.Code == codeClosing || c.session.Reset() != nil {
		c.drop()
	}
}

func (c *Client) connect(ctx context.Context) error {
	s := c.Server
	config := &tls.Config{ServerName: s.Host, RootCAs: s.Roots, InsecureSkipVerify: !s.requiresTLS()}
	conn, err := c.dial(ctx)
	if err != nil {
		return err
	}
	c.conn = conn
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	dial := func(context.Context, string, string) (net.Conn, error) {
		if s.ImplicitTLS {
			return tls.Client(conn, config), nil
		}
		return conn, nil
	}
	host, _ := os.Hostname()                                   // without one, the address is used
	local, _ := netip.ParseAddrPort(conn.LocalAddr().String()) // a TCP address always parses
	options := []gomail.Option{
		gomail.WithDialContextFunc(dial), gomail.WithTimeout(connectTimeout), gomail.WithTLSConfig(config),
		gomail.WithHELO(greetingName(host, local.Addr())),
	}
	switch {
	case s.ImplicitTLS:
		options = append(options, gomail.WithSSL())
	case s.requiresTLS():
		options = append(options, gomail.WithTLSPolicy(gomail.TLSMandatory))
	default:
		options = append(options, gomail.WithTLSPolicy(gomail.TLSOpportunistic))
	}
	if s.User != "" { // the options above already decide whether a connection may be unencrypted
		options = append(options, gomail.WithUsername(s.User), gomail.WithPassword(s.Password),
			gomail.WithOpportunisticSMTPAuth(gomail.SMTPAuthPlainNoEnc, gomail.SMTPAuthLoginNoEnc))
	}
	dialer, err := gomail.NewClient(s.Host, options...)
	if err == nil {
		c.session, err = dialer.DialToSMTPClientWithContext(ctx)
	}
	if _, replied := replyIn(err); err == nil || replied {
		c.Reached = true
	}
	if err != nil {
		c.drop()
	}
	return err
}

func (c *Client) dial(ctx context.Context) (net.Conn, error) {
	if c.Dial != nil {
		return c.Dial(ctx)
	}
	return (&net.Dialer{Timeout: connectTimeout, Control: c.Server.checkAddress}).DialContext(ctx, "tcp", c.Server.String())
}

func (c *Client) drop() {
	if c.conn != nil {
		_ = c.conn.Close() // nothing is in flight
	}
	c.conn, c.session = nil, nil
}

// Close ends the connection, if there is one.
func (c *Client) Close() {
	if c.session != nil {
		_ = c.conn.SetDeadline(time.Now().Add(closeTimeout))
		_ = c.session.Quit() // the server has replied to every message
	}
	c.drop()
}
