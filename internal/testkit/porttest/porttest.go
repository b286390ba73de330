// Package porttest reserves free TCP ports for tests. Use [Free] for a server that cannot choose its own port, or that must restart on the
// same port.
package porttest

import (
	"net"
	"os"
	"runtime"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// next is where Free looks next: below the ports that the system gives to connections, which come and go, and not where the
// tests of another package look that run at the same time.
var next atomic.Int64

func init() { next.Store(int64(os.Getpid()) * 101) }

// Free returns a port of TCP that nothing listens on at this machine, for what cannot choose one by itself. Until the test ends
// no other is given it, in any process: the same port of UDP, which nobody needs, says that it is taken.
func Free(t testing.TB) string {
	t.Helper()
	for range 1000 {
		port := strconv.FormatInt(10_100+next.Add(1)%20_000, 10) // browsers refuse port 10080
		taken, err := net.ListenPacket("udp", "127.0.0.1:"+port)
		if err != nil {
			continue
		}
		if probe(port) == nil {
			t.Cleanup(func() { _ = taken.Close() })
			return port
		}
		_ = taken.Close()
	}
	t.Fatal("no port is free")
	return ""
}

// AwaitRelease waits until a port can be used again after this process has closed its listener. A child process that another test is
// starting holds a copy of the listener until it has executed its program.
func AwaitRelease(t testing.TB, port string) {
	t.Helper()
	ticker, timeout := time.NewTicker(time.Millisecond), time.After(time.Minute)
	defer ticker.Stop()
	for err := probe(port); err != nil; err = probe(port) {
		select {
		case <-ticker.C:
		case <-timeout:
			t.Fatal(err)
		}
	}
}

// Package os tests for pidfd support on first use, by cloning the process without the fork lock. That clone would inherit a probe's
// listener, so trigger it now.
func init() {
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release()
	}
}

// probe listens on a port and closes it. No child process starts in between, because it would inherit the listener.
func probe(port string) error {
	if runtime.GOOS == "linux" { // on macOS, Listen takes the lock itself, so this could deadlock
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	l, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		return err
	}
	return l.Close()
}
