// Package apitest runs a whole gateway in a test's process, with an embedded NATS server and the tap, rewards and steps services. Calls
// go through loopback listeners and the real gate. Begin with [Start]. Package [eventtest] has the people, tokens and assertions.
package apitest

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/testkit/porttest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/server"
)

// Option changes a gateway's configuration before each start.
type Option = func(*server.Config)

// Gateway is a running gateway with a client. The client, its sessions and the addresses stay valid across restarts.
type Gateway struct {
	eventtest.Event
	eventtest.Staff
	GRPC *grpc.ClientConn               // sends no token
	API  gatewayv1.GatewayServiceClient // calls as the wearer in the request
	At   Addresses
	Data string // the gateway's own directory

	shared  *shared
	options []Option
	stop    func()
}

// Addresses are a gateway's listeners, as host:port.
type Addresses struct{ Gateway, HTTP string }

// shared holds what all gateways of an event have in common.
type shared struct {
	nats     *natsd.Embedded
	services map[string]grpc.ClientConnInterface
	keys     string
	ahead    atomic.Int64 // a time.Duration
}

func (s *shared) now() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) }

var discard = slog.New(slog.DiscardHandler)

// Start starts an event with one gateway, which has the defaults of "pinfold up" and allows 30 guest pins. It runs until the test ends.
func Start(t *testing.T, options ...Option) *Gateway {
	t.Helper()
	s := &shared{keys: filepath.Join(t.TempDir(), "keys")}
	eventtest.NoError(t, errors.Join(access.MakeFolder(s.keys, s.now()), s.renewToken()))
	var err error
	s.nats, err = natsd.StartEmbedded(t.TempDir(), 0, discard)
	eventtest.NoError(t, err)
	t.Cleanup(s.nats.Stop)
	s.startServices(t)
	return s.add(t, options)
}

// Another starts a further gateway on the same log, vault and clock. It has the options of g, followed by these.
func (g *Gateway) Another(options ...Option) *Gateway {
	g.T.Helper()
	return g.shared.add(g.T, slices.Concat(g.options, options))
}

func (s *shared) add(t *testing.T, options []Option) *Gateway {
	t.Helper()
	g := &Gateway{
		At:   Addresses{Gateway: "127.0.0.1:" + porttest.Free(t), HTTP: "127.0.0.1:" + porttest.Free(t)},
		Data: t.TempDir(), shared: s, stop: func() {},
	}
	var err error
	g.GRPC, err = grpc.NewClient("passthrough:///"+g.At.Gateway,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithUnaryInterceptor(eventtest.Insist),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: 5 * time.Millisecond, Multiplier: 1}, MinConnectTimeout: eventtest.Timeout,
		}))
	eventtest.NoError(t, err)
	t.Cleanup(func() { _ = g.GRPC.Close(); g.Stop() })
	g.Event = eventtest.Event{Apps: eventtest.NewApps(g.GRPC, filepath.Join(s.keys, access.OperatorTokenFile)), T: t}
	g.Now, g.API = s.now, gatewayv1.NewGatewayServiceClient(g.Apps)
	g.Staff = eventtest.NewStaff(t, g.Apps, g.GRPC)
	g.Restart(options...)
	return g
}

// Stop stops the gateway and waits until it has ended. The log, the vault and the services keep running.
func (g *Gateway) Stop() { g.stop() }

// Restart stops the gateway if it is running, adds the options, and returns once it serves again.
func (g *Gateway) Restart(options ...Option) {
	g.T.Helper()
	g.Stop()
	g.options = slices.Concat(g.options, options)
	c := g.config()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		defer cancel()
		ended <- server.Run(ctx, c)
	}()
	g.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			g.T.Errorf("the gateway failed: %v", err)
		}
		_, _ = c.Listener.Close(), c.Web.Close() // still open if the start failed
		c.NATS.Close()
	})
	if !await(ctx, func() bool { return isServing(ctx, g.GRPC) }) {
		g.Stop()
		g.T.Fatal("the gateway did not start")
	}
}

func (g *Gateway) config() server.Config {
	g.T.Helper()
	listen := func(address string) net.Listener {
		_, port, err := net.SplitHostPort(address)
		eventtest.NoError(g.T, err)
		porttest.AwaitRelease(g.T, port)
		l, err := serve.Listen(address)
		eventtest.NoError(g.T, err)
		return l
	}
	format, _ := strconv.Atoi(os.Getenv("PINFOLD_LOG_FORMAT")) // set by "make LOG_FORMAT=n"; zero selects the default
	c := server.Config{
		Config: serve.Config{
			NATS: g.NATS(), Games: eventtest.Games, View: filepath.Join(g.Data, "gateway.db"), Logger: discard,
			Listener: listen(g.At.Gateway), Web: listen(g.At.HTTP),
		},
		Tap: "tap", Rewards: "rewards", Steps: "steps", Within: g.shared.services,
		Replicas: 1, LogFormat: eventlog.Format(format), Limits: server.DefaultLimits(), DefaultQRTaps: true,
		Now:      func() fact.UnixMilli { return fact.UnixMilli(g.Now().UnixMilli()) },
		Sessions: server.Sessions{Secrets: g.Keys, Withdrawals: filepath.Join(g.Data, "withdrawals"), GuestPins: 30},
		Notary: server.Notary{
			Tree: filepath.Join(g.Data, "tree.db"), Keys: filepath.Join(g.Data, "keys"), Every: server.DefaultEvery, Begin: true, Join: true,
		},
	}
	for _, change := range g.options {
		change(&c)
	}
	return c
}

// NATS returns a new connection to the server that holds the log and the vault.
func (g *Gateway) NATS() *nats.Conn { return g.shared.connect(g.T) }

func (s *shared) connect(t *testing.T) *nats.Conn {
	t.Helper()
	nc, err := s.nats.Connect()
	eventtest.NoError(t, err)
	t.Cleanup(nc.Close)
	return nc
}

// Log opens the event's log.
func (g *Gateway) Log() eventlog.Log {
	g.T.Helper()
	log, err := eventlog.Open(g.T.Context(), g.NATS(), eventtest.Games)
	eventtest.NoError(g.T, err)
	return log
}

// Advance moves the clock of all gateways. Tokens expire as usual, except that of Desk. Timers and rate limits keep real time.
func (g *Gateway) Advance(d time.Duration) {
	g.T.Helper()
	g.shared.ahead.Add(int64(d))
	eventtest.NoError(g.T, g.shared.renewToken())
}

// ConfirmClock sets the log's time to the gateways' clock, or to the real time if that is earlier.
func (g *Gateway) ConfirmClock() {
	g.T.Helper()
	_, _, err := g.OperatorWith(g.T, "direct").CorrectTime(g.T.Context(), fact.UnixMilli(g.Now().UnixMilli()))
	g.Must(err)
}

func (s *shared) renewToken() error {
	return access.RenewOperatorToken(s.keys, eventtest.Games, "up", s.now())
}
