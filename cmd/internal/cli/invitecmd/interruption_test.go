package invitecmd_test

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// intercept returns the arguments with the address of a proxy, which lets upload decide about each call that stores invitations.
func (e *event) intercept(args []string, upload func(forward func() error) error) []string {
	e.t.Helper()
	return e.interceptMethod(args, "/CreateInvitations", upload)
}

// interceptMethod is intercept for the methods whose full name contains some text. Dry runs pass.
func (e *event) interceptMethod(args []string, name string, upload func(forward func() error) error) []string {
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
		run, create := forward, &gatewayv1.CreateInvitationsRequest{}
		dryRun := strings.HasSuffix(method, "/CreateInvitations") && proto.Unmarshal(request.ProtoReflect().GetUnknown(), create) == nil && create.GetDryRun()
		if strings.Contains(method, name) && !dryRun {
			run = func() error { return upload(forward) }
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

// TestKilled kills the process when the gateway has stored the first batch and not yet responded. The second batch never arrives.
func TestKilled(t *testing.T) {
	t.Parallel()
	e := start(t)
	const n = 210
	e.invite(guests(3))
	first := e.links(e.out)

	var calls atomic.Int32
	stored := make(chan error)
	command := exec.CommandContext(t.Context(), harness.AsProgram(t, t.TempDir(), "pinfold"), e.intercept(e.inviteArgs(guests(n)), func(forward func() error) error {
		if calls.Add(1) == 1 {
			stored <- forward()
		}
		<-t.Context().Done()
		return t.Context().Err()
	})...)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	if err := <-stored; err != nil {
		t.Fatal(err)
	}

	second := harness.StartCommand(t, e.inviteArgs(guests(n))...)
	second.AwaitStderr(t, "Waiting for another import")
	if err := command.Process.Kill(); err != nil || command.Wait() == nil {
		t.Fatal("the import was not killed", err)
	}
	if code := <-second.Ended; code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, &second.Stderr)
	}
	if links := e.wantWorking(n); links["Guest 1"] != first["Guest 1"] {
		t.Error("a link changed")
	}
	if got := len(e.links(filepath.Join(e.out, "import-2"))); got != n-3 {
		t.Errorf("%d newcomers, want %d", got, n-3)
	}
}

func TestFailures(t *testing.T) {
	t.Parallel()
	e := start(t)
	refuse := func(func() error) error { return status.Error(codes.Internal, "broken") }
	e.fails(e.intercept(e.inviteArgs(header+dai), refuse), "run the same command again")

	// A lost response is retried. Then an output cannot be written.
	var calls atomic.Int32
	obstacle := filepath.Join(e.out, "invitations.csv")
	if err := os.Mkdir(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	e.fails(e.intercept(e.inviteArgs(header+ana+ben), func(forward func() error) error {
		if err := forward(); err != nil || calls.Add(1) > 1 {
			return err
		}
		return status.Error(codes.Unavailable, "lost")
	}), obstacle)
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}

	// Nobody has been told of these two yet, so they are still new. The abandoned list is not imported.
	if r := e.invite(header + ana + ben); r.New != 2 || r.Existing != 0 {
		t.Errorf("got %+v", r)
	}
	e.wantWorking(2)
}
