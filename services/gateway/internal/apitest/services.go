package apitest

import (
	"context"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	rewards "pinfold/services/rewards/server"
	steps "pinfold/services/steps/server"
	tap "pinfold/services/tap/server"
)

// startServices runs the services behind the gateways until the test ends. Each starts once a gateway has created the log, because a
// service that finds no log waits 200 ms.
func (s *shared) startServices(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	views := t.TempDir()
	s.services = map[string]grpc.ClientConnInterface{}
	for name, run := range map[string]func(context.Context, serve.Config) error{"tap": tap.Run, "rewards": rewards.Run, "steps": steps.Run} {
		conn := service{&serve.InProcess{}, make(chan struct{})}
		s.services[name] = conn
		c := serve.Config{
			NATS: s.connect(t), Games: eventtest.Games, View: filepath.Join(views, name+".db"), Listener: conn.InProcess, Logger: discard,
			Gate: gate.GatewaysOnly("", serve.CalledWithin),
		}
		running.Go(func() {
			await(ctx, func() bool { _, err := eventlog.Open(ctx, c.NATS, c.Games); return err == nil })
			running.Go(func() {
				await(ctx, func() bool { return isServing(ctx, conn.InProcess) })
				close(conn.started)
			})
			if err := run(ctx, c); err != nil {
				t.Errorf("the %s service failed: %v", name, err)
			}
		})
	}
	t.Cleanup(func() { cancel(); running.Wait() })
}

// service holds calls back until the service has started, so that a gateway never finds it unavailable.
type service struct {
	*serve.InProcess
	started chan struct{}
}

func (s service) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	select {
	case <-s.started:
	case <-ctx.Done():
	}
	return s.InProcess.Invoke(ctx, method, request, reply, options...)
}

func isServing(ctx context.Context, conn grpc.ClientConnInterface) bool {
	health, err := serve.AskHealth(ctx, conn)
	return err == nil && health.Serving
}

// await polls a condition. It returns false if the context ends or the timeout passes first.
func await(ctx context.Context, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, eventtest.Timeout)
	defer cancel()
	for delay := time.Millisecond; !holds(); delay = min(2*delay, 10*time.Millisecond) {
		if !retry.Sleep(ctx, delay) {
			return false
		}
	}
	return true
}
