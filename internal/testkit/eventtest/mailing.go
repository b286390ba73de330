package eventtest

import (
	"strings"

	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Settled waits until the mailing no longer runs.
func (e GuestList) Settled() (m *gatewayv1.Mailing) {
	e.t.Helper()
	Await(e.t, "the end of the mailing", func() bool {
		var err error
		m, err = e.Host.Mailing(e.t.Context())
		NoError(e.t, err)
		return m.GetState() != gatewayv1.MailingState_MAILING_STATE_RUNNING
	})
	return m
}

// SendMailing has the server send a mailing, and returns the messages.
func (e GuestList) SendMailing(o gatewayv1.MailingOptions_builder) []smtptest.Message {
	e.t.Helper()
	_, err := e.Host.StartMailing(e.t.Context(), o.Build())
	NoError(e.t, err)
	if m := e.Settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_DONE {
		e.t.Fatalf("got %v", m)
	}
	return e.SMTP.Take(e.t)
}

// WantMailed checks the recipients' first names, in order.
func (e GuestList) WantMailed(received []smtptest.Message, want string) {
	e.t.Helper()
	var got []string
	for _, m := range received {
		got = append(got, FirstName(m.To.Name))
	}
	if strings.Join(got, " ") != want {
		e.t.Fatalf("mailed %q, want %q", got, want)
	}
}

// HoldMessages makes the SMTP server wait before it accepts each message. It reports each arrival, and continues after a value on proceed.
func (e GuestList) HoldMessages() (arrived <-chan string, proceed chan<- bool) {
	in, out := make(chan string, 100), make(chan bool, 100)
	e.SMTP.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Data {
			in <- to
			select {
			case <-out:
			case <-e.t.Context().Done():
			}
		}
		return nil
	})
	return in, out
}

// MessageWith returns the message for a round of mail. Round 0 is the invitation.
func MessageWith(round uint32, text string) *gatewayv1.MailMessage {
	return gatewayv1.MailMessage_builder{Round: round, Text: text}.Build()
}
