// Package servetest runs a single service so that tests can call its gRPC API. As in production, the service has a log on JetStream and a
// view on disk. Call [Start] to start the service.
package servetest

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// Service is a service that runs until the test ends.
type Service struct {
	Log     eventlog.Log
	Address string
	Conn    *grpc.ClientConn

	nc *nats.Conn
}

// LetIn is a gate that lets everybody in.
type LetIn struct{}

// Enter implements serve.Gate.
func (LetIn) Enter(ctx context.Context, _ string) (context.Context, func(), error) {
	return ctx, func() {}, nil
}

// Ask implements serve.Gate.
func (LetIn) Ask(context.Context, any) error { return nil }

// Start runs a service over a new log. Calls wait until it serves.
func Start(t testing.TB, run func(context.Context, serve.Config) error) *Service {
	t.Helper()
	logger := slog.New(slog.DiscardHandler)
	embedded, err := natsd.StartEmbedded(t.TempDir(), 0, logger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(embedded.Stop)
	nc, err := embedded.Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	s := &Service{nc: nc}
	if s.Log, err = eventlog.Create(t.Context(), nc, "test", 1); err != nil {
		t.Fatal(err)
	}
	s.Address = s.Join(t, run)
	s.Conn, err = grpc.NewClient("passthrough:///"+s.Address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}], "healthCheckConfig": {"serviceName": ""}}`),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Conn.Close() })
	return s
}

// Join runs another service over the same log, until the test ends, and returns its address.
func (s *Service) Join(t testing.TB, run func(context.Context, serve.Config) error) string {
	t.Helper()
	l, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- run(ctx, serve.Config{
			NATS: s.nc, Games: "test", View: filepath.Join(t.TempDir(), "view.db"), Listener: l, Logger: slog.New(slog.DiscardHandler), Gate: LetIn{},
		})
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the service ended: %v", err)
		}
	})
	return l.Addr().String()
}

// Append appends facts in one batch and returns the sequence of the last.
func (s *Service) Append(t testing.TB, records ...fact.Record) uint64 {
	t.Helper()
	seq, err := s.Log.Append(t.Context(), eventlog.Batch{Records: records})
	if err != nil {
		t.Fatal(err)
	}
	return uint64(seq)
}

// Reported returns the records of facts that no fold derived.
func Reported(facts ...fact.Fact) []fact.Record {
	list := make([]fact.Record, len(facts))
	for i, f := range facts {
		list[i].Fact = f
	}
	return list
}

// Walk reads a list page by page and returns it whole. All pages but the last must be full, and none empty but an only one.
func Walk[T any](t testing.TB, size int32, read func(size int32, token string) (page []T, next string, err error)) []T {
	t.Helper()
	var list []T
	seen := map[string]bool{}
	for token := ""; ; {
		if seen[token] {
			t.Fatalf("page size %d, behind %d: the token %q came before", size, len(list), token)
		}
		seen[token] = true
		page, next, err := read(size, token)
		if err != nil {
			t.Fatalf("page size %d, behind %d: %v", size, len(list), err)
		}
		if len(page) > int(size) || next != "" && len(page) < int(size) || token != "" && len(page) == 0 {
			t.Fatalf("page size %d, behind %d: got %d and the token %q", size, len(list), len(page), next)
		}
		list = append(list, page...)
		if next == "" {
			return list
		}
		token = next
	}
}

// WantError checks a gRPC error by its code and the name of its reason.
func WantError(t testing.TB, err error, code codes.Code, reason string) {
	t.Helper()
	if status.Code(err) != code || serve.Reason(err) != reason {
		t.Errorf("got %v with the reason %q, want %v with %q", err, serve.Reason(err), code, reason)
	}
}

// ErrorOf returns the error of a call.
func ErrorOf(_ any, err error) error { return err }

// WantNotReached checks that a call which waits for a sequence that does not come is told so in time. A machine under load
// may take longer for the way back than is kept for it: so more is, in each further try.
func WantNotReached(t testing.TB, call func(context.Context) error) {
	t.Helper()
	var err error
	for within := 200 * time.Millisecond; within < 10*time.Minute; within *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		err = call(ctx)
		cancel()
		if status.Code(err) != codes.DeadlineExceeded {
			break
		}
	}
	WantError(t, err, codes.Unavailable, "SEQ_NOT_REACHED")
}
