package serve

import (
	"errors"
	"net/http"
	"strings"

	"connectrpc.com/connect/v2/connecthttp"
	"google.golang.org/grpc/metadata"
)

// ErrResponseStarted marks a route's error that came too late for an error response. The client sees a broken connection.
var ErrResponseStarted = errors.New("the response has started")

// Route serves an HTTP route under the access rule and the rate limit of an RPC, which it applies before any of the body is read.
// It sends gRPC errors in the JSON form of a Connect call.
func Route(gate Gate, method string, handle func(http.ResponseWriter, *http.Request) error) http.Handler {
	errorWriter := connecthttp.NewErrorWriter()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		headers := make(metadata.MD, len(r.Header))
		for key, values := range r.Header {
			headers[strings.ToLower(key)] = values
		}
		ctx, leave, err := gate.Enter(metadata.NewIncomingContext(r.Context(), headers), method)
		if err == nil {
			defer leave()
			err = handle(w, r.WithContext(ctx))
		}
		if errors.Is(err, ErrResponseStarted) {
			panic(http.ErrAbortHandler)
		}
		if err != nil {
			_ = errorWriter.Write(w, r, toConnect(outboundOf(r.Context()).public(r.Pattern, err))) // fails only if the client has gone
		}
	})
}
