package mailer

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"regexp"
	"strings"
)

// Kind says what a caller should do about a [Failure].
type Kind int

// The kinds of failure.
const (
	// Fatal failures would affect every message, such as a wrong password or a refused sender.
	Fatal Kind = iota
	// Unavailable means that the server accepts no messages for now.
	Unavailable
	// Deferred means that this message may be accepted later.
	Deferred
	// Unconfirmed means that the connection was lost after the whole message was sent. The server may have accepted it.
	Unconfirmed
	// BadRecipient means that the server has permanently refused this address.
	BadRecipient
	// Refused means that the server has permanently refused this message, and the cause may be the recipient or the sender.
	Refused
)

// Failure says why the server did not accept a message. Its text never contains the password.
type Failure struct {
	Kind Kind
	Text string
}

func (f *Failure) Error() string { return f.Text }

// Enhanced status codes, from RFC 3463.
var (
	aboutRecipient = regexp.MustCompile(`^5\.(1\.([0-46]|10)|2\.[12])\b`)
	aboutSender    = regexp.MustCompile(`^5\.(1\.[78]|4\.5|7\.[89])\b`) // the sender's address, quota and login
)

const (
	codeClosing       = 421
	codeLoginRequired = 530
)

func replyIn(err error) (*textproto.Error, bool) { return errors.AsType[*textproto.Error](err) }

// describe returns the server's reply on one line, or the error if there was no reply.
func describe(err error) string {
	if reply, ok := replyIn(err); ok {
		return fmt.Sprintf("%d %s", reply.Code, strings.Join(strings.Fields(reply.Msg), " "))
	}
	if errors.Is(err, io.EOF) {
		return "the server closed the connection"
	}
	return err.Error()
}

// transient reports whether an error is a 4xx reply or a network error.
func transient(err error) bool {
	if reply, ok := replyIn(err); ok {
		return reply.Code/100 == 4
	}
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// senderFailure classifies an error of the MAIL command.
func senderFailure(err error, m *Message) *Failure {
	reply, ok := replyIn(err)
	switch {
	case !ok || transient(err):
		return &Failure{Unavailable, describe(err)}
	case reply.Code == codeLoginRequired:
		return &Failure{Fatal, "the server requires a login, so give --smtp-user: " + describe(err)}
	}
	return &Failure{Fatal, fmt.Sprintf("the server refuses mail from %s: %s", m.From.Address, describe(err))}
}

// messageFailure classifies an error of the RCPT or DATA command. Many servers refuse a sender only at that point.
func messageFailure(err error, m *Message) *Failure {
	reply, ok := replyIn(err)
	if !ok || transient(err) {
		return &Failure{Deferred, describe(err)}
	}
	text := strings.ToLower(reply.Msg)
	namesSender := strings.Contains(text, strings.ToLower(m.From.Address)) && !strings.Contains(text, strings.ToLower(m.To.Address))
	switch {
	case reply.Code == codeLoginRequired, aboutSender.MatchString(text), namesSender:
		return senderFailure(err, m)
	case aboutRecipient.MatchString(text):
		return &Failure{BadRecipient, describe(err)}
	}
	return &Failure{Refused, describe(err)}
}
