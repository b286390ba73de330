package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/security/access"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// LocalGateway is a "pinfold gateway" in this process, without the services behind it.
type LocalGateway struct {
	*Fixture
	Stop func() (code int, stderr string) // waits until it has ended
}

// GatewayArgs returns the command line of a test gateway.
func GatewayArgs(t *testing.T, nats, data, listen string, flags ...string) []string {
	return append([]string{
		"gateway", "--nats", nats, "--data", data, "--listen", listen, "--http", "", "--admin", "", "--log-level", "error", "--checkpoint-every", "5", "--secrets", SecretsOf(t),
	}, flags...)
}

// StartGateway runs a gateway on the data directory until the test ends. It returns once the gateway is serving.
func StartGateway(t *testing.T, nats, data string, flags ...string) *LocalGateway {
	t.Helper()
	listen := FreeAddress(t)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan int, 1)
	var stderr bytes.Buffer
	waiting, early := context.WithCancelCause(t.Context())
	go func() {
		code := cli.Run(ctx, GatewayArgs(t, nats, data, listen, flags...), io.Discard, &stderr)
		early(fmt.Errorf("it ended with %d: %s", code, stderr.String()))
		ended <- code
	}()
	g := &LocalGateway{Fixture: &Fixture{At: servecmd.Addresses{Gateway: listen}, Data: data}}
	stopped, code := false, 0
	g.Stop = func() (int, string) {
		if !stopped {
			cancel()
			stopped, code = true, <-ended
		}
		return code, stderr.String()
	}
	t.Cleanup(func() { g.Stop() })
	if err := cmdutil.AwaitServing(waiting, listen); err != nil {
		t.Fatal(err, context.Cause(waiting))
	}
	var err error
	if g.GRPC, err = cmdutil.DialLocal(listen, grpc.WithUnaryInterceptor(eventtest.Insist)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.GRPC.Close() })
	g.Apps = NewApps(g.GRPC, TokenOf(t))
	g.API = gatewayv1.NewGatewayServiceClient(g.Apps)
	return g
}

// StartNATS starts a NATS server that several processes can share.
func StartNATS(t *testing.T, dir string) *natsd.Embedded {
	t.Helper()
	embedded, err := natsd.StartEmbedded(dir, -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return embedded
}

// StartServices runs the tap, rewards and steps services until the test ends, and returns the gateway flags that point to them.
func StartServices(t *testing.T, nats string) (flags []string) {
	t.Helper()
	for _, service := range []string{"tap", "rewards", "steps"} {
		at := FreeAddress(t)
		args := []string{service, "--nats", nats, "--data", t.TempDir(), "--listen", at, "--admin", "", "--log-level", "error", "--secrets", SecretsOf(t)}
		ctx, cancel := context.WithCancel(context.Background())
		ended := make(chan int, 1)
		go func() { ended <- cli.Run(ctx, args, io.Discard, io.Discard) }()
		t.Cleanup(func() { cancel(); <-ended })
		flags = append(flags, "--"+service, at)
	}
	return flags
}

// sharedSecrets are the folders of those that all processes of a test share, by the names of the tests.
var sharedSecrets sync.Map

// SecretsOf returns the secrets directory of the test's cluster, which includes an operator token.
func SecretsOf(t testing.TB) string {
	t.Helper()
	if folder, ok := sharedSecrets.Load(t.Name()); ok {
		return folder.(string)
	}
	folder := filepath.Join(t.TempDir(), "secrets")
	if err := errors.Join(access.MakeFolder(folder, time.Now()), access.RenewOperatorToken(folder, "tokyo2020", "test", time.Now())); err != nil {
		t.Fatal(err)
	}
	sharedSecrets.Store(t.Name(), folder)
	t.Cleanup(func() { sharedSecrets.Delete(t.Name()) }) // with -count, the next run has the same name
	return folder
}

// TokenOf returns the operator token file of the test's cluster.
func TokenOf(t testing.TB) string {
	t.Helper()
	return filepath.Join(SecretsOf(t), access.OperatorTokenFile)
}

// FixtureAt returns a fixture for a connection to a gateway of the test's cluster.
func FixtureAt(t testing.TB, conn *grpc.ClientConn) *Fixture {
	t.Helper()
	w := &Fixture{GRPC: conn, Apps: NewApps(conn, TokenOf(t))}
	w.API = gatewayv1.NewGatewayServiceClient(w.Apps)
	return w
}
