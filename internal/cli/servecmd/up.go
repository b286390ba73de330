// Package servecmd implements the commands that run services: "pinfold up" for all in one process, and one command for each service of a
// cluster.
package servecmd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/certs"
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/eventlog"
	"pinfold/internal/serve"
	"pinfold/internal/trace"
	gateway "pinfold/services/gateway/server"
	rewards "pinfold/services/rewards/server"
	steps "pinfold/services/steps/server"
	tap "pinfold/services/tap/server"
)

// UpCommand is "pinfold up".
type UpCommand struct {
	StoreFlags
	GatewayFlags
	joinFlag
	domainFlags
	certFlags
	metricsFlag
	BackupFlags
	TapListen     string `help:"Serve the tap service's gRPC API on this loopback address. Callers must present the secret from the file 'keys/services.secret' in the data directory. Disabled by default." placeholder:"HOST:PORT"`
	RewardsListen string `help:"Serve the rewards service's gRPC API on this loopback address. Callers need the same secret as for --tap-listen. Disabled by default." placeholder:"HOST:PORT"`
	StepsListen   string `help:"Serve the steps service's gRPC API on this loopback address. Callers need the same secret as for --tap-listen. Disabled by default." placeholder:"HOST:PORT"`
	Admin         string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7490"`

	initialised bool // the data directory has settings from "pinfold init"
	ownRules    bool // --rules comes from those settings
}

func (c *UpCommand) Run(s *cmdutil.Env) error {
	spareProcessors()
	stopTraces, err := trace.Start(s.Ctx, "up", s.Logger)
	if err != nil {
		return err
	}
	defer stopTraces()
	c.initialised = s.Event != nil && s.Event.Settings != nil
	c.ownRules = s.Origins["rules"] != ""
	return c.Serve(s.Ctx, s.Logger, func(ctx context.Context, at Addresses) error {
		if err := printAddresses(s, at); err != nil {
			return err
		}
		if c.ownRules {
			c.warnOfOtherRules(ctx, s)
		}
		return nil
	})
}

// Addresses are the listen addresses of a running "pinfold up".
type Addresses struct {
	Gateway string `json:"gateway"`
	HTTP    string `json:"http,omitempty"`
	URL     string `json:"url,omitempty"` // --public-url
	Tap     string `json:"tap,omitempty"` // "" = none, as of those below
	Rewards string `json:"rewards,omitempty"`
	Steps   string `json:"steps,omitempty"`
	Admin   string `json:"admin,omitempty"`
	Metrics string `json:"metrics,omitempty"`
	Token   string `json:"token"` // file of an operator's token that registers pins
}

func printAddresses(s *cmdutil.Env, at Addresses) error {
	if s.Output == "json" {
		return s.PrintJSON(at)
	}
	for _, line := range [][2]string{
		{"gateway", at.Gateway}, {"http", at.HTTP}, {"url", at.URL}, {"tap", at.Tap}, {"rewards", at.Rewards}, {"steps", at.Steps}, {"admin", at.Admin}, {"metrics", at.Metrics}, {"token", at.Token},
	} {
		if line[1] != "" {
			fmt.Fprintf(s.Stdout, "%-8s %s\n", line[0], line[1])
		}
	}
	return nil
}

// spareProcessors lets calls be answered while services write to their disks: such a write holds one of the places in which Go runs code for
// up to 10 ms, and there are five writers. Who has set GOMAXPROCS knows better. `make cards` shows what it is good for.
var spareProcessors = sync.OnceFunc(func() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2 * runtime.GOMAXPROCS(0))
	}
})

