package serve

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/security/permit"
)

// Gate decides who may call what, the same on every protocol. Its errors are those of gRPC.
type Gate interface {
	// Enter lets a call in by what it brings. The context of a stream ends when its caller's right does, and the cause is then
	// an error of gRPC. Leave is called when the call is over.
	Enter(ctx context.Context, method string) (_ context.Context, leave func(), err error)
	// Ask lets a call that was let in ask for what its request says, which it may complete.
	Ask(ctx context.Context, request any) error
}

// closed is the gate of a server that was given none.
type closed struct{}

func (closed) Enter(context.Context, string) (context.Context, func(), error) {
	return nil, nil, status.Error(codes.PermissionDenied, "this server rejects all calls: no access control is configured")
}

func (closed) Ask(context.Context, any) error { return nil }

func throughGate(g Gate) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		ctx, leave, err := g.Enter(ctx, info.FullMethod)
		if err != nil {
			return nil, err
		}
		defer leave()
		if err := checkRequest(ctx, g, req); err != nil {
			return nil, err
		}
		response, err := handler(ctx, req)
		if refusal := permit.Refusal(ctx); refusal != nil {
			return nil, refusal
		}
		return response, err
	}
}

// causeOf returns why the gate has ended the context of a stream, if it did, instead of the error that came of it.
func causeOf(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); err != nil && cause != nil {
		if _, ok := status.FromError(cause); ok {
			return cause
		}
	}
	return err
}
