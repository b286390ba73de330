package cmdutil

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"pinfold/client"
)

// CAFlag is the --ca flag of commands that call a gateway.
type CAFlag struct {
	CA string `name:"ca" help:"CA certificate file for verifying the gateway. Use it if the system does not trust the gateway's CA. Without this flag, only non-loopback connections use TLS." type:"path" placeholder:"FILE"`
}

// Dial connects to a gateway, or to a comma-separated list of them.
func (f CAFlag) Dial(address string) (*client.Gateway, error) {
	if f.CA == "" {
		return client.Dial(address)
	}
	trust, err := client.TrustCA(f.CA)
	if err != nil {
		return nil, fmt.Errorf("--ca: %w", err)
	}
	return client.Dial(address, trust)
}

// UsesTLS reports whether a connection to these addresses verifies the gateway's certificate.
func (f CAFlag) UsesTLS(addresses string) bool {
	return f.CA != "" || slices.ContainsFunc(strings.Split(addresses, ","), func(address string) bool {
		host, _, _ := net.SplitHostPort(strings.TrimSpace(address))
		ip, err := netip.ParseAddr(host)
		return host != "localhost" && (err != nil || !ip.IsLoopback())
	})
}
