package cmdutil

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/internal/platform/file"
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
	if name := f.serverName(address); name != "" {
		return client.Dial(address, trust, grpc.WithAuthority(name))
	}
	return client.Dial(address, trust)
}

// serverName returns the name to verify if --ca is the gateway's own certificate and the address is an IP address that it does not
// cover. That is how commands on a server reach it. Otherwise serverName returns "".
func (f CAFlag) serverName(address string) string {
	host, _, _ := net.SplitHostPort(address)
	content, err := file.Read(f.CA, maxCAFile)
	if net.ParseIP(host) == nil || err != nil {
		return ""
	}
	block, rest := pem.Decode(content)
	for block != nil && block.Type != "CERTIFICATE" {
		block, rest = pem.Decode(rest)
	}
	if block == nil {
		return ""
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	switch {
	case err != nil || cert.VerifyHostname(host) == nil:
	case len(cert.DNSNames) > 0:
		return strings.Replace(cert.DNSNames[0], "*", "gateway", 1)
	case len(cert.IPAddresses) > 0:
		return net.JoinHostPort(cert.IPAddresses[0].String(), "443")
	}
	return ""
}

const maxCAFile = 1 << 20

// UsesTLS reports whether a connection to these addresses verifies the gateway's certificate.
func (f CAFlag) UsesTLS(addresses string) bool {
	return f.CA != "" || slices.ContainsFunc(strings.Split(addresses, ","), func(address string) bool {
		host, _, _ := net.SplitHostPort(strings.TrimSpace(address))
		ip, err := netip.ParseAddr(host)
		return host != "localhost" && (err != nil || !ip.IsLoopback())
	})
}
