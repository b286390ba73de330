// Package organiser serves the organiser's board and import commands, and the wall at the venue. Its subpackages hold the handlers.
package organiser

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"pinfold/internal/platform/job"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/organiser/event"
	"pinfold/services/gateway/internal/organiser/files"
	"pinfold/services/gateway/internal/organiser/guests"
	"pinfold/services/gateway/internal/organiser/live"
	"pinfold/services/gateway/internal/organiser/mailings"
	"pinfold/services/gateway/internal/organiser/rulesform"
	"pinfold/services/gateway/internal/organiser/trading"
)

// Options holds the dependencies of an API.
type Options struct {
	event.Options
	ZoneName string // from the gateway's rules file, if it has one
}

// API is the organiser's part of a gateway.
type API struct {
	// Guests also has the organiser's calls of InvitationService and BadgeService.
	Guests *guests.Handler

	event    *event.Handler
	rules    *rulesform.Handler
	mailings *mailings.Handler
	wall     *live.Handler
	announce *live.Announcer
}

// organiserService assembles OrganiserService from four handlers.
type organiserService struct {
	gatewayv1.UnsafeOrganiserServiceServer
	*live.Announcer
	*guestCalls
	*mailCalls
	*tradingCalls
}

// Embedded fields need distinct names.
type (
	guestCalls   = guests.Handler
	mailCalls    = mailings.Handler
	tradingCalls = trading.Handler
)

// New returns an API.
func New(o Options) *API {
	return &API{
		Guests: guests.New(o.App), event: event.New(o.Options), rules: &rulesform.Handler{App: o.App, ZoneName: o.ZoneName},
		mailings: mailings.New(o.App), wall: live.New(o.App), announce: &live.Announcer{App: o.App},
	}
}

// Register registers the services that this audience implements alone.
func (h *API) Register(s grpc.ServiceRegistrar) {
	gatewayv1.RegisterOverviewServiceServer(s, h.event)
	gatewayv1.RegisterBrandingServiceServer(s, h.event)
	gatewayv1.RegisterTeamServiceServer(s, h.event)
	gatewayv1.RegisterStaffServiceServer(s, h.event)
	gatewayv1.RegisterPosterServiceServer(s, h.event)
	gatewayv1.RegisterResultServiceServer(s, h.event)
	gatewayv1.RegisterReportServiceServer(s, h.event)
	gatewayv1.RegisterRulesServiceServer(s, h.rules)
	gatewayv1.RegisterGuestServiceServer(s, h.Guests)
	gatewayv1.RegisterImportServiceServer(s, h.Guests)
	gatewayv1.RegisterDirectoryServiceServer(s, h.Guests)
	gatewayv1.RegisterMailServiceServer(s, h.mailings)
	gatewayv1.RegisterOrganiserServiceServer(s, organiserService{
		Announcer: h.announce, guestCalls: h.Guests, mailCalls: h.mailings, tradingCalls: &trading.Handler{App: h.event.App},
	})
	gatewayv1.RegisterWallServiceServer(s, h.wall)
}

// AddPages adds the routes that convert files.
func (h *API) AddPages(mux *http.ServeMux, gate serve.Gate) {
	files.Add(mux, gate, h.event.Brand.Event, h.Guests.Compare, h.Guests.PrintedDesign)
}

// Jobs returns the audience's background loops.
func (h *API) Jobs() core.Jobs {
	return core.Jobs{job.Storage: {h.wall.Run, h.event.RunAudits}, job.Sending: {h.mailings.Run}}
}

// Metrics returns the audience's collectors.
func (h *API) Metrics() []prometheus.Collector { return h.wall.Metrics() }
