package lifecycle

import (
	"context"
	"errors"
	"maps"
	"slices"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Explain adds the metadata "finished" to a SESSION_ENDED error if a finish ended the session. It treats a write that the vault refused
// because of the finish in the same way, and returns other errors unchanged.
//
// The gateway's own pages get FINISHED with a transient status instead. A browser may still run a released page from its cache, which
// deletes its contacts on SESSION_ENDED. After a transient error it keeps them until its service worker has updated it.
func (o *Observer) Explain(ctx context.Context, session fact.SessionID, err error) error {
	if err == nil || serve.Reason(err) != serve.ReasonName(gatewayv1.Reason_REASON_SESSION_ENDED) && !errors.Is(err, rpcerr.ErrFinished) {
		return err
	}
	switch finished, failure := o.endedByFinish(ctx, session); {
	case failure != nil:
		return failure
	case !finished:
		return err
	}
	const message = "session: ended because the organiser has finished the Games"
	if o.isOwnPage(ctx) {
		return serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_FINISHED, message+": reload the page")
	}
	s, told := status.Convert(err), map[string]string{"finished": "true"}
	for _, detail := range s.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			maps.Copy(told, info.GetMetadata())
		}
	}
	return serve.ErrorTelling(told, s.Code(), gatewayv1.Reason_REASON_SESSION_ENDED, message+": open a new session with a pin")
}

// isOwnPage reports whether a page on the gateway's origin made the call. Safari sends Sec-Fetch-Site only from version 16.4.
func (o *Observer) isOwnPage(ctx context.Context) bool {
	return slices.Contains(metadata.ValueFromIncomingContext(ctx, "sec-fetch-site"), "same-origin") ||
		o.publicURL != "" && slices.Contains(metadata.ValueFromIncomingContext(ctx, "origin"), string(o.publicURL))
}

// Explaining returns a registrar whose services apply [Observer.Explain] to every call that has a session's token.
func (o *Observer) Explaining(s grpc.ServiceRegistrar) grpc.ServiceRegistrar { return explaining{s, o} }

type explaining struct {
	next     grpc.ServiceRegistrar
	observer *Observer
}

// RegisterService implements grpc.ServiceRegistrar.
func (e explaining) RegisterService(desc *grpc.ServiceDesc, impl any) {
	wrapped := *desc
	wrapped.Methods, wrapped.Streams = slices.Clone(desc.Methods), slices.Clone(desc.Streams)
	for i, m := range desc.Methods {
		wrapped.Methods[i].Handler = func(srv any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor) (any, error) {
			return m.Handler(srv, ctx, decode, e.inside(intercept))
		}
	}
	for i, m := range desc.Streams {
		wrapped.Streams[i].Handler = func(srv any, stream grpc.ServerStream) error {
			return e.explain(stream.Context(), m.Handler(srv, stream))
		}
	}
	e.next.RegisterService(&wrapped, impl)
}

// inside explains errors inside the server's interceptor, which identifies the caller.
func (e explaining) inside(intercept grpc.UnaryServerInterceptor) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		return intercept(ctx, req, info, func(ctx context.Context, req any) (any, error) {
			response, err := handler(ctx, req)
			return response, e.explain(ctx, err)
		})
	}
}

func (e explaining) explain(ctx context.Context, err error) error {
	if token := gate.CallerOf(ctx).Token; token != nil {
		return e.observer.Explain(ctx, token.Session, err)
	}
	return err
}
