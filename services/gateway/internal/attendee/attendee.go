// Package attendee serves attendees' apps. Its subpackages hold the handlers; this package connects them, and exports a wearer's data.
package attendee

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"pinfold/internal/platform/job"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/attendee/email"
	"pinfold/services/gateway/internal/attendee/notify"
	"pinfold/services/gateway/internal/attendee/progress"
	"pinfold/services/gateway/internal/attendee/social"
	"pinfold/services/gateway/internal/attendee/trade"
	"pinfold/services/gateway/internal/attendee/updates"
	"pinfold/services/gateway/internal/core"
)

// The aliases give the embedded handlers distinct field names.
type (
	accountHandler  = account.Handler
	socialHandler   = social.Handler
	progressHandler = progress.Handler
)

// API is the attendee's part of a gateway. Its methods include the calls of the services that it shares with other audiences.
type API struct {
	gatewayv1.UnsafeBrandServiceServer
	*accountHandler
	*socialHandler
	*progressHandler

	app     *core.App
	email   *email.Handler
	notify  *notify.Handler // nil in a simulation
	trade   *trade.Handler
	updates *updates.Handler
}

// New returns an API.
func New(app *core.App) *API {
	h := &API{app: app, accountHandler: &account.Handler{App: app}, socialHandler: social.New(app), progressHandler: &progress.Handler{App: app}}
	h.email = email.New(app, h.accountHandler)
	h.trade = trade.New(app)
	h.updates = updates.New(updates.Options{
		App: app, Account: h.accountHandler, Social: h.socialHandler, Progress: h.progressHandler, Email: h.email, Trade: h.trade,
	})
	if app.Vault != nil {
		h.notify = notify.New(app, h.socialHandler)
	}
	return h
}

// Register registers the services that this audience implements alone.
func (h *API) Register(s grpc.ServiceRegistrar) {
	gatewayv1.RegisterAccountServiceServer(s, h)
	gatewayv1.RegisterMoveServiceServer(s, h)
	gatewayv1.RegisterQRServiceServer(s, h)
	gatewayv1.RegisterNoteServiceServer(s, h)
	gatewayv1.RegisterScanServiceServer(s, h)
	gatewayv1.RegisterCollectionServiceServer(s, h)
	gatewayv1.RegisterBrandServiceServer(s, h)
	gatewayv1.RegisterEmailServiceServer(s, h.email)
	gatewayv1.RegisterAttendeeMailServiceServer(s, h.notify)
	gatewayv1.RegisterTradingServiceServer(s, h.trade)
	gatewayv1.RegisterParticipantServiceServer(s, h.trade)
	gatewayv1.RegisterUpdateServiceServer(s, h.updates)
}

// AddPages adds the unsubscribe page.
func (h *API) AddPages(mux *http.ServeMux, gate serve.Gate) { h.notify.AddPages(mux, gate) }

// Jobs returns the audience's background loops.
func (h *API) Jobs() core.Jobs {
	return core.Jobs{job.Storage: {h.updates.Run}, job.CleanUp: {h.RunActions}, job.Sending: {h.email.Run, h.notify.Run}}
}

// Metrics returns the audience's collectors.
func (h *API) Metrics() []prometheus.Collector { return h.updates.Metrics() }

// GetLook implements BrandService.
func (h *API) GetLook(context.Context, *gatewayv1.GetLookRequest) (*gatewayv1.GetLookResponse, error) {
	look := h.app.Brand.Look()
	return gatewayv1.GetLookResponse_builder{
		Name: look.Name, Accent: look.Accent, Logo: look.Logo, LogoHasName: look.LogoHasName, Links: look.LinkProtos(),
	}.Build(), nil
}
