package serve

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/security/limits"
	"pinfold/internal/security/permit"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// gatedStream is the stream that a handler gets, on every protocol. The gate sees its requests first, and its client cannot block it
// indefinitely. Its methods return only after the transport has, so a handler that calls them directly leaves no goroutine behind.
type gatedStream struct {
	grpc.ServerStream
	ctx   context.Context //nolint:containedctx // a stream has one
	leave func()
	gate  Gate
	info  *grpc.StreamServerInfo
	late  atomic.Pointer[error] // set if an operation has timed out

	uploaded int // bytes of a streamed request
}

// enter lets the stream in.
func (s *gatedStream) enter() error {
	return Aside(func() (err error) {
		s.ctx, s.leave, err = s.gate.Enter(s.ServerStream.Context(), s.info.FullMethod)
		return err
	})
}

// Context implements grpc.ServerStream.
func (s *gatedStream) Context() context.Context { return s.ctx }

// RecvMsg implements grpc.ServerStream.
func (s *gatedStream) RecvMsg(m any) error {
	return Aside(func() error {
		if err := s.receive(m); err != nil {
			return err
		}
		if err := s.refusal(); err != nil {
			return err
		}
		return checkRequest(s.ctx, s.gate, m)
	})
}

// refusal returns why the gate has ended the stream, if it has. A handler may not look at its context between messages.
func (s *gatedStream) refusal() error {
	ended := s.ctx.Err()
	if cause := causeOf(s.ctx, ended); !errors.Is(cause, ended) {
		return cause
	}
	return nil
}

func (s *gatedStream) receive(m any) error {
	if s.info.IsClientStream && s.info.IsServerStream { // the client may pause between requests
		return s.ServerStream.RecvMsg(m)
	}
	err := s.within(bodyTime, requestTooLate, func() error { return s.ServerStream.RecvMsg(m) })
	if message, ok := m.(proto.Message); ok && err == nil && s.info.IsClientStream {
		if s.uploaded += proto.Size(message) + limits.MessageOverhead; s.uploaded > limits.MaxUpload {
			return uploadTooLarge()
		}
	}
	return err
}

// SendMsg implements grpc.ServerStream. It fails with SLOW_READER if the transport's buffers stay full for the method's send timeout.
// A handler with thousands of streams should call it with [Aside].
func (s *gatedStream) SendMsg(m any) error {
	if err := s.refusal(); err != nil {
		return err
	}
	return s.within(limits.SendTimeout(s.info.FullMethod), slowReader, func() error { return s.ServerStream.SendMsg(m) })
}

// within runs a blocking operation of the transport. If that takes longer than the timeout, it returns the error from late.
//
// On the gRPC listener, the timeout also ends the call, which interrupts the operation. On the HTTP listener, the deadlines of inTime
// interrupt it. They discard the response, so they are longer than a watch's timeout: a client that reads on can still get the error.
func (s *gatedStream) within(timeout time.Duration, late func(time.Duration) error, operation func() error) error {
	timer := time.AfterFunc(timeout, func() {
		if call, ok := grpc.ServerTransportStreamFromContext(s.ServerStream.Context()).(statusWriter); ok {
			_ = call.WriteStatus(status.Convert(late(timeout))) // fails only if the connection is closed
		}
	})
	defer timer.Stop() // after a panic
	if err := operation(); timer.Stop() {
		return err
	}
	err := late(timeout)
	s.late.Store(&err)
	return err
}

// result returns the status of the call. A timeout overrides the handler's error, because the health service replaces send errors.
func (s *gatedStream) result(err error) error {
	if late := s.late.Load(); late != nil {
		return *late
	}
	return cmp.Or(permit.Refusal(s.ctx), causeOf(s.ctx, err))
}

// statusWriter is implemented by grpc-go's transport stream, which has no documented way to end a call before its handler returns.
// The method is safe for concurrent use, and does nothing once the call has ended. TestStreamReaders fails if an upgrade removes it.
type statusWriter interface{ WriteStatus(*status.Status) error }

func slowReader(timeout time.Duration) error {
	return Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_SLOW_READER,
		"the client has not read from the stream for %v: call again and keep reading", timeout)
}

func requestTooLate(timeout time.Duration) error {
	return status.Errorf(codes.DeadlineExceeded, "the request did not arrive within %v: send it and close the sending side", timeout)
}
