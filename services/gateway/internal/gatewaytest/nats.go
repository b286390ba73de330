package gatewaytest

import (
	"net"
	"net/url"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/internal/storage/natsd"
)

// NATS is an embedded NATS server. A test can restart it on the same port with another directory.
type NATS struct {
	*natsd.Embedded
	Port int
}

// StartNATS runs a server until the test ends. Port -1 picks a free port.
func StartNATS(t *testing.T, dir string, port int) *NATS {
	t.Helper()
	e, err := natsd.StartEmbedded(dir, port, Logger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Stop)
	at, err := url.Parse(e.URL())
	if err != nil {
		t.Fatal(err)
	}
	_, text, err := net.SplitHostPort(at.Host)
	if err != nil {
		t.Fatal(err)
	}
	if port, err = strconv.Atoi(text); err != nil {
		t.Fatal(err)
	}
	return &NATS{e, port}
}

// ConnectNATS starts a server and connects in-process, so that a slow disk causes no connection timeout.
func ConnectNATS(t *testing.T) *nats.Conn {
	t.Helper()
	nc, err := StartNATS(t, t.TempDir(), -1).Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}

// DialNATS connects over TCP and keeps reconnecting.
func DialNATS(t *testing.T, at string) *nats.Conn {
	t.Helper()
	nc, err := nats.Connect(at, nats.MaxReconnects(-1), nats.ReconnectWait(10*time.Millisecond), nats.ReconnectBufSize(-1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}
