package limits

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"
)

// maxRequests is how many requests may be on their way at once: calls that have begun, and whose request has not come whole. It
// takes some milliseconds, and of a large upload by a slow phone some seconds. One that never comes takes 10 kB, and at most
// MaxRequest.
const maxRequests = 4096

// requests bounds the requests that are on their way. Before a request is there, nobody has asked who calls: a caller could begin
// calls over any number of connections and leave them so. Over the bound, the oldest of the address with the most ends.
type requests struct {
	most int

	mu    sync.Mutex
	onWay *shares[*request]
}

// Strangers returns the options of a gRPC server that anybody may call, beside those of Server. Its listener is one of Connections,
// and its interceptors are to be the first.
func Strangers() []grpc.ServerOption {
	return (&requests{most: maxRequests, onWay: newShares[*request]()}).options()
}

func (q *requests) options() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.InTapHandle(q.begin),
		grpc.ChainUnaryInterceptor(func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
			q.came(ctx)
			return handler(ctx, req)
		}),
		// A stream is judged before its first request, and read by who was let in.
		grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
			q.came(stream.Context())
			return handler(srv, stream)
		}),
	}
}

// request is one that is on its way, and the context of its call.
type request struct {
	context.Context //nolint:containedctx // it is one
	end             context.CancelFunc
	unwatch         func() bool
	place           *link[held[*request]] // nil = it is on its way no more; guarded by requests.mu
	gaveWay         atomic.Bool
}

type requestKey struct{}

// Value implements context.Context.
func (r *request) Value(key any) any {
	if key == (requestKey{}) {
		return r
	}
	return r.Context.Value(key)
}

// Err implements context.Context. Who had to give way was too slow, and can try again: gRPC tells him DEADLINE_EXCEEDED.
func (r *request) Err() error {
	if err := r.Context.Err(); err == nil || !r.gaveWay.Load() {
		return err
	}
	return context.DeadlineExceeded
}

// begin implements tap.ServerInHandle: the headers of a call are there.
func (q *requests) begin(ctx context.Context, _ *tap.Info) (context.Context, error) {
	var from *conn // nil = the listener is not one of ours
	var who Caller
	if p, ok := peer.FromContext(ctx); ok {
		if a, ok := p.Addr.(*address); ok {
			from, who = a.of, a.of.who
		}
	}
	r := &request{}
	r.Context, r.end = context.WithCancel(ctx)
	q.mu.Lock()
	r.place = q.onWay.take(who, r)
	if of := q.onWay.tooLarge(who, q.most, q.most); of != nil {
		last := of.things.oldest().value.thing
		q.release(last)
		last.gaveWay.Store(true)
		last.end()
	}
	q.mu.Unlock()
	r.unwatch = context.AfterFunc(r.Context, func() {
		if q.over(r) && from != nil {
			from.reset()
		}
	})
	return r, nil
}

// came notes that the request of the call is there.
func (q *requests) came(ctx context.Context) {
	if r, ok := ctx.Value(requestKey{}).(*request); ok {
		r.unwatch()
		r.unwatch = nil // a stream lasts, and this holds memory
		q.over(r)
	}
}

// over notes that a request is on its way no more. It returns whether it was until now.
func (q *requests) over(r *request) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	was := r.place != nil
	q.release(r)
	return was
}

// release takes a request off the count. The caller holds q.mu.
func (q *requests) release(r *request) {
	if r.place != nil {
		q.onWay.giveBack(r.place)
		r.place = nil
	}
}
