//go:build servers

package e2e

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	grpcstatus "google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/cli/simcmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/porttest"
)

const (
	acmeDomain = "pins.test"
	ninetyDays = 90 * 24 * 60 * 60
)

// upArgs returns a command line that uses this CA and only loopback addresses. Later flags override earlier ones.
func (p *pebble) upArgs(data string, more ...string) []string {
	return append([]string{
		"up", "--output", "json", "--data", data, "--domain", "https://Pins.Test/", "--acme-directory", p.directory, "--acme-ca", p.serverCA,
		"--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--http", "127.0.0.1:" + p.tlsPort, "--http-redirect", "127.0.0.1:" + p.httpPort,
	}, more...)
}

// acmeSite is a running `pinfold up --domain`.
type acmeSite struct {
	at   servecmd.Addresses
	ca   *pebble
	log  harness.Buffer
	stop func()
}

func (p *pebble) startSite(t *testing.T, data string, more ...string) *acmeSite {
	t.Helper()
	s := &acmeSite{ca: p}
	ctx, cancel := context.WithCancel(t.Context())
	var stdout harness.Buffer
	exited := make(chan int, 1)
	go func() { exited <- cli.Run(ctx, p.upArgs(data, more...), &stdout, &s.log) }()
	s.stop = sync.OnceFunc(func() {
		cancel()
		if code := <-exited; code != cmdutil.ExitOK || t.Failed() {
			t.Errorf("up exited with code %d:\n%s\n%s", code, s.log.String(), p.log.String())
		}
	})
	t.Cleanup(s.stop)
	harness.Await(t, "up", func() bool { return len(exited) > 0 || json.Unmarshal([]byte(stdout.String()), &s.at) == nil })
	if s.at.Gateway == "" {
		t.FailNow()
	}
	return s
}

// plain makes a plain HTTP request.
func (s *acmeSite) plain(t *testing.T, method, address, path string) (status, body string) {
	t.Helper()
	status, body, err := fetchURL(t, &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}, method, "http://"+address+path)
	if err != nil {
		t.Fatal(err)
	}
	return status, body
}

func (s *acmeSite) readyz(t *testing.T) string {
	t.Helper()
	status, body := s.plain(t, http.MethodGet, s.at.Admin, "/readyz")
	if status != "200" {
		t.Fatalf("/readyz: %s %s", status, body)
	}
	return body
}

// expiryMetric returns the value that the alert PinfoldCertificateEnds uses.
func (s *acmeSite) expiryMetric(t *testing.T) time.Time {
	t.Helper()
	_, metrics := s.plain(t, http.MethodGet, s.at.Admin, "/metrics")
	match := regexp.MustCompile(`pinfold_certificate_end_timestamp_seconds\{certificate="public"\} (\S+)`).FindStringSubmatch(metrics)
	if match == nil {
		t.Fatal("no certificate metric")
	}
	seconds, err := strconv.ParseFloat(match[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	return time.Unix(int64(seconds), 0)
}

// dial stands in for DNS and for port 443.
func (s *acmeSite) dial(ctx context.Context, _ string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", s.at.HTTP)
}

// served returns the certificate of a handshake, without verifying it; nil if the handshake fails.
func (s *acmeSite) served(t *testing.T) *x509.Certificate {
	t.Helper()
	conn, err := (&tls.Dialer{Config: &tls.Config{ServerName: acmeDomain, InsecureSkipVerify: true}}).DialContext(t.Context(), "tcp", s.at.HTTP)
	if err != nil {
		return nil
	}
	defer conn.Close()
	return conn.(*tls.Conn).ConnectionState().PeerCertificates[0]
}

// awaitIssued waits until the site has logged a new certificate, and returns the one that it serves.
func (s *acmeSite) awaitIssued(t *testing.T) *x509.Certificate {
	t.Helper()
	harness.Await(t, "a certificate", func() bool { return strings.Contains(s.log.String(), "obtained a certificate") })
	return s.served(t)
}

// use loads a page and makes a tap as remote clients do, verifying the certificate. The tap uses gRPC on the HTTPS port.
func (s *acmeSite) use(t *testing.T) {
	t.Helper()
	browser := &http.Client{Transport: &http.Transport{
		TLSClientConfig: trustOnly(t, s.ca.issuerCA), DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return s.dial(ctx, address) },
	}}
	if status, body, err := fetchURL(t, browser, http.MethodGet, s.at.URL+"/"); status != "200" || !strings.Contains(body, "<html") {
		t.Fatalf("GET %s: %s, %.200q, %v", s.at.URL, status, body, err)
	}
	gateway, err := client.Dial(acmeDomain+":443", grpc.WithContextDialer(s.dial),
		grpc.WithTransportCredentials(credentials.NewTLS(trustOnly(t, s.ca.issuerCA))))
	if err != nil {
		t.Fatal(err)
	}
	defer gateway.Close()
	if _, _, err := simcmd.TapOnce(t.Context(), gateway, gateway.Operator(client.TokenFile(s.at.Token))); err != nil {
		t.Fatalf("tap through HTTPS: %v", err)
	}

	// Clients decide from an error's details whether to retry, so both listeners must report the same.
	local, err := client.Dial(s.at.Gateway)
	if err != nil {
		t.Fatal(err)
	}
	defer local.Close()
	badToken := func() (string, error) { return "invalid", nil }
	_, got := gateway.Operator(badToken).PinCode(t.Context(), 0)
	_, want := local.Operator(badToken).PinCode(t.Context(), 0)
	if got == nil || !proto.Equal(grpcstatus.Convert(got).Proto(), grpcstatus.Convert(want).Proto()) {
		t.Errorf("an invalid token: got %v through HTTPS, want %v", got, want)
	}
}

func expectParts(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s lacks %q: %s", what, part, text)
		}
	}
}

