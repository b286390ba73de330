package e2e

import (
	"context"
	"encoding/hex"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"

	collectorv1 "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"pinfold/cmd/internal/cli/simcmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/platform/trace"
)

// collector receives spans as a collector of OpenTelemetry does.
type collector struct {
	collectorv1.UnimplementedTraceServiceServer
	mu    sync.Mutex
	spans []*tracev1.Span
}

// Export implements TraceService.
func (c *collector) Export(_ context.Context, r *collectorv1.ExportTraceServiceRequest) (*collectorv1.ExportTraceServiceResponse, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, of := range r.GetResourceSpans() {
		for _, scope := range of.GetScopeSpans() {
			c.spans = append(c.spans, scope.GetSpans()...)
		}
	}
	return &collectorv1.ExportTraceServiceResponse{}, nil
}

func startCollector(t *testing.T) (c *collector, address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c, server := &collector{}, grpc.NewServer()
	collectorv1.RegisterTraceServiceServer(server, c)
	go func() { _ = server.Serve(listener) }() // until Stop
	t.Cleanup(server.Stop)
	return c, listener.Addr().String()
}

// TestTrace follows a tap from the phone through gateway and log to tap and rewards, as one trace, each span within the one that led to it.
// No id of a wearer or a pin is in it.
func TestTrace(t *testing.T) {
	c, address := startCollector(t)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", "http://"+address)
	stop, err := trace.Start(t.Context(), "up", slog.Default())
	if err != nil {
		t.Fatal(err)
	}
	w := harness.StartUp(t, t.TempDir())
	const id, phone = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
	if _, _, err := simcmd.TapOnce(metadata.AppendToOutgoingContext(t.Context(), trace.Header, "00-"+id+"-"+phone+"-01"), w.Gateway, w.Desk); err != nil {
		t.Fatal(err)
	}
	w.Stop()
	stop()

	ids, of := harness.IDsOf(t, w.Data), map[string]*tracev1.Span{} // by the id of the span
	for _, span := range c.spans {
		if leaked := harness.LeakedID(span.String(), ids); leaked != "" {
			t.Errorf("%v holds the id %s", span, leaked)
		}
		if hex.EncodeToString(span.GetTraceId()) == id {
			of[hex.EncodeToString(span.GetSpanId())] = span
		}
	}
	var way []string
	for _, span := range of {
		if span.GetName() != "rewards folds friendship" {
			continue
		}
		for ; span != nil; span = of[hex.EncodeToString(span.GetParentSpanId())] {
			way = append(way, span.GetName())
			if from := hex.EncodeToString(span.GetParentSpanId()); from == phone {
				way = append(way, "phone")
			}
		}
	}
	if want := []string{"rewards folds friendship", "tap folds tap", "/pinfold.gateway.v1.GatewayService/Deliver", "phone"}; !slices.Equal(way, want) {
		t.Errorf("got the way %q, want %q", way, want)
	}
}
