package e2e

import (
	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// withHTTP lets `pinfold up` listen for browsers and scripts.
func withHTTP(c *servecmd.UpCommand) { c.HTTP = "127.0.0.1:0" }

var (
	noError      = eventtest.NoError
	field        = eventtest.Field
	wantReason   = eventtest.WantReason
	withTime     = eventtest.WithTime
	everyUse     = eventtest.EveryUse
	onlyContacts = eventtest.OnlyContacts
	mailedDigits = eventtest.MailedDigits
)

// qrApp is a wearer's app, connected to one gateway.
type qrApp struct{ eventtest.App }

func (a qrApp) id() string                           { return a.ID() }
func (a qrApp) meet(other qrApp)                     { a.Meet(other.App) }
func (a qrApp) changeCard(change func(*cardv1.Card)) { a.EditCard(change) }

// mailedPerson has a card, a badge and the address NAME@example.org.
type mailedPerson struct {
	*eventtest.MailedPerson
	name string
}

func (e mailedEvent) join(name string, choices *gatewayv1.EmailChoices) *mailedPerson {
	return &mailedPerson{e.mailbox().JoinWithMail(name, choices), name}
}

func (e mailedEvent) app(p *mailedPerson) qrApp { return qrApp{e.mailbox().App(p.MailedPerson)} }

func (e mailedEvent) choose(p *mailedPerson, choices *gatewayv1.EmailChoices) {
	e.mailbox().Choose(p.MailedPerson, choices)
}

func (e mailedEvent) mailTo(p *mailedPerson, subject string) smtptest.Message {
	return e.mailbox().MailTo(p.MailedPerson, subject)
}

func (e mailedEvent) attendeeMail() gatewayv1.AttendeeMailServiceClient {
	return e.mailbox().AttendeeMail()
}

func (e mailedEvent) awaitMail(what string, holds func(*gatewayv1.AttendeeMail) bool) {
	e.mailbox().AwaitMail(what, holds)
}

func (e *guestEvent) received(n int) []smtptest.Message { return e.mailbox().Received(n) }

func (e *guestEvent) askForLink(address string) { e.mailbox().AskForLink(address) }

func (e *guestEvent) emailOf(h *harness.CodeHolder) *gatewayv1.EmailState {
	return e.mailbox().EmailOf(h)
}

func (e *guestEvent) offerEmail(h *harness.CodeHolder, address string, choices *gatewayv1.EmailChoices) (*gatewayv1.EmailState, error) {
	return e.mailbox().OfferEmail(h, address, choices)
}

func (e *guestEvent) setEmail(h *harness.CodeHolder, address string, choices *gatewayv1.EmailChoices) {
	e.mailbox().SetEmail(h, address, choices)
}

func (e *guestEvent) wantReason(err error, want gatewayv1.Reason) {
	e.T.Helper()
	if client.ReasonOf(err) != want {
		e.T.Fatalf("got %v, want %v", err, want)
	}
}
