package progress

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/watch"
	"pinfold/services/gateway/internal/gatewaytest"
)

// watchOnly serves WatchFace and no other call.
type watchOnly struct {
	gatewayv1.UnimplementedGatewayServiceServer
	h *Handler
}

func (w watchOnly) WatchFace(req *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
	return w.h.WatchFace(req, stream)
}

// awardsOfAll and daysOfAll answer as the services do for a wearer who has met some people.
type (
	awardsOfAll struct{ rewardsv1.RewardsServiceClient }
	daysOfAll   struct{ stepsv1.StepsServiceClient }
)

func (awardsOfAll) GetAwards(_ context.Context, req *rewardsv1.GetAwardsRequest, _ ...grpc.CallOption) (*rewardsv1.GetAwardsResponse, error) {
	return rewardsv1.GetAwardsResponse_builder{
		Seq: req.GetMinSeq(), Friends: 7, Chosen: "aquatics",
		NextBackground: rewardsv1.NextBackground_builder{Background: "archery", FriendsMore: 3}.Build(),
		NextMedal:      rewardsv1.NextMedal_builder{Medal: 1, FriendsMore: 43}.Build(),
		Thresholds:     rewardsv1.Thresholds_builder{FriendsPerBackground: 5, Bronze: 50, Silver: 100, Gold: 151}.Build(),
	}.Build(), nil
}

func (daysOfAll) GetDay(_ context.Context, req *stepsv1.GetDayRequest, _ ...grpc.CallOption) (*stepsv1.GetDayResponse, error) {
	return stepsv1.GetDayResponse_builder{
		Seq: req.GetMinSeq(), Goal: 10_000, Day: stepsv1.Day_builder{Day: "2021-07-23", Steps: 4321}.Build(),
		Zone: stepsv1.Zone_builder{OffsetQuarters: 36}.Build(),
	}.Build(), nil
}

// phoneBytes is what a phone says that begins to watch, as grpc-go writes it.
func phoneBytes(b *testing.B) []byte {
	b.Helper()
	var text, head bytes.Buffer
	text.WriteString(http2.ClientPreface)
	w := http2.NewFramer(&text, nil)
	h := hpack.NewEncoder(&head)
	for _, f := range [][2]string{
		{":method", "POST"},
		{":scheme", "http"},
		{":path", gatewayv1.GatewayService_WatchFace_FullMethodName},
		{":authority", "gateway.example:7400"},
		{"content-type", "application/grpc"},
		{"user-agent", "grpc-go/1.85.0"},
		{"te", "trailers"},
		{"authorization", "Bearer " + strings.Repeat("x", 500)},
	} {
		if err := h.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}); err != nil {
			b.Fatal(err)
		}
	}
	for _, err := range []error{
		w.WriteSettings(), w.WriteSettingsAck(),
		w.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: head.Bytes(), EndHeaders: true}),
		w.WriteData(1, true, make([]byte, 5)),
	} {
		if err != nil {
			b.Fatal(err)
		}
	}
	return text.Bytes()
}

// BenchmarkWatch opens a watch each time, over a connection of its own, and reports what each takes of the gateway's memory while nothing
// happens. Beside that a connection takes some 0.5 kB for its other end.
func BenchmarkWatch(b *testing.B) {
	h := watch.NewHub(nil, eventlog.Position{Seq: 7}, nil, nil, nil)
	runner := gatewaytest.StartFold(b, gatewaytest.NewLog(b, eventlog.Faults{}), gateway.Core{})
	var shown atomic.Int64
	a := &Handler{App: &core.App{
		Now:    func() fact.UnixMilli { shown.Add(1); return gatewaytest.Now() }, // each face tells it
		Runner: runner, Services: &backend.Services{Rewards: awardsOfAll{}, Steps: daysOfAll{}}, Hub: h,
	}}
	server := serve.New(gatewaytest.Logger, gate.New(func(context.Context, string) (gate.Caller, error) {
		wearer := fact.WearerID{byte(shown.Load()), byte(shown.Load() >> 8)}
		return gate.Caller{Token: &access.Token{Wearer: wearer, Ends: time.Now().Add(time.Hour)}}, nil
	}, nil, nil), limits.Strangers()...)
	gatewayv1.RegisterGatewayServiceServer(server, watchOnly{h: a})
	server.Serving(true)
	l, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	gatewaytest.Go(b, func(ctx context.Context) error {
		return server.Run(ctx, serve.Bounded(l, limits.NewConnections(nil, slog.New(slog.DiscardHandler))))
	})
	defer h.Stop()
	says := phoneBytes(b)
	memory := func() (m runtime.MemStats) {
		for range 8 { // each halves the stacks that may
			runtime.GC()
		}
		runtime.ReadMemStats(&m)
		return m
	}
	before := memory()
	var phones []net.Conn
	for b.Loop() {
		phone, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			b.Fatal(err)
		}
		if _, err := phone.Write(says); err != nil {
			b.Fatal(err)
		}
		phones = append(phones, phone)
		for int(shown.Load()) < len(phones) {
			runtime.Gosched()
		}
	}
	after := memory()
	n := float64(len(phones))
	b.ReportMetric(float64(after.StackInuse-before.StackInuse)/n, "stack-B/op")
	b.ReportMetric(float64(after.HeapInuse-before.HeapInuse)/n, "heap-B/op")
	b.ReportMetric(float64(after.HeapAlloc-before.HeapAlloc)/n, "alloc-B/op")
	b.ReportMetric(float64(after.HeapObjects-before.HeapObjects)/n, "objects/op")
	for _, phone := range phones {
		_ = phone.Close()
	}
}
