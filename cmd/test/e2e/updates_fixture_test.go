package e2e

import (
	"context"
	"iter"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const topicCount = 10

// updatedApp follows a session's updates, and records the messages that carried them.
type updatedApp struct {
	client.State
	t    *testing.T
	next func() (client.State, error, bool)

	messages []*gatewayv1.Update
}

func followUpdates(t *testing.T, at *harness.Fixture, s *client.Session, from client.State, topics ...client.Topic) *updatedApp {
	t.Helper()
	a := &updatedApp{t: t}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	next, stop := iter.Pull2(s.Over(client.New(recordingConn{at.GRPC, a})).Updates(ctx, from, topics...))
	t.Cleanup(func() { cancel(); stop() })
	a.next = next
	a.await("the first update", func() bool { return a.Epoch != 0 })
	return a
}

// followAll returns once every topic has arrived.
func followAll(t *testing.T, at *harness.Fixture, s *client.Session) *updatedApp {
	t.Helper()
	a := followUpdates(t, at, s, client.State{})
	a.await("all topics", func() bool { return len(a.Versions) == topicCount && a.Games.HasZone() })
	return a
}

// await applies updates until the condition holds.
func (a *updatedApp) await(what string, holds func() bool) {
	a.t.Helper()
	for !holds() {
		state, err, open := a.next()
		if !open || err != nil && !client.Passes(err) {
			a.t.Fatalf("waiting for %s: the updates ended with %v at %+v", what, err, a.State)
		}
		a.State = state
	}
}

// end returns the next error.
func (a *updatedApp) end() error {
	for {
		if _, err, open := a.next(); err != nil || !open {
			return err
		}
	}
}

// received returns the messages since the last call.
func (a *updatedApp) received() []*gatewayv1.Update {
	messages := a.messages
	a.messages = nil
	return messages
}

type recordingConn struct {
	grpc.ClientConnInterface
	app *updatedApp
}

func (c recordingConn) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := c.ClientConnInterface.NewStream(ctx, desc, method, options...)
	return recordingStream{stream, c.app}, err
}

type recordingStream struct {
	grpc.ClientStream
	app *updatedApp
}

func (s recordingStream) RecvMsg(m any) error {
	if err := s.ClientStream.RecvMsg(m); err != nil {
		return err
	}
	s.app.messages = append(s.app.messages, proto.CloneOf(m.(*gatewayv1.Update)))
	return nil
}

func appOf(t *testing.T, p *harness.Person) qrApp { return qrApp{p.Session, t, p.Pin} }

func (a qrApp) id() string { return a.Wearer().String() }

// rename shares a name with friends.
func (a qrApp) rename(name string) {
	a.t.Helper()
	a.changeCard(func(c *cardv1.Card) { c.SetName(field(name, cardv1.Audience_AUDIENCE_FRIENDS)) })
}

// director returns an operator who can change the rules.
func (l *lives) director() *client.Operator {
	l.at[0].At.Token = harness.TokenOf(l.t)
	return l.at[0].OperatorWith(l.t, "direct")
}
