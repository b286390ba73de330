package servecmd

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/trace"
	"pinfold/internal/security/access"
	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	gateway "pinfold/services/gateway/server"
	rewards "pinfold/services/rewards/server"
	steps "pinfold/services/steps/server"
	tap "pinfold/services/tap/server"
)

// StoreFlags select the data directory and the Games.
type StoreFlags struct {
	Data  string `help:"Data directory for all persistent state." default:"pinfold-data" type:"path"`
	Games string `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
}

// Validate implements kong.Validatable.
func (f StoreFlags) Validate() error { return eventlog.CheckGames(f.Games) }

func (f StoreFlags) view(service string) string { return filepath.Join(f.Data, "views", service+".db") }

func (f StoreFlags) keys() string { return filepath.Join(f.Data, "keys") }

// metricsFlag is that of every process that serves.
type metricsFlag struct {
	Metrics string `help:"Serve /metrics, /livez and /readyz on this address, without TLS. Use it for Prometheus and remote health probes. Disabled by default." placeholder:"HOST:PORT"`
}

// serviceFlags are those of one service of a cluster.
type serviceFlags struct {
	StoreFlags
	cmdutil.NATSFlags
	serviceCertFlags
	metricsFlag
	Secrets string `help:"Directory of the secrets that all gateways and services share. Create it with 'pinfold admin secrets'. The default is the 'keys' directory in --data, which works only if all processes use the same --data." type:"existingdir" placeholder:"DIR"`
	Stay    bool   `help:"Keep the process running after an error that needs an operator, instead of exiting with code 3. The process then reports 'not ready', with the reason in /readyz, /status and its log output. Use this flag with Docker or Kubernetes, which would otherwise restart the process repeatedly."`
}

// secrets returns the folder of secrets, and what gateways bring services by it.
func (f serviceFlags) secrets() (folder, services string, err error) {
	if f.Secrets != "" {
		services, err = access.SuppliedServicesSecret(f.Secrets)
		return f.Secrets, services, err
	}
	if err := access.MakeFolder(f.keys(), time.Now()); err != nil {
		return "", "", err
	}
	services, err = access.ServicesSecret(f.keys())
	return f.keys(), services, err
}

// serve runs a service and the admin API of its process, with a connection to NATS that lasts as long.
func (f serviceFlags) serve(s *cmdutil.Env, name, listen, adminAddress string, run func(context.Context, serve.Config) error) error {
	logger := s.Logger.With("service", name)
	stopTraces, err := trace.Start(s.Ctx, name, logger)
	if err != nil {
		return err
	}
	defer stopTraces()
	identity, listener, err := f.listen(name, f.Games, listen, logger)
	if err != nil {
		return err
	}
	defer listener.Close() // for the ways out before it is served
	_, secret, err := f.secrets()
	if err != nil {
		return err
	}
	admin, err := serve.OpenAdminAndMetrics(adminAddress, f.Metrics, logger, name)
	if err != nil {
		return err
	}
	defer admin.Close()
	nc, err := f.Login(f.NATSKey).Connect(f.NATS, "pinfold "+name, true, logger)
	if err != nil {
		return fmt.Errorf("NATS at %s: %w", cmdutil.RedactURLs(f.NATS), err)
	}
	defer nc.Close()
	if err := admin.ShowConnection(nc); err != nil {
		return err
	}
	if err := admin.ShowIdentity(identity); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(s.Ctx)
	group.Go(func() error {
		address := listener.Addr().String()
		if err := cmdutil.AwaitServing(ctx, address, grpc.WithTransportCredentials(identity.ToSelf())); err != nil {
			return serve.IgnoreEnd(ctx, err)
		}
		return printService(s, name, address, admin)
	})
	group.Go(func() error { return eventlog.UntilClosed(ctx, nc) })
	group.Go(func() error { return eventlog.LeaveCutOff(ctx, nc, logger) })
	group.Go(func() error { return admin.Run(ctx) })
	group.Go(func() error {
		err := run(ctx, serve.Config{
			NATS: nc, Games: f.Games, View: f.view(name), Listener: listener, Logger: logger, Admin: admin,
			Gate: gate.GatewaysOnly(secret, certs.IsGateway), Identity: identity,
		})
		if f.Stay && ctx.Err() == nil && cmdutil.ExitCode(err) == cmdutil.ExitDiverged {
			stay(ctx, err, admin, logger)
		}
		return err
	})
	return group.Wait()
}

// stay shows why the service has ended until the context ends.
func stay(ctx context.Context, why error, admin *serve.Admin, logger *slog.Logger) {
	why = cmdutil.Shorten(why)
	logger.Error("the service has stopped, but --stay keeps the process running: investigate the error before restarting", "error", why)
	admin.AddReasons(func() []string { return []string{"the service has stopped: " + why.Error()} })
	<-ctx.Done()
}

// printService says where a service of a cluster serves.
func printService(s *cmdutil.Env, name, address string, admin *serve.Admin) error {
	at := map[string]string{name: address}
	for _, line := range [][2]string{{name, address}, {"admin", admin.Address()}, {"metrics", admin.MetricsAddress()}} {
		if line[1] == "" {
			continue
		}
		at[line[0]] = line[1]
		if s.Output != "json" {
			fmt.Fprintf(s.Stdout, "%-8s %s\n", line[0], line[1])
		}
	}
	if s.Output == "json" {
		return s.PrintJSON(at)
	}
	return nil
}

// TapCommand is "pinfold tap".
type TapCommand struct {
	serviceFlags
	Listen string `help:"Address of the service's gRPC API. A non-loopback address requires --tls-cert." default:"127.0.0.1:7401"`
	Admin  string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7491"`
}

