package serve

import (
	"context"
	"log/slog"
	"net"
	"net/http"

	"connectrpc.com/connect/v2/connecthttp"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"pinfold/internal/security/limits"
)

// StandIn answers every request on a stopped service's listeners with a gRPC error, until the context ends. Callers would otherwise hang
// without learning why. The listeners stay open for the service's next start. web may be nil.
func StandIn(ctx context.Context, api, web net.Listener, connections *limits.Connections, logger *slog.Logger, refusal error) error {
	api, err := SameSocket(api)
	if err != nil {
		return err
	}
	defer api.Close()
	group, ctx := errgroup.WithContext(ctx)
	if web != nil {
		if web, err = SameSocket(web); err != nil {
			return err
		}
		group.Go(func() error { return runHTTP(ctx, newWebServer(refuseAll(refusal), logger), Bounded(web, connections)) })
	}
	server := New(logger, nil, append(limits.Strangers(), grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error { return refusal }))...)
	server.notServing = refusal
	group.Go(func() error { return server.Run(ctx, Bounded(api, connections)) })
	return group.Wait()
}

// refuseAll sends the error to calls in their protocol, and to browsers as a page that reloads itself.
func refuseAll(refusal error) http.Handler {
	errorWriter := connecthttp.NewErrorWriter()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setSecurityHeaders(w, r)
		if r.Method == http.MethodPost {
			_ = errorWriter.Write(w, r, toConnect(refusal)) // fails only if the client has gone
			return
		}
		w.Header().Set("Refresh", "10")
		http.Error(w, status.Convert(refusal).Message(), http.StatusServiceUnavailable)
	})
}
