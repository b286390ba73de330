package serve

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/platform/trace"
)

// InProcess is a service that nobody reaches but its own process. It is what the service has for a listener, where nobody ever comes,
// and for those who call a connection without bytes on it: a call goes through the service's interceptors, and what it brings and gets
// back is copied. Reads cost a tenth so of what they do by gRPC.
type InProcess struct {
	mu     sync.Mutex
	serves *round // nil = nobody does, for now
}

// round is a server that takes the calls.
type round struct {
	*Server
	ctx   context.Context //nolint:containedctx // of all calls: it cuts off those that go on too long when the server stops
	calls sync.WaitGroup
}

// Accept implements net.Listener.
func (*InProcess) Accept() (net.Conn, error) { return nil, net.ErrClosed }

// Close implements net.Listener.
func (*InProcess) Close() error { return nil }

// Addr implements net.Listener.
func (*InProcess) Addr() net.Addr { return withinAddress{} }

type withinAddress struct{}

func (withinAddress) Network() string { return "process" }
func (withinAddress) String() string  { return "in this process" }

// run lets a server take the calls until the context ends, and then those in progress come to their end.
func (l *InProcess) run(ctx context.Context, s *Server) {
	calls, cut := context.WithCancel(context.Background())
	defer cut()
	r := &round{Server: s, ctx: calls}
	l.mu.Lock()
	l.serves = r
	l.mu.Unlock()
	<-ctx.Done()
	s.Serving(false)
	s.health.Shutdown()
	l.mu.Lock()
	l.serves = nil
	l.mu.Unlock()
	defer time.AfterFunc(stopGrace, cut).Stop()
	r.calls.Wait()
	s.Stop()
}

// enter returns who takes a call, nil = nobody, which is to be told when it is over.
func (l *InProcess) enter() *round {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.serves != nil {
		l.serves.calls.Add(1)
	}
	return l.serves
}

// Invoke implements grpc.ClientConnInterface. Of the options it knows grpc.Header.
func (l *InProcess) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	if err := ctx.Err(); err != nil {
		return status.FromContextError(err).Err()
	}
	r := l.enter()
	if r == nil {
		return status.Error(codes.Unavailable, "the service is not running")
	}
	defer r.calls.Done()
	handle, ok := r.methods[method]
	if !ok {
		return status.Errorf(codes.Unimplemented, "%s: the service has no such method", method)
	}
	call := &callWithin{method: method}
	within, end := r.begin(ctx, call)
	defer end()
	answer, err := handle(within, func(request any) error {
		proto.Merge(request.(proto.Message), args.(proto.Message))
		return nil
	})
	for _, o := range options {
		if o, ok := o.(grpc.HeaderCallOption); ok {
			*o.HeaderAddr = call.header
		}
	}
	switch {
	case err == nil:
		proto.Merge(reply.(proto.Message), answer.(proto.Message))
		return nil
	case ctx.Err() != nil:
		return status.FromContextError(ctx.Err()).Err()
	}
	return statusOf(err).Err()
}

// begin returns the context of a call. It ends with that of the caller, and knows of it what a connection would tell: the deadline,
// and the trace.
func (r *round) begin(caller context.Context, call *callWithin) (ctx context.Context, end func()) {
	var cancel context.CancelFunc
	if deadline, ok := caller.Deadline(); ok {
		ctx, cancel = context.WithDeadline(r.ctx, deadline)
	} else {
		ctx, cancel = context.WithCancel(r.ctx)
	}
	forget := context.AfterFunc(caller, cancel)
	if of := trace.Of(caller); of != "" {
		ctx = metadata.NewIncomingContext(ctx, metadata.Pairs(trace.Header, of))
	}
	return grpc.NewContextWithServerTransportStream(ctx, call), func() { forget(); cancel() }
}

// NewStream implements grpc.ClientConnInterface.
func (*InProcess) NewStream(_ context.Context, _ *grpc.StreamDesc, method string, _ ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Errorf(codes.Unimplemented, "%s: in-process connections do not support streams", method)
}

// callWithin is a call that came through an InProcess. It implements grpc.ServerTransportStream, through which handlers set headers.
type callWithin struct {
	method string
	header metadata.MD
}

// CalledWithin reports whether a call comes from the service's own process, through an InProcess. It is for a Gate.
func CalledWithin(ctx context.Context) bool {
	_, ok := grpc.ServerTransportStreamFromContext(ctx).(*callWithin)
	return ok
}

// Method implements grpc.ServerTransportStream.
func (c *callWithin) Method() string { return c.method }

// SetHeader implements grpc.ServerTransportStream.
func (c *callWithin) SetHeader(md metadata.MD) error {
	c.header = metadata.Join(c.header, md)
	return nil
}

// SendHeader implements grpc.ServerTransportStream.
func (c *callWithin) SendHeader(md metadata.MD) error { return c.SetHeader(md) }

// SetTrailer implements grpc.ServerTransportStream.
func (c *callWithin) SetTrailer(metadata.MD) error { return nil }
