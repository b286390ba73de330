package world

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/services/gateway"
	gatewayserver "pinfold/services/gateway/server"
	"pinfold/services/rewards"
	rewardsserver "pinfold/services/rewards/server"
	"pinfold/services/steps"
	stepsserver "pinfold/services/steps/server"
	"pinfold/services/tap"
	tapserver "pinfold/services/tap/server"
)

// addServices adds two of each service, and two gateways.
func (w *world) addServices() {
	for _, service := range []struct {
		core     fold.Core
		register func(grpc.ServiceRegistrar, *fold.Runner)
	}{{tap.Core{}, tapserver.Register}, {rewards.Core{}, rewardsserver.Register}, {steps.Core{}, stepsserver.Register}} {
		name := service.core.Name()
		w.services[name] = w.addSlots(name, service.core, func(p *process) error { return p.runService(service.register) })
	}
	w.gateways = w.addSlots("gateway", gateway.Core{}, (*process).runGateway)
}

// fold opens the view of the process, as soon as the log answers.
func (p *process) fold() (runner *fold.Runner, err error) {
	var log eventlog.Log = p.port("fold")
	if mutate := p.world.broken.folds; mutate != nil && p.slot.core.Derives() != "" {
		log = mutate(log)
	}
	err = serve.Reach(p.ctx, p.world.quiet, func() (err error) {
		runner, err = fold.Open(p.ctx, fold.Config{Core: p.slot.core, Log: log, View: &disk{Memory: p.slot.disk, process: p}, Logger: p.world.quiet})
		return err
	})
	return runner, err
}

// runWith runs the fold and what goes on beside it. The process serves once it has folded what the log holds now.
func (p *process) runWith(runner *fold.Runner, log eventlog.Log, serving func(), beside ...func(context.Context) error) error {
	p.world.mu.Lock()
	p.runner = runner
	p.world.mu.Unlock()
	group, ctx := errgroup.WithContext(p.ctx)
	group.Go(func() error { return runner.Run(ctx) })
	for _, task := range beside {
		group.Go(func() error { return task(ctx) })
	}
	group.Go(func() error {
		var head eventlog.Head
		err := serve.Reach(ctx, p.world.quiet, func() (err error) { head, err = log.Head(ctx); return err })
		if err == nil {
			err = runner.Wait(ctx, head.Last)
		}
		if err == nil {
			p.world.mu.Lock()
			defer p.world.mu.Unlock()
			serving()
		}
		return serve.IgnoreEnd(ctx, err)
	})
	return group.Wait()
}

func (p *process) runService(register func(grpc.ServiceRegistrar, *fold.Runner)) error {
	runner, err := p.fold()
	if err != nil {
		return err
	}
	c := calls{}
	register(c, runner)
	return p.runWith(runner, p.port("start"), func() { p.calls = c })
}

func (p *process) runGateway() error {
	w := p.world
	var log eventlog.Log = p.port("log")
	if mutate := w.broken.gateways; mutate != nil {
		log = mutate(log)
	}
	var end eventlog.Position
	if err := serve.Reach(p.ctx, w.quiet, func() (err error) { end, err = eventlog.End(p.ctx, log); return err }); err != nil {
		return err
	}
	runner, err := p.fold()
	if err != nil {
		return err
	}
	g := gatewayserver.New(gatewayserver.Config{
		Config: serve.Config{Games: games, Logger: w.quiet}, Limits: gatewayserver.DefaultLimits(), Now: p.wall,
	}, log, end, runner, gatewayserver.Replicas{Tap: w.wires("tap"), Rewards: w.wires("rewards"), Steps: w.wires("steps")})
	return p.runWith(runner, p.port("start"), func() { p.gateway = g }, g.Run)
}

// calls are the methods of a service, by their names: a connection without a network.
type calls map[string]func(ctx context.Context, args any) (any, error)

// RegisterService implements grpc.ServiceRegistrar.
func (c calls) RegisterService(d *grpc.ServiceDesc, service any) {
	for _, m := range d.Methods {
		c["/"+d.ServiceName+"/"+m.MethodName] = func(ctx context.Context, args any) (any, error) {
			return m.Handler(service, ctx, func(in any) error {
				proto.Merge(in.(proto.Message), args.(proto.Message))
				return nil
			}, nil)
		}
	}
}

// wire is a gateway's connection to whatever process runs in a slot.
type wire struct {
	world *world
	to    *slot
}

func (w *world) wires(service string) (list []grpc.ClientConnInterface) {
	for _, s := range w.services[service] {
		list = append(list, wire{w, s})
	}
	return list
}

// NewStream implements grpc.ClientConnInterface.
func (wire) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Error(codes.Unimplemented, "no service has streams")
}

// Invoke implements grpc.ClientConnInterface.
func (l wire) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	p, call, frozen := l.find(method)
	if frozen {
		<-ctx.Done()
		// A gateway checks all replicas on the same tick. If two checks timed out at the same instant, Go's scheduler would
		// decide which replica a waiting read abandons first, and the seed would no longer determine the run.
		<-time.After(time.Microsecond + time.Duration(slices.Index(l.world.slots, l.to)))
		return status.FromContextError(ctx.Err()).Err()
	}
	if p == nil {
		return status.Error(codes.Unavailable, "connection refused")
	}
	if method == grpc_health_v1.Health_Check_FullMethodName {
		reply.(*grpc_health_v1.HealthCheckResponse).Status = grpc_health_v1.HealthCheckResponse_SERVING
		for _, o := range opts {
			if h, ok := o.(grpc.HeaderCallOption); ok {
				*h.HeaderAddr = metadata.Pairs("pinfold-seq", p.runner.Progress().Seq.String())
			}
		}
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	answer, err := call(ctx, args)
	if p.ctx.Err() != nil {
		return status.Error(codes.Unavailable, "connection lost")
	}
	if err != nil {
		return err
	}
	proto.Merge(reply.(proto.Message), answer.(proto.Message))
	return nil
}

// find returns the process that serves in the slot, or nil, and whether it is frozen.
func (l wire) find(method string) (p *process, call func(context.Context, any) (any, error), frozen bool) {
	l.world.mu.Lock()
	defer l.world.mu.Unlock()
	p = l.to.process
	if p == nil || p.calls == nil {
		return nil, nil, false
	}
	return p, p.calls[method], l.to.isFrozen()
}

var errAway = errors.New("the gateway is away")

// ask calls the gateway that serves in the slot. The call ends with the process.
func (w *world) ask(ctx context.Context, at *slot, f func(context.Context, *gatewayserver.Gateway) error) error {
	w.mu.Lock()
	p := at.process
	var g *gatewayserver.Gateway
	if p != nil {
		g = p.gateway
	}
	w.mu.Unlock()
	if g == nil {
		return errAway
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	err := f(ctx, g)
	if p.ctx.Err() != nil {
		return errAway
	}
	return err
}
