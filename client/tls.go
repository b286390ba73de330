package client

import (
	"fmt"
	"net"
	"net/netip"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// TrustCA returns a [Dial] option that trusts the CA certificates in the PEM file at path instead of the system's roots. Use it if the
// organisers' own certificate authority signed the gateway's certificate. The option also enables TLS for loopback addresses.
func TrustCA(path string) (grpc.DialOption, error) {
	trusted, err := credentials.NewClientTLSFromFile(path, "")
	if err != nil {
		return nil, fmt.Errorf("%s: want certificates in PEM: %w", path, err)
	}
	return grpc.WithTransportCredentials(trusted), nil
}

// maxHost is the longest name that a host may have.
const maxHost = 253

// credentialsFor returns how gateways at host:port are spoken to: in plain text if all are on this machine, and else by TLS, with
// the authorities that this machine knows.
func credentialsFor(addresses []string) (credentials.TransportCredentials, error) {
	local := true
	for _, a := range addresses {
		host, _, err := net.SplitHostPort(a)
		if err != nil || host == "" || len(host) > maxHost {
			return nil, fmt.Errorf("gateway %.80q: want host:port", a)
		}
		ip, err := netip.ParseAddr(host)
		local = local && (host == "localhost" || err == nil && ip.IsLoopback())
	}
	if local {
		return insecure.NewCredentials(), nil
	}
	return credentials.NewTLS(nil), nil
}
