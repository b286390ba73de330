// Package certs lets the machines of a cluster authenticate each other.
//
// [Cluster.Make] creates a private certificate authority (CA) for one Games, the certificates that the CA signs, and the NATS users. At run
// time, [Open] loads a process's [Identity]. The identity provides the TLS configurations with which the process presents its certificate
// and verifies its peers.
package certs

import (
	"context"
	"crypto/x509"
	"net/url"
	"strings"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
)

// Name says whose a certificate is: of one service of one Games. It stands in the certificate as a URI,
// pinfold://<games>/<service>, so that a service may run at any address.
type Name struct{ Games, Service string }

const scheme = "pinfold"

// Gateway is the service that may call the others.
const Gateway = "gateway"

func (n Name) url() *url.URL { return &url.URL{Scheme: scheme, Host: n.Games, Path: "/" + n.Service} }

func (n Name) String() string { return n.url().String() }

// nameOf returns the name in a certificate, and false if it holds none, or several.
func nameOf(c *x509.Certificate) (Name, bool) {
	if len(c.URIs) != 1 {
		return Name{}, false
	}
	u := c.URIs[0]
	n := Name{Games: u.Host, Service: strings.TrimPrefix(u.Path, "/")}
	return n, n.Games != "" && n.Service != "" && n.String() == u.String()
}

// PeerService returns which service of the same Games makes the call with the context, "gateway" say, by the certificate that
// it proved to have. It is false of a caller that was asked for none, as on a listener for everybody and in plain text.
func PeerService(ctx context.Context) (service string, ok bool) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return "", false
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok || len(info.State.VerifiedChains) == 0 { // what was shown and not verified proves nothing
		return "", false
	}
	n, ok := nameOf(info.State.VerifiedChains[0][0])
	return n.Service, ok
}

// IsGateway reports whether a gateway of the same Games makes the call with the context, as PeerService knows it.
func IsGateway(ctx context.Context) bool {
	service, ok := PeerService(ctx)
	return ok && service == Gateway
}
