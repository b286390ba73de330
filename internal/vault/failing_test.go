package vault

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func TestFailingFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var full atomic.Bool
		v := vaultAt(newTwin(), t.TempDir())
		send := v.send
		v.send = func(ctx context.Context, m *nats.Msg) (*jetstream.PubAck, error) {
			if full.Load() {
				return nil, nats.ErrTimeout
			}
			return send(ctx, m)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- v.Run(ctx) }()
		for _, fails := range []bool{false, true, false, true} {
			full.Store(fails)
			rest(40 * time.Second)
			if got := v.FailingFor(); fails && (got < 30*time.Second || got > 40*time.Second) || !fails && got != 0 {
				t.Errorf("writes fail: %t: got %v", fails, got)
			}
		}
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
