package serve

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
)

// ListenRedirect opens a plain-text listener on any address. It is only for RunRedirect, which serves nothing private.
func ListenRedirect(address string) (net.Listener, error) { return listen(address) }

// RunRedirect redirects plain HTTP requests to the same path at another origin, until the context ends. The middleware may answer
// a request first.
func RunRedirect(ctx context.Context, l net.Listener, to Origin, middleware func(http.Handler) http.Handler, logger *slog.Logger) error {
	server := newHTTP(middleware(redirect(to)), logger)
	server.SetKeepAlivesEnabled(false) // the client's next request goes elsewhere
	if err := runHTTP(ctx, server, l); err != nil {
		return fmt.Errorf("HTTP redirect: %w", err)
	}
	return nil
}

func redirect(to Origin) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Redirecting a call would hide from its author that it sends tokens in plain text.
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			http.Error(w, "plain HTTP is not served: use "+string(to), http.StatusBadRequest)
			return
		}
		target := url.URL{Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: r.URL.RawQuery}
		http.Redirect(w, r, string(to)+"/"+strings.TrimPrefix(target.RequestURI(), "/"), http.StatusFound)
	})
}
