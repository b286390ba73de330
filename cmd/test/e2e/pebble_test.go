//go:build servers

package e2e

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/certs"
	"pinfold/internal/testkit/porttest"
)

// pebbleProgram builds Pebble, Let's Encrypt's test CA.
var pebbleProgram = sync.OnceValues(func() (string, error) {
	build := exec.CommandContext(context.Background(), "go", "tool", "-modfile=tools/pebble.mod", "-n", "pebble")
	build.Dir = "../../.."
	out, err := build.Output()
	return strings.TrimSpace(string(out)), err
})

// pebble is a CA on loopback. It validates challenges for real, at the ports that replace 443 and 80.
type pebble struct {
	tlsPort, httpPort string
	directory         string // URL
	serverCA          string // file that verifies the directory's HTTPS server
	issuerCA          string // file that verifies the certificates issued since the last start
	log               harness.Buffer
	stop              func()

	config, dns, management string
}

// startPebble starts a CA whose certificates last the given number of seconds.
func startPebble(t *testing.T, lifetime int) *pebble {
	t.Helper()
	dir := t.TempDir()
	if code, _, stderr := harness.Run(t, "certs", "--out", dir, "--host", "127.0.0.1", "--node", "127.0.0.1"); code != cmdutil.ExitOK {
		t.Fatal(stderr)
	}
	address := "127.0.0.1:" + porttest.Free(t)
	p := &pebble{
		tlsPort: porttest.Free(t), httpPort: porttest.Free(t), directory: "https://" + address + "/dir",
		serverCA: filepath.Join(dir, "ca.crt"), issuerCA: filepath.Join(dir, "issuer.crt"),
		dns: startLoopbackDNS(t), management: "127.0.0.1:" + porttest.Free(t),
	}
	config, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress": address, "managementListenAddress": p.management, "tlsPort": json.Number(p.tlsPort), "httpPort": json.Number(p.httpPort),
		"certificate": filepath.Join(dir, "gateway", "tls.crt"), "privateKey": filepath.Join(dir, "gateway", "tls.key"),
		"keyAlgorithm": "ecdsa", "profiles": map[string]any{"default": map[string]int{"validityPeriod": lifetime}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	p.config = harness.WriteFile(t, filepath.Join(dir, "pebble.json"), string(config))
	p.start(t)
	return p
}

// start runs Pebble until stop is called or the test ends. Each run has a new root certificate and no accounts.
func (p *pebble) start(t *testing.T) {
	t.Helper()
	program, err := pebbleProgram()
	if err != nil {
		t.Fatalf("build Pebble: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, program, "-strict", "-config", p.config, "-dnsserver", p.dns)
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=100"} // it still rejects 5% of nonces
	cmd.Stdout, cmd.Stderr = &p.log, &p.log
	p.stop = sync.OnceFunc(func() { cancel(); _ = cmd.Wait() })
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.stop)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: trustOnly(t, p.serverCA), DisableKeepAlives: true}}
	harness.Await(t, "Pebble", func() bool {
		_, _, err := fetchURL(t, client, http.MethodGet, p.directory)
		_, root, rootErr := fetchURL(t, client, http.MethodGet, "https://"+p.management+"/roots/0")
		harness.WriteFile(t, p.issuerCA, root)
		return err == nil && rootErr == nil
	})
}

// orders returns the number of orders that Pebble has accepted.
func (p *pebble) orders() int { return strings.Count(p.log.String(), "Added order") }

func trustOnly(t *testing.T, caFile string) *tls.Config {
	t.Helper()
	roots, err := certs.ReadRoots(caFile)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}
}

// fetchURL makes one request without following redirects. It returns the status, with the target of a redirect, and the body.
func fetchURL(t *testing.T, client *http.Client, method, url string) (status, body string, err error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Transport.RoundTrip(request)
	if err != nil {
		return "", "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return strings.TrimSpace(strconv.Itoa(response.StatusCode) + " " + response.Header.Get("Location")), string(text), err
}

// startLoopbackDNS starts a DNS server over TCP that resolves every name to 127.0.0.1, and returns its address.
func startLoopbackDNS(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); running.Wait() })
	running.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			running.Go(func() { answerDNS(conn) })
		}
	})
	return l.Addr().String()
}

// answerDNS answers one query. After an error it only closes the connection, which Pebble reports.
func answerDNS(conn net.Conn) {
	defer conn.Close()
	var size uint16
	if binary.Read(conn, binary.BigEndian, &size) != nil {
		return
	}
	query := make([]byte, size)
	var m dnsmessage.Message
	if _, err := io.ReadFull(conn, query); err != nil || m.Unpack(query) != nil || len(m.Questions) != 1 {
		return
	}
	m.Response, m.Authoritative = true, true
	if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}}}}
	}
	if response, err := m.Pack(); err == nil {
		_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(response))), response...))
	}
}
