//go:build servers && browser

package browser

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestProxyUpload sends an attendee list that exceeds nginx's default limit of 1 MiB through each shipped configuration.
func TestProxyUpload(t *testing.T) {
	t.Parallel()
	list := guests(200, strings.Repeat("x", 10_000))
	for name, start := range map[string]func(*reverseProxy){"nginx": (*reverseProxy).shippedNginx, "caddy": (*reverseProxy).shippedCaddy} {
		t.Run(name, func(t *testing.T) {
			p := newReverseProxy(t)
			token := "Bearer " + p.startGateway().OperatorToken(t, "register")
			start(p)
			status, response := p.post("/invitations/read", list, "Authorization", token, "Origin", p.url())
			if body, err := io.ReadAll(response); err != nil || status != http.StatusOK || !strings.Contains(string(body), "guest199@example.org") {
				t.Errorf("got %d %.200s, %v, want the whole list", status, body, err)
			}
			if status, _ := p.post("/invitations/read", guests(1, ""), "Authorization", token, "Origin", "https://other.test"); status != http.StatusForbidden {
				t.Errorf("a page of another origin: got status %d, want 403", status)
			}
			if status, _ := p.post("/invitations/read", guests(1, "")); status != http.StatusUnauthorized {
				t.Errorf("without a token: got status %d, want 401", status)
			}
		})
	}
}
