package eventtest

import (
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// BoardPassword is the password of a server from [StartBoardSMTP].
const BoardPassword = "battery staple"

// MailDesk changes the mail settings as an operator.
type MailDesk struct {
	gatewayv1.MailServiceClient
	Operator *client.Operator

	t *testing.T
}

// NewMailDesk returns the mail settings as this operator sees them.
func NewMailDesk(t *testing.T, o *client.Operator) MailDesk {
	return MailDesk{gatewayv1.NewMailServiceClient(o), o, t}
}

// Setup returns the mail settings, and checks that they show no password.
func (d MailDesk) Setup() *gatewayv1.MailSetup {
	d.t.Helper()
	s, err := d.GetMailSetup(d.t.Context(), &gatewayv1.GetMailSetupRequest{})
	if NoError(d.t, err); strings.Contains(s.String(), "staple") || strings.Contains(s.String(), "horse") {
		d.t.Errorf("the response has a password: %v", s)
	}
	return s
}

// SaveAt saves a server over this version of the settings.
func (d MailDesk) SaveAt(version uint32, server *gatewayv1.MailServer, password string) error {
	_, err := d.SaveMailServer(d.t.Context(), gatewayv1.SaveMailServerRequest_builder{Server: server, Password: password, Version: version}.Build())
	return err
}

// Save saves a server over the current settings.
func (d MailDesk) Save(server *gatewayv1.MailServer, password string) error {
	return d.SaveAt(d.Setup().GetServerVersion(), server, password)
}

// WantTest sends a test, and checks the code of its problem.
func (d MailDesk) WantTest(code string) {
	d.t.Helper()
	r, err := d.Operator.SendTestMail(d.t.Context(), "me@example.net", nil)
	if NoError(d.t, err); r.GetProblem().GetCode() != code || strings.Contains(r.String(), "staple") {
		d.t.Fatalf("got %v, want the problem %q", r, code)
	}
}

// ServerAt returns the settings for an SMTP server.
func ServerAt(address, user string, rate uint32) *gatewayv1.MailServer {
	return gatewayv1.MailServer_builder{Address: address, User: user, Sender: "Board <board@example.org>", Rate: rate}.Build()
}

// StartBoardSMTP starts an SMTP server that requires STARTTLS and the user "board".
func StartBoardSMTP(t *testing.T) *smtptest.Server {
	return smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "board", Password: BoardPassword})
}

// MailDesk returns the mail settings for an organiser who also has the role support.
func (e GuestList) MailDesk() MailDesk { return NewMailDesk(e.t, e.apps.FullOrganiser(e.t)) }
