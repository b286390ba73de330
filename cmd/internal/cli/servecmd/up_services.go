package servecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/job"
	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	gateway "pinfold/services/gateway/server"
	rewards "pinfold/services/rewards/server"
	steps "pinfold/services/steps/server"
	tap "pinfold/services/tap/server"
)

// upServer holds the parts of "pinfold up" that outlive a restart of its services.
type upServer struct {
	*UpCommand
	at      Addresses
	web     *website
	admin   *serve.Admin
	backups *backups
	disk    *storage
	store   *natsd.Store
	logger  *slog.Logger
	serving func() // called after each start, when all services are serving

	services []*service                          // the gateway is first
	within   map[string]grpc.ClientConnInterface // the services without a listener, by name
	record   io.Closer                           // of the addresses; nil = not written yet

	jobs      job.Monitor
	restart   gateway.Restart
	secret    string // set by the first start
	zoneName  string // from the rules file, at the first start
	keepRules bool   // the log has rules, which an edit of the event's rules file does not change
}

// listen opens the services' listeners. The caller must call closeAll, also after an error.
func (u *upServer) listen(identity *certs.Identity) (closeAll func(), err error) {
	u.within = map[string]grpc.ClientConnInterface{}
	u.services = []*service{
		{name: "gateway", address: &u.at.Gateway, shows: identity, run: u.runGateway},
		{name: "tap", address: &u.at.Tap, run: tap.Run},
		{name: "rewards", address: &u.at.Rewards, run: rewards.Run},
		{name: "steps", address: &u.at.Steps, run: steps.Run},
	}
	closeAll = func() {
		for _, s := range u.services {
			if s.listener != nil {
				_ = s.listener.Close() // nothing was written to it
			}
		}
	}
	for _, s := range u.services {
		if *s.address == "" {
			alone := &serve.InProcess{}
			s.listener, u.within[s.name] = alone, alone
			continue
		}
		if s.listener, err = serve.ListenTLS(*s.address, s.shows.Public()); err != nil {
			return closeAll, err
		}
		*s.address = s.listener.Addr().String()
	}
	return closeAll, nil
}

// run starts NATS and the services, and runs them until the context ends, one of them fails or they need a restart.
func (u *upServer) run(ctx context.Context) error {
	embedded, err := u.store.Start(u.logger)
	if err != nil {
		return err
	}
	defer embedded.Stop()
	if unshare, err := embedded.Share(); err != nil {
		u.logger.Warn("pinfold backup and pinfold audit cannot use --data until this server stops", "error", err)
	} else {
		defer unshare()
	}
	if err := u.rightGames(ctx, embedded); err != nil {
		return err
	}
	if u.ownRules {
		if u.keepRules, err = u.hasBegun(ctx, embedded); err != nil {
			return err
		}
	}
	if u.secret == "" {
		if u.secret, err = u.makeSecrets(); err != nil {
			return err
		}
	}
	u.announceOnce(ctx)

	group, ctx := errgroup.WithContext(ctx)
	for _, s := range u.services {
		group.Go(func() error { return u.runService(ctx, s, embedded) })
	}
	group.Go(func() error {
		return u.jobs.Track(job.Secrets, func(ctx context.Context) error { return u.keepSecrets(ctx, u.logger) })(ctx)
	})
	if u.web.manager != nil {
		group.Go(func() error { return u.jobs.Track(job.Certificate, job.Poll(u.web.manager.Reasons))(ctx) })
	}
	started := make(chan struct{})
	group.Go(func() error { return u.disk.watch(ctx, embedded, started) })
	group.Go(func() error {
		for _, s := range u.services {
			if err := s.awaitServing(ctx, u.within); err != nil {
				return serve.IgnoreEnd(ctx, err)
			}
		}
		close(started)
		u.serving()
		return u.backups.run(ctx, embedded)
	})
	return group.Wait()
}

func (u *upServer) runService(ctx context.Context, s *service, embedded *natsd.Embedded) error {
	nc, err := embedded.Connect()
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	defer nc.Close()
	listener, err := serve.SameSocket(s.listener)
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	defer listener.Close()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return eventlog.UntilClosed(ctx, nc) })
	group.Go(func() error {
		return s.run(ctx, serve.Config{
			NATS: nc, Games: u.Games, View: u.view(s.name), Listener: listener, Logger: u.logger.With("service", s.name),
			Admin: u.admin, Gate: gate.GatewaysOnly(u.secret, serve.CalledWithin),
		})
	})
	return group.Wait()
}

func (u *upServer) runGateway(ctx context.Context, base serve.Config) error {
	flags := u.GatewayFlags
	if u.restart.HasServed() {
		flags.Rules = "" // the log has its rules, and the file may be in the middle of an edit
	}
	config, err := flags.config(base, u.StoreFlags, u.keys())
	if err != nil {
		return err
	}
	config.Tap, config.Rewards, config.Steps = orName(u.at.Tap, "tap"), orName(u.at.Rewards, "rewards"), orName(u.at.Steps, "steps")
	config.Reach, config.Within = []grpc.DialOption{cmdutil.WithSecret(u.secret)}, u.within
	config.Notary.Begin, config.Notary.Join = true, u.Join
	config.DefaultQRTaps, config.Storage, config.Restart = true, u.disk.Problems, &u.restart
	config.StorageRefusal, config.Jobs = u.disk.Refusal, &u.jobs
	if u.keepRules {
		config.OtherRules = func() { u.otherRules.Store(true) }
	}
	u.zoneName = cmp.Or(u.zoneName, config.ZoneName)
	config.ZoneName = u.zoneName
	u.backups.configure(&config)
	if err := u.web.configure(&config, u.TrustedProxy); err != nil {
		return err
	}
	return gateway.Run(ctx, config)
}

// standIn answers the gateway's callers with the refusal until the context ends.
func (u *upServer) standIn(ctx context.Context, refusal error) error {
	u.announceOnce(ctx)
	return serve.StandIn(ctx, u.services[0].listener, u.web.listener, u.web.connections, u.logger, refusal)
}

func (u *upServer) announceOnce(ctx context.Context) {
	if u.record == nil {
		u.record = u.announce(ctx, u.at, u.logger)
	}
}

// withdraw tells other commands that the server has stopped.
func (u *upServer) withdraw() {
	if u.record != nil {
		_ = u.record.Close() // it was only locked
	}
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
