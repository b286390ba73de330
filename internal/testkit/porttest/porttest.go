// Package porttest reserves free TCP ports for tests. Use [Free] for a server that cannot choose its own port, or that must restart on the
// same port.
package porttest

import (
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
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
		port := strconv.FormatInt(10_000+next.Add(1)%20_000, 10)
		taken, err := net.ListenPacket("udp", "127.0.0.1:"+port)
		if err != nil {
			continue
		}
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			_ = l.Close()
			t.Cleanup(func() { _ = taken.Close() })
			return port
		}
		_ = taken.Close()
	}
	t.Fatal("no port is free")
	return ""
}
