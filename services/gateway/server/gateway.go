package server

import (
	"context"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/kv"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Gateway is what of a gateway needs a log and the services, and nothing else: admission, the committer, the clerks, the
// time, the hub, and reads. It has no listener, and no sessions: who calls it says by the context who it is. A simulation
// runs it; Run puts the rest around the same parts.
type Gateway struct {
	gatewayv1.GatewayServiceServer
	QR  gatewayv1.QRServiceServer
	api *api
}

// Replicas are the connections to the replicas of each service.
type Replicas struct{ Tap, Rewards, Steps []grpc.ClientConnInterface }

// New returns a gateway for the log, which ended there, and for the runner of its fold.
func New(c Config, log eventlog.Log, end eventlog.Position, runner *fold.Runner, to Replicas) *Gateway {
	s := &services{}
	for _, service := range []struct {
		name  string
		conns []grpc.ClientConnInterface
	}{{"tap", to.Tap}, {"rewards", to.Rewards}, {"steps", to.Steps}} {
		r := &replicas{service: service.name, line: &s.line}
		for _, conn := range service.conns {
			r.add(service.name, conn)
		}
		s.all = append(s.all, r)
	}
	s.connect()
	a := newAPI(c, log, end, runner, s)
	return &Gateway{GatewayServiceServer: a, QR: newQRService(a), api: a}
}

// Run does what goes on beside the fold, until the context ends, which is no error.
func (g *Gateway) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, task := range g.api.tasks() {
		group.Go(func() error { return serve.IgnoreEnd(ctx, task(ctx)) })
	}
	return group.Wait()
}

// Enrol writes the facts of the roster that decide returns for the state that it is given, and returns once this gateway
// has folded them.
func (g *Gateway) Enrol(ctx context.Context, decide func(kv.Reader) ([]fact.Fact, error)) error {
	_, _, err := g.api.roster.write(ctx, decide)
	return err
}

// tasks are what goes on beside the fold.
func (a *api) tasks() []func(context.Context) error {
	return []func(context.Context) error{
		a.committer.run, a.keepTime, a.hub.run, a.hub.keepDay,
		func(ctx context.Context) error { return a.services.run(ctx, a.writes.folded, a.config.Logger) },
	}
}
