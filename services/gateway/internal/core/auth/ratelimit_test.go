package auth

import (
	"net"
	"net/netip"
	"testing"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"pinfold/internal/security/limits"
)

// TestAddress: who calls is where the connection comes from, and behind a trusted proxy where that says.
func TestAddress(t *testing.T) {
	b := &Callers{Proxies: limits.Venues{netip.MustParsePrefix("192.0.2.0/24")}}
	for _, tt := range []struct{ from, said, want string }{
		{"198.51.100.1", "", "198.51.100.1"},
		{"198.51.100.1", "203.0.113.1", "198.51.100.1"}, // it is no proxy of ours
		{"192.0.2.1", "", "192.0.2.1"},
		{"192.0.2.1", "203.0.113.1", "203.0.113.1"},
		{"192.0.2.1", "203.0.113.9, 203.0.113.1", "203.0.113.1"}, // what the caller had written before
		{"192.0.2.1", "203.0.113.1, 192.0.2.2", "203.0.113.1"},
		{"192.0.2.1", "nonsense", "192.0.2.1"},
		{"192.0.2.1", "::ffff:203.0.113.1", "203.0.113.1"},
	} {
		ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(tt.from), 1))})
		if tt.said != "" {
			ctx = metadata.NewIncomingContext(ctx, metadata.Pairs(forwarded, tt.said))
		}
		if got := b.address(ctx); got.String() != tt.want {
			t.Errorf("from %s, which says %q: got %v, want %s", tt.from, tt.said, got, tt.want)
		}
	}
}
