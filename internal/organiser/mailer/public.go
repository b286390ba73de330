package mailer

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

// ErrNotPublic is the error for a server with [Server.PublicOnly] that has no public address.
var ErrNotPublic = errors.New("the server has no public address")

// NotPublicRemedy is the remedy for [ErrNotPublic].
const NotPublicRemedy = "use your provider's server, or ask the volunteer who runs Pinfold to restart it with --smtp-allow-private"

var (
	// Only this part of IPv6 is allocated to the internet. It excludes loopback, local and multicast addresses, and local NAT64 prefixes.
	globalIPv6 = netip.MustParsePrefix("2000::/3")
	// A NAT64 gateway forwards these addresses to the IPv4 address in their last four bytes (RFC 6052).
	nat64 = netip.MustParsePrefix("64:ff9b::/96")

	notPublic = []netip.Prefix{
		netip.MustParsePrefix("0.0.0.0/8"),       // this network
		netip.MustParsePrefix("10.0.0.0/8"),      // private
		netip.MustParsePrefix("100.64.0.0/10"),   // carrier-grade NAT
		netip.MustParsePrefix("127.0.0.0/8"),     // loopback
		netip.MustParsePrefix("169.254.0.0/16"),  // link-local
		netip.MustParsePrefix("172.16.0.0/12"),   // private
		netip.MustParsePrefix("192.0.0.0/24"),    // protocol assignments
		netip.MustParsePrefix("192.0.2.0/24"),    // documentation
		netip.MustParsePrefix("192.88.99.0/24"),  // 6to4 relays
		netip.MustParsePrefix("192.168.0.0/16"),  // private
		netip.MustParsePrefix("198.18.0.0/15"),   // benchmarking
		netip.MustParsePrefix("198.51.100.0/24"), // documentation
		netip.MustParsePrefix("203.0.113.0/24"),  // documentation
		netip.MustParsePrefix("224.0.0.0/3"),     // multicast, reserved and broadcast
		netip.MustParsePrefix("2001::/23"),       // protocol assignments, including Teredo
		netip.MustParsePrefix("2001:db8::/32"),   // documentation
		netip.MustParsePrefix("2002::/16"),       // 6to4
		netip.MustParsePrefix("3fff::/20"),       // documentation
	}
)

// IsPublic reports whether an address is on the public internet. A mapped or NAT64 address counts as the IPv4 address that it contains.
func IsPublic(a netip.Addr) bool {
	if a = a.WithZone("").Unmap(); nat64.Contains(a) {
		a = netip.AddrFrom4([4]byte(a.AsSlice()[12:]))
	}
	return (a.Is4() || globalIPv6.Contains(a)) && !slices.ContainsFunc(notPublic, func(p netip.Prefix) bool { return p.Contains(a) })
}

// IsPrivate reports whether the host is known, without a DNS lookup, to have no public address.
func (s Server) IsPrivate() bool {
	if a, err := netip.ParseAddr(s.Host); err == nil {
		return !IsPublic(a)
	}
	return strings.HasSuffix("."+s.Host, ".localhost")
}

// checkAddress is a dialer's Control function. It sees each resolved address just before the connection, so DNS cannot bypass it.
func (s Server) checkAddress(_, address string, _ syscall.RawConn) error {
	if a, err := netip.ParseAddrPort(address); s.PublicOnly && (err != nil || !IsPublic(a.Addr())) {
		return ErrNotPublic
	}
	return nil
}