func (c *TapCommand) Run(s *cmdutil.Env) error {
	return c.serve(s, "tap", c.Listen, c.Admin, tap.Run)
}

// RewardsCommand is "pinfold rewards".
type RewardsCommand struct {
	serviceFlags
	Listen string `help:"Address of the service's gRPC API. A non-loopback address requires --tls-cert." default:"127.0.0.1:7402"`
	Admin  string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7492"`
}

func (c *RewardsCommand) Run(s *cmdutil.Env) error {
	return c.serve(s, "rewards", c.Listen, c.Admin, rewards.Run)
}

// StepsCommand is "pinfold steps".
type StepsCommand struct {
	serviceFlags
	Listen string `help:"Address of the service's gRPC API. A non-loopback address requires --tls-cert." default:"127.0.0.1:7403"`
	Admin  string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7493"`
}

func (c *StepsCommand) Run(s *cmdutil.Env) error {
	return c.serve(s, "steps", c.Listen, c.Admin, steps.Run)
}

// joinFlag lets a gateway that has no checkpoint key make one.
type joinFlag struct {
	Join bool `help:"Create this gateway's key for signing checkpoints of an existing log. Use this flag when you add a gateway, or if a gateway's key is permanently lost. Does nothing if --data already contains a key."`
}

// GatewayCommand is "pinfold gateway".
type GatewayCommand struct {
	serviceFlags
	GatewayFlags
	Admin    string               `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7490"`
	Tap      string               `help:"Addresses of the tap service, separated by commas." default:"127.0.0.1:7401" placeholder:"HOST:PORT,..."`
	Rewards  string               `help:"Addresses of the rewards service, separated by commas." default:"127.0.0.1:7402" placeholder:"HOST:PORT,..."`
	Steps    string               `help:"Addresses of the steps service, separated by commas." default:"127.0.0.1:7403" placeholder:"HOST:PORT,..."`
	Replicas cmdutil.ReplicaCount `help:"Number of NATS servers that store a copy of a new log. If the log already exists with fewer copies, startup fails." default:"1"`
	LogBytes cmdutil.ByteCount    `help:"Maximum size of a new log, in bytes. Each NATS server reserves this much space. 0 means no limit." default:"0"`
	Begin    bool                 `help:"Create the log and a key for signing checkpoints. Use this flag on the first gateway only. Does nothing if the log exists."`
	joinFlag
	publicFlags
	cmdutil.VaultFlag
}

func (c *GatewayCommand) Run(s *cmdutil.Env) error {
	c.public = c.publicFlags
	if err := c.checkSecrets(); err != nil {
		return err
	}
	return c.serve(s, "gateway", c.Listen, c.Admin, func(ctx context.Context, base serve.Config) error {
		web, err := c.listenWeb(base.Identity)
		if err != nil {
			return err
		}
		if web != nil {
			defer web.Close()
		}
		folder, secret, err := c.secrets()
		if err != nil {
			return err
		}
		config, err := c.config(base, c.StoreFlags, folder)
		if err != nil {
			return err
		}
		config.Reach, config.Web = []grpc.DialOption{cmdutil.WithSecret(secret)}, web
		config.Tap, config.Rewards, config.Steps, config.Replicas = c.Tap, c.Rewards, c.Steps, int(c.Replicas)
		config.MaxBytes = int64(c.LogBytes)
		config.Notary.Begin, config.Notary.Join = c.Begin, c.Join
		return c.WithVault(ctx, c.NATSFlags, base.Logger, func(ctx context.Context, vault *nats.Conn) error {
			config.Sessions.Vault = vault
			return gateway.Run(ctx, config)
		})
	})
}