func TestACMEIssuanceAndRestart(t *testing.T) {
	t.Parallel()
	ca, data := startPebble(t, ninetyDays), t.TempDir()
	s := ca.startSite(t, data, "--acme-email", "ops@example.org")
	issued := s.awaitIssued(t)
	if s.at.URL != "https://"+acmeDomain || ca.orders() != 1 {
		t.Errorf("got the URL %s after %d orders, want https://%s after 1", s.at.URL, ca.orders(), acmeDomain)
	}
	expectParts(t, "the log", s.log.String(), "accepts the CA's terms of service")
	s.use(t)
	if text := s.readyz(t); strings.Contains(text, "certificate") || !s.expiryMetric(t).Equal(issued.NotAfter) {
		t.Errorf("/readyz says %q and the metric %v, want no problem and %v", text, s.expiryMetric(t), issued.NotAfter)
	}
	for _, tt := range [][3]string{
		{http.MethodGet, "/board?a=b%20c", "302 https://pins.test/board?a=b%20c"},
		{http.MethodGet, "//other.test/", "302 https://pins.test//other.test/"},
		{http.MethodPost, "/pinfold.gateway.v1.GatewayService/GetGames", "400"},
	} {
		if status, _ := s.plain(t, tt[0], "127.0.0.1:"+ca.httpPort, tt[1]); status != tt[2] {
			t.Errorf("%s %s on plain HTTP: got %s, want %s", tt[0], tt[1], status, tt[2])
		}
	}

	// Local commands get only the addresses and paths that this test moved from their defaults.
	code, token, stderr := harness.Run(t, "admin", "token", "--role", "audit,support,direct", "--name", "desk", "--key", filepath.Join(data, "keys", "operator.key"))
	if code != cmdutil.ExitOK {
		t.Fatal(stderr)
	}
	operator := []string{"--gateway", s.at.Gateway, "--token", harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), token)}
	for _, args := range [][]string{
		{"status", "--admin", s.at.Admin},
		{"try", "--gateway", s.at.Gateway, "--token", s.at.Token},
		slices.Concat([]string{"admin", "outcomes"}, operator),
		slices.Concat([]string{"admin", "rules"}, operator),
	} {
		if code, _, stderr := harness.Run(t, args...); code != cmdutil.ExitOK {
			t.Errorf("%v: %s", args, stderr)
		}
	}

	s.stop()
	ca.stop()
	s = ca.startSite(t, data)
	s.use(t)
	if text := s.readyz(t); !issued.Equal(s.served(t)) || strings.Contains(text, "certificate") {
		t.Errorf("after a restart without the CA: /readyz says %q, or the certificate changed", text)
	}
}

// TestACMERenewal uses certificates that last nine seconds.
func TestACMERenewal(t *testing.T) {
	t.Parallel()
	ca := startPebble(t, 10)
	// Port 80 is taken, so only TLS-ALPN-01 is possible.
	s := ca.startSite(t, t.TempDir(), "--http-redirect", ca.management, "--acme-email", "ops@example.org")
	expectParts(t, "the log", s.log.String(), "plain HTTP will not redirect")
	first := s.awaitIssued(t)
	harness.Await(t, "renewal", func() bool { return s.served(t).NotAfter.After(first.NotAfter) })
	if slices.Equal(first.RawSubjectPublicKeyInfo, s.served(t).RawSubjectPublicKeyInfo) {
		t.Error("renewal reused the key")
	}
	if log := s.log.String(); strings.Contains(log, "cannot update") {
		t.Errorf("the existing account was not updated: %s", log)
	}
}

// TestACMEOutage starts with a certificate that is due for renewal while the CA is down.
func TestACMEOutage(t *testing.T) {
	t.Parallel()
	ca, data := startPebble(t, ninetyDays), t.TempDir()
	s := ca.startSite(t, data)
	s.awaitIssued(t)
	s.stop()
	ca.stop()
	due := ageStoredCertificate(t, data)

	s = ca.startSite(t, data)
	harness.Await(t, "the failure", func() bool { return strings.Contains(s.log.String(), "cannot obtain") })
	for what, text := range map[string]string{"/readyz": s.readyz(t), "the log": s.log.String()} {
		expectParts(t, what, text, "expires at "+due.UTC().Format(time.RFC3339), "connection refused", "can reach "+ca.directory, "next attempt at")
	}
	if !s.served(t).NotAfter.Equal(due) || !s.expiryMetric(t).Equal(due) {
		t.Error("the stored certificate is not in use")
	}

	ca.start(t)
	s.awaitIssued(t)
	s.use(t)
	if text := s.readyz(t); strings.Contains(text, "certificate") {
		t.Errorf("/readyz after recovery: %s", text)
	}
}

