package updates

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

const sendTimeout = 10 * time.Second

// slowApp reads a limited number of messages. Later sends time out, as they do in the server.
type slowApp struct {
	grpc.ServerStreamingServer[gatewayv1.Update]
	reads    int32
	received atomic.Int32
}

func (a *slowApp) SendMsg(any) error {
	if a.received.Add(1) > a.reads {
		<-time.After(sendTimeout)
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_SLOW_READER, "timed out")
	}
	return nil
}

// TestFastHeartbeats checks each way in which fast heartbeats end.
func TestFastHeartbeats(t *testing.T) {
	for _, tt := range []struct {
		name      string
		reads     int32
		endsAfter time.Duration
		want      int32 // messages, including the first update
		slow      bool
	}{
		{"the requested time passes", 100, time.Hour, 5, false},
		{"the stream ends", 100, fastHeartbeat + time.Second, 2, false},
		{"the app stops reading", 2, 2*fastHeartbeat + sendTimeout, 3, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				app := &slowApp{reads: tt.reads}
				s := &stream{out: app, cancel: cancel, fastUntil: time.Now().Add(3*fastHeartbeat + time.Second)}
				s.sending.Lock()
				err := s.send(&gatewayv1.Update{})
				s.sending.Unlock()
				if err != nil {
					t.Fatal(err)
				}
				gatewaytest.Advance(tt.endsAfter)
				if err := s.endSending(io.EOF); (serve.Reason(err) == "SLOW_READER") != tt.slow || (ctx.Err() != nil) != tt.slow {
					t.Errorf("ended with %v, context error %v; want a slow reader: %t", err, ctx.Err(), tt.slow)
				}
				s.beat() // as if the timer had fired while the stream was ending
				gatewaytest.Advance(time.Hour)
				if got := app.received.Load(); got != tt.want {
					t.Errorf("got %d messages, want %d", got, tt.want)
				}
			})
		})
	}
}
