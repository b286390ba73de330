package serve

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"
)

// TestHandshaker checks that Accept returns only connections that completed their handshake, and that all others are closed in time.
func TestHandshaker(t *testing.T) {
	certificates := httptest.NewUnstartedServer(nil)
	certificates.StartTLS()
	defer certificates.Close()
	trusting := &tls.Config{RootCAs: certificates.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, ServerName: "example.com"}

	synctest.Test(t, func(t *testing.T) {
		raw := bufconn.Listen(1 << 16)
		l := withHandshakes(t.Context(), &secured{raw, &tls.Config{Certificates: certificates.TLS.Certificates}}, slog.New(slog.DiscardHandler))
		defer l.Close()
		began := time.Now()
		dial := func() net.Conn {
			conn, err := raw.DialContext(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return conn
		}
		wantEnd := func(name string, conn net.Conn, prefix string, after time.Duration) {
			t.Helper()
			if got, err := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(got), prefix) || time.Since(began) != after {
				t.Errorf("%s: got %q and %v after %v, want %q and the end after %v", name, got, err, time.Since(began), prefix, after)
			}
		}

		silent, plain, proper := dial(), dial(), tls.Client(dial(), trusting)
		if _, err := io.WriteString(plain, "GET / HTTP/1.1\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		wantEnd("plain HTTP", plain, "HTTP/1.0 400 ", 0)
		if err := proper.HandshakeContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		if conn, err := l.Accept(); err != nil || !conn.(*tls.Conn).ConnectionState().HandshakeComplete {
			t.Errorf("Accept: got %v, want a connection after its handshake", err)
		}
		wantEnd("silent client", silent, "", headTime)

		unfinished := dial()
		synctest.Wait()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		wantEnd("handshake during Close", unfinished, "", headTime)
		if _, err := l.Accept(); err == nil {
			t.Error("Accept succeeded after Close")
		}
	})
}