// ageStoredCertificate replaces the stored certificate with a self-signed one that has 10 of 90 days left, and returns its expiry.
func ageStoredCertificate(t *testing.T, data string) time.Time {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(data, "acme", "*", acmeDomain+".pem"))
	if err != nil || len(paths) != 1 {
		t.Fatalf("stored certificates: %v, %v", paths, err)
	}
	pair, err := tls.LoadX509KeyPair(paths[0], paths[0])
	if err != nil {
		t.Fatal(err)
	}
	const age = -80 * 24 * time.Hour
	old := &x509.Certificate{DNSNames: pair.Leaf.DNSNames, NotBefore: pair.Leaf.NotBefore.Add(age), NotAfter: pair.Leaf.NotAfter.Add(age)}
	der, err := x509.CreateCertificate(rand.Reader, old, old, pair.Leaf.PublicKey, pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	key, _, _ := strings.Cut(harness.ReadText(t, paths[0]), "-----BEGIN CERTIFICATE")
	harness.WriteFile(t, paths[0], key+string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	return old.NotAfter
}

// TestACMEHTTPChallenge validates on port 80, because the CA cannot reach the HTTPS listener.
func TestACMEHTTPChallenge(t *testing.T) {
	t.Parallel()
	ca := startPebble(t, ninetyDays)
	s := ca.startSite(t, t.TempDir(), "--http", "127.0.0.1:0")
	s.awaitIssued(t)
	expectParts(t, "Pebble's log", ca.log.String(), "/.well-known/acme-challenge/")
	s.use(t)
}

func TestACMEValidationFails(t *testing.T) {
	t.Parallel()
	ca, data := startPebble(t, ninetyDays), t.TempDir()
	unreachable := []string{"--http", "127.0.0.1:0", "--http-redirect", "127.0.0.1:" + porttest.Free(t)}
	s := ca.startSite(t, data, unreachable...)
	harness.Await(t, "the failure", func() bool { return strings.Contains(s.log.String(), "cannot obtain") })
	for what, text := range map[string]string{"/readyz": s.readyz(t), "the log": s.log.String()} {
		expectParts(t, what, text, "HTTPS is unavailable", "tls-alpn-01 challenge", "http-01 challenge", "connection refused", "DNS A and AAAA", "port 443 or 80")
	}
	if at := s.expiryMetric(t); at.After(time.Now()) {
		t.Errorf("the metric %v would not fire the alert", at)
	}
	for range 10 {
		if s.served(t) != nil {
			t.Fatal("a handshake succeeded without a certificate")
		}
	}
	if code, _, stderr := harness.Run(t, "try", "--gateway", s.at.Gateway, "--token", s.at.Token); code != cmdutil.ExitOK {
		t.Errorf("a local tap without a certificate: %s", stderr)
	}
	if ca.orders() != 2 {
		t.Errorf("%d orders, want one for each type of challenge", ca.orders())
	}
}

func TestACMEFlags(t *testing.T) {
	t.Parallel()
	ca := startPebble(t, ninetyDays)
	for want, args := range map[string][]string{
		"not an IP address":        {"--domain", "127.0.0.1"},
		"need --domain":            {"--domain", ""},
		"want one email address":   {"--acme-email", "ops"},
		"want the https:// URL":    {"--acme-directory", strings.Replace(ca.directory, "https", "http", 1)},
		"want certificates in PEM": {"--acme-ca", ca.config},
		"omit either --domain":     {"--tls-cert", ca.serverCA},
		"needs the web listener":   {"--http", ""},
		"--gateway pins.test:443":  {"--listen", "0.0.0.0:0"},
		"want HOST:PORT":           {"--http-redirect", "80"},
		"is already in use":        {"--http", ca.management},
	} {
		if code, _, stderr := harness.Run(t, ca.upArgs(t.TempDir(), args...)...); code == cmdutil.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("%v: exit code %d, %s, want an error with %q", args, code, stderr, want)
		}
	}
	if ca.orders() != 0 {
		t.Errorf("%d orders, want none", ca.orders())
	}

	for _, tt := range []struct{ args, want []string }{
		{nil, []string{"--http 0.0.0.0:443 ", "--http-redirect 0.0.0.0:80 ", "--public-url https://pins.test ", "--listen 127.0.0.1:7400 "}},
		{[]string{"--http", "127.0.0.1:7480", "--public-url", "https://pins.test:8443"}, []string{"--http 127.0.0.1:7480 ", "--public-url https://pins.test:8443 "}},
	} {
		_, stdout, _ := harness.Run(t, append([]string{"up", "--print-config", "--domain", acmeDomain, "--acme-directory", ca.directory}, tt.args...)...)
		expectParts(t, "--print-config", strings.Join(strings.Fields(stdout), " "), tt.want...)
	}
}
