package harness

import (
	"context"
	"io"
	"testing"
	"time"

	"pinfold/client/link/linktest"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
)

// runningBridge is a `pinfold bridge` in this process.
type runningBridge struct {
	Said   *linktest.Said
	cancel context.CancelFunc
	ended  chan int
}

// StartBridge runs "pinfold bridge" for the pin until it is stopped or the test ends.
func StartBridge(t *testing.T, pin *linktest.Pin, gateway, memory string, more ...string) *runningBridge {
	t.Helper()
	args := []string{
		"bridge", "--pin", "unix:" + pin.Path, "--gateway", gateway, "--memory", memory,
	}
	ctx, cancel := context.WithCancel(context.Background())
	b := &runningBridge{Said: &linktest.Said{}, cancel: cancel, ended: make(chan int, 1)}
	go func() { b.ended <- cli.Run(ctx, append(args, more...), io.Discard, b.Said) }()
	t.Cleanup(func() {
		cancel()
		b.Wait(t)
		if t.Failed() {
			t.Logf("the bridge said: %s", b.Said.Text())
		}
	})
	return b
}

// Wait waits for the bridge to exit, and returns its exit code.
func (b *runningBridge) Wait(t *testing.T) int {
	t.Helper()
	select {
	case code := <-b.ended:
		b.ended <- code // for who asks again
		return code
	case <-time.After(linktest.Patience):
		t.Fatalf("the bridge has not ended after %v", linktest.Patience)
		return -1
	}
}

// Stop interrupts the bridge, as Ctrl-C does.
func (b *runningBridge) Stop(t *testing.T) {
	t.Helper()
	b.cancel()
	if code := b.Wait(t); code != cmdutil.ExitOK {
		t.Errorf("exit code %d after ctrl-C, want %d", code, cmdutil.ExitOK)
	}
}
