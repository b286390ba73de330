// Package server runs the gateway. The gateway creates the log, appends the facts that phones, apps and operators report, advances the
// log's time, and routes reads to the other services.
//
// [Run] starts a complete gateway from a [Config]. [New] creates a [Gateway] without listeners or authentication, for simulations. This
// package only configures and connects the components in services/gateway/internal.
package server

import (
	"context"
	"net/http"
	"slices"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/job"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/bootstrap"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/logindex"
	"pinfold/services/gateway/internal/desk"
	"pinfold/services/gateway/internal/organiser"
	"pinfold/services/gateway/internal/organiser/event"
	"pinfold/web"
)

// Run runs a gateway until ctx is done or the gateway fails. It returns nil if it stopped because ctx was done. If the gateway's view or
// Merkle tree turns out to be corrupt, Run restarts the gateway and rebuilds that file.
func Run(ctx context.Context, c Config) error {
	if c.Now == nil {
		c.Now = func() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }
	}
	if c.Restart == nil {
		c.Restart = &Restart{}
	}
	if c.Jobs == nil {
		c.Jobs = &job.Monitor{}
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
	keys, err := c.openKeys()
	if err != nil {
		return err
	}
	defer keys.Close()
	log, err := bootstrap.OpenLog(ctx, c.bootstrapOptions(), keys)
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
	services, err := backend.Dial(c.Identity.AmongServices(), c.Within, c.Tap, c.Rewards, c.Steps, c.Reach...)
	if err != nil {
		return err
	}
	defer services.Close()
	witness, err := bootstrap.OpenNotary(ctx, c.bootstrapOptions(), log, keys)
	if err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	defer witness.Close()
	cosigner, err := c.openCosigner(witness)
	if err != nil {
		return err
	}
	options := c.authOptions(end.Epoch)
	options.Loaded = c.Restart.secrets
	authenticator, err := auth.Open(ctx, options)
	if err != nil {
		return serve.IgnoreEnd(ctx, err)
	}
	return serve.Run(ctx, c.Config, log, gateway.Core{}, func(runner *fold.Runner) serve.API {
		index := logindex.New(witness, log)
		app := c.newApp(&core.App{
			Log: runner.Log, Runner: runner, Services: services, Auth: authenticator, Registration: index.Registration, Delivered: index.Delivered,
		}, end)
		app.Committer.Packed = log.Format() == eventlog.Packed
		service := c.newGatewayService(app)
		deliveries, attendees := service.Handler, service.API
		organisers := organiser.New(organiser.Options{
			Options: event.Options{App: app, LowSpace: c.LowSpace, Audit: c.Audit, AuditedLog: log}, ZoneName: c.ZoneName,
		})
		operators := desk.New(desk.Options{App: app, Index: index, Notary: witness, Cosigner: cosigner, Problems: func() []string {
			return c.boardProblems(app.Health.Reasons(), app.Timekeeper.Reasons(), authenticator.Reasons(), witness.Reasons(), app.Brand.Reasons(), cosigner.Reasons())
		}})
		admit := gate.New(authenticator.Identify, app.Callers.Enter, attendees.CheckFriends)
		admit.Now = func() time.Time { return time.UnixMilli(int64(app.Now())) }
		return serve.API{
			Pages: func(mux *http.ServeMux) {
				web.AddBranded(mux, app.EventAfterVault())
				attendees.AddPages(mux, admit)
				organisers.AddPages(mux, admit)
				mux.Handle("GET /.well-known/jwks.json", serve.Document("application/json", authenticator.PublicKeys))
			},
			Gate: admit,
			Register: func(s grpc.ServiceRegistrar) {
				s = app.Finish.Explaining(s)
				attendees.Register(s)
				organisers.Register(s)
				operators.Register(s)
				gatewayv1.RegisterGatewayServiceServer(s, service)
				(&mixedServices{API: attendees, guestsHandler: organisers.Guests, Handler: operators}).register(s)
			},
			Ready: func() error {
				authenticator.AwaitVault()                                         // a saved item may override an invalid file
				if err := app.Brand.Load(); err != nil && !c.Restart.HasServed() { // otherwise app.Brand.Run logs it
					return err
				}
				if err := bootstrap.CheckRules(ctx, c.bootstrapOptions(), runner, witness, last.Stored); err != nil {
					return err
				}
				*c.Restart = Restart{keys: keys, secrets: authenticator.SecretsFolder()}
				return nil
			},
			Tasks: tasks(c.Jobs, app.Vault, app.Jobs(), attendees.Jobs(), organisers.Jobs(), core.Jobs{
				job.Certificate: {job.Poll(c.Identity.Reasons)},
				job.Checkpoints: {witness.Run, job.Poll(witness.Reasons), keys.Watch},
				job.Witness:     {cosigner.Run, job.Poll(cosigner.Reasons)},
			}),
			Numbers: func() map[string]uint64 {
				tree := witness.Numbers()
				return map[string]uint64{
					"watchers": uint64(app.Hub.Watchers()), "statements_waiting": uint64(app.Committer.Waiting()),
					"notary_seq": uint64(tree.At), "notary_signed_seq": uint64(tree.Signed),
				}
			},
			Reasons: func() []string {
				return slices.Concat(app.Health.Reasons(), app.Timekeeper.Reasons(), services.Reasons(), authenticator.Reasons(), witness.Reasons(), cosigner.Reasons())
			},
			Stalled: func() bool { return app.Health.Stalled() || app.Vault.FailingFor() > commit.StalledAfter },
			Metrics: slices.Concat(app.Metrics(), deliveries.Metrics(), attendees.Metrics(), organisers.Metrics(), index.Metrics(), cosigner.Metrics()),
		}
	})
}
