// Package server is the shell of the gateway: it makes the log, writes what phones, apps and operators report, keeps
// the time, and routes reads to the services.
package server

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"

	"pinfold/internal/access/gate"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/limits"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/web"
)

// Config is what a gateway is started with.
type Config struct {
	serve.Config
	Replicas int                                 // of the stream, if this gateway makes it
	MaxBytes int64                               // of the stream at each server, if this gateway makes it; 0 = no bound of its own
	Rules    *fact.Rules                         // of a new log; an existing log must have adopted them at some time; nil = any, or the default
	Tap      string                              // addresses of the tap service, host:port, separated by commas
	Rewards  string                              // addresses of the rewards service
	Steps    string                              // addresses of the steps service
	Reach    []grpc.DialOption                   // how they are reached, beside what every connection to them has
	Within   map[string]grpc.ClientConnInterface // those of this process, by what stands for their addresses
	Limits   Limits
	Venues   limits.Venues // networks behind one address of which many phones are
	Proxies  limits.Venues // networks of proxies, which say in X-Forwarded-For for whom they call
	Notary   Notary
	Sessions Sessions
	Now      func() fact.UnixMilli // the clock; nil = this machine's

	// DefaultQRTaps enables QR taps if this gateway creates the log with the default rules. It never changes an existing log.
	DefaultQRTaps bool
	// AnyQRTaps lets Rules match an existing log whether or not it enables QR taps.
	AnyQRTaps bool
}

// Sessions says where the gateway has what it lets callers in by.
type Sessions struct {
	Vault       *nats.Conn // of the vault's account; nil = that of the log
	Secrets     string     // folder that all gateways of the Games share: see access.OpenFolder
	Withdrawals string     // file of the list of withdrawals
	GuestPins   int        // software pins that may be registered; 0 = none
	// TurnKeys is how old a key of the vault may become before this gateway turns them; 0 = somebody else does.
	TurnKeys time.Duration
}

// Limits are what admission goes by beside the roster.
type Limits struct {
	Tolerance time.Duration // how far ahead of the gateway's a pin's clock may be
	Rate      float64       // statements a second of one pin, in the long run
	Burst     int           // statements of one pin at once
}

// DefaultLimits allow for the clocks of cheap watches, and for a pin that was offline through the whole Games.
func DefaultLimits() Limits {
	return Limits{Tolerance: 10 * time.Minute, Rate: 20, Burst: 2000}
}

// TimeInterval is how often a gateway says that time has passed (docs/design.md section 6: about once a minute).
const TimeInterval = time.Minute

// Run runs a gateway until the context ends, which is no error.
func Run(ctx context.Context, c Config) error {
	if c.Now == nil {
		c.Now = func() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }
	}
	err := serve.Rebuilding(ctx, c.Config, func(ctx context.Context, base serve.Config) error {
		c := c
		c.Config = base
		return runUntilDamaged(ctx, c)
	})
	c.Admin.Stopped("gateway", err)
	return err
}

// runUntilDamaged runs a gateway until the context ends, or one of its files turns out to be damaged.
func runUntilDamaged(ctx context.Context, c Config) error {
	keys, err := openKeys(c.Notary, c.Games)
	if err != nil {
		return err
	}
	defer keys.close()
	log, err := begin(ctx, c, keys)
	if err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	var end eventlog.Position
	var last eventlog.Message
	if err := serve.Reach(ctx, c.Logger, func() (err error) {
		if end, err = eventlog.End(ctx, log); err == nil {
			last, _, err = log.At(ctx, end.Seq)
		}
		return err
	}); err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	services, err := dial(c.Identity.AmongServices(), c.Within, c.Tap, c.Rewards, c.Steps, c.Reach...)
	if err != nil {
		return err
	}
	defer services.close()
	witness, err := openNotary(ctx, c, log, keys)
	if err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	defer witness.Close()
	sessions, err := openSessions(ctx, c, end.Epoch)
	if err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	return serve.Run(ctx, c.Config, log, gateway.Core{}, func(runner *fold.Runner) serve.API {
		a := newAPI(c, runner.Log, end, runner, services)
		a.sessions, sessions.runner, sessions.bounds = sessions, runner, a.bounds
		a.hub.ended = sessions.vault.Look
		hall := newHall(a)
		return serve.API{
			Pages: func(mux *http.ServeMux) {
				web.Add(mux)
				mux.Handle("GET /.well-known/jwks.json", serve.Document("application/json", sessions.publicKeys))
			},
			Gate: gate.New(sessions.identify, a.bounds.enter, a.friends),
			Register: func(s grpc.ServiceRegistrar) {
				gatewayv1.RegisterGatewayServiceServer(s, a)
				audit := &auditor{api: a, log: log, notary: witness}
				sessions.registration = audit.registration
				gatewayv1.RegisterOperatorServiceServer(s, &operator{api: a, audit: audit})
				gatewayv1.RegisterAuditServiceServer(s, audit)
				gatewayv1.RegisterWallServiceServer(s, hall)
				gatewayv1.RegisterQRServiceServer(s, newQRService(a))
				gatewayv1.RegisterAccountServiceServer(s, newAccountService(a))
				gatewayv1.RegisterNoteServiceServer(s, newNoteService(a))
			},
			Ready: func() error {
				sessions.await()
				return checkRules(ctx, c, runner, witness, last.Stored)
			},
			Tasks: append(
				a.tasks(), witness.Run, keys.signed.Watch, sessions.vault.Run, sessions.keepSecrets, sessions.keepTurning, a.keepActs, hall.run,
			),
			Numbers: func() map[string]uint64 { return withNotary(a.numbers(), witness) },
			Reasons: func() []string { return slices.Concat(a.reasons(), sessions.reasons(), witness.Reasons()) },
			Metrics: slices.Concat(a.metrics(), sessions.metrics(), notaryMetrics(witness), hall.metrics()),
		}
	})
}
