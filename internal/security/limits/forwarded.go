package limits

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// ClientAddress returns the address of the client behind a connection from peer, given the request's X-Forwarded-For lines.
//
// Each proxy appends the address of its own peer, so the list is read from the right, up to the first address that is not a trusted
// proxy. The client wrote everything further left. If an entry is not an address, such as "unknown", the request counts against the
// proxy that wrote it.
func ClientAddress(peer netip.Addr, forwardedFor []string, proxies Venues) netip.Addr {
	if !proxies.Contain(peer) {
		return peer
	}
	for _, hop := range slices.Backward(strings.Split(strings.Join(forwardedFor, ","), ",")) {
		if hop = strings.TrimSpace(hop); hop == "" {
			continue
		}
		next, ok := parseHop(hop)
		if !ok {
			break
		}
		if peer = next; !proxies.Contain(peer) {
			break
		}
	}
	return peer
}

// parseHop reads an address with or without quotes, brackets and a port.
func parseHop(hop string) (netip.Addr, bool) {
	hop = unwrap(hop, `"`, `"`)
	address, err := netip.ParseAddr(unwrap(hop, "[", "]"))
	if colon := strings.LastIndexByte(hop, ':'); err != nil && colon >= 0 {
		if _, err = strconv.ParseUint(hop[colon+1:], 10, 16); err == nil {
			address, err = netip.ParseAddr(unwrap(hop[:colon], "[", "]"))
		}
	}
	return address.Unmap().WithZone(""), err == nil
}

// unwrap removes a pair of delimiters, if the text has both.
func unwrap(text, left, right string) string {
	if rest, ok := strings.CutPrefix(text, left); ok {
		if inner, ok := strings.CutSuffix(rest, right); ok {
			return inner
		}
	}
	return text
}
