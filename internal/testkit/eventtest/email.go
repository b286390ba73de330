package eventtest

import (
	"regexp"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// PublicURL is the start of the links in mail.
const PublicURL = "https://pins.example.org"

// Choices of mail, and patterns for the text of a message.
var (
	EveryUse     = gatewayv1.EmailChoices_builder{SignIn: true, Requests: true, Contacts: true}.Build()
	OnlyContacts = gatewayv1.EmailChoices_builder{Contacts: true}.Build()
	MailedDigits = regexp.MustCompile(`(?m)^\d{6}\b`)
	MailedLink   = regexp.MustCompile(`https://\S+#pin=\w+`)
)

// MailEvent is an event whose gateway has PublicURL and sends mail to a test server.
type MailEvent struct {
	Event
	GuestList
	HTTP string // the gateway's web listener
}

// MailedLinks imports the list "Attendees" and mails its invitations. It returns the links by first name.
func (e MailEvent) MailedLinks(file string) map[string]string {
	e.T.Helper()
	e.ImportList("*", file, Into("Attendees", false))
	links := map[string]string{}
	for _, message := range e.SendMailing(gatewayv1.MailingOptions_builder{}) {
		links[FirstName(message.To.Name)] = MailedLink.FindString(message.Text)
	}
	return links
}

// Received waits for n messages.
func (e MailEvent) Received(n int) (messages []smtptest.Message) {
	e.T.Helper()
	Await(e.T, "the messages", func() bool {
		messages = append(messages, e.SMTP.Take(e.T)...)
		return len(messages) >= n
	})
	if len(messages) != n {
		e.T.Fatalf("got %d messages, want %d: %v", len(messages), n, messages)
	}
	return messages
}

// OfferEmail asks to set an address.
func (e MailEvent) OfferEmail(h *CodeHolder, address string, choices *gatewayv1.EmailChoices) (*gatewayv1.EmailState, error) {
	return h.Session.Over(e.Gateway).SetEmail(e.T.Context(), gatewayv1.SetEmailRequest_builder{Address: address, Choices: choices, InvitationCode: h.Code}.Build())
}

// SetEmail sets an address, and reports whether it had to be confirmed.
func (e MailEvent) SetEmail(h *CodeHolder, address string, choices *gatewayv1.EmailChoices) (confirmed bool) {
	e.T.Helper()
	state, err := e.OfferEmail(h, address, choices)
	if e.Must(err); state.GetPendingAddress() == "" {
		return false
	}
	_, err = h.Session.Over(e.Gateway).ConfirmEmail(e.T.Context(), MailedDigits.FindString(e.Received(1)[0].Text))
	e.Must(err)
	return true
}

// EmailOf returns the holder's address and choices.
func (e MailEvent) EmailOf(h *CodeHolder) *gatewayv1.EmailState {
	e.T.Helper()
	state, err := h.Session.Over(e.Gateway).Email(e.T.Context())
	e.Must(err)
	return state
}

// WantAddress checks the holder's confirmed address.
func (e MailEvent) WantAddress(h *CodeHolder, want string) {
	e.T.Helper()
	if got := e.EmailOf(h); got.GetAddress() != want {
		e.T.Fatalf("got %v, want the address %q", got, want)
	}
}

// AskForLink returns the only link that the address receives.
func (e MailEvent) AskForLink(address string) string {
	e.T.Helper()
	e.Must(e.EmailLink(e.T.Context(), address))
	return MailedLink.FindString(e.Received(1)[0].Text)
}

// WantNoLink checks that the address receives nothing. Stopping the server would discard the queue, so it waits for later requests,
// which occupy every sender.
func (e MailEvent) WantNoLink(address string) {
	e.T.Helper()
	e.Must(e.EmailLink(e.T.Context(), address))
	for range 2 {
		name := client.NewCode()
		later := name + "@later.example.org"
		e.ImportList("*", "Name,Email\n"+name+","+later+"\n", Into(name, false))
		e.Must(e.EmailLink(e.T.Context(), later))
		if m := e.Received(1)[0]; m.Recipient != later {
			e.T.Fatalf("%s received %s", m.Recipient, m.Text)
		}
	}
}

// WantSignedOut checks that the holder's session has ended and their pin is retired.
func (e MailEvent) WantSignedOut(name string, h *CodeHolder) {
	e.T.Helper()
	if _, err := h.Session.Over(e.Gateway).Account(e.T.Context()); client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
		e.T.Errorf("%s: got %v, want SESSION_ENDED", name, err)
	}
	e.Refuses(name, h.Pin, h.Code, gatewayv1.Reason_REASON_RETIRED_PIN)
}
