package badgecmd_test

import (
	"context"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// intercept returns the arguments with the address of a proxy, which lets handle decide about each call of one method.
func (e *event) intercept(args []string, name string, handle func(forward func() error) error) []string {
	e.t.Helper()
	proxy := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		var request, response emptypb.Empty // they keep the fields that they do not know
		if err := call.RecvMsg(&request); err != nil {
			return err
		}
		method, _ := grpc.MethodFromServerStream(call)
		forward := func() error {
			headers, _ := metadata.FromIncomingContext(call.Context())
			return e.GRPC.Invoke(metadata.NewOutgoingContext(context.WithoutCancel(call.Context()), headers), method, &request, &response)
		}
		run := forward
		if strings.HasSuffix(method, "/"+name) {
			run = func() error { return handle(forward) }
		}
		if err := run(); err != nil {
			return err
		}
		return call.SendMsg(&response)
	}))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		e.t.Fatal(err)
	}
	go func() { _ = proxy.Serve(listener) }()
	e.t.Cleanup(proxy.Stop)
	return append(args, "--gateway", listener.Addr().String())
}

// TestKilled kills the process when the gateway has stored one batch and not yet responded. The other batches never arrive.
func TestKilled(t *testing.T) {
	t.Parallel()
	e := start(t)
	var calls atomic.Int32
	stored := make(chan error)
	args := e.intercept(e.args("--count", "490"), "CreateBadges", func(forward func() error) error {
		if calls.Add(1) == 1 {
			stored <- forward()
		}
		<-t.Context().Done()
		return t.Context().Err()
	})
	command := exec.CommandContext(t.Context(), harness.AsProgram(t, t.TempDir(), "pinfold"), args...)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	if err := <-stored; err != nil {
		t.Fatal(err)
	}
	saved := harness.ReadText(t, filepath.Join(e.out, "badges.jsonl"))

	second := harness.StartCommand(t, e.args("--count", "490")...)
	second.AwaitStderr(t, "Waiting for another run")
	if err := command.Process.Kill(); err != nil || command.Wait() == nil {
		t.Fatal("the command was not killed", err)
	}
	if code := <-second.Ended; code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, &second.Stderr)
	}
	_, ids := e.table(e.out)
	for name, id := range ids {
		if !strings.Contains(saved, id.String()) {
			t.Fatalf("%s is not one of the killed run's badges", name)
		}
	}
	if parts, _ := filepath.Glob(filepath.Join(e.out, "buttons-a4-00?.html")); len(ids) != 490 || len(parts) != 2 {
		t.Errorf("%d badges in %q, want 490 in two files", len(ids), parts)
	}
	e.find(ids["blank 1"])
	e.find(ids["blank 490"])
}

func TestFailures(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite("Ana Díaz")
	failWith := func(code codes.Code) func(func() error) error {
		return func(func() error) error { return status.Error(code, "broken") }
	}
	e.fails(e.intercept(e.args(), "ListBadgeHolders", failWith(codes.Unimplemented)), "upgrade every gateway")
	e.fails(e.intercept(e.args(), "CreateBadges", failWith(codes.Internal)), "run the same command again")
	e.run(counts{New: 1}) // nobody has been told of this badge yet
}
