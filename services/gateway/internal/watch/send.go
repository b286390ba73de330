package watch

import (
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// ReadTimeout limits one attempt to read watched data from a backend service.
	ReadTimeout = 10 * time.Second
	// SendTimeout is how long a client may leave a message unread before its stream is ended.
	SendTimeout = 10 * time.Second
)

// ErrStopping ends a stream when the gateway shuts down.
var ErrStopping = status.Error(codes.Unavailable, "the gateway is shutting down: start a new watch")

// Send sends one message. If the transport's buffer stays full for the whole timeout, it returns a SLOW_READER error. The handler
// must then return, which also ends the blocked send.
func Send[M any](stream grpc.ServerStreamingServer[M], message *M, timeout time.Duration) error {
	sent := make(chan error, 1)
	go func() { sent <- stream.Send(message) }()
	slow := time.NewTimer(timeout)
	defer slow.Stop()
	select {
	case err := <-sent:
		return err
	case <-slow.C:
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_SLOW_READER,
			"the client has not read from the stream for %v: start a new watch and keep reading", timeout)
	}
}
