// Package harness runs Pinfold for tests, in the test's own process or as child processes. It also provides simulated wearers, and helpers
// that check the log's contents. Most tests call [StartUp] to start all services, or [Run] to run one pinfold command.
package harness

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"

	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/crowd"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/testkit/porttest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	gateway "pinfold/services/gateway/server"
)

// Restartable returns a function that starts a server on the same data directory and address each time.
func Restartable(t *testing.T) (address string, start func(...func(*servecmd.UpCommand)) *Fixture) {
	t.Helper()
	data := t.TempDir()
	address = FreeAddress(t)
	return address, func(change ...func(*servecmd.UpCommand)) *Fixture {
		return StartUp(t, data, append(change, func(c *servecmd.UpCommand) { c.Listen = address })...)
	}
}

// Fixture is a running "pinfold up" with a client.
type Fixture struct {
	At   servecmd.Addresses
	Data string
	GRPC *grpc.ClientConn
	*Apps
	API  gatewayv1.GatewayServiceClient // of the apps
	Stop func()                         // waits until it has ended
}

// FreeAddress returns an unused loopback address.
func FreeAddress(t testing.TB) string {
	t.Helper()
	return net.JoinHostPort("127.0.0.1", porttest.Free(t))
}

// StartUp runs "pinfold up" in this process on the data directory, with changes to its flags. It returns once the server is ready.
func StartUp(t testing.TB, data string, change ...func(*servecmd.UpCommand)) *Fixture {
	t.Helper()
	return StartUpLogging(t, data, slog.New(slog.DiscardHandler), change...)
}

// StartUpLogging is like StartUp, with a logger.
func StartUpLogging(t testing.TB, data string, logger *slog.Logger, change ...func(*servecmd.UpCommand)) *Fixture {
	t.Helper()
	limits := gateway.DefaultLimits()
	up := servecmd.UpCommand{
		StoreFlags: servecmd.StoreFlags{Data: data, Games: "tokyo2020"},
		GatewayFlags: servecmd.GatewayFlags{
			Listen: "127.0.0.1:0", Tolerance: servecmd.Tolerance(limits.Tolerance), PinRate: servecmd.Rate(limits.Rate), PinBurst: servecmd.Burst(limits.Burst),
			CheckpointEvery: 1000, LogFormat: LogFormat(t),
		},
		Admin: "127.0.0.1:0",
	}
	for _, f := range change {
		f(&up)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ready := make(chan servecmd.Addresses, 1)
	ended := make(chan error, 1)
	go func() {
		ended <- up.Serve(ctx, logger, func(_ context.Context, at servecmd.Addresses) error {
			ready <- at
			return nil
		})
	}()
	w := &Fixture{Data: data}
	select {
	case w.At = <-ready:
	case err := <-ended:
		t.Fatalf("up ended: %v", err)
	}
	var err error
	if w.GRPC, err = cmdutil.DialLocal(w.At.Gateway, grpc.WithUnaryInterceptor(eventtest.Insist)); err != nil {
		t.Fatal(err)
	}
	w.Apps = NewApps(w.GRPC, w.At.Token)
	w.API = gatewayv1.NewGatewayServiceClient(w.Apps)
	stopped := false
	w.Stop = func() {
		if stopped {
			return
		}
		stopped = true
		_ = w.GRPC.Close()
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("up ended: %v", err)
		}
	}
	t.Cleanup(w.Stop)
	return w
}

// Play plays a crowd through the fixture's gateway.
func (w *Fixture) Play(t testing.TB, c crowd.Contacts) crowd.Summary {
	t.Helper()
	people := crowd.New(crowd.Config{Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: c, Seed: 1})
	s, err := people.Play(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	w.AddCrowd(people, c.People)
	return s
}

// RemoveViews deletes the views of a stopped `pinfold up`.
func RemoveViews(t testing.TB, data string) {
	t.Helper()
	for _, service := range ServiceNames {
		if err := os.Remove(filepath.Join(data, "views", service+".db")); err != nil {
			t.Fatal(err)
		}
	}
}

// ServiceNames lists all services.
var ServiceNames = []string{"gateway", "tap", "rewards", "steps"}
