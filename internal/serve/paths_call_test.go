package serve_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestErrorsLoseServerPaths(t *testing.T) {
	const text = "vault: open /srv/event/keys: want uid 998"
	failure := serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE, text)
	r := start(t, &echo{
		unary:  func(context.Context, string) (string, error) { return "", failure },
		stream: func(context.Context) error { return errors.New(text) },
	}, slog.New(slog.DiscardHandler))
	r.Serving(true)
	_, err := r.call(t.Context(), "")
	if status.Code(err) != codes.Unavailable || serve.Reason(err) != "LOG_UNAVAILABLE" {
		t.Errorf("got %v, want the code and the reason unchanged", err)
	}
	route := httptest.NewRecorder()
	serve.Route(servetest.LetIn{}, echoCall, func(http.ResponseWriter, *http.Request) error { return failure }).
		ServeHTTP(route, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", nil))
	for what, got := range map[string]string{
		"call": status.Convert(err).Message(), "stream": status.Convert(r.streams(t.Context())).Message(), "route": route.Body.String(),
	} {
		if !strings.Contains(got, "vault: details are in") || strings.Contains(got, "/srv") || strings.Contains(got, "998") {
			t.Errorf("%s: got %q", what, got)
		}
	}
}
