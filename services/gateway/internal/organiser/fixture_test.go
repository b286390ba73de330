package organiser_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// event is a gateway with an organiser's client.
type event struct {
	*apitest.Gateway
	eventtest.GuestList
}

func eventAt(g *apitest.Gateway, smtp *smtptest.Server) *event {
	return &event{g, eventtest.NewGuestList(g.T, g.Apps, smtp)}
}

func start(t *testing.T, options ...apitest.Option) *event {
	t.Helper()
	return eventAt(apitest.Start(t, append(options, func(c *server.Config) { c.PublicURL = apitest.PublicURL })...), nil)
}

// startMailing starts an event whose SMTP server requires STARTTLS and a login.
func startMailing(t *testing.T, options ...apitest.Option) *event {
	t.Helper()
	smtp, mail := apitest.SMTP(t, smtptest.Options{Security: smtptest.StartTLS, User: "team", Password: "correct horse", UTF8: true})
	return eventAt(apitest.Start(t, append([]apitest.Option{mail}, options...)...), smtp)
}

// another starts a second gateway of the event.
func (e *event) another(options ...apitest.Option) *event {
	e.T.Helper()
	return eventAt(e.Another(options...), e.SMTP)
}

// mailDelay scales the waits before a notice and after a failure. The real delay is two minutes.
func mailDelay(d time.Duration) apitest.Option { return func(c *server.Config) { c.Mail.Delay = d } }

func allowPrivate(on bool) apitest.Option { return func(c *server.Config) { c.Mail.AllowPrivate = on } }

func guestPins(n int) apitest.Option { return func(c *server.Config) { c.Sessions.GuestPins = n } }

func branding(dir string) apitest.Option { return func(c *server.Config) { c.Branding = dir } }

func writeTeams(t *testing.T, dir, table string) {
	t.Helper()
	eventtest.NoError(t, os.WriteFile(filepath.Join(dir, "teams.csv"), []byte(table), 0o600))
}

// alreadyClosed starts the log with rules under which the event closed in 2021.
func alreadyClosed(c *server.Config) {
	r := rules.Tokyo2020()
	r.Closes = fact.UnixMilli(time.Date(2021, 8, 8, 0, 0, 0, 0, time.UTC).UnixMilli())
	c.Rules = &r
}

// divert changes a guest's address with the register role alone.
func (e *event) divert(query string) {
	e.T.Helper()
	g := e.Guest(query)
	g.GetAttendee().SetEmail("mallory@example.org")
	changes := []*gatewayv1.InvitationChange{gatewayv1.InvitationChange_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build()}
	_, err := gatewayv1.NewImportServiceClient(e.OperatorWith(e.T, "register")).UpdateInvitations(e.T.Context(), gatewayv1.UpdateInvitationsRequest_builder{Changes: changes}.Build())
	e.Must(err)
}
