package client_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/client/clienttest"
)

// lossyConn drops all traffic once it is cut, and reports no error: a phone that has left its network.
type lossyConn struct {
	net.Conn
	cut    atomic.Bool
	closed <-chan struct{}
	close  func()
}

func (c *lossyConn) Close() error {
	c.close()
	return c.Conn.Close()
}

func (c *lossyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.cut.Load() {
		<-c.closed
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *lossyConn) Write(p []byte) (int, error) {
	if c.cut.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// TestWatchSurvivesASilentDisconnect runs in virtual time. An idle watch stays on its connection, and moves to a new one after a cut.
func TestWatchSurvivesASilentDisconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake := newGateway()
		fake.watches = []watched{{seqs: []uint64{5}}, {seqs: []uint64{9}}}
		listener, conns := clienttest.Listen(t, fake), make(chan *lossyConn, 9)
		gateway, err := client.Dial("localhost:1", grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			conn, err := listener.DialContext(ctx)
			open, cancel := context.WithCancel(t.Context())
			lossy := &lossyConn{Conn: conn, closed: open.Done(), close: cancel}
			conns <- lossy
			return lossy, err
		}))
		if err != nil {
			t.Fatal(err)
		}
		defer gateway.Close()

		const idle = 5 * time.Minute
		ctx, cancel := context.WithTimeout(t.Context(), idle+91*time.Second)
		defer cancel()
		session, first := enter(t, gateway, client.NewApp(), client.NewPin()), <-conns
		time.AfterFunc(idle, func() { first.cut.Store(true) })
		for face, err := range session.Watch(ctx, 0) {
			if err != nil && !first.cut.Load() {
				t.Fatalf("a healthy connection failed: %v", err)
			}
			if face.GetSeq() == 9 {
				return
			}
		}
		t.Error("the watch did not resume within 90 s of the cut")
	})
}
