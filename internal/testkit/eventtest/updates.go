package eventtest

import (
	"context"
	"iter"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TopicCount is the number of topics in the update stream.
const TopicCount = 10

// Follower follows a session's updates, and records the messages that carried them.
type Follower struct {
	client.State
	t    *testing.T
	next func() (client.State, error, bool)

	messages []*gatewayv1.Update
}

// FollowUpdates opens the stream over a connection, and returns after the first update.
func FollowUpdates(t *testing.T, conn grpc.ClientConnInterface, s *client.Session, from client.State, topics ...client.Topic) *Follower {
	t.Helper()
	a := &Follower{t: t}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	next, stop := iter.Pull2(s.Over(client.New(recordingConn{conn, a})).Updates(ctx, from, topics...))
	t.Cleanup(func() { cancel(); stop() })
	a.next = next
	a.Await("the first update", func() bool { return a.Epoch != 0 })
	return a
}

// FollowAll returns once every topic has arrived.
func FollowAll(t *testing.T, conn grpc.ClientConnInterface, s *client.Session) *Follower {
	t.Helper()
	a := FollowUpdates(t, conn, s, client.State{})
	a.Await("all topics", func() bool { return len(a.Versions) == TopicCount && a.Games.HasZone() })
	return a
}

// Await applies updates until the condition holds.
func (a *Follower) Await(what string, holds func() bool) {
	a.t.Helper()
	for !holds() {
		state, err, open := a.next()
		if !open || err != nil && !client.Passes(err) {
			a.t.Fatalf("waiting for %s: the updates ended with %v at %+v", what, err, a.State)
		}
		a.State = state
	}
}

// End returns the next error.
func (a *Follower) End() error {
	for {
		if _, err, open := a.next(); err != nil || !open {
			return err
		}
	}
}

// Received returns the messages since the last call.
func (a *Follower) Received() []*gatewayv1.Update {
	messages := a.messages
	a.messages = nil
	return messages
}

type recordingConn struct {
	grpc.ClientConnInterface
	app *Follower
}

func (c recordingConn) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := c.ClientConnInterface.NewStream(ctx, desc, method, options...)
	return recordingStream{stream, c.app}, err
}

type recordingStream struct {
	grpc.ClientStream
	app *Follower
}

func (s recordingStream) RecvMsg(m any) error {
	if err := s.ClientStream.RecvMsg(m); err != nil {
		return err
	}
	s.app.messages = append(s.app.messages, proto.CloneOf(m.(*gatewayv1.Update)))
	return nil
}
