package main

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"
)

// TestPairing checks that everybody taps once per round, within their kind of pin, and that no pair meets twice.
func TestPairing(t *testing.T) {
	const people = 24
	met := map[[2]int]bool{}
	for round := range people / 4 {
		tapped := map[int]bool{}
		for i := range people / 2 {
			pair := pairing(people, round*people/2+i)
			slices.Sort(pair[:])
			if met[pair] || pair[0]%2 != pair[1]%2 {
				t.Errorf("round %d: %v met before, or have different kinds of pin", round, pair)
			}
			met[pair], tapped[pair[0]], tapped[pair[1]] = true, true, true
		}
		if len(tapped) != people {
			t.Errorf("round %d: %d of %d people tapped", round, len(tapped), people)
		}
	}
}

// TestPageClient checks that every failed attempt is counted, and that the client reconnects after a lost connection.
func TestPageClient(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); string(body) {
		case "refuse":
			w.WriteHeader(http.StatusTooManyRequests)
			_, _ = io.WriteString(w, `{"code":"resource_exhausted","details":[{"type":"google.rpc.RetryInfo","value":"CgIIBw"}]}`)
		case "drop":
			server.CloseClientConnections()
		}
	})
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	config := &tls.Config{RootCAs: server.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, NextProtos: []string{"h2"}}
	c := &pageClient{gateways: []string{server.Listener.Addr().String()}, tls: config, tally: &tally{}}
	post := func(body string) error { return c.post(t.Context(), "/call", "", []byte(body), nil) }

	refused := post("refuse")
	if delay := new(backoff).next(refused); !isTransient(refused) || delay < 7*time.Second {
		t.Errorf("got %v and a backoff of %v, want a transient error and the server's 7 s", refused, delay)
	}
	if err := post("drop"); !isTransient(err) {
		t.Errorf("a lost connection: got %v, want a transient error", err)
	}
	if err := post("{}"); err != nil {
		t.Errorf("after reconnecting: %v", err)
	}
	if got := c.tally.take(); got.requests != 3 || got.errors != 2 {
		t.Errorf("got %d requests and %d errors, want 3 and 2", got.requests, got.errors)
	}

	first := c.conn
	for _, wantFirst := range []bool{false, true} {
		c.switchConnection()
		if err := post("{}"); err != nil || (c.conn == first) != wantFirst {
			t.Errorf("after a switch: on the first connection = %v, want %v; error %v", c.conn == first, wantFirst, err)
		}
	}
}
