package eventtest

import (
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// OwnSession describes the app's session.
func (a App) OwnSession() (own *gatewayv1.SessionInfo) {
	a.T.Helper()
	Await(a.T, "the app's own session", func() bool {
		list, err := gatewayv1.NewGatewayServiceClient(a.Session).ListSessions(a.T.Context(), &gatewayv1.ListSessionsRequest{})
		NoError(a.T, err)
		for _, s := range list.GetSessions() {
			if s.GetCurrent() {
				own = s
			}
		}
		return own != nil
	})
	return own
}

// AnotherTrader signs a person in again, and has the help desk allow the new session to trade every pin.
func (a *Apps) AnotherTrader(t *testing.T, p *Person) Trader {
	t.Helper()
	NoError(t, a.Pair(t.Context(), p))
	app, desk := AppOf(t, p), gatewayv1.NewParticipantServiceClient(a.OperatorWith(t, "support"))
	_, err := desk.AllowTrading(t.Context(), gatewayv1.AllowTradingRequest_builder{Session: app.OwnSession().GetId()}.Build())
	NoError(t, err)
	return app.Trader()
}
