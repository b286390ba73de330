package server

import (
	"context"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/backend"
)

// Gateway is what of a gateway needs a log and the services, and nothing else: admission, the committer, the clerks, the
// time, the hub, and reads. It has no listener, and no sessions: who calls it says by the context who it is. A simulation
// runs it; Run puts the rest around the same parts.
type Gateway struct {
	gatewayv1.GatewayServiceServer
	QR         gatewayv1.QRServiceServer
	components *components
}

// Replicas are the connections to the replicas of each service.
type Replicas struct{ Tap, Rewards, Steps []grpc.ClientConnInterface }

// New returns a gateway for the log, which ended there, and for the runner of its fold.
func New(c Config, log eventlog.Log, end eventlog.Position, runner *fold.Runner, to Replicas) *Gateway {
	p := newComponents(c, log, end, runner, backend.New(to.Tap, to.Rewards, to.Steps), nil)
	api := newWearerAPI(p, nil, nil)
	return &Gateway{GatewayServiceServer: api.gateway, QR: api.qr, components: p}
}

// Run does what goes on beside the fold, until the context ends, which is no error.
func (g *Gateway) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, task := range g.components.tasks() {
		group.Go(func() error { return serve.IgnoreEnd(ctx, task(ctx)) })
	}
	return group.Wait()
}

// Enrol writes the facts of the roster that decide returns for the state that it is given, and returns once this gateway
// has folded them.
func (g *Gateway) Enrol(ctx context.Context, decide func(kv.Reader) ([]fact.Fact, error)) error {
	_, _, err := g.components.roster.Write(ctx, decide)
	return err
}
