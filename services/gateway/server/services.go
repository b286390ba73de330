package server

import (
	"google.golang.org/grpc"

	"pinfold/internal/security/limits"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/attendee"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/desk"
	"pinfold/services/gateway/internal/ingest"
	"pinfold/services/gateway/internal/organiser/guests"
)

// newApp creates the shared layer of a gateway. The app has its log, runner and services, and optionally its authenticator and index.
func (c Config) newApp(app *core.App, end eventlog.Position) *core.App {
	app.Games, app.PublicURL, app.GuestPins, app.Now, app.Logger = c.Games, string(c.PublicURL), c.Sessions.GuestPins, c.Now, c.Logger
	app.Callers = &auth.Callers{Calls: limits.NewCalls(), Venues: c.Venues, Proxies: c.Proxies}
	app.Connect(end, c.Branding, c.Mail)
	app.Committer.Quota.Today = app.ClockDay
	return app
}

// gatewayService implements GatewayService, which has the calls of two audiences. The Unsafe interfaces add no default methods, so a call
// without a handler is a compile error.
type gatewayService struct {
	gatewayv1.UnsafeGatewayServiceServer
	*ingest.Handler
	*attendee.API
}

func (c Config) newGatewayService(app *core.App) *gatewayService {
	return &gatewayService{
		Handler: ingest.New(ingest.Options{App: app, Tolerance: c.Limits.Tolerance, Rate: c.Limits.Rate, Burst: c.Limits.Burst}),
		API:     attendee.New(app),
	}
}

type guestsHandler = guests.Handler

// mixedServices implements the other released services that have calls for several audiences. Add no more.
type mixedServices struct {
	gatewayv1.UnsafeInvitationServiceServer
	gatewayv1.UnsafeBadgeServiceServer
	gatewayv1.UnsafeModerationServiceServer
	*attendee.API
	*guestsHandler
	*desk.Handler
}

func (m *mixedServices) register(s grpc.ServiceRegistrar) {
	gatewayv1.RegisterInvitationServiceServer(s, m)
	gatewayv1.RegisterBadgeServiceServer(s, m)
	gatewayv1.RegisterModerationServiceServer(s, m)
}
