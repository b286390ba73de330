//go:build long

package fault

import (
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/health/grpc_health_v1"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	reflectionv1alpha "google.golang.org/grpc/reflection/grpc_reflection_v1alpha"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/servetest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// stallTime is longer than the send timeout of a watch, and shorter than the write timeout of the HTTP listener.
const stallTime = 14 * time.Second

// streamCase describes how to call a streaming RPC.
type streamCase struct {
	request proto.Message // nil = empty
	export  bool          // needs an operator's token, and has a longer send timeout
	finite  bool          // ends by itself
}

// listServices is valid in both versions of the reflection service.
var listServices = &reflectionv1.ServerReflectionRequest{MessageRequest: &reflectionv1.ServerReflectionRequest_ListServices{}}

var (
	previewList = gatewayv1.ImportGuestsRequest_builder{Options: gatewayv1.ImportOptions_builder{List: "A"}.Build(), Data: []byte("Name\nAna\n")}.Build()
	tryColour   = gatewayv1.SaveBrandingRequest_builder{Item: "colour", DryRun: true, Data: []byte("#123")}.Build()
	printTable  = gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_TABLE}.Build()
)

var streamCases = map[string]streamCase{
	gatewayv1.GatewayService_WatchFace_FullMethodName:                      {},
	gatewayv1.UpdateService_WatchUpdates_FullMethodName:                    {},
	gatewayv1.WallService_WatchWall_FullMethodName:                         {},
	gatewayv1.AuditService_Export_FullMethodName:                           {export: true, finite: true},
	gatewayv1.ReportService_BuildReport_FullMethodName:                     {export: true, finite: true},
	gatewayv1.GuestService_ImportGuests_FullMethodName:                     {request: previewList, export: true, finite: true},
	gatewayv1.GuestService_PrintGuests_FullMethodName:                      {request: printTable, export: true, finite: true},
	gatewayv1.BrandingService_SaveBranding_FullMethodName:                  {request: tryColour, export: true, finite: true},
	grpc_health_v1.Health_Watch_FullMethodName:                             {},
	reflectionv1.ServerReflection_ServerReflectionInfo_FullMethodName:      {request: listServices, finite: true},
	reflectionv1alpha.ServerReflection_ServerReflectionInfo_FullMethodName: {request: listServices, finite: true},
}

// TestAttackOnStreams calls every streaming RPC of a real gateway with readers that are slow, stall or disconnect. It uses the real
// timeouts, so each protocol has its own gateway and all wait together. TestStreamReaders covers more cases in virtual time.
func TestAttackOnStreams(t *testing.T) {
	binary := harness.BuildBinary(t)
	var all sync.WaitGroup
	for _, p := range servetest.Protocols() {
		all.Go(func() {
			t.Run(p.Name, func(t *testing.T) { attackStreams(t, startVictim(t, binary, 0), p) })
		})
	}
	all.Wait()
}

func attackStreams(t *testing.T, v *victim, p servetest.Protocol) {
	// The other transports buffer these short streams completely, so their servers never notice a stall.
	blocks := p.Web && p.HTTP2
	for i, reader := range []struct {
		name   string
		window int
		pause  time.Duration
		then   func(c streamCase, s *servetest.Stream) error // nil = nothing
		stays  bool                                          // connected until the server ends the stream
	}{
		{name: "slow", window: 4096, pause: time.Second, then: func(c streamCase, s *servetest.Stream) error {
			if _, err := s.Next(); err != nil || !c.finite {
				return err
			}
			if _, err := s.Drain(); !errors.Is(err, io.EOF) {
				return err
			}
			return nil
		}},
		{name: "stalls and reads on", window: 1, pause: stallTime, then: func(c streamCase, s *servetest.Stream) error {
			_, err := s.Next()
			if err == nil && blocks && !c.export {
				_, err = s.Drain()
			}
			// One byte per round trip may be too slow for the write timeout, which resets the stream.
			if err != nil && blocks && (strings.Contains(err.Error(), "SLOW_READER") || strings.Contains(err.Error(), "INTERNAL_ERROR")) {
				return nil
			}
			return err
		}},
		{name: "stalls and disconnects", window: 1, pause: stallTime},
		{name: "stays silent", window: 1, pause: stallTime, stays: blocks},
	} {
		streams, conns := v.openStreams(t, p, reader.window)
		<-time.After(reader.pause)
		var reading sync.WaitGroup
		for method, s := range streams {
			reading.Go(func() {
				if reader.then != nil {
					if err := reader.then(streamCases[method], s); err != nil {
						t.Errorf("%s, %s: %v", reader.name, method, err)
					}
				}
				if !reader.stays {
					_ = conns[method].Close()
				}
			})
		}
		reading.Wait()
		for method := range streams {
			harness.Await(t, reader.name+": the end of "+method, func() bool { return v.endedCalls(t, method) == i+1 })
		}
		if _, err := v.people[0].Session.Face(t.Context(), 0); err != nil {
			t.Fatalf("%s: another attendee's call failed: %v", reader.name, err)
		}
	}
	v.openStreams(t, p, 1)
	v.Stop(t) // stalled streams do not block the shutdown
}

// openStreams calls each streaming RPC on its own connection.
func (v *victim) openStreams(t *testing.T, p servetest.Protocol, window int) (map[string]*servetest.Stream, map[string]net.Conn) {
	t.Helper()
	attendee, err := v.mallory.AccessToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	address := v.at.Gateway
	if p.Web {
		address = v.at.HTTP
	}
	streams, conns := map[string]*servetest.Stream{}, map[string]net.Conn{}
	for _, rpc := range servetest.StreamingRPCs(t, streamCases) {
		if !p.Serves(rpc) {
			continue
		}
		c, token := streamCases[rpc.Method], attendee
		if c.export { // a token may have only two such calls at once
			token = strings.TrimSpace(harness.MustRun(t, "admin", "token", "--role", "audit", "--organiser", "--name", "auditor",
				"--key", filepath.Join(filepath.Dir(v.at.Token), access.OperatorKeyFile)))
		}
		if c.request == nil {
			c.request = &emptypb.Empty{}
		}
		conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		conns[rpc.Method] = conn
		streams[rpc.Method] = p.Connect(t, conn, window).Open(t, rpc.Method, c.request, http.Header{"Authorization": {"Bearer " + token}})
	}
	return streams, conns
}

// endedCalls returns how many handlers of the method have returned.
func (v *victim) endedCalls(t *testing.T, method string) (n int) {
	t.Helper()
	_, metrics := harness.AdminGet(t, v.at.Admin, "/metrics")
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, "pinfold_grpc_calls_total{") && strings.Contains(line, `method="`+method[1:]+`"`) {
			count, err := strconv.Atoi(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]))
			if err != nil {
				t.Fatal(err)
			}
			n += count
		}
	}
	return n
}
