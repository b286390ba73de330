package certs_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
)

var quietly = slog.New(slog.DiscardHandler)

// cluster is one of a single NATS server, whose gateway is this machine.
func cluster() certs.Cluster {
	return certs.Cluster{Games: "tokyo2020", Epoch: 1, Hosts: []string{"127.0.0.1", "games.example.org"}, Nodes: []string{"127.0.0.1"}}
}

// authority makes the files of a cluster in a folder.
func authority(t *testing.T, c certs.Cluster) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if _, err := c.Make(dir, false, time.Now()); err != nil {
		t.Fatal(err)
	}
	return dir
}

// files are those of a service in the folder of a cluster.
func files(dir, service string) certs.Files {
	in := func(name string) string { return filepath.Join(dir, service, name) }
	return certs.Files{Cert: in("tls.crt"), Key: in("tls.key"), CA: in("ca.crt")}
}

func identity(t *testing.T, f certs.Files) *certs.Identity {
	t.Helper()
	i, err := certs.Open(f, quietly)
	if err != nil {
		t.Fatal(err)
	}
	return i
}

// callers notes whom PeerService names.
type callers struct {
	mu  sync.Mutex
	who []string
}

func (c *callers) Enter(ctx context.Context, _ string) (context.Context, func(), error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	service, ok := certs.PeerService(ctx)
	if ok != (service != "") || certs.IsGateway(ctx) != (service == "gateway") {
		service = "a contradiction"
	}
	c.who = append(c.who, service)
	return ctx, func() {}, nil
}

func (c *callers) Ask(context.Context, any) error { return nil }

func (c *callers) last() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.who[len(c.who)-1]
}

// start runs a server until the test ends.
func start(t *testing.T, config *tls.Config) (address string, by *callers) {
	t.Helper()
	l, err := serve.ListenTLS("127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	by = &callers{}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- serve.New(quietly, by).Run(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String(), by
}

// call asks the server at the address how it is, over a new connection.
func call(t *testing.T, address string, by credentials.TransportCredentials) error {
	t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(by))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, err = grpc_health_v1.NewHealthClient(conn).Check(t.Context(), &grpc_health_v1.HealthCheckRequest{})
	return err
}

