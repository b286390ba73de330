package client

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/health/grpc_health_v1"

	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
)

// TestBeyondLoopback calls an address that is not this machine's alone: the first that is said is TLS.
func TestBeyondLoopback(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	g, err := Dial(strings.Replace(l.Addr().String(), "127.0.0.1", "0.0.0.0", 1)) // which comes out here all the same
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	go func() {
		_, _ = grpc_health_v1.NewHealthClient(g.Conn()).Check(t.Context(), &grpc_health_v1.HealthCheckRequest{})
	}()
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	first := make([]byte, 1)
	if _, err := conn.Read(first); err != nil || first[0] != 22 {
		t.Errorf("got %v, %v, want the 22 with which a TLS handshake begins", first, err)
	}
}

// TestTrustCA calls a gateway whose certificate is signed by an authority of its own.
func TestTrustCA(t *testing.T) {
	dir := t.TempDir()
	cluster := certs.Cluster{Games: "test", Epoch: 1, Hosts: []string{"127.0.0.1"}, Nodes: []string{"nats"}}
	if _, err := cluster.Make(dir, false, time.Now()); err != nil {
		t.Fatal(err)
	}
	logger := slog.New(slog.DiscardHandler)
	identity, err := certs.Open(certs.Files{Cert: filepath.Join(dir, "gateway", "tls.crt"), Key: filepath.Join(dir, "gateway", "tls.key")}, logger)
	if err != nil {
		t.Fatal(err)
	}
	l, err := serve.ListenTLS("127.0.0.1:0", identity.Public())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- serve.New(logger, servetest.LetIn{}).Run(ctx, l) }()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	trust, err := TrustCA(filepath.Join(dir, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	g, err := Dial(l.Addr().String(), trust)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	if _, err := grpc_health_v1.NewHealthClient(g.Conn()).Check(t.Context(), &grpc_health_v1.HealthCheckRequest{}); err != nil {
		t.Error(err)
	}
	junk := filepath.Join(dir, "junk")
	if err := os.WriteFile(junk, []byte("junk"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{junk, "nowhere"} {
		if _, err := TrustCA(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("got %v, want an error that names %s", err, path)
		}
	}
}
