package server

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/keydir"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/desk"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/gateway/internal/organiser/guests"
)

// testGateway is an assembled gateway without a network. Tests call its handlers directly.
type testGateway struct {
	*core.App
	*gatewayService
	*desk.Handler
	guests *guests.Handler
	config Config
}

// startGateway assembles a gateway and runs its fold and committer. With withVault it also runs a vault.
func startGateway(t testing.TB, log eventlog.Log, change ...func(*Config)) *testGateway {
	t.Helper()
	c := Config{Config: serve.Config{Games: gatewaytest.Games, Logger: gatewaytest.Logger}, Limits: DefaultLimits(), Now: gatewaytest.Now}
	for _, f := range change {
		f(&c)
	}
	end, err := eventlog.End(t.Context(), log)
	if err != nil {
		t.Fatal(err)
	}
	var authenticator *auth.Authenticator
	if c.NATS != nil {
		if authenticator, err = auth.Open(t.Context(), c.authOptions(end.Epoch)); err != nil {
			t.Fatal(err)
		}
	}
	registration := func(_ context.Context, pin gateway.FoundPin) (fact.PinRegistered, error) {
		for _, e := range gatewaytest.Entries(t, log) { // these gateways have no index
			if r, ok := e.Fact.(fact.PinRegistered); ok && r.Key == pin.Key {
				return r, nil
			}
		}
		return fact.PinRegistered{}, errors.New("not registered")
	}
	delivered := func(_ context.Context, pin fact.PinID) (bool, error) {
		return slices.ContainsFunc(gatewaytest.Entries(t, log), func(e fact.Entry) bool {
			h, ok := e.Fact.(fact.HalfReported)
			return ok && h.Half.Pin == pin
		}), nil
	}
	app := c.newApp(&core.App{
		Log: log, Runner: gatewaytest.StartFold(t, log, gateway.Core{}), Services: &backend.Services{}, Auth: authenticator,
		Registration: registration, Delivered: delivered,
	}, end)
	gatewaytest.Go(t, app.Committer.Run)
	if app.Vault != nil {
		gatewaytest.Go(t, app.Vault.Run)
	}
	return &testGateway{app, c.newGatewayService(app), desk.New(desk.Options{App: app}), guests.New(app), c}
}

// withVault starts a NATS server and creates secrets. All gateways that use the returned option share one vault.
func withVault(t *testing.T) func(*Config) {
	t.Helper()
	nc, secrets := gatewaytest.ConnectNATS(t), filepath.Join(t.TempDir(), "secrets")
	if err := errors.Join(access.MakeFolder(secrets, time.Now()), keydir.Init(secrets)); err != nil {
		t.Fatal(err)
	}
	return func(c *Config) {
		c.NATS, c.Replicas = nc, 1
		c.Sessions.Secrets, c.Sessions.Withdrawals = secrets, filepath.Join(t.TempDir(), "withdrawals")
	}
}

// until waits for what comes by itself.
func until(there func() bool) {
	for !there() {
		<-time.After(time.Millisecond)
	}
}