// Serve runs all services on an embedded log until the context is cancelled or a service fails. It calls ready once all are serving, with a
// context that is cancelled if one fails.
func (c *UpCommand) Serve(ctx context.Context, logger *slog.Logger, ready func(context.Context, Addresses) error) (err error) {
	at := Addresses{Gateway: c.Listen, URL: string(c.PublicURL), Tap: c.TapListen, Rewards: c.RewardsListen, Steps: c.StepsListen, Token: filepath.Join(c.keys(), access.OperatorTokenFile)}
	if err := c.checkFirstBranding(); err != nil {
		return err
	}
	identity, err := c.identity(certs.Files{}, logger)
	if err != nil {
		return err
	}
	web, err := c.openWebsite(identity, logger)
	if err != nil {
		return err
	}
	defer web.close()
	at.HTTP = web.address()
	if c.initialised && c.PublicURL == "" {
		c.PublicURL = c.localURL(at.HTTP)
		at.URL = string(c.PublicURL)
	}
	backups := c.backups(c.StoreFlags, logger)
	var secret string
	var keepRules bool                              // the log has rules, which an edit of the event's rules file does not change
	within := map[string]grpc.ClientConnInterface{} // the services without a listener, by their names
	services := []*service{
		{name: "gateway", address: &at.Gateway, run: func(ctx context.Context, base serve.Config) error {
			config, err := c.config(base, c.StoreFlags, c.keys())
			if err != nil {
				return err
			}
			config.Tap, config.Rewards, config.Steps = orName(at.Tap, "tap"), orName(at.Rewards, "rewards"), orName(at.Steps, "steps")
			config.Reach, config.Within = []grpc.DialOption{cmdutil.WithSecret(secret)}, within
			config.Notary.Begin, config.Notary.Join = true, c.Join
			web.configure(&config, c.TrustedProxy)
			config.DefaultQRTaps = true
			if keepRules {
				config.Rules = nil
			}
			backups.configure(&config)
			return gateway.Run(ctx, config)
		}},
		{name: "tap", address: &at.Tap, run: tap.Run},
		{name: "rewards", address: &at.Rewards, run: rewards.Run},
		{name: "steps", address: &at.Steps, run: steps.Run},
	}
	services[0].shows = identity
	for _, s := range services {
		if *s.address == "" {
			alone := &serve.InProcess{}
			s.listener, within[s.name] = alone, alone
			continue
		}
		if s.listener, err = serve.ListenTLS(*s.address, s.shows.Public()); err != nil {
			return err
		}
		defer s.listener.Close()
		*s.address = s.listener.Addr().String()
	}
	admin, err := serve.OpenAdminAndMetrics(c.Admin, c.Metrics, logger, "gateway", "tap", "rewards", "steps")
	if err != nil {
		return err
	}
	defer admin.Close()
	if err := web.report(admin, identity); err != nil {
		return err
	}
	if err := backups.check(); err != nil {
		return err
	}
	at.Admin, at.Metrics = admin.Address(), admin.MetricsAddress()
	embedded, err := eventlog.StartEmbedded(filepath.Join(c.Data, "log"), 0, logger)
	if err != nil {
		return err
	}
	defer embedded.Stop()
	if unshare, err := embedded.Share(); err != nil {
		logger.Warn("pinfold backup and pinfold audit cannot use --data until this server stops", "error", err)
	} else {
		defer unshare()
	}
	if err := c.rightGames(ctx, embedded); err != nil {
		return err
	}
	if c.ownRules {
		if keepRules, err = c.hasBegun(ctx, embedded); err != nil {
			return err
		}
	}

	if secret, err = c.makeSecrets(); err != nil {
		return err
	}
	defer c.announce(ctx, at, logger)()
	group, ctx := errgroup.WithContext(ctx)
	for _, s := range services {
		group.Go(func() error {
			nc, err := embedded.Connect()
			if err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			defer nc.Close()
			running, ctx := errgroup.WithContext(ctx)
			running.Go(func() error { return eventlog.UntilClosed(ctx, nc) })
			running.Go(func() error {
				return s.run(ctx, serve.Config{
					NATS: nc, Games: c.Games, View: c.view(s.name), Listener: s.listener, Logger: logger.With("service", s.name),
					Admin: admin, Gate: gate.GatewaysOnly(secret, serve.CalledWithin),
				})
			})
			return running.Wait()
		})
	}
	group.Go(func() error { return admin.Run(ctx) })
	group.Go(func() error { return c.keepSecrets(ctx, logger) })
	group.Go(func() error {
		for _, s := range services {
			if err := s.awaitServing(ctx, within); err != nil {
				return serve.IgnoreEnd(ctx, err)
			}
		}
		group.Go(func() error { return backups.run(ctx, embedded) })
		group.Go(func() error { return web.run(ctx) })
		return ready(ctx, at)
	})
	return group.Wait()
}

// rightGames refuses to begin a second Games in a folder: an id that was mistyped would.
func (c *UpCommand) rightGames(ctx context.Context, embedded *eventlog.Embedded) error {
	nc, err := embedded.Connect()
	if err != nil {
		return err
	}
	defer nc.Close()
	there, err := eventlog.Games(ctx, nc)
	if err != nil {
		return err
	}
	if len(there) > 0 && !slices.Contains(there, c.Games) {
		return fmt.Errorf("--games %s: the directory %s contains the log of %s: use that ID, or another --data", c.Games, c.Data, strings.Join(there, ", "))
	}
	return nil
}

// service is one service of `up`.
type service struct {
	name     string
	address  *string         // where it is to listen, and then where it does
	shows    *certs.Identity // to who connects; nil = it speaks plain text
	listener net.Listener
	run      func(context.Context, serve.Config) error
}

// orName returns the address of a service, or its name if it has none.
func orName(address, name string) string {
	if address == "" {
		return name
	}
	return address
}

func (s *service) awaitServing(ctx context.Context, within map[string]grpc.ClientConnInterface) error {
	if conn, ok := within[s.name]; ok {
		return cmdutil.AwaitServingConn(ctx, conn)
	}
	return cmdutil.AwaitServing(ctx, *s.address, grpc.WithTransportCredentials(s.shows.ToSelf()))
}