// trusting are credentials of a client that shows nothing of itself.
func trusting(t *testing.T, ca string) credentials.TransportCredentials {
	t.Helper()
	c, err := credentials.NewClientTLSFromFile(ca, "")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestMutual calls the tap service as each who might: only a gateway of the same Games gets through, and the service itself.
func TestMutual(t *testing.T) {
	dir := authority(t, cluster())
	other := cluster()
	other.Games = "paris2024"
	elsewhere := authority(t, other)
	// A gateway of other Games whose certificate the same authority signed, as where somebody's own signs for all.
	sibling := files(dir, "gateway")
	sibling.Cert, sibling.Key = signBy(t, dir, other)

	address, by := start(t, identity(t, files(dir, "tap")).Mutual())
	for name, tt := range map[string]struct {
		caller credentials.TransportCredentials
		want   string // the service that is named; "" = there is no connection
	}{
		"a gateway":                     {identity(t, files(dir, "gateway")).To("tap"), "gateway"},
		"the service itself":            {identity(t, files(dir, "tap")).ToSelf(), "tap"},
		"a gateway that wants another":  {identity(t, files(dir, "gateway")).To("rewards"), ""},
		"another service":               {identity(t, files(dir, "rewards")).To("tap"), ""},
		"a NATS server":                 {identity(t, files(dir, filepath.Join("nats", "127.0.0.1"))).To("tap"), ""},
		"a gateway of another cluster":  {identity(t, files(elsewhere, "gateway")).To("tap"), ""},
		"a gateway of other Games":      {identity(t, sibling).To("tap"), ""},
		"somebody without certificate":  {trusting(t, filepath.Join(dir, "ca.crt")), ""},
		"somebody without any security": {insecure.NewCredentials(), ""},
	} {
		t.Run(name, func(t *testing.T) {
			err := call(t, address, tt.caller)
			if (err == nil) != (tt.want != "") {
				t.Fatalf("got %v, want a connection: %t", err, tt.want != "")
			}
			if err == nil && by.last() != tt.want {
				t.Errorf("the caller is %q, want %q", by.last(), tt.want)
			}
		})
	}
}

// signBy makes a gateway's certificate for other Games with the authority in the folder.
func signBy(t *testing.T, dir string, c certs.Cluster) (cert, key string) {
	t.Helper()
	ca, err := tls.LoadX509KeyPair(filepath.Join(dir, "ca.crt"), filepath.Join(dir, "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	own := files(authority(t, c), "gateway")
	pair, err := tls.LoadX509KeyPair(own.Cert, own.Key)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := x509.CreateCertificate(nil, pair.Leaf, ca.Leaf, pair.Leaf.PublicKey, ca.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	cert = filepath.Join(t.TempDir(), "tls.crt")
	write(t, cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}))
	return cert, own.Key
}

func write(t *testing.T, path string, text []byte) {
	t.Helper()
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestPublic calls a gateway as apps do.
func TestPublic(t *testing.T) {
	dir := authority(t, cluster())
	f := files(dir, "gateway")
	f.CA = "" // for callers that show nothing, none is needed
	address, by := start(t, identity(t, f).Public())
	if err := call(t, address, trusting(t, filepath.Join(dir, "ca.crt"))); err != nil || by.last() != "" {
		t.Errorf("an app that knows the authority: got %v, and it is named %q, want no name", err, by.last())
	}
	if err := call(t, address, identity(t, f).ToSelf()); err != nil {
		t.Errorf("the process itself: %v", err)
	}
	if err := call(t, address, credentials.NewTLS(nil)); err == nil || !strings.Contains(err.Error(), "unknown authority") {
		t.Errorf("an app that does not: got %v, want that it knows no such authority", err)
	}
	if err := call(t, address, identity(t, files(authority(t, cluster()), "gateway")).ToSelf()); err == nil {
		t.Error("another process took this one for itself")
	}
	// With a certificate of its own for the public, it shows that one to apps.
	own, other := files(dir, "tap"), files(authority(t, cluster()), "gateway")
	own.PublicCert, own.PublicKey = other.Cert, other.Key
	both := identity(t, own)
	at, _ := start(t, both.Public())
	if err := errors.Join(call(t, at, trusting(t, other.CA)), call(t, at, both.ToSelf())); err != nil {
		t.Errorf("with another certificate for the public: %v", err)
	}
	for version, want := range map[uint16]bool{tls.VersionTLS11: false, tls.VersionTLS12: true, tls.VersionTLS13: true} {
		conn, err := tls.Dial("tcp", address, &tls.Config{MinVersion: version, MaxVersion: version, InsecureSkipVerify: true})
		if err == nil {
			_ = conn.Close()
		}
		if (err == nil) != want {
			t.Errorf("%s: got %v, want a connection: %t", tls.VersionName(version), err, want)
		}
	}
}

// TestExchanged exchanges the files of a server that runs: a new certificate is shown at the next connection, and what is no
// good changes nothing, is logged once, and stands among the reasons.
func TestExchanged(t *testing.T) {
	dir := authority(t, cluster())
	f := files(dir, "gateway")
	log := &said{}
	i, err := certs.Open(f, slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	address, _ := start(t, i.Public())
	shown := func() []byte {
		conn, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0].Raw
	}
	first, text := shown(), read(t, f.Cert)

	write(t, f.Cert, read(t, files(dir, "tap").Cert)) // it is not that of the key
	until(t, "it is said", func() bool { return len(i.Reasons()) == 1 && bytes.Equal(shown(), first) })
	if got := i.Reasons()[0]; !strings.Contains(got, f.Cert) || !strings.Contains(got, "private key does not match") {
		t.Errorf("got the reason %q, want the file and why", got)
	}
	write(t, f.Cert, text)
	until(t, "it is well", func() bool { return len(i.Reasons()) == 0 && bytes.Equal(shown(), first) })

	if _, err := cluster().Make(dir, true, time.Now().Add(-380*24*time.Hour)); err != nil {
		t.Fatal(err)
	}
	until(t, "the new one is shown", func() bool { return !bytes.Equal(shown(), first) })
	if r := i.Reasons(); len(r) != 1 || !strings.Contains(r[0], "expires at") {
		t.Errorf("got the reasons %q, want that it ends soon", r)
	}
	if n := strings.Count(log.String(), "cannot reload the certificate"); n != 1 {
		t.Errorf("it was logged %d times that the certificate is no good, want once:\n%s", n, log.String())
	}
}

// said is a log.
type said struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *said) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *said) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// until waits for a thing that comes by itself, for as long as the machine may take.
func until(t *testing.T, what string, f func() bool) {
	t.Helper()
	end := time.After(2 * time.Minute)
	for !f() {
		select {
		case <-end:
			t.Fatalf("waited in vain until %s", what)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// TestOpen gives a process files that are no good.
func TestOpen(t *testing.T) {
	dir := authority(t, cluster())
	old := t.TempDir()
	if _, err := cluster().Make(old, false, time.Now().Add(-400*24*time.Hour)); err != nil {
		t.Fatal(err)
	}
	junk := filepath.Join(t.TempDir(), "junk")
	write(t, junk, []byte("junk"))
	for _, path := range []string{filepath.Dir(dir), dir, filepath.Join(dir, "gateway")} { // a private directory would protect the key
		check(t, os.Chmod(path, 0o755))
	}
	for name, tt := range map[string]struct {
		change func(f *certs.Files)
		want   string
	}{
		"no file":                    {func(f *certs.Files) { f.Cert = "nowhere.crt" }, "nowhere.crt"},
		"no certificate":             {func(f *certs.Files) { f.Cert = junk }, "junk with the key"},
		"a key that others can read": {func(f *certs.Files) { f.Key = f.Cert }, "mode 0644"},
		"another's key":              {func(f *certs.Files) { f.Key = files(dir, "tap").Key }, "private key does not match"},
		"another's authority":        {func(f *certs.Files) { f.CA = files(old, "tap").CA }, "unknown authority"},
		"no authority":               {func(f *certs.Files) { f.CA = junk }, "contains no certificate"},
		"it has ended":               {func(f *certs.Files) { *f = files(old, "tap") }, "certificate expired at"},
		"the certificate names no service": {func(f *certs.Files) {
			f.Cert, f.Key = filepath.Join(dir, "ca.crt"), filepath.Join(dir, "ca.key")
		}, "want one URI such as pinfold://tokyo2020/gateway"},
	} {
		t.Run(name, func(t *testing.T) {
			f := files(dir, "gateway")
			tt.change(&f)
			if _, err := certs.Open(f, quietly); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q in it", err, tt.want)
			}
		})
	}
	if got, want := identity(t, files(dir, "tap")).Name(), (certs.Name{Games: "tokyo2020", Service: "tap"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

// tree returns all files in a folder with what they hold.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		private := strings.HasSuffix(path, ".key") || strings.HasSuffix(path, ".nk")
		if mode := info.Mode().Perm(); private != (mode == 0o600) {
			t.Errorf("%s has mode %v", path, mode)
		}
		name, err := filepath.Rel(dir, path)
		found[name] = string(read(t, path))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// TestMakeAgain makes a cluster's files again: nothing changes, and a renewal changes no key.
func TestMakeAgain(t *testing.T) {
	c := cluster()
	c.Nodes = []string{"nats-1", "nats-2", "nats-3"}
	dir := authority(t, c)
	first := tree(t, dir)
	made, err := c.Make(dir, false, time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	if len(made.Written) != 0 || len(made.Kept) != len(first) {
		t.Errorf("written %q, and kept %d files, want none, and %d", made.Written, len(made.Kept), len(first))
	}
	if left := time.Until(made.Ends); left < 396*24*time.Hour || left > 397*24*time.Hour {
		t.Errorf("the first certificate ends in %v", left)
	}
	if again := tree(t, dir); !equal(again, first) {
		t.Error("a file has changed")
	}

	c.Epoch = 2
	if made, err = c.Make(dir, true, time.Now()); err != nil {
		t.Fatal(err)
	}
	renewed := tree(t, dir)
	for name, text := range first {
		anew := strings.HasSuffix(name, "tls.crt") || strings.HasSuffix(name, "accounts.conf")
		if changed := renewed[name] != text; changed != anew {
			t.Errorf("%s has changed: %t, want %t", name, changed, anew)
		}
		if written := slices.Contains(made.Written, name); written != anew && !strings.HasSuffix(name, "nats.conf") {
			t.Errorf("%s was written: %t, want %t", name, written, anew)
		}
	}
	if text := renewed[filepath.Join("nats", "nats-2", "accounts.conf")]; strings.Contains(text, "tokyo2020_1") || !strings.Contains(text, "tokyo2020_2") {
		t.Error("the accounts are not those of the new epoch")
	}

	if err := os.Remove(filepath.Join(dir, "ca.key")); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Make(dir, true, time.Now()); err == nil || !strings.Contains(err.Error(), "ca.key is missing: restore the CA key") {
		t.Errorf("without the authority's key: got %v", err)
	}
}

func equal(a, b map[string]string) bool {
	for name, text := range a {
		if b[name] != text {
			return false
		}
	}
	return len(a) == len(b)
}

func TestMakeRefuses(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(c *certs.Cluster)
		want   string
	}{
		"games":           {func(c *certs.Cluster) { c.Games = "Tokyo 2020" }, `games "Tokyo 2020"`},
		"no epoch":        {func(c *certs.Cluster) { c.Epoch = 0 }, "epoch 0"},
		"no host":         {func(c *certs.Cluster) { c.Hosts = nil }, "at least one"},
		"no node":         {func(c *certs.Cluster) { c.Nodes = nil }, "at least one"},
		"a port":          {func(c *certs.Cluster) { c.Hosts = []string{"example.org:7400"} }, `"example.org:7400"`},
		"a path":          {func(c *certs.Cluster) { c.Nodes = []string{"../up"} }, `"../up"`},
		"dots":            {func(c *certs.Cluster) { c.Nodes = []string{".."} }, `".."`},
		"quotes":          {func(c *certs.Cluster) { c.Nodes = []string{`a"b`} }, `want a host name`},
		"a wildcard node": {func(c *certs.Cluster) { c.Nodes = []string{"*.example.org"} }, `"*.example.org"`},
		"a node twice":    {func(c *certs.Cluster) { c.Nodes = []string{"a", "b", "a"} }, "a is listed twice"},
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster()
			tt.change(&c)
			dir := t.TempDir()
			if _, err := c.Make(dir, false, time.Now()); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q in it", err, tt.want)
			}
			if left := tree(t, dir); len(left) > 0 {
				t.Errorf("it made %d files", len(left))
			}
		})
	}
}

// TestListenTLS opens listeners beyond loopback: with a certificate, and not without.
func TestListenTLS(t *testing.T) {
	config := identity(t, files(authority(t, cluster()), "gateway")).Public()
	l, err := serve.ListenTLS("0.0.0.0:0", config)
	if err != nil {
		t.Fatal(err)
	}
	if at := l.Addr().(*net.TCPAddr); !at.IP.IsUnspecified() {
		t.Errorf("listens at %v", at)
	}
	_ = l.Close()
	var none *certs.Identity
	for _, config := range []*tls.Config{none.Public(), none.Mutual()} {
		if l, err = serve.ListenTLS("0.0.0.0:0", config); err == nil || !strings.Contains(err.Error(), "without a certificate") {
			t.Errorf("got %v, %v, want that it needs a certificate", l, err)
		}
		if l, err = serve.ListenTLS("127.0.0.1:0", config); err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
	}
}
