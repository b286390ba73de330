//go:build servers && browser

package browser

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/porttest"
)

// proxyName is the public host name. It is in a reserved domain, and the tests' clients map it to loopback themselves.
const proxyName = "pins.test"

// reverseProxy is a real nginx or Caddy that serves HTTPS on loopback.
type reverseProxy struct {
	t          *testing.T
	dir, port  string
	http, grpc string // addresses of the gateway
	ca         string // file of the certificate that clients trust
	process    *os.Process
	stop       func()
}

func newReverseProxy(t *testing.T) *reverseProxy {
	t.Helper()
	return &reverseProxy{t: t, dir: t.TempDir(), port: porttest.Free(t), http: harness.FreeAddress(t), grpc: harness.FreeAddress(t)}
}

func (p *reverseProxy) host() string { return proxyName + ":" + p.port }

func (p *reverseProxy) url() string { return "https://" + p.host() }

// startGateway runs `pinfold up` behind the proxy. --public-url is the only flag that concerns the proxy.
func (p *reverseProxy) startGateway() *harness.Fixture {
	p.t.Helper()
	return harness.StartUp(p.t, p.t.TempDir(), func(c *servecmd.UpCommand) {
		c.HTTP, c.Listen, c.PublicURL, c.GuestPins = p.http, p.grpc, serve.Origin(p.url()), 5
	})
}

func (p *reverseProxy) write(name, text string) string {
	p.t.Helper()
	path := filepath.Join(p.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
	return path
}

// shipped returns a file of deploy/proxy with the test's ports, and with further replacements in pairs.
func (p *reverseProxy) shipped(name string, pairs ...string) string {
	p.t.Helper()
	pairs = append(pairs, "127.0.0.1:7480", p.http, "127.0.0.1:7400", p.grpc)
	return strings.NewReplacer(pairs...).Replace(harness.ReadText(p.t, filepath.Join("..", "..", "..", "deploy", "proxy", name)))
}

func (p *reverseProxy) shippedNginx() {
	p.t.Helper()
	plain := porttest.Free(p.t)
	p.nginx(p.shipped("nginx.conf",
		"/etc/letsencrypt/live/pins.example.org", p.dir, "https://pins.example.org", p.url(), "pins.example.org", proxyName,
		"listen 80", "listen 127.0.0.1:"+plain, "listen [::]:80", "listen 127.0.0.2:"+plain,
		"listen 443", "listen 127.0.0.1:"+p.port, "listen [::]:443", "listen 127.0.0.2:"+p.port))
}

// bareNginx starts nginx with a certificate, proxy_pass, the given directives and defaults for everything else.
func (p *reverseProxy) bareNginx(directives string) {
	p.t.Helper()
	p.nginx(fmt.Sprintf(`server {
		listen 127.0.0.1:%s ssl;
		ssl_certificate fullchain.pem;
		ssl_certificate_key privkey.pem;
		location / { proxy_pass http://%s; %s }
	}`, p.port, p.http, directives))
}

func (p *reverseProxy) nginx(site string) {
	p.t.Helper()
	if p.ca == "" {
		p.selfSign()
	}
	p.write("site.conf", site)
	p.run("nginx", "-p", p.dir, "-e", "stderr", "-c", p.write("nginx.conf", `daemon off; master_process off; pid nginx.pid; error_log stderr;
		events {}
		http {
			access_log off;
			client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
			include site.conf;
		}`))
}

// shippedCaddy starts Caddy with its local CA, without its admin port, and on loopback only. HTTP/3 is off because porttest
// holds the UDP port.
func (p *reverseProxy) shippedCaddy() {
	p.t.Helper()
	p.ca = filepath.Join(p.dir, "caddy", "pki", "authorities", "local", "root.crt")
	site := p.write("site", p.shipped("Caddyfile", "pins.example.org", p.host()))
	p.run("caddy", "run", "--config", p.write("Caddyfile", fmt.Sprintf(`{
		admin off
		local_certs
		skip_install_trust
		default_bind 127.0.0.1
		auto_https disable_redirects
		servers {
			protocols h1 h2
		}
	}
	import %s
	`, site)))
}

func (p *reverseProxy) selfSign() {
	p.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		p.t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{proxyName}, NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	template.Subject.CommonName = proxyName
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		p.t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		p.t.Fatal(err)
	}
	p.write("privkey.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	p.ca = p.write("fullchain.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
}

// run starts the proxy's process and waits until it completes a TLS handshake.
func (p *reverseProxy) run(name string, args ...string) {
	p.t.Helper()
	var output harness.Buffer
	ctx, cancel := context.WithCancel(p.t.Context())
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = []string{"HOME=" + p.dir, "XDG_DATA_HOME=" + p.dir, "XDG_CONFIG_HOME=" + p.dir}
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		cancel()
		p.t.Fatalf("%v: install the Debian packages nginx and caddy", err)
	}
	exited := make(chan struct{})
	go func() { _ = cmd.Wait(); close(exited) }()
	p.process, p.stop = cmd.Process, sync.OnceFunc(func() {
		cancel()
		if <-exited; p.t.Failed() {
			p.t.Logf("%s: %s", name, output.String())
		}
	})
	p.t.Cleanup(p.stop)
	harness.Await(p.t, name, func() bool {
		select {
		case <-exited:
			p.t.Fatalf("%s exited", name)
		default:
		}
		conn, err := (&tls.Dialer{Config: p.trust()}).DialContext(ctx, "tcp", "127.0.0.1:"+p.port)
		return err == nil && conn.Close() == nil
	})
}

// trust returns the clients' TLS configuration. It trusts nothing until the proxy has written its CA.
func (p *reverseProxy) trust() *tls.Config {
	roots := x509.NewCertPool()
	if text, err := os.ReadFile(p.ca); err == nil {
		roots.AppendCertsFromPEM(text)
	}
	return &tls.Config{RootCAs: roots, ServerName: proxyName, MinVersion: tls.VersionTLS12}
}

// proxyClientIP is the source address of the tests' Go clients. It differs from the proxy's own.
const proxyClientIP = "127.0.0.9"

func (p *reverseProxy) dial(ctx context.Context, _ string) (net.Conn, error) {
	return (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(proxyClientIP)}}).DialContext(ctx, "tcp", "127.0.0.1:"+p.port)
}

// post sends a request through the proxy, with headers in pairs. The body is closed when the test ends.
func (p *reverseProxy) post(path, body string, headers ...string) (status int, _ io.Reader) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 2*harness.Timeout)
	p.t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url()+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	transport := &http.Transport{
		TLSClientConfig: p.trust(), ForceAttemptHTTP2: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return p.dial(ctx, address) },
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = response.Body.Close(); transport.CloseIdleConnections() })
	return response.StatusCode, response.Body
}
