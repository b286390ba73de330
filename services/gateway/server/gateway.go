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
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/backend"
)

// Gateway is a reduced gateway for simulations. It needs only a log and connections to the other services. It uses the same components as
// [Run] to admit and append statements, change the roster, advance the log's time, stream updates to clients and serve reads.
//
// A Gateway has no listener and does not authenticate sessions. Call its gRPC methods directly, and put the caller's identity in the
// context.
type Gateway struct {
	gatewayv1.GatewayServiceServer
	QR  gatewayv1.QRServiceServer // serves the calls for QR taps
	app *core.App
}

// Replicas holds one gRPC connection for each replica of the tap, rewards and steps services.
type Replicas struct{ Tap, Rewards, Steps []grpc.ClientConnInterface }

// New returns a [Gateway] that appends to log. It is intended for simulations; servers use [Run]. The end argument is the log's last
// position at startup. The runner must be configured with the gateway's fold. The "to" argument holds the connections to the tap, rewards
// and steps services. The caller must call both runner.Run and [Gateway.Run].
func New(c Config, log eventlog.Log, end eventlog.Position, runner *fold.Runner, to Replicas) *Gateway {
	app := c.newApp(&core.App{Log: log, Runner: runner, Services: backend.New(to.Tap, to.Rewards, to.Steps)}, end)
	service := c.newGatewayService(app)
	return &Gateway{GatewayServiceServer: service, QR: service.API, app: app}
}

// Run runs the gateway's background tasks, except for the fold, until ctx is done or a task fails. It returns nil if it stopped because ctx
// was done.
func (g *Gateway) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, run := range []func(context.Context) error{g.app.Committer.Run, g.app.Timekeeper.Run, g.app.Hub.Run, g.app.Hub.RunDayChanges, g.app.CheckServices} {
		group.Go(func() error { return serve.IgnoreEnd(ctx, run(ctx)) })
	}
	return group.Wait()
}

// Enrol appends facts that change the roster, for example to register or pair a pin. The decide callback reads the gateway's view and
// returns the facts to append. Enrol returns once this gateway's fold has processed them.
//
// Enrol uses a fenced append. If the append conflicts with another writer's or times out, Enrol calls decide again with the latest view and
// retries.
func (g *Gateway) Enrol(ctx context.Context, decide func(kv.Reader) ([]fact.Fact, error)) error {
	_, _, err := g.app.Roster.Write(ctx, decide)
	return err
}
