//go:build long

package perf

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/limits"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func init() {
	harness.Programs["relay"] = func(args []string) int {
		if err := runRelay(args); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return cmdutil.ExitFailed
		}
		return cmdutil.ExitOK
	}
}

// relay is the least that can stand for a gateway in TestWatchers: it counts a friend for both who deliver the halves of a tap, checks
// nothing and stores nothing. What it takes is what the machine, the phones, grpc-go and net/http take.
type relay struct {
	gatewayv1.UnimplementedGatewayServiceServer
	watches sync.Map // token -> *relayed
	pending sync.Map // fact.TapID -> *relayed
}

type relayed struct {
	friends atomic.Uint32
	wake    chan struct{}
}

// runRelay takes those flags of `pinfold up` that say where and how it listens.
func runRelay(args []string) error {
	flags := flag.NewFlagSet("relay", flag.ContinueOnError)
	listen, page, admin := flags.String("listen", "", ""), flags.String("http", "", ""), flags.String("admin", "", "")
	cert, key := flags.String("tls-cert", "", ""), flags.String("tls-key", "", "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	r := &relay{}
	// Through TLS, each connection would keep a buffer to read into.
	options := append(limits.Server(), grpc.ReadBufferSize(0))
	servePage := func() error { return http.ListenAndServe(*page, r) }
	if *cert != "" {
		pair, err := tls.LoadX509KeyPair(*cert, *key)
		if err != nil {
			return err
		}
		options = append(options, grpc.Creds(credentials.NewServerTLSFromCert(&pair)))
		servePage = func() error { return http.ListenAndServeTLS(*page, *cert, *key, r) }
	}
	server := grpc.NewServer(options...)
	gatewayv1.RegisterGatewayServiceServer(server, r)
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	l, err := net.Listen("tcp", *listen)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	failed := make(chan error, 3)
	go func() { failed <- http.ListenAndServe(*admin, pprof.Handler("heap")) }()
	go func() { failed <- servePage() }()
	go func() { failed <- server.Serve(l) }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return nil
	}
}

func (r *relay) Deliver(ctx context.Context, req *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	half, err := statement.ParseHalf(req.GetStatements()[0].GetStatement())
	if err != nil {
		return nil, err
	}
	r.meet(statement.TapID(half), metadata.ValueFromIncomingContext(ctx, "authorization")[0])
	return gatewayv1.DeliverResponse_builder{Answers: []*gatewayv1.Answer{
		gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_ACCEPTED}.Build(),
	}}.Build(), nil
}

func (r *relay) meet(tap fact.TapID, token string) {
	own, _ := r.watches.Load(token)
	other, met := r.pending.LoadOrStore(tap, own)
	if !met {
		return
	}
	r.pending.Delete(tap)
	for _, w := range []*relayed{own.(*relayed), other.(*relayed)} {
		w.friends.Add(1)
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
}

func (r *relay) watch(ctx context.Context, token string, show func(friends uint32) error) error {
	w := &relayed{wake: make(chan struct{}, 1)}
	r.watches.Store(token, w)
	for {
		if err := show(w.friends.Load()); err != nil {
			return err
		}
		select {
		case <-w.wake:
		case <-ctx.Done():
			return nil
		}
	}
}

func (r *relay) WatchFace(_ *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
	ctx := stream.Context()
	return r.watch(ctx, metadata.ValueFromIncomingContext(ctx, "authorization")[0], func(friends uint32) error {
		return stream.Send(gatewayv1.Face_builder{Friends: friends}.Build())
	})
}

// ServeHTTP is WatchFace in the frames of Connect.
func (r *relay) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	_, _ = io.Copy(io.Discard, req.Body)
	_ = r.watch(req.Context(), req.Header.Get("Authorization"), func(friends uint32) error {
		face := fmt.Appendf(nil, `{"friends":%d}`, friends)
		_, _ = w.Write(append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(face))), face...))
		return http.NewResponseController(w).Flush()
	})
}
