package serve

import (
	"context"
	"log/slog"
	"net"
	"net/http"
)

// RunLocal serves a page for this machine's user until the context ends. It refuses requests from other sites' pages, and requests for a
// host other than loopback.
func RunLocal(ctx context.Context, l net.Listener, handler http.Handler, logger *slog.Logger) error {
	return runHTTP(ctx, newHTTP(onlyLocal(handler), logger), l)
}
